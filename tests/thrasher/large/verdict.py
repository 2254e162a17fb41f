"""Decides whether the check passes."""

import re
from typing import Iterator, Mapping, Sequence

from .comparison import Accepted, compare
from .results import Results

_SHOWN_LINES = 6
_LINE_LENGTH = 300


def find_failures(run: Results, expected_of_ceph_mgr: Mapping[str, str]) -> Iterator[str]:
    """`expected_of_ceph_mgr` has a pattern for the error of each step that ceph-mgr may fail. mgrp must complete every step."""
    if run.aborted:
        yield f"the run of {run.manager} has ended early: {run.aborted}"
    for step, error in run.failed.items():
        if run.manager == "mgrp" or step not in expected_of_ceph_mgr or not re.search(expected_of_ceph_mgr[step], error):
            yield f"{step}, under {run.manager}: {error}"


def find_differences(mgrp: Results, control: Results, accepted: Sequence[Accepted]) -> Iterator[str]:
    for run, other in (mgrp, control), (control, mgrp):
        skipped = [step for step in other.completed if step not in run.completed and step not in run.failed]
        if skipped and not run.aborted:
            yield f"{run.manager} has not run these steps: {', '.join(skipped)}"
    for step in mgrp.completed:
        if step in control.completed and (difference := compare(step, mgrp.reply(step), control.reply(step), accepted)):
            shown = [*_show(mgrp.manager, difference.mgrp), *_show(control.manager, difference.control)]
            yield "\n".join([f"{step}: the replies differ", *shown])


def _show(manager: str, lines: list[str]) -> Iterator[str]:
    """Shows one line of each kind, because a field that differs in one PG usually differs in all."""
    by_kind = {re.sub(r"\[.*?\]|\d+| = .*", "", line): line for line in reversed(lines)}
    shown = sorted(by_kind.values())[:_SHOWN_LINES]
    for line in shown:
        yield f"    {manager:8}  {line[:_LINE_LENGTH]}"
    if len(lines) > len(shown):
        yield f"    {manager:8}  ... and {len(lines) - len(shown)} more lines"
