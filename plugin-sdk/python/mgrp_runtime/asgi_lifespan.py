"""The lifespan protocol of ASGI, which tells an application to start and to stop."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import logging
from contextvars import Context
from typing import Any, Callable, Mapping

from . import event_loop
from .cancellation import Cancellation
from .errors import describe
from .loader import trimmed_traceback

log = logging.getLogger("mgrp")


class Lifespan:
    """`state` is what the application has stored for its requests."""

    def __init__(self, application: Callable[..., Any], module: Any, path: str):
        self.state: dict[str, Any] = {}
        self._application = application
        self._module = module
        self._path = path
        self._loop = event_loop.current()
        self._cancellation = Cancellation()
        self._ready: Callable[[], None] = lambda: None
        self._received = 0
        self._has_started = False
        self._failure: str | None = None

    def run(self, ready: Callable[[], None]) -> None:
        """Calls `ready` when requests may begin, and waits until the lifespan has ended. Raises its failure."""
        self._ready = ready
        _, error, was_cancelled = self._loop.run(self._call(), Context(), self._cancellation)
        error = None if was_cancelled else error
        if error is not None and (self._has_started or self._failure is not None or not isinstance(error, Exception)):
            raise error
        if self._failure is not None:
            raise RuntimeError("the application at %s has failed: %s" % (self._path, self._failure))
        if self._has_started or was_cancelled:
            return
        # An exception without a message is how the specification lets an application decline the protocol.
        if error is not None and self._received:
            log.warning("the application at %s runs without its lifespan, which has raised an exception instead of sending "
                        "'lifespan.startup.failed':\n%s", self._path, trimmed_traceback(error).rstrip())
        elif error is not None:
            log.debug("the application at %s does not support the lifespan protocol: %s", self._path, describe(error))
        ready()

    def stop(self) -> None:
        with contextlib.suppress(RuntimeError):  # The loop is closed.
            self._loop.loop.call_soon_threadsafe(lambda: self._stopping.set())

    @functools.cached_property
    def _stopping(self) -> asyncio.Event:
        """It is first used on the loop, because Python 3.9 binds it to the loop of the thread that creates it."""
        return asyncio.Event()

    async def _call(self) -> None:
        scope = {"type": "lifespan", "asgi": {"version": "3.0", "spec_version": "2.0"}, "state": self.state, "mgrp.module": self._module}
        await self._application(scope, self._receive, self._send)

    async def _receive(self) -> dict[str, Any]:
        self._received += 1
        if self._received == 1:
            return {"type": "lifespan.startup"}
        await (self._stopping if self._received == 2 else asyncio.Event()).wait()
        return {"type": "lifespan.shutdown"}

    async def _send(self, message: Mapping[str, Any]) -> None:
        phase = "lifespan.shutdown" if self._has_started else "lifespan.startup"
        if message["type"] not in (phase + ".complete", phase + ".failed"):
            raise RuntimeError("the ASGI message '%s' was sent instead of '%s.complete' or '%s.failed'" % (message["type"], phase, phase))
        if message["type"] == "lifespan.startup.complete":
            self._has_started = True
            self._ready()
            return
        if message["type"].endswith(".failed"):
            self._failure = message.get("message") or "it has sent '%s'" % message["type"]
        self._cancellation.cancel()  # The application need not return after its last message.
