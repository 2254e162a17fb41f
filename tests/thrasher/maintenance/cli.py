"""Runs maintenance procedures in bash on real Ceph clusters, with `mgrp guard` and with the loops that it replaces."""

import argparse
import os
import random
from pathlib import Path

from .. import program, release
from . import plan, trial

# The exit codes of a guard that did not run its command.
_NOT_RUN = (1, 125)
# A loop races with the next report, and sometimes wins.
_LOOP_ATTEMPTS = 4


def _run_guarded(seed: int, number: int, mgrp: Path) -> bool:
    case = plan.guarded_case(seed, number)
    result = trial.run(case, mgrp)
    is_right = not result.harm and (result.status == 0 if case.can_finish else result.status in _NOT_RUN)
    verdict = "passed" if is_right else "FAILED"
    print(f"case {number} {verdict}: {case.name}, {case.fill:.0%} full, {case.fault}: {result.summary}", flush=True)
    return is_right


def _run_unguarded(seed: int, number: int, mgrp: Path) -> bool:
    name, script = list(plan.UNGUARDED.items())[number - plan.CASE_COUNT]
    for attempt in range(_LOOP_ATTEMPTS):
        result = trial.run(plan.Case(name, script, random.Random(f"{seed}/{number}/{attempt}")), mgrp)
        print(f"case {number} {'did harm, as expected' if result.harm else 'did no harm'}: {name}: {result.summary}", flush=True)
        if result.harm:
            return True
    return False


def main() -> int:
    numbers = range(plan.CASE_COUNT + len(plan.UNGUARDED))
    parser = argparse.ArgumentParser(prog="procedures", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="Ceph's release (default: 16)")
    parser.add_argument("--seed", type=int, default=1, help="selects the hosts, OSDs and delays (default: 1)")
    parser.add_argument("--cases", type=int, nargs="+", choices=numbers, default=numbers, metavar="N", help="run only these cases")
    arguments = parser.parse_args()
    mgrp = Path(os.environ.get("MGRP", "")).absolute()
    if not mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    release.enter(arguments.release)
    results = [(_run_guarded if number < plan.CASE_COUNT else _run_unguarded)(arguments.seed, number, mgrp) for number in arguments.cases]
    print("PASSED" if all(results) else "FAILED")
    return int(not all(results))


if __name__ == "__main__":
    program.run_and_exit(main)
