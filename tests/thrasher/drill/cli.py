"""Stages random incidents on a real Ceph cluster, and scores what `diagnose` reports with a read-only key."""

import argparse
import json
import os
import random
import resource
import time
from contextlib import closing
from pathlib import Path

from .. import program, release
from ..cluster import Cluster
from ..machines import CONTROL_ADDRESS, Machines
from ..waiting import Failure
from . import score
from .fault import Fault
from .faults import FAULTS
from .plan import TOPOLOGY, Plan, choose_faults, place_faults
from .score import Case
from .site import Site
from .trial import Trials

_CASE = "case.json"
_MAX_CLUSTERS = 6


def _parse_faults(text: str) -> list[Fault]:
    by_name = {fault.name: fault for fault in FAULTS}
    names = [] if text == "no-fault" else text.split("+")
    if len(names) > 2 or not set(names) <= set(by_name):
        raise argparse.ArgumentTypeError(f"'{text}' is not no-fault, or one or two of: {', '.join(by_name)}")
    return [by_name[name] for name in names]


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="incidents", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="Ceph's release (default: 16)")
    parser.add_argument("--seed", type=int, default=1, help="selects the faults, the noise and their places (default: 1)")
    parser.add_argument("--incidents", type=int, default=30, metavar="COUNT", help="runs with one or two faults (default: 30)")
    parser.add_argument("--fault-free", type=int, default=10, metavar="COUNT", help="runs with noise alone (default: 10)")
    parser.add_argument("--only", type=_parse_faults, nargs="+", metavar="FAULT[+FAULT]", help="stage these incidents instead")
    parser.add_argument("--module", type=Path, metavar="DIR", help="use this build of diagnose")
    files = parser.add_mutually_exclusive_group()
    files.add_argument("--record", type=Path, metavar="DIR", help="save each diagnosis with the cluster's maps and logs")
    files.add_argument("--total", type=Path, nargs="+", metavar="DIR", help="score recorded runs together, without a cluster")
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).absolute()
    if not arguments.total and not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    if min(arguments.incidents, arguments.fault_free) < 0 or arguments.incidents + arguments.fault_free == 0:
        parser.error("--incidents and --fault-free must not be negative, or both 0")
    for folder in arguments.total or []:
        if not any(folder.glob(f"*/{_CASE}")):
            parser.error(f"{folder} has no recorded runs")
    return arguments


def _collect(site: Site, arguments: argparse.Namespace, plans: list[Plan], cases: list[Case]) -> None:
    trials = Trials(site, arguments.mgrp, arguments.module)
    while plans:
        site.repair()
        # A plan that cannot be staged is tried again last. Once a run has a diagnosis, it counts.
        plans.append(plans.pop(0))
        case = trials.run(plans[-1])
        name = plans.pop().name
        cases.append(case)
        print(time.strftime("%T"), score.describe(case), flush=True)
        if arguments.record:
            folder = arguments.record / f"{arguments.release}-{name}-{arguments.seed}.{len(cases)}"
            folder.mkdir(parents=True, exist_ok=True)
            (folder / _CASE).write_text(json.dumps(case, indent=1))
            trials.save_evidence(folder)


def _run(arguments: argparse.Namespace, plans: list[Plan]) -> list[Case]:
    release.enter(arguments.release)
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    cases: list[Case] = []
    for _ in range(_MAX_CLUSTERS):
        with Machines(TOPOLOGY) as machines:
            options = Path(__file__).with_name("options.conf").read_text() + machines.configuration()
            cluster = Cluster(TOPOLOGY, options=options, address=CONTROL_ADDRESS, launcher=machines.launcher)
            try:
                with cluster:
                    site = Site(cluster, machines)
                    with closing(site.clients):
                        _collect(site, arguments, plans, cases)
                break
            except Failure as failure:
                print(time.strftime("%T"), f"the cluster failed, and its logs are in {cluster.saved_logs}: {failure}", flush=True)
    return cases


def main() -> int:
    arguments = _parse_arguments()
    if arguments.total:
        cases = [json.loads(file.read_text()) for folder in arguments.total for file in folder.glob(f"*/{_CASE}")]
        return score.report(cases, len(cases))
    chance = random.Random(f"{arguments.release}.{arguments.seed}")
    runs = arguments.only or choose_faults(chance, arguments.incidents, arguments.fault_free)
    return score.report(_run(arguments, [place_faults(chance, faults) for faults in runs]), len(runs))


if __name__ == "__main__":
    program.run_and_exit(main)
