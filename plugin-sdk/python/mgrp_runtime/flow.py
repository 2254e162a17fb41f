"""Knows which transactions a thread works for: through the host's request that it handles, or because a function has started it."""

from __future__ import annotations

import functools
import threading

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Optional, Sequence


class Run:
    """One call of a transaction's function."""

    def __init__(self, number: int):
        self.number = number
        self.thread = threading.get_ident()
        self.is_running = True
        self.has_failed = False
        self.is_used_late = False
        self.work: list[Callable[[], bool]] = []
        """For each thread and each task of a pool that the function has started, whether it is pending."""


class _Flow(threading.local):
    within: Sequence[int] = ()
    run: Optional[Run] = None
    is_request = False


here = _Flow()
_lock = threading.Lock()
_is_following = False


def call(work: Callable[[], Any], within: Sequence[int], run: Optional[Run], is_request: bool = False) -> Any:
    previous = here.within, here.run, here.is_request
    here.within, here.run, here.is_request = within, run, is_request
    try:
        return work()
    finally:
        here.within, here.run, here.is_request = previous


def with_transactions(params: dict[str, Any]) -> dict[str, Any]:
    """Adds the transactions that wait for a call, so that the host can find a deadlock."""
    run = here.run
    within = [*here.within, run.number] if run is not None and run.is_running else here.within
    return dict(params, within=within) if within else params


def follow_threads() -> None:
    """Python passes no context to a new thread or to a task of a pool, so the two methods that start them are wrapped."""
    global _is_following
    from concurrent.futures import ThreadPoolExecutor
    with _lock:
        if not _is_following:
            _is_following = True
            setattr(threading.Thread, "start", _following_start(threading.Thread.start))
            setattr(ThreadPoolExecutor, "submit", _following_submit(ThreadPoolExecutor.submit))


def _following_start(plain: Callable[..., None]) -> Callable[..., None]:
    @functools.wraps(plain)
    def start(thread: Any) -> None:
        run = here.run
        if run is not None and run.is_running and not thread.name.startswith("mgr."):  # That prefix marks the SDK's own threads.
            thread.run = functools.partial(_run_thread, thread, thread.run, here.within, run)
            run.work.append(thread.is_alive)
        plain(thread)
    return start


def _run_thread(thread: Any, work: Callable[[], None], within: Sequence[int], run: Run) -> None:
    del thread.run  # It refers to the thread, which would otherwise wait for the garbage collector.
    call(work, within, run)


def _following_submit(plain: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(plain)
    def submit(pool: Any, function: Any, /, *args: Any, **kwargs: Any) -> Any:
        run = here.run
        if run is None or not run.is_running or not callable(function):
            return plain(pool, function, *args, **kwargs)
        task = functools.partial(call, functools.partial(function, *args, **kwargs), here.within, run)
        future = call(lambda: plain(pool, task), (), None)  # A thread that the pool starts for the task will also run other tasks.
        run.work.append(lambda: not future.done())
        return future
    return submit
