"""The threads on which a runner runs schedules."""

from __future__ import annotations

import errno
import threading

from .errors import ProtocolFailure
from .workers import Workers

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable


class ScheduleRuns:
    """Each schedule has one thread, so its runs cannot overlap, even if a cancelled run does not return."""

    def __init__(self) -> None:
        self._workers: dict[str, Workers] = {}
        self._cancelled: dict[int, threading.Event] = {}

    def workers(self, name: str, limit: int) -> Workers:
        if name not in self._workers:
            self._workers[name] = Workers("mgr.schedule", limit)
        return self._workers[name]

    def job(self, request: int, run: Callable[[threading.Event], Any]) -> Callable[[], Any]:
        """Wrap a run so that `cancel` reaches it."""
        cancelled = self._cancelled[request] = threading.Event()

        def job() -> Any:
            try:
                if cancelled.is_set():
                    raise ProtocolFailure("the run was cancelled before it started", errno=-errno.ECANCELED)
                return run(cancelled)
            finally:
                del self._cancelled[request]
        return job

    def cancel(self, request: int) -> bool:
        """Returns whether the request is a run. A run is responded to even so, which tells the host that it has stopped."""
        cancelled = self._cancelled.get(request)
        if cancelled is not None:
            cancelled.set()
        return cancelled is not None

    def cancel_all(self) -> None:
        for request in list(self._cancelled):
            self.cancel(request)

    def close(self) -> None:
        self.cancel_all()
        for workers in list(self._workers.values()):
            workers.close()
