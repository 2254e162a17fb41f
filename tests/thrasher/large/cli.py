"""Runs Ceph's modules in a large cluster with many callers, and checks that mgrp completes whatever ceph-mgr completes."""

import argparse
import os
from pathlib import Path
from typing import Optional

from .. import program, release
from ..lifecycle import processes
from ..lifecycle.runner import log
from ..waiting import Failure
from . import steps
from .manager import Manager
from .results import Results, find_problems
from .session import Session
from .site import Site, Size

# The smallest size at which a plan has more than 256 commands, and the callers' crash reports add up to more than 16 MiB.
_MINIMUM = 320
_LISTED_PEAKS = 5


class _KeepLogs(Exception):
    """A cluster saves its logs if it is left with an exception."""


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="large-cluster", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="the Ceph release (default: 16)")
    parser.add_argument("--osds", type=int, default=2000, help="the number of simulated OSDs (default: 2000)")
    parser.add_argument("--pgs", type=int, default=65536, help="the number of PGs, a power of two (default: 65536)")
    parser.add_argument("--callers", type=int, default=500, help="the number of concurrent callers (default: 500)")
    parser.add_argument("--only", choices=["mgrp", "ceph-mgr"], help="run only this manager, which must then complete every step")
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    if min(arguments.osds, arguments.callers) < _MINIMUM:
        parser.error(f"--osds and --callers must be at least {_MINIMUM}")
    return arguments


def _run(name: str, mgrp: Path, size: Size) -> Results:
    log(f"{name}: starting a cluster with {size.osds} OSDs and {size.pgs} PGs")
    results = Results()
    site = Site(mgrp, size)
    try:
        with site, Manager(site, mgrp if name == "mgrp" else None) as manager:
            manager.await_ready()
            log(f"{name}: the modules are ready")
            steps.run_all(Session(manager, results))
            results.measurements["CPU seconds in all"] = manager.usage.cpu_seconds()
            results.measurements["Peak MiB (PSS)"] = manager.usage.peak_mib
            for line in manager.usage.describe_peaks(_LISTED_PEAKS):
                log(f"  peak: {line}")
            if results.failed:
                raise _KeepLogs
    except Failure as failure:
        results.aborted = str(failure)
    except _KeepLogs:
        pass
    logs = f"; the logs are in {site.saved_logs}" if site.saved_logs else ""
    log(f"{name}: {len(results.completed)} steps completed, {len(results.failed)} failed{logs}")
    return results


def _print_measurements(runs: dict[str, Results]) -> None:
    def cell(value: Optional[float]) -> str:
        return f"{'-':>10}" if value is None else f"{value:10.2f}"

    print(f"{'':40}{'mgrp':>10}{'ceph-mgr':>10}{'ratio':>10}")
    for name in dict.fromkeys(name for run in runs.values() for name in run.measurements):
        mgrp, control = (runs.get(manager, Results()).measurements.get(name) for manager in ("mgrp", "ceph-mgr"))
        print(f"{name:40}{cell(mgrp)}{cell(control)}{cell(mgrp / control if mgrp and control else None)}")


def main() -> int:
    arguments = _parse_arguments()
    release.enter(arguments.release)
    processes.adopt_orphans()
    os.umask(0o022)
    size = Size(arguments.osds, arguments.pgs, arguments.callers)
    runs = {name: _run(name, arguments.mgrp, size) for name in ([arguments.only] if arguments.only else ["ceph-mgr", "mgrp"])}
    _print_measurements(runs)
    problems = find_problems(runs[arguments.only], None) if arguments.only else find_problems(runs["mgrp"], runs["ceph-mgr"])
    for problem in problems:
        log(f"FAILED: {problem}")
    if not problems:
        log("passed")
    return 1 if problems else 0


if __name__ == "__main__":
    program.run_and_exit(main)
