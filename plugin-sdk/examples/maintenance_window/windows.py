"""Maintenance windows: how they are written, stored and placed in the calendar. Nothing here touches the cluster."""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass
from datetime import datetime, time, timedelta, timezone
from typing import Iterator, NamedTuple
from zoneinfo import ZoneInfo

from mgrp import parse_duration

DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
# Not `pause`, which stops all client I/O.
FLAGS = ("noout", "noin", "nodown", "norebalance", "nobackfill", "norecover", "noscrub", "nodeep-scrub", "nosnaptrim")
LONGEST = timedelta(days=7)


class Period(NamedTuple):
    opens: datetime
    closes: datetime


@dataclass
class Window:
    """A weekly window has `days` and `at`. A one-time window has `once`."""

    flags: list[str]
    seconds: float
    days: list[str] | None = None
    at: str = "00:00"
    zone: str = "UTC"
    once: float | None = None
    stopped: float = 0
    """When `maintenance stop` last closed the window. A period that had opened by then is over."""

    @staticmethod
    def weekly(days: str, at: str, duration: str, flags: str, zone: str) -> Window:
        """Raises ValueError, with a message for the operator, if an argument is invalid."""
        if not re.fullmatch("([01]?[0-9]|2[0-3]):[0-5][0-9]", at):
            raise ValueError(f"'{at}' is not a time of day; write for example 02:00")
        try:
            ZoneInfo(zone)
        except (KeyError, ValueError, OSError):
            raise ValueError(f"unknown time zone '{zone}'; use a name such as Europe/Berlin") from None
        chosen = list(DAYS) if days == "daily" else _choose(days, DAYS, "day")
        return Window(_choose(flags, FLAGS, "flag"), _seconds(duration), days=chosen, at=at.zfill(5), zone=zone)

    @staticmethod
    def one_time(opens: datetime, duration: str, flags: str) -> Window:
        return Window(_choose(flags, FLAGS, "flag"), _seconds(duration), once=opens.timestamp())

    @staticmethod
    def from_json(text: str) -> Window:
        return Window(**json.loads(text))

    def to_json(self) -> str:
        return json.dumps(asdict(self))

    def describe(self) -> str:
        if self.days is None:
            return "once"
        return f"{'daily' if len(self.days) == len(DAYS) else ','.join(self.days)} {self.at} {self.zone}"

    def period(self, now: datetime) -> Period | None:
        """The period that is open, or else the next one. None if a one-time window is over."""
        for opens in self._openings(now):
            closes = opens + timedelta(seconds=self.seconds)
            if closes > now and opens.timestamp() > self.stopped:
                return Period(opens, closes)
        return None

    def _openings(self, now: datetime) -> Iterator[datetime]:
        """In UTC, so that a window keeps its length when the clocks change."""
        if self.once is not None:
            yield datetime.fromtimestamp(self.once, timezone.utc)
            return
        zone = ZoneInfo(self.zone)
        for offset in range(-LONGEST.days - 1, len(DAYS) + 2):
            day = now.astimezone(zone).date() + timedelta(days=offset)
            if DAYS[day.weekday()] in (self.days or ()):
                yield datetime.combine(day, time.fromisoformat(self.at), zone).astimezone(timezone.utc)


def _choose(text: str, allowed: tuple[str, ...], what: str) -> list[str]:
    words = [word.strip() for word in text.lower().split(",")]
    for word in words:
        if word not in allowed:
            raise ValueError(f"unknown {what} '{word}'; separate any of these with commas: {', '.join(allowed)}")
    return [word for word in allowed if word in words]


def _seconds(duration: str) -> float:
    length = parse_duration(duration)
    if not timedelta(seconds=1) <= length <= LONGEST:
        raise ValueError(f"a window must last from 1s to {LONGEST.days}d, not {duration}")
    return length.total_seconds()
