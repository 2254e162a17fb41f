"""Runs a function as a transaction on the module's store. The host does the locking, the limits, the timeout and the commit."""

from __future__ import annotations

import contextlib
import json
import threading
from typing import Any, Callable, TypeVar

from .errors import HostError
from .host import current
from .settings import LocalCopy

T = TypeVar("T")

_thread = threading.local()


class Transaction:
    """The store as the function of `transaction` sees it. Reads include its own writes, which are stored when the function returns."""

    def __init__(self, stored: LocalCopy) -> None:
        self._stored = stored
        self._lock = threading.Lock()
        self._writes: dict[str, str | None] = {}
        self._is_open = True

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
        if not self._is_open:
            raise RuntimeError("this transaction has ended; use its store only inside its function")
        return self._writes

    def _close(self) -> dict[str, str | None]:
        with self._lock:
            self._is_open = False
        return self._writes


def transaction(function: Callable[[Transaction], T]) -> T:
    """Call `function(store)` once as a transaction, and return its result when its writes are durable.

    A module's transactions run one at a time. The writes to `store` are stored together or not at all, and none is stored if the
    function raises an exception. A call of `MgrModule.set_store` is not part of the transaction. Transactions cannot be nested.
    """
    if getattr(_thread, "is_in_function", False):
        raise RuntimeError("transactions cannot be nested; pass the store of the outer transaction to the code that needs it")
    host = current()
    number = host.begin_transaction()
    try:
        result, writes = _collect(Transaction(host.store), function)
        host.commit_transaction(number, writes)
        return result
    except BaseException:
        with contextlib.suppress(HostError):  # The connection is closed, which aborts it too.
            host.abort_transaction(number)
        raise


def _collect(store: Transaction, function: Callable[[Transaction], T]) -> tuple[T, dict[str, str | None]]:
    _thread.is_in_function = True
    try:
        result = function(store)
    finally:
        _thread.is_in_function = False
        writes = store._close()
    if hasattr(result, "send") and hasattr(result, "throw"):  # A coroutine or a generator, whose body has not run.
        raise TypeError("the function of a transaction must be a plain function, without 'async' or 'yield'")
    return result, writes
