"""The thread of a module's event loop."""

from __future__ import annotations

import asyncio
import contextlib
import logging
import threading
import time
import types
from contextvars import Context
from typing import Any, Awaitable, Callable, Coroutine, NamedTuple

from .async_mistakes import LoopMistakes
from .cancellation import Cancellation

_CLOSE_SECONDS = 1.0

log = logging.getLogger("mgrp")


class Outcome(NamedTuple):
    value: Any
    error: BaseException | None
    was_cancelled: bool
    """Whether the error is the SDK's cancellation. A CancelledError of the module's own is a failure like any other."""


class LoopThread:
    """Any thread can start work on the loop. `start` needs no thread while that work waits."""

    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        self._lock = threading.Lock()
        self._is_closed = False
        self._tasks: set[asyncio.Task[None]] = set()  # The loop has only weak references.
        self._waiters: dict[threading.Event, Cancellation] = {}
        self._main: asyncio.Task[None] | None = None
        self.thread = threading.Thread(target=self._run, name="mgr.loop", daemon=True)
        self.mistakes = LoopMistakes(self.loop, self.thread)
        try:
            self.thread.start()
        except BaseException:
            self.loop.close()
            raise

    def start(self, create: Callable[[], Coroutine[Any, Any, None]], context: Context, done: Callable[[], None] = lambda: None) -> None:
        """Runs `create()` as a task in `context`. It must handle its own failures, and end by itself when the module stops."""
        def forget(task: asyncio.Task[None]) -> None:
            self._tasks.discard(task)
            done()

        def begin() -> None:
            self._tasks.add(task := self.loop.create_task(create()))
            task.add_done_callback(forget)

        self.loop.call_soon_threadsafe(begin, context=context)

    def run(self, awaitable: Awaitable[Any], context: Context, cancellation: Cancellation | None) -> Outcome:
        """Waits until it has ended, also after a cancellation, so that it counts against the module's concurrency until then."""
        outcomes: list[Outcome] = []
        ended = threading.Event()
        watched = cancellation or Cancellation()

        async def drive() -> None:
            try:
                outcomes.append(Outcome(await cancellable(awaitable, watched), None, False))
            except BaseException as error:  # asyncio would let a SystemExit stop the loop.
                outcomes.append(Outcome(None, error, watched.is_cancelled and isinstance(error, asyncio.CancelledError)))

        with self._lock:
            if self._is_closed:
                ended.set()
            else:
                self._waiters[ended] = watched
                self.start(drive, context, ended.set)
        ended.wait()
        with self._lock:
            self._waiters.pop(ended, None)
        return outcomes.pop() if outcomes else Outcome(None, asyncio.CancelledError(), True)

    def wake(self) -> None:
        """A thread that sets an `asyncio.Event` does not wake the loop."""
        with contextlib.suppress(RuntimeError):
            self.loop.call_soon_threadsafe(lambda: None)

    def responds(self, timeout: float) -> bool:
        has_run = threading.Event()
        with contextlib.suppress(RuntimeError):
            self.loop.call_soon_threadsafe(has_run.set)
        return has_run.wait(timeout)

    def cancel_tasks(self, timeout: float) -> bool:
        """Cancels all tasks, as `asyncio.run` does at its end. Returns whether they have ended in time."""
        ended = threading.Event()
        self.start(self._cancel_others, Context(), ended.set)
        return ended.wait(timeout)

    def close(self) -> None:
        """For a module whose process does not end with it."""
        with self._lock:
            if not self._is_closed:
                self._is_closed = True
                self.loop.call_soon_threadsafe(self.loop.stop)

    async def _cancel_others(self) -> None:
        """The SDK's own tasks are cancelled only once, because a second time would interrupt their clean-up."""
        with self._lock:
            for cancellation in self._waiters.values():
                cancellation.cancel()
        tasks = asyncio.all_tasks() - {asyncio.current_task(), self._main}
        for task in tasks - self._tasks:
            task.cancel()
        if tasks:
            await asyncio.wait(tasks)
        await self.loop.shutdown_asyncgens()

    def _run(self) -> None:
        asyncio.set_event_loop(self.loop)
        while True:
            # As with `asyncio.run`, there is a main task. Without one, AnyIO stops its worker threads after each task that has used them.
            if self._main is None or self._main.done():
                self._main = self.loop.create_task(_wait_forever(), name="mgr.main")
            try:
                self.loop.run_until_complete(self._main)
            except BaseException:  # A task that the module has started itself has called sys.exit.
                if not self._is_closed and not self._main.done():
                    log.exception("a task has tried to stop the module's event loop")
            with self._lock:  # `close` must not find the loop closed.
                if self._is_closed:
                    break
        try:
            self._main.cancel()
            with contextlib.suppress(BaseException):
                self.loop.run_until_complete(asyncio.wait([self.loop.create_task(self._cancel_others())], timeout=_CLOSE_SECONDS))
            self.loop.close()
        finally:
            with self._lock:
                for waiter in self._waiters:
                    waiter.set()


async def _wait_forever() -> None:
    await asyncio.get_running_loop().create_future()


async def cancellable(awaitable: Awaitable[Any], cancellation: Cancellation) -> Any:
    """Awaits it in the current task. That task is cancelled at most once, and only until this returns, so it can then clean up."""
    loop = asyncio.get_running_loop()
    pending = [asyncio.current_task()]

    def cancel_task() -> None:
        if pending and (task := pending.pop()) is not None:
            task.cancel()

    def on_cancel() -> None:
        with contextlib.suppress(RuntimeError):  # The loop is closed.
            loop.call_soon_threadsafe(cancel_task)

    timer = None if cancellation.deadline is None else loop.call_later(cancellation.deadline - time.monotonic(), cancellation.cancel)
    cancellation.on_cancel = on_cancel
    try:
        if cancellation.is_cancelled:
            if isinstance(awaitable, types.CoroutineType):
                awaitable.close()
            raise asyncio.CancelledError
        value = await awaitable
        while isinstance(value, types.CoroutineType):  # An async decorator has not awaited its function.
            value = await value
        return value
    finally:
        pending.clear()
        cancellation.on_cancel = None
        if timer is not None:
            timer.cancel()
