"""Returns the memory of large values to the system when they are no longer used. Its thread exists only while a release is pending."""

from __future__ import annotations

import threading
import time

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Hashable

LARGE_BYTES = 16 * 1024 * 1024
"""A value is large if its JSON text has this size."""

IDLE_SECONDS = 30.0

_lock = threading.Lock()
_pending: dict[Hashable, tuple[float, Callable[[], object]]] = {}
_is_waiting = False


def release_later(key: Hashable, release: Callable[[], object]) -> None:
    """Calls `release` and then `trim` after IDLE_SECONDS. Another call with the same key starts the wait again."""
    global _is_waiting
    with _lock:
        _pending[key] = (time.monotonic() + IDLE_SECONDS, release)
        if not _is_waiting:
            threading.Thread(target=_run, name="mgr.release", daemon=True).start()
            _is_waiting = True


def trim_later() -> None:
    """For a large value that the module owns, and has probably dropped by then."""
    release_later(None, lambda: None)


def trim() -> None:
    """glibc keeps freed memory for the thread that allocated it, so each thread that has parsed a document would keep that much."""
    try:
        import ctypes
        ctypes.CDLL(None).malloc_trim(0)
    except (ImportError, AttributeError, OSError):
        pass  # This Python has no ctypes, or its C library is not glibc.


def release_due(now: float) -> None:
    with _lock:
        due = [key for key, (deadline, _) in _pending.items() if deadline <= now]
        releases = [_pending.pop(key)[1] for key in due]
    for release in releases:
        release()
    if releases:
        trim()


def _run() -> None:
    global _is_waiting
    while True:
        with _lock:
            if not _pending:
                _is_waiting = False
                return
            earliest = min(deadline for deadline, _ in _pending.values())
        time.sleep(max(0.0, earliest - time.monotonic()))
        release_due(time.monotonic())
