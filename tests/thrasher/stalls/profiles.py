"""What happens to the disks of three monitors, and when. mon.a leads at first."""

import random
from dataclasses import dataclass
from typing import Literal

SECONDS = 180


@dataclass(frozen=True, order=True)
class Event:
    """`next` delays the monitor's next sync by `seconds`, and `each` all its syncs from now on."""

    at: float
    monitor: str
    kind: Literal["next", "each", "restart", "upgrade"]
    seconds: float = 0


def _stalls(monitor: str, seconds: float, every: int, first: int = 0) -> list[Event]:
    return [Event(at, monitor, "next", seconds) for at in range(first, SECONDS, every)]


def _random_stalls() -> list[Event]:
    dice = random.Random(1)
    return [Event(at + dice.uniform(0, 30), monitor, "next", dice.uniform(1, 3.5))
            for monitor in ("mon.a", "mon.b", "mon.c") for at in range(0, SECONDS, 30)]


PROFILES = {
    "short": _stalls("mon.c", 1.2, every=25),
    "short-after-long": [Event(0, "mon.c", "next", 4.3), *_stalls("mon.c", 1.2, every=25, first=25)],
    "restart": [
        Event(0, "mon.c", "each", 1.1), Event(0, "mon.c", "restart"), Event(15, "mon.c", "each", 0),
        *_stalls("mon.c", 1.1, every=20, first=20)],
    "all-disks": _random_stalls(),
    "in-turn": [Event(turn * 1.5, f"mon.{'abc'[turn % 3]}", "next", 2) for turn in range(int(SECONDS / 1.5))],
    "leader-2s": [Event(0, "mon.a", "each", 2)],
    "peon-4s": [Event(0, "mon.c", "each", 4)],
    "leader-7s-stalls": _stalls("mon.a", 7, every=20),
    "leader-15s-stalls": _stalls("mon.a", 15, every=60),
    "leader-8s": [Event(0, "mon.a", "each", 8)],
}

# The long stalls make mon.c leave the quorum once before its own upgrade, and once after it.
UPGRADE = [
    *_stalls("mon.c", 2, every=10, first=5), Event(30, "mon.c", "next", 13), Event(100, "mon.c", "next", 13),
    Event(10, "mon.a", "upgrade"), Event(80, "mon.c", "upgrade"), Event(150, "mon.b", "upgrade"),
]
