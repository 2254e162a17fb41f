"""Runs each `profile` request on its own thread, because the module may be blocking all others."""

from __future__ import annotations

import threading

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any
    from .profiler import Profile
    from .wire import Connection


class ProfileRequests:
    def __init__(self, connection: Connection):
        self._connection = connection
        self._running: dict[int, Profile] = {}
        self.folder = ""  # The directory of the module's code, as soon as it is known.

    def start(self, number: int, params: dict[str, Any]) -> None:
        from .profiler import Profile  # A module that is never profiled does not pay for this import.

        self._running[number] = Profile(params, self.folder)
        threading.Thread(target=self._run, args=(number,), name="mgr.profile", daemon=True).start()

    def cancel(self, number: int) -> None:
        profile = self._running.get(number)
        if profile is not None:
            profile.cancel()

    def _run(self, number: int) -> None:
        try:
            self._running[number].respond(self._connection, number)
        finally:
            del self._running[number]
