"""Inspects the stacks of other threads."""

from __future__ import annotations

import contextlib
import gc
import os
import sys
import threading
import time
from collections.abc import Container, Iterator
from types import FrameType

Frame = tuple[str, str, int]  # The function, its file and the line.
Stack = tuple[Frame, ...]  # Innermost first.

_gc_lock = threading.Lock()


def threads_in_package(package: str) -> list[int]:
    """Returns the IDs of the threads that have a function of this top-level package on their stack."""
    with _without_gc():
        return [ident for ident, frame in sys._current_frames().items() if _is_in_package(frame, package)]


def current_stacks(max_depth: int, threads: Container[int] | None = None) -> dict[int, Stack]:
    """Returns the stacks of these threads, or of all, by thread ID."""
    with _without_gc():
        return {ident: _stack_of(frame, max_depth) for ident, frame in sys._current_frames().items() if threads is None or ident in threads}


def thread_clocks() -> dict[tuple[int, int], int]:
    """The CPU time of each other thread in microseconds, by Python's ID and the kernel's. Python reuses its IDs at once."""
    clocks = {}
    for thread in threading.enumerate():
        # After a fork, the main thread still has its parent's native ID.
        task = os.getpid() if thread is threading.main_thread() else getattr(thread, "native_id", None)
        if task is None or thread.ident is None or thread is threading.current_thread():
            continue
        try:
            # This is Linux's ID for a thread's clock. time.pthread_getcpuclockid can crash if the thread has just exited.
            clocks[thread.ident, task] = time.clock_gettime_ns((~task << 3) | 6) // 1000
        except OSError:
            continue
    return clocks


@contextlib.contextmanager
def _without_gc() -> Iterator[None]:
    # CPython 3.11 creates frame objects on demand, which can start a garbage collection. A finalizer can then let the frame's thread
    # run and exit, and the interpreter crashes or deadlocks.
    with _gc_lock:
        was_enabled = gc.isenabled()
        gc.disable()
        try:
            yield
        finally:
            if was_enabled:
                gc.enable()


def _stack_of(frame: FrameType | None, max_depth: int) -> Stack:
    stack: list[Frame] = []
    while frame is not None and len(stack) < max_depth:
        code = frame.f_code
        stack.append((code.co_name, code.co_filename, frame.f_lineno or code.co_firstlineno))
        frame = frame.f_back
    return tuple(stack)


def _is_in_package(frame: FrameType | None, package: str) -> bool:
    while frame is not None and str(frame.f_globals.get("__name__")).partition(".")[0] != package:
        frame = frame.f_back
    return frame is not None
