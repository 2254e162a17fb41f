"""Runs a function as a transaction on the module's store. The host does the locking, the limits, the timeout and the commit."""

from __future__ import annotations

import contextlib
import errno
import gc
import json
import sys
import threading
import weakref
from collections import abc
from typing import Any, Callable, TypeVar

from . import async_mistakes, event_loop, flow
from .errors import HostError
from .host import current
from .settings import LocalCopy

T = TypeVar("T")


class Transaction:
    """The store as the function of `transaction` sees it. Reads include its own writes, which are stored when the function returns."""

    def __init__(self, stored: LocalCopy, run: flow.Run) -> None:
        self._stored = stored
        self._run = run
        self._lock = threading.Lock()
        self._writes: dict[str, str | None] = {}

    def get_store(self, key: str, default: str | None = None) -> str | None:
        """Read a key."""
        with self._lock:
            value = self._open_writes().get(key, self._stored.get(key))
        return default if value is None else value

    def get_store_prefix(self, key_prefix: str) -> dict[str, str]:
        """All keys that have this prefix, with their values."""
        with self._lock:
            written = {key: value for key, value in self._open_writes().items() if key.startswith(key_prefix)}
        found: dict[str, str | None] = {**self._stored.prefix(key_prefix), **written}
        return {key: value for key, value in sorted(found.items()) if value is not None}

    def set_store(self, key: str, val: str | None) -> None:
        """Write a key, or remove it with None."""
        if not isinstance(key, str) or not isinstance(val, (str, type(None))):
            raise TypeError("store keys and values must be strings: set_store(%r, …) was given %s" % (key, type(val).__name__))
        with self._lock:
            self._open_writes()[key] = val

    def get_config_json(self, key: str) -> Any:
        """Read a key as JSON. Returns None if it does not exist."""
        text = self.get_store(key)
        return None if text is None else json.loads(text)

    def set_config_json(self, key: str, val: Any) -> None:
        """Write a key as JSON."""
        self.set_store(key, json.dumps(val))

    def _open_writes(self) -> dict[str, str | None]:
        if not self._run.is_running:
            self._run.is_used_late = True
            raise RuntimeError("this transaction has ended; use its store only inside its function")
        return self._writes

    def _close(self) -> dict[str, str | None]:
        with self._lock:
            self._run.is_running = False
        return self._writes


def transaction(function: Callable[[Transaction], T]) -> T:
    """Call `function(store)` once as a transaction, and return its result when its writes are durable.

    A module's transactions run one at a time. The writes to `store` are stored together or not at all, and none is stored if the
    function raises an exception, or returns while a thread that has `store` is still working. A call of `MgrModule.set_store` is not
    part of the transaction. Transactions cannot be nested, and the function cannot be async.
    """
    here = flow.here()
    outer = here.run if here.run is not None and here.run.is_running else None
    if outer is not None and outer.thread == threading.get_ident():
        raise RuntimeError("transactions cannot be nested; pass the store of the outer transaction to the code that needs it")
    flow.follow_threads()
    async_mistakes.watch_coroutines()
    host = current()
    earlier = host.latest_transaction
    run = host.latest_transaction = flow.Run(host.begin_transaction())
    try:
        # This one has its turn, so the host has aborted any function that is still running.
        if (outer is not None and (outer.is_running or outer.has_failed)) or (earlier is not None and _may_wait_for_this_thread(earlier)):
            raise HostError("nothing was stored, because a transaction whose function was waiting for a thread has failed; transactions "
                            "cannot be nested, so pass its store to the thread", errno.ETIMEDOUT)
        result, writes, store = _collect(Transaction(host.store, run), run, function)
        _ensure_complete(run, store)
        host.commit_transaction(run.number, writes)
        return result
    except BaseException:
        run.has_failed, run.is_running = True, False
        with contextlib.suppress(HostError):  # The connection is closed, which aborts it too.
            host.abort_transaction(run.number)
        raise
    finally:
        run.work.clear()


def _collect(store: Transaction, run: flow.Run, function: Callable[[Transaction], T]) -> tuple[T, dict[str, str | None], weakref.ref[Any]]:
    inner = flow.Flow(flow.here().within, run, flow.here().is_request)
    try:
        result = flow.call(lambda: function(store), inner)
    finally:
        writes = store._close()
    # Every task and callback that the function has given to an event loop has a copy of the context, which keeps `inner` alive.
    context = weakref.ref(inner)
    run.work.append(lambda: context() is not None)
    if isinstance(result, (abc.Coroutine, abc.Generator, abc.AsyncGenerator)):  # Its body has not run.
        event_loop.discard(result)
        raise TypeError("the function of a transaction must be a plain function, without 'async' or 'yield'")
    return result, writes, weakref.ref(store)


def _ensure_complete(run: flow.Run, store: weakref.ref[Any]) -> None:
    """Work that has no reference to the store cannot write, so it may go on."""
    def may_write() -> bool:
        return store() is not None and any(is_pending() for is_pending in run.work)

    if run.unawaited is not None:
        raise RuntimeError("nothing was stored, because the transaction's function has called the async function %s, which has not run; "
                           "make that a plain function" % run.unawaited)
    if may_write():
        gc.collect()
    if may_write() or run.is_used_late:
        raise RuntimeError("nothing was stored, because the transaction's function returned while a thread or task that has its store "
                           "was still pending; wait for it in the function")


def _may_wait_for_this_thread(run: flow.Run) -> bool:
    """A function can pass work to a thread that it has not started, through a queue. A request of the host is not such work."""
    if not run.is_running or flow.here().is_request:
        return False
    frame = sys._current_frames().get(run.thread)
    return frame is not None and frame.f_globals.get("__name__") == "threading"
