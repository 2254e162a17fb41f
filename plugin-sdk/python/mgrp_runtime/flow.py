"""Knows which request and which transactions the current code works for. That follows into tasks, and into a transaction's threads."""

from __future__ import annotations

import contextlib
import functools
import threading
from contextvars import Context, ContextVar, copy_context

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterator, Optional, Sequence

    from .cancellation import Cancellation

# Each kind of request has its own threads; the module's own threads count as `serve`.
_TRIGGERS = {"mgr.command": "command", "mgr.notify": "notify", "mgr.remote": "remote", "mgr.shutdown": "shutdown",
             "mgr.stream": "route"}


class Run:
    """One call of a transaction's function."""

    def __init__(self, number: int):
        self.number = number
        self.thread = threading.get_ident()
        self.is_running = True
        self.has_failed = False
        self.is_used_late = False
        self.unawaited: str | None = None
        self.work: list[Callable[[], bool]] = []
        """For each thread and each task of a pool that the function has started, whether it is pending."""


class Flow:
    """What the current code works for. It is never changed, because tasks share it."""

    def __init__(self, within: Sequence[int] = (), run: Optional[Run] = None, is_request: bool = False,
                 cancellation: Optional[Cancellation] = None):
        self.within = within
        self.run = run
        self.is_request = is_request
        self.cancellation = cancellation


_flow = ContextVar("flow", default=Flow())
_trigger: ContextVar[Optional[dict[str, str]]] = ContextVar("trigger", default=None)
_lock = threading.Lock()
_is_following = False

here = _flow.get


def call(work: Callable[[], Any], flow: Flow) -> Any:
    token = _flow.set(flow)
    try:
        return work()
    finally:
        _flow.reset(token)


@contextlib.contextmanager
def triggered_by(**fields: str) -> Iterator[None]:
    """For work whose kind the name of its thread does not show."""
    token = _trigger.set(fields)
    try:
        yield
    finally:
        _trigger.reset(token)


def trigger() -> dict[str, str]:
    """What has caused a change, for the action log."""
    return _trigger.get() or {"trigger": _TRIGGERS.get(threading.current_thread().name, "serve")}


def for_task() -> Context:
    """The context of a task that continues this thread's work. The tasks that it starts can outlive the request and its cancellation."""
    context, flow = copy_context(), here()
    context.run(_trigger.set, trigger())
    if flow.cancellation is not None:
        context.run(_flow.set, Flow(flow.within, flow.run, flow.is_request))
    return context


def for_request(kind: str, within: Sequence[int]) -> Context:
    """A new context for a request of the host that no thread waits for."""
    context = Context()
    context.run(_trigger.set, {"trigger": kind})
    context.run(_flow.set, Flow(within, is_request=True))
    return context


def with_transactions(params: dict[str, Any]) -> dict[str, Any]:
    """Adds the transactions that wait for a call, so that the host can find a deadlock."""
    flow = here()
    within = [*flow.within, flow.run.number] if flow.run is not None and flow.run.is_running else flow.within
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
        run = here().run
        if run is not None and run.is_running and not thread.name.startswith("mgr."):  # That prefix marks the SDK's own threads.
            thread.run = functools.partial(_run_thread, thread, thread.run, Flow(here().within, run))
            run.work.append(thread.is_alive)
        plain(thread)
    return start


def _run_thread(thread: Any, work: Callable[[], None], flow: Flow) -> None:
    del thread.run  # It refers to the thread, which would otherwise wait for the garbage collector.
    call(work, flow)


def _following_submit(plain: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(plain)
    def submit(pool: Any, function: Any, /, *args: Any, **kwargs: Any) -> Any:
        run = here().run
        if run is None or not run.is_running or not callable(function):
            return plain(pool, function, *args, **kwargs)
        task = functools.partial(call, functools.partial(function, *args, **kwargs), Flow(here().within, run))
        future = call(lambda: plain(pool, task), Flow())  # A thread that the pool starts for the task will also run other tasks.
        run.work.append(lambda: not future.done())
        return future
    return submit
