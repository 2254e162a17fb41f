"""Durations as schedules write them, such as "90s" or "1h30m"."""

from __future__ import annotations

import re
from datetime import timedelta

_SECONDS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600, "d": 86400, "w": 604800}
_PART = r"([0-9]{1,9}(?:\.[0-9]{1,9})?) ?(ms|s|m|h|d|w) ?"


def parse_duration(text: str) -> timedelta:
    """Parse numbers with the units ms, s, m, h, d and w, such as "1h30m". Raises ValueError for anything else."""
    if not isinstance(text, str) or not re.fullmatch("(?:%s)+" % _PART, text):
        raise ValueError("%.60r is not a duration; write a number with a unit (ms, s, m, h, d or w), such as '5m' or '1h30m'" % (text,))
    try:
        return timedelta(seconds=sum(float(number) * _SECONDS[unit] for number, unit in re.findall(_PART, text)))
    except OverflowError:
        raise ValueError("the duration %.60r is too long" % text) from None
