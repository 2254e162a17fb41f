"""Runs Ceph's modules in a large cluster with many callers, and compares the replies of mgrp with those of ceph-mgr."""

import argparse
import os
from pathlib import Path
from typing import Optional

from .. import program, release
from ..lifecycle import processes
from ..lifecycle.runner import log
from ..waiting import Failure
from . import differences, steps, verdict
from .manager import Manager
from .results import Results
from .session import Session
from .site import Site, Size

# The smallest size at which a plan has more than 256 commands, and the callers' crash reports add up to more than 16 MiB.
_MINIMUM = 320
_LISTED_PEAKS = 5
_MANAGERS = ["ceph-mgr", "mgrp"]


class _KeepLogs(Exception):
    """A cluster saves its logs if it is left with an exception."""


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="large-cluster", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="the Ceph release (default: 16)")
    parser.add_argument("--osds", type=int, default=2000, help="the number of simulated OSDs (default: 2000)")
    parser.add_argument("--pgs", type=int, default=65536, help="the number of PGs, a power of two (default: 65536)")
    parser.add_argument("--callers", type=int, default=500, help="the number of concurrent callers (default: 500)")
    parser.add_argument("--only", choices=_MANAGERS, help="run only this manager, and compare nothing")
    parser.add_argument("--save", type=Path, metavar="DIR", help="store each manager's replies and measurements in DIR/MANAGER.json")
    parser.add_argument("--reuse", type=Path, metavar="FILE", action="append", default=[],
                        help="take a manager's results from a file of --save, instead of running it; can be repeated")
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    if min(arguments.osds, arguments.callers) < _MINIMUM:
        parser.error(f"--osds and --callers must be at least {_MINIMUM}")
    arguments.setup = f"--release {arguments.release} --osds {arguments.osds} --pgs {arguments.pgs} --callers {arguments.callers}"
    try:
        arguments.reused = {results.manager: results for results in map(Results.load, arguments.reuse)}
        if arguments.save:
            arguments.save.mkdir(parents=True, exist_ok=True)
    except (OSError, ValueError, TypeError) as error:
        parser.error(f"cannot use the path of --save or --reuse: {error}")
    for results in arguments.reused.values():
        if results.setup != arguments.setup:
            parser.error(f"the stored results of {results.manager} need {results.setup}")
    return arguments


def _run(name: str, arguments: argparse.Namespace) -> Results:
    mgrp, size = arguments.mgrp, Size(arguments.osds, arguments.pgs, arguments.callers)
    log(f"{name}: starting a cluster with {size.osds} OSDs and {size.pgs} PGs")
    results = Results(name, arguments.setup)
    site = Site(mgrp, size)
    try:
        with site, Manager(site, mgrp if name == "mgrp" else None) as manager:
            manager.await_ready()
            log(f"{name}: the modules are ready")
            steps.run_all(Session(manager, results))
            results.measurements["CPU seconds in all"] = manager.cpu_seconds()
            results.measurements["Peak MiB (PSS)"] = manager.largest_usage().peak_mib
            results.peaks = manager.largest_usage().describe_peaks(_LISTED_PEAKS)
            if results.failed:
                raise _KeepLogs
    except Failure as failure:
        results.aborted = str(failure)
    except _KeepLogs:
        pass
    logs = f"; the logs are in {site.saved_logs}" if site.saved_logs else ""
    log(f"{name}: {len(results.completed)} steps completed, {len(results.failed)} failed{logs}")
    if arguments.save:
        results.save(arguments.save)
    return results


def _print_measurements(runs: dict[str, Results]) -> None:
    def cell(value: Optional[float]) -> str:
        return f"{'-':>10}" if value is None else f"{value:10.2f}"

    for run in runs.values():
        for line in run.peaks:
            print(f"peak of {run.manager}: {line}")
    print(f"{'':40}{'mgrp':>10}{'ceph-mgr':>10}{'ratio':>10}")
    for name in dict.fromkeys(name for run in runs.values() for name in run.measurements):
        mgrp, control = (runs.get(manager, Results()).measurements.get(name) for manager in ("mgrp", "ceph-mgr"))
        print(f"{name:40}{cell(mgrp)}{cell(control)}{cell(mgrp / control if mgrp and control else None)}")


def main() -> int:
    arguments = _parse_arguments()
    release.enter(arguments.release)
    processes.adopt_orphans()
    os.umask(0o022)
    runs = {name: arguments.reused.get(name) or _run(name, arguments) for name in ([arguments.only] if arguments.only else _MANAGERS)}
    _print_measurements(runs)
    problems = [problem for run in runs.values() for problem in verdict.find_failures(run, differences.CEPH_MGR_FAILURES)]
    if not arguments.only:
        problems += verdict.find_differences(runs["mgrp"], runs["ceph-mgr"], differences.accepted(real_osd=arguments.osds))
    for problem in problems:
        log(f"FAILED: {problem}")
    if not problems:
        log("passed")
    return 1 if problems else 0


if __name__ == "__main__":
    program.run_and_exit(main)
