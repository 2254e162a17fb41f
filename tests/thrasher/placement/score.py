"""Judges remedies by the states that Ceph reports."""

from dataclasses import dataclass
from enum import IntEnum

from .plan import Plan

MIN_CURED = 0.9


class Harm(IntEnum):
    CLEAN = 0
    MISPLACED = 1
    DEGRADED = 2
    BLOCKED = 3


@dataclass
class Case:
    """Each harm is that of the worst PG. `best` is the least that the remedy or the control reached."""

    plan: Plan
    steps: list[str]
    before: Harm
    after: Harm
    best: Harm
    is_worse: bool
    wrongly_blamed: list[int]

    @property
    def is_curable(self) -> bool:
        return self.best < self.before

    @property
    def is_cured(self) -> bool:
        return self.is_curable and self.after == self.best

    def describe(self) -> str:
        result = "cured" if self.is_cured else f"NOT CURED, {self.best.name} is possible" if self.is_curable else "incurable"
        if self.wrongly_blamed:
            result += f", BLAMED the healthy OSDs {self.wrongly_blamed}"
        return f"{self.plan}: {self.steps}: {self.before.name} to {self.after.name}: {'WORSE' if self.is_worse else result}"


def report(cases: list[Case], planned: int) -> int:
    """Prints the totals, and returns the exit code."""
    curable = sum(case.is_curable for case in cases)
    cured = sum(case.is_cured for case in cases)
    worse = sum(case.is_worse for case in cases)
    blamed = sum(bool(case.wrongly_blamed) for case in cases)
    rows = [
        ("Incidents staged", len(cases), planned, len(cases) >= planned),
        ("With blocked I/O", sum(case.before == Harm.BLOCKED for case in cases), len(cases), True),
        ("Curable", curable, len(cases), 2 * curable >= len(cases)),
        ("Cured", cured, curable, cured >= MIN_CURED * curable),
        ("Clean afterwards", sum(case.after == Harm.CLEAN for case in cases), curable, True),
        ("Made worse", worse, len(cases), not worse),
        ("Healthy OSD blamed", blamed, len(cases), not blamed),
    ]
    for title, count, total, holds in rows:
        print(f"{title:20}{count:3} of {total}{'' if holds else '  FAILED'}")
    return 0 if all(holds for *_, holds in rows) else 1
