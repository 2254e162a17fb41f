"""Measures how an OSD without peers fetches the maps that it has missed. Fails if it does not boot or the monitor grows by 200 MiB."""

import argparse
import json
from pathlib import Path
from typing import Optional

from . import program, release
from .cluster import Cluster
from .topology import Topology
from .waiting import wait_until_resolved

_OPTIONS = "mon_min_osdmap_epochs = 100000\nmon_osd_crush_smoke_test = false\n[osd.0]\nbluestore_block_size = 64G"
_MAX_GROWTH_MIB = 200


def _add_large_epochs(cluster: Cluster, megabytes: int) -> None:
    """Long names give the CRUSH map 500 KB, as in a large cluster. Each change to it puts all of it into an incremental."""
    crush = cluster.folder / "crush"
    crush.write_bytes(cluster.admin.run("osd getcrushmap"))
    hosts = "".join(f"host n{number}{'x' * 2000} {{\nid {-100 - number}\nalg straw2\nhash 0\n}}\n" for number in range(125))
    (cluster.folder / "crush.txt").write_text(cluster.execute("crushtool", "-d", "crush").replace("# rules", hosts + "# rules"))
    cluster.execute("crushtool", "-c", "crush.txt", "-o", "crush")
    cluster.admin.run("osd setcrushmap", crush.read_bytes())
    for number in range(megabytes * 1_000_000 // len(cluster.admin.run("osd getcrushmap"))):
        cluster.admin.run(f"osd crush reweight osd.0 {2 - number % 2}")


def _monitor_mib(cluster: Cluster, field: str) -> int:
    words = Path(f"/proc/{cluster.daemons.pids()['mon.a']}/status").read_text().split()
    return int(words[words.index(f"{field}:") + 1]) // 1024


def _wait_until_up(cluster: Cluster) -> None:
    def find_problem() -> Optional[str]:
        cluster.daemons.check()
        return None if cluster.admin.query("osd stat")["num_up_osds"] else "osd.0 is down"

    wait_until_resolved(find_problem)


def main() -> int:
    parser = argparse.ArgumentParser(prog="catch-up", description=__doc__)
    parser.add_argument("--daemons", choices=("mgrp", "ceph"), default="mgrp", help="the monitor (default: mgrp)")
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="the Ceph release (default: 16)")
    missed = parser.add_mutually_exclusive_group(required=True)
    missed.add_argument("--epochs", type=int, default=0, help="the number of small epochs to miss")
    missed.add_argument("--megabytes", type=int, help="the total size of large incrementals to miss")
    arguments = parser.parse_args()
    mgrp = program.find_mgrp(parser, arguments.daemons)
    release.enter(arguments.release)
    with Cluster(Topology(hosts=(1,), monitor_count=1, manager_count=0), mgrp, _OPTIONS) as cluster:
        _wait_until_up(cluster)
        cluster.daemons.kill("osd.0")
        cluster.admin.run("osd down 0")
        cluster.add_epochs(arguments.epochs)
        if arguments.megabytes:
            _add_large_epochs(cluster, arguments.megabytes)

        # Memory that is left over from the commits would hide the growth.
        cluster.daemons.stop("mon.a")
        cluster.daemons.start("mon.a")
        epoch = cluster.admin.query("osd stat")["epoch"]
        before = _monitor_mib(cluster, "VmRSS")
        cluster.daemons.start("osd.0")
        _wait_until_up(cluster)
        growth = _monitor_mib(cluster, "VmHWM") - before
        counters = json.loads(cluster.execute("ceph", "-c", str(cluster.conf), "--admin-daemon", "osd.0.asok", "perf", "dump"))
    messages = counters["osd"]["map_messages"]
    print(f"osd.0 passed epoch {epoch} after {messages} messages; the monitor grew from {before} MiB by {growth} MiB")
    return 0 if growth < _MAX_GROWTH_MIB else 1


if __name__ == "__main__":
    program.run_and_exit(main)
