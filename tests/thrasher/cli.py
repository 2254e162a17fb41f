"""Injects random faults into a real Ceph cluster, and checks that no acknowledged write is lost."""

import argparse
import itertools
import math
import shutil
import subprocess
import sys
import tempfile
import time
import traceback
from pathlib import Path
from typing import Callable, Iterable

from . import model_test, program, release
from .cluster import Cluster
from .generator import Generator
from .journal import Journal, read_history
from .machines import Machines
from .runner import Thrasher
from .services import runner as services
from .services.generator import ServiceGenerator
from .topology import Topology
from .waiting import Failure


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="thrash", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="release of the OSDs and clients (default: 16)")
    parser.add_argument("--daemons", choices=("mgrp", "ceph", "both"), default="mgrp",
                        help="monitors and managers; 'both' compares them, and needs --services (default: mgrp)")
    parser.add_argument("--services", action="store_true", help="inject faults of CephFS, tickets, clocks and monitors; needs root")
    parser.add_argument("--record", type=Path, metavar="FILE", help="save the history and its quiet states, which --replay compares")
    parser.add_argument("--seed", type=int, default=1, help="selects the history (default: 1)")
    parser.add_argument("--seconds", type=float, help="start no action after this time (default: 60, without --lines or --replay)")
    parser.add_argument("--lines", type=int, help="run only this many lines of the history")
    parser.add_argument("--replay", type=Path, metavar="FILE", help="read the history from a file")
    parser.add_argument("--hosts", type=int, nargs="+", metavar="OSDS", help="OSDs in each host (default: 2 2 2, or 1 1 1 for --services)")
    parser.add_argument("--stretch", action="store_true", help="use stretch mode; needs --daemons ceph and four hosts")
    parser.add_argument("--no-ceph-test", action="store_true", help=f"do not run {model_test.PROGRAM}, even if it is installed")
    arguments = parser.parse_args()
    arguments.hosts = arguments.hosts or [1 if arguments.services else 2] * 3
    if not arguments.services and (arguments.record or arguments.daemons == "both"):
        parser.error("--record and --daemons both need --services")
    if arguments.services and arguments.stretch:
        parser.error("--services does not support --stretch")
    if len(arguments.hosts) < 3 or min(arguments.hosts) < 1:
        parser.error("--hosts needs at least three hosts, each with an OSD")
    if arguments.stretch and (arguments.daemons != "ceph" or len(arguments.hosts) < 4):
        parser.error("--stretch needs --daemons ceph and at least four hosts, as in --hosts 1 1 1 1")
    if arguments.replay and not arguments.replay.is_file():
        parser.error(f"{arguments.replay} is not a file")
    if arguments.seconds is None:
        arguments.seconds = math.inf if arguments.replay or arguments.lines else 60
    arguments.mgrp = program.find_mgrp(parser, arguments.daemons)
    return arguments


def _history(arguments: argparse.Namespace, topology: Topology) -> Iterable[str]:
    if arguments.replay:
        return read_history(arguments.replay)
    if arguments.services:
        return ServiceGenerator(arguments.seed, topology, arguments.release)
    return Generator(arguments.seed, topology)


def _thrash(thrasher: Thrasher, arguments: argparse.Namespace, journal: Journal) -> None:
    history = itertools.islice(_history(arguments, thrasher.cluster.topology), arguments.lines)
    with thrasher:
        journal.add(comment=f"the cluster is ready: {thrasher.cluster.conf}")
        if shutil.which(model_test.PROGRAM) and not arguments.no_ceph_test and not arguments.services:
            thrasher.start_model_tests()
        else:
            journal.add(comment=f"running without {model_test.PROGRAM}")
        start = time.monotonic()
        thrasher.run(history, arguments.seconds)
        seconds = time.monotonic() - start
        journal.add(comment=f"restoring the cluster after {seconds:.0f} s")
        counts = thrasher.finish()
        for name, count in sorted(counts.items()):
            journal.add(comment=f"reached: {count} {name}")
        shortfalls = [f"the run did too little: {shortfall}" for shortfall in thrasher.shortfalls(counts, seconds)]
        if problems := thrasher.problems + shortfalls:
            raise Failure("\n".join(problems))
    journal.add(comment="PASSED")


def _cluster_options(arguments: argparse.Namespace) -> list[str]:
    switches = [f"--{name}" for name in ("stretch", "services") if getattr(arguments, name)]
    return ["--release", str(arguments.release), "--hosts", *map(str, arguments.hosts), *switches]


def _compare(arguments: argparse.Namespace) -> int:
    """Each side gets a process, because the clients of a cluster can stay connected until their process exits."""
    with tempfile.TemporaryDirectory(prefix="thrash-record-") as folder:
        record = str(arguments.record or Path(folder, "history.txt"))
        if subprocess.call([*sys.argv, "--daemons", "ceph", "--record", record]):
            print("# FAILED with Ceph's monitors, so mgrp did not run")
            return 1
        return subprocess.call([sys.argv[0], *_cluster_options(arguments), "--daemons", "mgrp", "--replay", record])


def main() -> int:
    arguments = _parse_arguments()
    if arguments.daemons == "both":
        return _compare(arguments)
    release.enter(arguments.release)
    journal = Journal()
    if not arguments.services:
        cluster = Cluster(Topology(tuple(arguments.hosts), stretch=arguments.stretch), arguments.mgrp)
        return _run(cluster, lambda: Thrasher(cluster, [journal.observe]), arguments, journal)
    topology = Topology(tuple(arguments.hosts), manager_count=1, mds_count=4)
    with Machines(topology, monitor_hosts=True) as machines:
        cluster = services.create_cluster(topology, machines, arguments.mgrp)
        return _run(cluster, lambda: services.ServiceThrasher(cluster, machines, journal, arguments.record), arguments, journal)


def _run(cluster: Cluster, create_thrasher: Callable[[], Thrasher], arguments: argparse.Namespace, journal: Journal) -> int:
    command = f"thrash {' '.join(_cluster_options(arguments))} --daemons {arguments.daemons}"
    journal.add(comment=f"{command} --replay {arguments.replay}" if arguments.replay else f"{command} --seed {arguments.seed}")
    try:
        with cluster:
            cluster.daemons.ceph_crashes.is_control = arguments.daemons == "ceph"
            _thrash(create_thrasher(), arguments, journal)
        return 0
    except (Exception, KeyboardInterrupt) as error:
        reason = str(error) if isinstance(error, Failure) else traceback.format_exc()
        for line in f"FAILED: {reason}".splitlines():
            journal.add(comment=line)
    if cluster.saved_logs:
        history = cluster.saved_logs / "history.txt"
        history.write_text("\n".join(journal.lines) + "\n")
        journal.add(comment=f"the logs are in {cluster.saved_logs}; to replay: {command} --replay {history}")
    return 1


if __name__ == "__main__":
    program.run_and_exit(main)
