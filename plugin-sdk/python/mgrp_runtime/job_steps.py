"""Delivers the host's `job_cancelled` to the step that it names."""

from __future__ import annotations

import threading
import weakref

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


class JobSteps:
    """For the reading thread, which sees a step's request before its cancellation. An entry lasts as long as its step has the event."""

    def __init__(self) -> None:
        self._cancelled: weakref.WeakValueDictionary[int | None, threading.Event] = weakref.WeakValueDictionary()

    def begin(self, params: dict[str, Any]) -> dict[str, Any]:
        """The parameters of a `job` request, with the step's event."""
        event = self._cancelled[params.get("step_id")] = threading.Event()
        return dict(params, job_cancelled=event)

    def cancel(self, params: dict[str, Any]) -> None:
        event = self._cancelled.get(params["step_id"])
        if event is not None:
            event.set()
