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
_WORK_CPU_SECONDS = 0.1
_M_TRIM_THRESHOLD, _M_MMAP_THRESHOLD = -1, -3

_lock = threading.Condition()
_pending: dict[Hashable, tuple[float, Callable[[], object]]] = {}
_is_waiting = False
_cpu_at_trim = 0.0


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


def trim_after_work() -> None:
    """Call this periodically. Many small messages can free as much memory as a large one."""
    if time.process_time() - _cpu_at_trim >= _WORK_CPU_SECONDS:
        release_later("work", lambda: None, 0)


def trim() -> None:
    """glibc keeps freed memory for the thread that allocated it, so each thread that has parsed a document would keep that much."""
    global _cpu_at_trim
    _call_glibc("malloc_trim", 0)
    _cpu_at_trim = time.process_time()


def free_large_blocks_at_once() -> None:
    """For a server with many threads, each of which would keep its largest response at the end of its heap, where `trim` leaves it.

    Each large block then needs new pages, which would slow a module that copies data through librados.
    """
    _call_glibc("mallopt", _M_TRIM_THRESHOLD, _TRIMMED_BYTES)
    _call_glibc("mallopt", _M_MMAP_THRESHOLD, _TRIMMED_BYTES)


def _call_glibc(function: str, *arguments: int) -> None:
    try:
        import ctypes
        getattr(ctypes.CDLL(None), function)(*arguments)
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
