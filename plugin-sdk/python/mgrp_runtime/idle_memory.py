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

_TRIMMED_BYTES = 1024 * 1024
_SOON_SECONDS = 1.0

_lock = threading.Condition()
_pending: dict[Hashable, tuple[float, Callable[[], object]]] = {}
_is_waiting = False


def release_later(key: Hashable, release: Callable[[], object], seconds: float = IDLE_SECONDS) -> None:
    """Calls `release` and then `trim` after a wait. Another call with the same key starts the wait again."""
    global _is_waiting
    with _lock:
        _pending[key] = (time.monotonic() + seconds, release)
        _lock.notify()
        if not _is_waiting:
            try:
                threading.Thread(target=_run, name="mgr.release", daemon=True).start()
            except RuntimeError:
                return  # The module is at its limit of threads. The next call tries again.
            _is_waiting = True


def note_value(size: int) -> None:
    """For a value that the module has received or sent, and will probably drop. `size` is that of its JSON text.

    Unlike in ceph-mgr, other modules cannot reuse the freed memory, so it is returned as soon as a burst has ended.
    """
    if size >= _TRIMMED_BYTES:
        release_later("burst", lambda: None, _SOON_SECONDS)
        trim_later()


def trim_later() -> None:
    """For memory that the module owns, and has probably dropped by then."""
    release_later("idle", lambda: None)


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
            _lock.wait(earliest - time.monotonic())
        release_due(time.monotonic())
