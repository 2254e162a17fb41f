"""Records the steps of one manager's run, and decides whether the check passes."""

from dataclasses import dataclass, field
from typing import Optional

# A step that both managers fail proves nothing, so only a few are tolerated.
MAX_SHARED_FAILURES = 3
# Shorter replies vary too much with names, times and versions to be compared.
_COMPARED_BYTES = 20_000
_MIN_SIZE_RATIO = 0.5


class Wrong(Exception):
    """A step has returned, but with a wrong result. Unlike after a `Failure`, the run can continue."""


@dataclass
class Results:
    # The size of each completed step's reply.
    completed: dict[str, int] = field(default_factory=dict)
    failed: dict[str, str] = field(default_factory=dict)
    # Why the run has ended early.
    aborted: str = ""
    measurements: dict[str, float] = field(default_factory=dict)


def find_problems(mgrp: Results, control: Optional[Results]) -> list[str]:
    """Without a control, mgrp must complete every step."""
    control = control or Results()
    problems = [f"the run of {name} has ended early: {run.aborted}" for name, run in (("mgrp", mgrp), ("ceph-mgr", control)) if run.aborted]
    problems += [f"{step}: {error}" for step, error in mgrp.failed.items() if step not in control.failed]
    if len(shared := mgrp.failed.keys() & control.failed.keys()) > MAX_SHARED_FAILURES:
        problems.append(f"both managers fail {len(shared)} steps, so the check itself is broken")
    for step, expected in control.completed.items():
        size = mgrp.completed.get(step)
        if size is not None and expected >= _COMPARED_BYTES and size < expected * _MIN_SIZE_RATIO:
            problems.append(f"{step}: the reply has {size} bytes, but that of ceph-mgr has {expected}")
    return problems
