"""Keeps the timer threads of librados from spinning.

They sleep by the precise clock and then check the coarse one, which lags by a kernel tick or more. Until it has caught up, they sleep
again for a few microseconds, up to dozens of times for one timeout.
"""

from __future__ import annotations

import contextlib
import ctypes
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator

_SET_TIMER_SLACK, _GET_TIMER_SLACK = 29, 30
_SLACK_NANOSECONDS = 10_000_000  # The longest kernel tick.


@contextlib.contextmanager
def coarse_timers() -> Iterator[None]:
    """The timeouts of threads that are started in this block may expire 10 ms late. Their I/O is not delayed."""
    before = _prctl(_GET_TIMER_SLACK, 0)
    _prctl(_SET_TIMER_SLACK, max(before, _SLACK_NANOSECONDS))
    try:
        yield
    finally:
        _prctl(_SET_TIMER_SLACK, max(before, 0))


def _prctl(option: int, value: int) -> int:
    return int(ctypes.CDLL(None).prctl(option, ctypes.c_ulong(value), 0, 0, 0)) if sys.platform == "linux" else -1
