"""Reports the mistakes in async code that Python keeps to itself: a missing `await`, a failed task and a blocked loop."""

from __future__ import annotations

import contextlib
import logging
import sys
import time
import traceback
import warnings

from . import flow, scope

TYPE_CHECKING = False
if TYPE_CHECKING:
    import asyncio
    import threading
    from typing import Any

# A task's owner gets this long to await it.
_UNOBSERVED_SECONDS = 1.0
_BLOCKED_SECONDS = 3.0

# `mgrp module check` shows the warnings of this logger.
log = logging.getLogger("asyncio")

# The interpreter calls this function by its name. The warning filters would show each line's mistake only once.
_HOOK = "_warn_unawaited_coroutine"
_warn_unawaited = getattr(warnings, _HOOK)


def watch_coroutines() -> None:
    setattr(warnings, _HOOK, _on_unawaited)


def _on_unawaited(coroutine: Any) -> None:
    """It can run inside the garbage collector, while this thread holds the log's lock."""
    run, loop = flow.here().run, scope.current().loop
    if run is not None and run.is_running:
        run.unawaited = coroutine.__qualname__
    elif loop is not None:
        loop.mistakes.report_unawaited(coroutine.__qualname__)
    else:
        _warn_unawaited(coroutine)


class LoopMistakes:
    def __init__(self, loop: asyncio.AbstractEventLoop, thread: threading.Thread) -> None:
        self._loop = loop
        self._thread = thread
        self._unawaited: set[str] = set()
        self._probed_at: float | None = None
        self._is_block_reported = False
        loop.set_task_factory(self._create_task)
        watch_coroutines()

    def report_unawaited(self, name: str) -> None:
        if name not in self._unawaited:
            self._unawaited.add(name)
            with contextlib.suppress(RuntimeError):  # The loop is closed.
                self._loop.call_soon_threadsafe(log.warning, "%s was called without 'await', so it has not run", name)

    def probe(self) -> None:
        """Logs where the loop is blocked, if it has not handled the previous probe."""
        probed_at = self._probed_at
        if probed_at is None:
            self._probed_at = time.monotonic()
            with contextlib.suppress(RuntimeError):
                self._loop.call_soon_threadsafe(self._on_probe)
        elif time.monotonic() - probed_at >= _BLOCKED_SECONDS and not self._is_block_reported:
            self.report_block()

    def report_block(self) -> None:
        self._is_block_reported = True
        frames = traceback.extract_stack(sys._current_frames().get(self._thread.ident or 0))
        own = [frame for frame in frames if "/mgrp_runtime/" not in frame.filename and "/asyncio/" not in frame.filename]
        log.warning("the module's event loop is blocked, so none of its async code runs; pass this call to 'asyncio.to_thread':\n%s",
                    "".join(traceback.format_list(own[2:])).rstrip())  # The first two start the thread.

    def _on_probe(self) -> None:
        self._probed_at, self._is_block_reported = None, False

    def _create_task(self, loop: asyncio.AbstractEventLoop, coroutine: Any, **options: Any) -> Any:
        from asyncio import Task
        task = Task(coroutine, loop=loop, **options)
        task.add_done_callback(self._on_task_done)
        return task

    def _on_task_done(self, task: asyncio.Future[Any]) -> None:
        """asyncio logs a failure only when it frees the task, which never happens if the module keeps it in an attribute."""
        if getattr(task, "_log_traceback", False):
            self._loop.call_later(_UNOBSERVED_SECONDS, self._report_task, task)

    @staticmethod
    def _report_task(task: asyncio.Future[Any]) -> None:
        if getattr(task, "_log_traceback", False):  # Its result has still not been requested.
            log.warning("a task has failed, and nothing has awaited it yet", exc_info=task.exception())
