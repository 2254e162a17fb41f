"""Runs what an async hook or handler returns on the module's event loop. Only the first coroutine imports asyncio."""

from __future__ import annotations

import errno
import logging
import sys
import threading
import types

from . import flow, scope
from .errors import ProtocolFailure

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

    from .cancellation import Cancellation
    from .loop_thread import LoopThread

_CO_ASYNC = 0x80 | 0x200  # The flags of a coroutine function and an async generator. `inspect` is slow to import.
_lock = threading.Lock()


class Cancelled(ProtocolFailure):
    """The SDK has cancelled the coroutine, so this is no bug of the module."""


def finish(result: Any) -> Any:
    """Returns `result`, or awaits it on the module's loop and returns its value. The calling thread waits.

    The coroutine acts for the same request as this thread, and is cancelled with that request.
    """
    if not hasattr(type(result), "__await__"):
        return result
    if is_on_loop():
        discard(result)
        refuse_on_loop("a plain function that waits for %s" % getattr(result, "__qualname__", "a coroutine"))
    cancellation = flow.here().cancellation
    value, error, was_cancelled = current().run(result, flow.for_task(), cancellation)
    if error is None:
        return value
    try:
        raise explain_cancellation(error, cancellation) if was_cancelled else error
    finally:
        del error  # Its traceback refers to this frame.


def finish_hook(result: Any, name: str) -> None:
    """`finish` for a function whose result is not used, so that nothing would run the body of a generator."""
    if isinstance(finish(result), (types.GeneratorType, types.AsyncGeneratorType)):
        raise TypeError("%s must not be a generator, because its body would never run; remove 'yield'" % name)


def current() -> LoopThread:
    """The module's loop, which starts on first use."""
    own = scope.current()
    if own.loop is None:
        from .loop_thread import LoopThread
        with _lock:
            own.loop = own.loop or LoopThread()
    loop: LoopThread = own.loop
    return loop


def is_on_loop() -> bool:
    loop = scope.current().loop
    return loop is not None and loop.thread is threading.current_thread()


def refuse_on_loop(call: str, remedy: str = "call it with 'await asyncio.to_thread(...)'") -> None:
    """For a blocking call that can wait for the loop itself, or for as long as a client likes."""
    if is_on_loop():
        raise RuntimeError("%s would block the module's event loop; %s" % (call, remedy))


def discard(result: Any) -> None:
    """Closes a coroutine that is refused, so that Python does not warn about it as well."""
    if isinstance(result, types.CoroutineType):
        result.close()


def is_async(function: Any) -> bool:
    """Whether it is declared with `async def`, possibly below decorators."""
    while isinstance(function, (types.FunctionType, types.MethodType)):
        if getattr(getattr(function, "__code__", None), "co_flags", 0) & _CO_ASYNC:
            return True
        function = getattr(function, "__wrapped__", None)
    return False


def construct(cls: type, create: Callable[[], Any]) -> Any:
    """`create_for_loop` for a module that has async code. Any other needs no loop."""
    needs_loop = sys.version_info < (3, 10) and "asyncio" in sys.modules and any(
        is_async(member) for base in cls.__mro__ for member in vars(base).values())
    return create_for_loop(create) if needs_loop else create()


def create_for_loop(create: Callable[[], Any]) -> Any:
    """In Python 3.9, an `asyncio.Event` or `Lock` belongs to the loop of the thread that creates it."""
    if sys.version_info >= (3, 10):
        return create()
    import asyncio
    asyncio.set_event_loop(current().loop)
    try:
        return create()
    finally:
        asyncio.set_event_loop(None)


def explain_cancellation(error: BaseException, cancellation: Cancellation | None) -> Cancelled:
    if cancellation is None or not cancellation.has_expired():
        return Cancelled("the handler was cancelled, so its work may be incomplete", errno=-errno.ECANCELED)
    import traceback
    # The stacks that the host logs for a late call show only threads, and a suspended coroutine has none.
    frames = [frame for frame in traceback.extract_tb(error.__traceback__) if "/mgrp_runtime/" not in frame.filename]
    logging.getLogger("mgrp").warning("a handler was cancelled at its deadline, while it was waiting here:\n%s",
                                      "".join(traceback.format_list(frames)).rstrip())
    return Cancelled("the handler was cancelled at its deadline", errno=-errno.ETIMEDOUT)
