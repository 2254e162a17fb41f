"""Tells the coroutine that handles a request of the host that its result is no longer wanted."""

from __future__ import annotations

import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Callable

# The host reports the timeout to the caller, so its timer should expire first. It refuses new calls until the late one has ended.
_DEADLINE_SLACK_SECONDS = 0.02


class Cancellation:
    """`deadline` is on the clock of `time.monotonic`. One coroutine at a time watches it, and any thread can cancel it."""

    is_cancelled = False
    on_cancel: Callable[[], None] | None = None

    def __init__(self, deadline_ms: float | None = None):
        self.deadline = None if deadline_ms is None else time.monotonic() + deadline_ms / 1000 + _DEADLINE_SLACK_SECONDS

    def cancel(self) -> None:
        self.is_cancelled = True
        if (on_cancel := self.on_cancel) is not None:
            on_cancel()

    def has_expired(self) -> bool:
        return self.deadline is not None and time.monotonic() >= self.deadline
