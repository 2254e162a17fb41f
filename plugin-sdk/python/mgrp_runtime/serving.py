"""Runs a module's `serve`, and ends it and the module's tasks after `shutdown`."""

from __future__ import annotations

import logging
import threading
import time

from . import event_loop, flow, handover, scope
from .cancellation import Cancellation

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

_GRACE_SECONDS = 1.0


class Serving:
    def __init__(self) -> None:
        self._thread: threading.Thread | None = None
        self._cancellation = Cancellation()

    def start(self, module: Any, name: str, ended: Callable[[BaseException | None], None]) -> None:
        def serve() -> None:
            try:
                flow.call(lambda: event_loop.finish_hook(module.serve(), "serve"), flow.Flow(cancellation=self._cancellation))
            except BaseException as error:
                ended(error)
            else:
                ended(None)

        if self._thread is None:
            self._thread = threading.Thread(target=serve, name="mgr." + name, daemon=True)
            self._thread.start()

    def shut_down(self, module: Any, reason: str, end: float) -> bool:
        """Calls `shutdown`, and then stops the rest. Returns False, with time left for the exit handlers, if the loop is blocked."""
        def call() -> None:
            try:
                handover.shut_down(module, reason)
            except BaseException:
                logging.getLogger("mgrp").exception("shutdown failed")

        loop = scope.current().loop
        if loop is None or not event_loop.is_async(getattr(module, "shutdown", None)):
            call()
        else:
            thread = threading.Thread(target=call, name="mgr.shutdown", daemon=True)
            thread.start()
            thread.join((end - time.monotonic()) / 2)
            if thread.is_alive() and not loop.responds((end - time.monotonic()) / 2):
                loop.mistakes.report_block()
                return False
            thread.join()
        self._stop(module, end)
        return True

    def _stop(self, module: Any, end: float) -> None:
        """Returns well before `end`, even if `serve` or a task goes on."""
        def grace() -> float:
            return max(0.0, min(_GRACE_SECONDS, (end - time.monotonic()) / 2))

        if (loop := scope.current().loop) is not None:
            loop.wake()
        if self._thread is not None:
            # After its own `shutdown`, an async `serve` may be cleaning up already, which a cancellation would interrupt.
            if getattr(getattr(module, "shutdown", None), "__module__", "mgr_module") == "mgr_module":
                self._cancellation.cancel()
            self._thread.join(grace())
            if not self._cancellation.is_cancelled and self._cancellation.on_cancel is not None:
                self._cancellation.cancel()
                self._thread.join(grace())
        if (loop := scope.current().loop) is not None and not loop.cancel_tasks(grace()):
            logging.getLogger("mgrp").warning("the module stops while its event loop is blocked, or a cancelled task is still running")
