"""Inspects the stacks of other threads."""

from __future__ import annotations

import gc
import sys
import threading
from types import FrameType

_gc_lock = threading.Lock()


def threads_in_package(package: str) -> list[int]:
    """Returns the IDs of the threads that have a function of this top-level package on their stack."""
    # CPython 3.11 creates frame objects on demand, which can start a garbage collection. A finalizer can then let the frame's thread
    # run and exit, and the interpreter crashes or deadlocks.
    with _gc_lock:
        was_enabled = gc.isenabled()
        gc.disable()
        try:
            return [ident for ident, frame in sys._current_frames().items() if _is_in_package(frame, package)]
        finally:
            if was_enabled:
                gc.enable()


def _is_in_package(frame: FrameType | None, package: str) -> bool:
    while frame is not None and str(frame.f_globals.get("__name__")).partition(".")[0] != package:
        frame = frame.f_back
    return frame is not None
