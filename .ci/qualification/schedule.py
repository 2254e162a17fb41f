"""Decides which step starts next."""
from typing import Collection, Iterable, Optional, Sequence

from .step import Step, Uses

ONE_AT_A_TIME = (Uses.NETWORK, Uses.BUILD)


def with_prerequisites(steps: Iterable[Step]) -> list[Step]:
    """Each step once, after those that it needs."""
    ordered: dict[str, Step] = {}
    for step in steps:
        for each in [*with_prerequisites(step.after), step]:
            ordered.setdefault(each.name, each)
    return list(ordered.values())


def longest_first(steps: Iterable[Step]) -> list[Step]:
    """Steps that must take turns form the longest chain, so they start before the others."""
    return sorted(steps, key=lambda step: (step.uses is Uses.MACHINE, step.uses not in ONE_AT_A_TIME, -step.minutes))


def conflicts(first: Step, second: Step) -> bool:
    if Uses.MACHINE in (first.uses, second.uses):
        return True
    return first.uses is second.uses and first.uses in ONE_AT_A_TIME


def next_step(waiting: Sequence[Step], running: Collection[Step], finished: Collection[str]) -> Optional[Step]:
    for step in waiting:
        is_ready = all(other.name in finished for other in step.after)
        if is_ready and not any(conflicts(step, other) for other in running):
            return step
    return None
