"""Does what Python does when a program ends. The runner leaves through `os._exit`, because Python would wait for every thread."""

from __future__ import annotations

import atexit
import contextlib
import functools
import gc
import io
import logging
import os
import stat
import sys
import threading
import time

from . import scope

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

_POOL_SECONDS = 1.0
# Each step gets a share of the remaining time, so that the later ones and the response also fit into the shutdown timeout.
_HANDLERS_SHARE = 0.8
_SHARE = 0.3
# These formats are readable only with the trailer that `close` writes.
_ARCHIVES = (("zipfile", "ZipFile"), ("gzip", "GzipFile"), ("bz2", "BZ2File"), ("lzma", "LZMAFile"), ("compression.zstd", "ZstdFile"))
_FILE_BASE = io.IOBase.__mro__[1]  # The native class, which is not abstract.

log = logging.getLogger("mgrp")


def run(end: float) -> None:
    """Runs the exit handlers and flushes the open files. It returns before `end`, which is on the clock of `time.monotonic`."""
    def left(share: float) -> float:
        return max(0.0, end - time.monotonic()) * share

    own = scope.current().exit_handlers
    if own is None and getattr(threading, "_threading_atexits", None):
        _within(min(_POOL_SECONDS, left(_SHARE)), "the tasks of an executor", _finish_pools)
    handlers: Any = atexit._run_exitfuncs if own is None else functools.partial(_call_all, own)
    has_finished = _within(left(_HANDLERS_SHARE), "the exit handlers", handlers)
    if own is not None or not has_finished:  # Otherwise logging's own exit handler has done this.
        _within(left(_SHARE), "the log handlers", _flush_log_handlers)
    _within(left(2 * _SHARE), "the writes of open files", lambda: _flush_files(closes_archives=own is None))


def _within(seconds: float, subject: str, step: Callable[[], None]) -> bool:
    def attempt() -> None:
        try:
            step()
        except BaseException:
            log.exception("%s failed when the module stopped", subject)

    thread = threading.Thread(target=attempt, name="mgr.shutdown", daemon=True)
    try:
        thread.start()
    except RuntimeError as error:
        log.error("the module stops without %s: %s", subject, error)
        return False
    thread.join(seconds)
    if (frame := sys._current_frames().get(thread.ident or 0) if thread.is_alive() else None) is None:
        return True
    import traceback
    log.warning("%s did not finish within %.1f s, so the module stops without them. They were here:\n%s",
                subject, seconds, "".join(traceback.format_stack(frame, limit=8)).rstrip())
    return False


def _finish_pools() -> None:
    """As in Python, this comes first. The exit handler of multiprocessing would otherwise wait for the workers of a process pool."""
    _call_all(list(getattr(threading, "_threading_atexits")))


def _call_all(handlers: list[Callable[[], object]]) -> None:
    while handlers:
        try:
            handlers.pop()()
        except BaseException:
            log.exception("an exit handler failed")


def _flush_log_handlers() -> None:
    for reference in reversed(list(getattr(logging, "_handlerList"))):
        with contextlib.suppress(OSError, ValueError):
            if (handler := reference()) is not None:
                handler.flush()


def _flush_files(closes_archives: bool) -> None:
    """Python has no list of its open files. Archives stay open in a shared process, where they can be another module's."""
    known: list[Any] = [getattr(sys.modules.get(module), name, None) for module, name in _ARCHIVES if closes_archives]
    archives = tuple(kind for kind in known if kind is not None)
    kinds = (io.TextIOWrapper, io.BufferedWriter, io.BufferedRandom, *archives)
    bases = (_FILE_BASE, *(kind for kind in archives if not issubclass(kind, _FILE_BASE)))
    # Only candidates get `isinstance`, which asks a proxy for its `__class__`, and is slow for an abstract class.
    found: list[Any] = [one for one in gc.get_objects() if issubclass(type(one), bases) and isinstance(one, kinds)]
    # A pipe can block, so those are last. Data moves from text to an archive, possibly to another one, and then to a binary file.
    for file in sorted(found, key=lambda one: (_may_block(one), _position(one, archives))):
        try:
            if isinstance(file, archives):
                _close_archive(file)
            elif file.writable():
                file.flush()
        except ValueError:
            pass  # It is closed.
        except Exception as error:
            if not isinstance(error, ConnectionError):
                log.error("the file %s cannot be written: %s", getattr(file, "name", "of an archive"), error)


def _position(file: Any, archives: tuple[type, ...]) -> int:
    return 0 if isinstance(file, io.TextIOWrapper) else next(
        (1 + index for index, kind in enumerate(archives) if isinstance(file, kind)), 1 + len(archives))


def _close_archive(file: Any) -> None:
    if file.writable() if hasattr(file, "writable") else file.mode != "r":
        file.close()


def _may_block(file: Any) -> bool:
    try:
        return not stat.S_ISREG(os.fstat(file.fileno()).st_mode)
    except Exception:
        return False
