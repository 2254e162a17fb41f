"""Ordinary five-field cron expressions, for the test clock. plugin-sdk/protocol/cron-cases.json keeps this in step with the host."""

from __future__ import annotations

import bisect
import re
from datetime import date, datetime, timedelta, timezone, tzinfo

_MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split()
_WEEKDAYS = "sun mon tue wed thu fri sat".split()
_NUMBER = re.compile("[0-9]{1,2}")
_SEARCHED_DAYS = 366 * 29  # the calendar repeats after 28 years


class Cron:
    def __init__(self, expression: str, zone: str | None = None):
        fields = expression.lower().split()
        try:
            if len(fields) != 5:
                raise ValueError("it needs five fields")
            self._minutes = _values(fields[0], 0, 59)
            self._hours = _values(fields[1], 0, 23)
            self._days = _values(fields[2], 1, 31)
            self._months = _values(fields[3], 1, 12, _MONTHS)
            self._weekdays = {day % 7 for day in _values(fields[4], 0, 7, _WEEKDAYS)}
        except ValueError as error:
            raise ValueError("the test host cannot read the cron expression '%s': %s" % (expression, error)) from None
        self._either_day = fields[2][0] not in "*?" and fields[4][0] not in "*?"
        self._repeats_in_autumn = re.search("[*/-]", fields[0] + fields[1]) is not None
        self._zone = _find_zone(zone)
        self._times: dict[date, list[float]] = {}
        if self.next_after(0) is None:
            raise ValueError("the cron expression '%s' is never due" % expression)

    def next_after(self, moment: float) -> float | None:
        first = datetime.fromtimestamp(moment, self._zone).date() - timedelta(days=1)
        for day in filter(self._matches, (first + timedelta(days=offset) for offset in range(_SEARCHED_DAYS))):
            if day not in self._times:
                self._times[day] = sorted({time for hour in self._hours for minute in self._minutes
                                           for time in self._moments(datetime(day.year, day.month, day.day, hour, minute))})
            index = bisect.bisect_right(self._times[day], moment)
            if index < len(self._times[day]):
                return self._times[day][index]
        return None

    def _matches(self, day: date) -> bool:
        matches = [day.day in self._days, day.isoweekday() % 7 in self._weekdays]
        return day.month in self._months and (any(matches) if self._either_day else all(matches))

    def _moments(self, wall: datetime) -> list[float]:
        first, second = (wall.replace(tzinfo=self._zone, fold=fold).timestamp() for fold in (0, 1))
        if first > second:  # the clocks skip this time, so it runs when they change
            return self._moments(wall + timedelta(minutes=1))
        return [first, second] if self._repeats_in_autumn else [first]


def _find_zone(name: str | None) -> tzinfo:
    if name in (None, "UTC"):
        return timezone.utc
    from zoneinfo import ZoneInfo
    try:
        if not re.fullmatch("[A-Z][A-Za-z0-9_+/-]{0,63}", str(name)):
            raise KeyError(name)
        return ZoneInfo(str(name))
    except (KeyError, ValueError, OSError):
        raise ValueError("unknown time zone '%s'; use a name such as Europe/Berlin" % name) from None


def _values(field: str, low: int, high: int, names: list[str] | None = None) -> set[int]:
    def number(word: str) -> int:
        value = names.index(word) + low if names and word in names else int(word) if _NUMBER.fullmatch(word) else -1
        if not low <= value <= high:
            raise ValueError("'%s' is not a value from %d to %d" % (word, low, high))
        return value

    values: set[int] = set()
    for part in field.split(","):
        span, has_step, step = part.partition("/")
        start, has_end, end = span.partition("-")
        if has_step and not (_NUMBER.fullmatch(step) and 0 < int(step) <= high):
            raise ValueError("'%s' is not a step from 1 to %d" % (step, high))
        first = low if span in ("*", "?") else number(start)
        last = number(end) if has_end else high if has_step or span in ("*", "?") else first
        wrap = [*range(first, min(high, 6) + 1 if names is _WEEKDAYS else high + 1), *range(low, last + 1)]
        values.update((range(first, last + 1) if first <= last else wrap)[::int(step or 1)])
    return values
