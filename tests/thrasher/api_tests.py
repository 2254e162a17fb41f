"""Runs ceph-test's programs for commands, pools, snapshots and services on a healthy cluster of Ceph 20.2."""

import argparse
import re
import shutil
import subprocess

from . import program, recovery, release
from .cluster import Cluster
from .topology import Topology

_PROGRAMS = (
    "rados_api_cmd", "rados_api_cmd_pp", "neorados_cmd",
    "rados_api_pool", "neorados_pool", "rados_delete_pools_parallel", "rados_open_pools_parallel",
    "rados_api_snapshots", "rados_api_snapshots_pp", "neorados_snapshots",
    "rados_api_service", "rados_api_service_pp",
)
# The programs expect that no OSD is marked down, also on a busy machine.
_OPTIONS = "osd_pool_default_pg_num = 4\nosd_heartbeat_grace = 60\nmon_osd_report_timeout = 900\nmon_mgr_beacon_grace = 60"
_TIMEOUT_SECONDS = 600


def _passes(cluster: Cluster, name: str) -> bool:
    run = subprocess.run(["timeout", str(_TIMEOUT_SECONDS), f"ceph_test_{name}"], cwd=cluster.folder,
                         env={**cluster.environment, "CEPH_ARGS": "--admin_socket="},
                         stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
    has_passed = run.returncode == 0 and "[  PASSED  ] 0 tests" not in run.stdout
    if not has_passed:
        print(f"{run.stdout[-10_000:]}\nFAILED {name} with status {run.returncode}", flush=True)
    else:
        print("passed", name, *re.findall(r"\[  PASSED  \] (\d+ tests?)", run.stdout), flush=True)
    cluster.daemons.check()
    return has_passed


def main() -> int:
    parser = argparse.ArgumentParser(prog="api-tests", description=__doc__)
    parser.add_argument("--daemons", choices=("mgrp", "ceph"), default="mgrp", help="monitors and managers (default: mgrp)")
    parser.add_argument("programs", nargs="*", default=_PROGRAMS, help="names without the prefix ceph_test_")
    arguments = parser.parse_args()
    mgrp = program.find_mgrp(parser, arguments.daemons)
    release.enter(20)
    for name in arguments.programs:
        if not shutil.which(f"ceph_test_{name}"):
            parser.error(f"ceph_test_{name} is not installed: run other-release.sh tests ROOT")
    with Cluster(Topology(hosts=(1, 1, 1), manager_count=1), mgrp, _OPTIONS) as cluster:
        recovery.wait_until_clean(cluster, cluster.daemons.check)
        results = [_passes(cluster, name) for name in arguments.programs]
    print(f"{sum(results)} of {len(results)} programs passed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    program.run_and_exit(main)
