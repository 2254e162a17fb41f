"""Injects random faults into a real Ceph cluster, and checks that no acknowledged write is lost."""

import argparse
import itertools
import math
import shutil
import time
import traceback
from contextlib import contextmanager
from pathlib import Path
from typing import Iterable, Iterator

from . import model_test, program, release
from .cluster import Cluster
from .generator import Generator
from .runner import Step, Thrasher
from .topology import Topology
from .waiting import Failure


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="thrash", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="release of the OSDs and clients (default: 16)")
    parser.add_argument("--daemons", choices=("mgrp", "ceph"), default="mgrp", help="monitors and managers (default: mgrp)")
    parser.add_argument("--seed", type=int, default=1, help="selects the history (default: 1)")
    parser.add_argument("--seconds", type=float, help="start no action after this time (default: 60, without --lines or --replay)")
    parser.add_argument("--lines", type=int, help="run only this many lines of the history")
    parser.add_argument("--replay", type=Path, metavar="FILE", help="read the history from a file")
    parser.add_argument("--hosts", type=int, nargs="+", default=[2, 2, 2], metavar="OSDS", help="OSDs in each host (default: 2 2 2)")
    parser.add_argument("--stretch", action="store_true", help="use stretch mode; needs --daemons ceph and four hosts")
    parser.add_argument("--no-ceph-test", action="store_true", help=f"do not run {model_test.PROGRAM}, even if it is installed")
    arguments = parser.parse_args()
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


class _Journal:
    """Prints each line with its time in a comment, so that the output is a history too."""

    def __init__(self) -> None:
        self.lines: list[str] = []

    def add(self, action: str = "", comment: str = "") -> None:
        line = f"{action:<60} # {time.strftime('%T')} {' '.join(comment.split())}".strip()
        self.lines.append(line)
        print(line, flush=True)

    @contextmanager
    def observe(self, step: Step) -> Iterator[None]:
        self.add(step.action)
        yield
        if step.refusal:
            self.add(comment=step.refusal)


def _history(arguments: argparse.Namespace, topology: Topology) -> Iterable[str]:
    if not arguments.replay:
        return Generator(arguments.seed, topology)
    return [action for line in arguments.replay.read_text().splitlines() if (action := line.partition("#")[0].strip())]


def _thrash(cluster: Cluster, arguments: argparse.Namespace, journal: _Journal) -> None:
    history = itertools.islice(_history(arguments, cluster.topology), arguments.lines)
    with cluster, Thrasher(cluster, [journal.observe]) as thrasher:
        journal.add(comment=f"the cluster is ready: {cluster.conf}")
        if shutil.which(model_test.PROGRAM) and not arguments.no_ceph_test:
            thrasher.start_model_tests()
        else:
            journal.add(comment=f"running without {model_test.PROGRAM}")
        thrasher.run(history, arguments.seconds)
        journal.add(comment="restoring the cluster")
        counts = thrasher.finish()
        if not arguments.replay and counts["actions"] == counts["refused actions"]:
            raise Failure("the cluster accepted no action, so nothing was tested")
    journal.add(comment="PASSED: " + ", ".join(f"{count} {name}" for name, count in counts.items()))


def main() -> int:
    arguments = _parse_arguments()
    release.enter(arguments.release)
    cluster = Cluster(Topology(tuple(arguments.hosts), stretch=arguments.stretch), arguments.mgrp)
    command = f"thrash --release {arguments.release} --daemons {arguments.daemons} --hosts {' '.join(map(str, arguments.hosts))}"
    if arguments.stretch:
        command += " --stretch"
    journal = _Journal()
    journal.add(comment=f"{command} --replay {arguments.replay}" if arguments.replay else f"{command} --seed {arguments.seed}")
    try:
        _thrash(cluster, arguments, journal)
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
