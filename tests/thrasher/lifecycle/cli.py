"""Reloads, upgrades, crashes, restarts and fails over modules at random, and checks that nothing acknowledged is lost."""

import argparse
import os
from pathlib import Path
from typing import Callable

from .. import program, release
from ..waiting import Failure
from . import bundled, ceph_modules, probes, processes, traces
from .clusters import AnyCluster, DevCluster, RealCluster
from .generator import FAILOVER_KINDS, MODULE_KINDS, PACKAGE_KINDS, PROCESS_KINDS, Generator
from .hosts import CephManagers, Hosts, Managers, Sidecar
from .model import Subject
from .runner import Runner, log

_HOSTS: dict[str, Callable[[AnyCluster, Path], Hosts]] = {"manager": Managers, "sidecar": Sidecar, "ceph-mgr": CephManagers}


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="transitions", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, help="use this release of Ceph instead of a dev cluster")
    parser.add_argument("--host", choices=_HOSTS, default="manager", help="what runs the modules (default: manager)")
    parser.add_argument("--seed", type=int, default=1, help="selects the transitions (default: 1)")
    parser.add_argument("--transitions", type=int, default=50, metavar="COUNT", help="stop after this many (default: 50)")
    parser.add_argument("--modules", nargs="+", metavar="NAME", help="test only these modules")
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if arguments.host == "ceph-mgr" and not arguments.release:
        parser.error("--host ceph-mgr needs --release")
    if arguments.host != "ceph-mgr" and not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    if arguments.transitions < 1:
        parser.error("--transitions must be at least 1")
    available = _available_modules(arguments)
    if not set(arguments.modules or []) <= set(available):
        parser.error(f"with this cluster and host, --modules takes: {', '.join(available)}")
    arguments.modules = [name for name in available if name in (arguments.modules or available)]
    return arguments


def _available_modules(arguments: argparse.Namespace) -> list[str]:
    if not arguments.release:
        return probes.NAMES + bundled.names_in(arguments.mgrp)
    # Few others, so that most transitions hit Ceph's modules.
    others = ["python_warm", "webhook"]
    return {"manager": others + ceph_modules.NAMES, "sidecar": others, "ceph-mgr": ceph_modules.NAMES}[arguments.host]


def _create_subject(name: str, hosts: Hosts, trace_folder: Path) -> Subject:
    if name in probes.NAMES:
        return probes.Probe(name, hosts, trace_folder)
    if name in ceph_modules.NAMES:
        return ceph_modules.create(name, hosts.cluster)
    return bundled.create(name, hosts)


def _create_generator(arguments: argparse.Namespace) -> Generator:
    def kinds_of(module: str) -> tuple[str, ...]:
        if module in ceph_modules.NAMES:
            return MODULE_KINDS  # They are always on.
        return (*MODULE_KINDS, "disable", *(PACKAGE_KINDS if module in probes.NAMES else ()))

    host_kinds = PROCESS_KINDS if arguments.host == "sidecar" else PROCESS_KINDS + FAILOVER_KINDS
    modules = [] if arguments.host == "ceph-mgr" else arguments.modules
    return Generator(arguments.seed, host_kinds, {module: kinds_of(module) for module in modules})


def _run(cluster: AnyCluster, arguments: argparse.Namespace) -> None:
    trace_folder = cluster.folder / "traces"
    trace_folder.mkdir()
    hosts = _HOSTS[arguments.host](cluster, arguments.mgrp)
    runner = Runner(hosts, [_create_subject(name, hosts, trace_folder) for name in arguments.modules], arguments.seed)
    generator = _create_generator(arguments)
    try:
        runner.start()
        while sum(runner.transitions.values()) < arguments.transitions:
            runner.play(generator.next_round())
        runner.finish()
    except Failure as failure:
        runner.report([f"cannot continue: {failure}"])
    finally:
        hosts.daemons.close()
        processes.kill_modules()
    runner.report(traces.find_problems(trace_folder))
    print(runner.summary())
    if runner.problems:
        raise Failure("see the lines with PROBLEM")


def main() -> int:
    arguments = _parse_arguments()
    release.enter(arguments.release or release.current())
    processes.adopt_orphans()
    os.umask(0o022)
    log(f"seed {arguments.seed}: {', '.join(arguments.modules)}")
    cluster: AnyCluster = RealCluster() if arguments.release else DevCluster(arguments.mgrp, keeps_manager=arguments.host == "sidecar")
    try:
        with cluster:
            _run(cluster, arguments)
    except Failure as failure:
        log(f"FAILED: {failure}; the logs are in {cluster.saved_logs}")
        return 1
    log("passed")
    return 0


if __name__ == "__main__":
    program.run_and_exit(main)
