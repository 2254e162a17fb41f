"""Stages random placement incidents on a real Ceph cluster, and applies the remedies that `diagnose` prints."""

import argparse
import os
import random
import time
from pathlib import Path

from .. import program, release
from ..cluster import Cluster
from . import plan, score
from .site import TOPOLOGY, Site, configuration
from .trial import Trials


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="remedies", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="Ceph's release (default: 16)")
    parser.add_argument("--seed", type=int, default=1, help="selects the incidents (default: 1)")
    parser.add_argument("--incidents", type=int, default=40, metavar="COUNT", help="the number of incidents (default: 40)")
    parser.add_argument("--module", type=Path, metavar="DIR", help="use this build of diagnose")
    parser.add_argument("--record", type=Path, metavar="DIR", help="save each diagnosis with a snapshot in this new folder")
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).absolute()
    if not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    if arguments.incidents < 1:
        parser.error("--incidents must be at least 1")
    if arguments.record and arguments.record.exists():
        parser.error(f"{arguments.record} already exists; use another folder")
    return arguments


def main() -> int:
    arguments = _parse_arguments()
    release.enter(arguments.release)
    if arguments.record:
        arguments.record.mkdir(parents=True)
    plans = plan.generate(random.Random(f"{arguments.release}.{arguments.seed}"))
    cases: list[score.Case] = []
    cluster = Cluster(TOPOLOGY, options=configuration())
    try:
        with cluster:
            trials = Trials(Site(cluster), arguments.mgrp, arguments.module)
            while len(cases) < arguments.incidents:
                incident = next(plans)
                record = arguments.record and arguments.record.absolute() / f"{len(cases) + 1:02}-{incident.name}"
                if case := trials.run(incident, record):
                    cases.append(case)
                    print(time.strftime("%T"), len(cases), case.describe(), flush=True)
    finally:
        status = score.report(cases, arguments.incidents)
        if cluster.saved_logs:
            print(f"the run failed, and the cluster's logs are in {cluster.saved_logs}")
    return status


if __name__ == "__main__":
    program.run_and_exit(main)
