"""Previews random commands on a real Ceph cluster, runs them, and compares each verdict with the harm done."""

import argparse
import json
import os
import random
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .. import program, release
from ..cluster import Cluster
from ..topology import Topology
from ..waiting import Failure
from . import preview, results
from .results import Case
from .trial import Trials

_PLAIN = Topology((2, 1, 1, 1), monitor_count=1, manager_count=1)
_STRETCH = Topology((2, 2, 1, 1), manager_count=1, stretch=True)
_CASES = "cases.jsonl"
# Some commands crash Ceph's daemons. The run then continues on a new cluster.
_MAX_CLUSTERS = 5


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="verdicts", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="Ceph's release (default: 16)")
    parser.add_argument("--stretch", action="store_true", help="use stretch mode")
    parser.add_argument("--seed", type=int, default=1, help="selects the states and commands (default: 1)")
    parser.add_argument("--commands", type=int, default=300, help="the least number of commands to judge (default: 300)")
    parser.add_argument("--per-state", type=int, default=7, metavar="COUNT", help="commands in each staged state (default: 7)")
    parser.add_argument("--seconds", type=float, default=7200, help="stop at the first result after this time (default: 7200)")
    files = parser.add_mutually_exclusive_group()
    files.add_argument("--record", type=Path, metavar="DIR", help="save each case with a snapshot")
    files.add_argument("--rejudge", type=Path, nargs="+", metavar="DIR", help="preview recorded cases again, without a cluster")
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).absolute()
    if not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    if min(arguments.commands, arguments.per_state) < 1:
        parser.error("--commands and --per-state must be at least 1")
    if arguments.record and (arguments.record / _CASES).exists():
        parser.error(f"{arguments.record} already has cases; use another folder")
    for folder in arguments.rejudge or []:
        if not (folder / _CASES).is_file():
            parser.error(f"{folder} has no {_CASES}")
    return arguments


def _rejudge(mgrp: Path, folder: Path) -> list[Case]:
    def assess(line: str) -> Case:
        case = json.loads(line)
        snapshot = str(folder / case["snapshot"])
        return {**case, "snapshot": snapshot, **preview.assess(mgrp, ["--from", snapshot], case["script"])}

    with ThreadPoolExecutor(os.cpu_count()) as threads:
        return list(threads.map(assess, (folder / _CASES).read_text().splitlines()))


def _collect(trials: Trials, arguments: argparse.Namespace, cases: list[Case], deadline: float) -> None:
    kind = f"{arguments.release}.2{'-stretch' if arguments.stretch else ''}"
    for result in trials.cases(arguments.per_state):
        case = {"snapshot": f"{kind}-{arguments.seed}-{len(cases):03}.snapshot", "cluster": kind, **result}
        cases.append(case)
        print(time.strftime("%T"), results.describe(case), flush=True)
        if arguments.record:
            arguments.record.mkdir(parents=True, exist_ok=True)
            trials.keep_snapshot(arguments.record / case["snapshot"])
            with open(arguments.record / _CASES, "a") as file:
                print(json.dumps(case), file=file)
        if time.monotonic() > deadline or not results.sample_gaps(cases, arguments.commands):
            return


def _run(arguments: argparse.Namespace) -> list[Case]:
    release.enter(arguments.release)
    deadline = time.monotonic() + arguments.seconds
    chance = random.Random(arguments.seed)
    options = Path(__file__).with_name("options.conf").read_text()
    cases: list[Case] = []
    for _ in range(_MAX_CLUSTERS):
        cluster = Cluster(_STRETCH if arguments.stretch else _PLAIN, options=options)
        try:
            with cluster:
                _collect(Trials(cluster, arguments.mgrp, chance, bool(arguments.record)), arguments, cases, deadline)
            break
        except Failure as failure:
            print(f"the cluster failed, and its logs are in {cluster.saved_logs}: {failure}", flush=True)
    return cases


def main() -> int:
    arguments = _parse_arguments()
    if arguments.rejudge:
        cases = [case for folder in arguments.rejudge for case in _rejudge(arguments.mgrp, folder)]
    else:
        cases = _run(arguments)
    return results.report(cases, arguments.commands)


if __name__ == "__main__":
    program.run_and_exit(main)
