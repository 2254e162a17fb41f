"""Starts and stops tracemalloc while other threads run."""

from __future__ import annotations

import contextlib
import ctypes
import time
import tracemalloc
from typing import Iterator

_RAW_DOMAIN = 0  # PYMEM_DOMAIN_RAW
_Allocator = ctypes.c_void_p * 5  # PyMemAllocatorEx
_HOOK_DRAIN_SECONDS = 0.1


@contextlib.contextmanager
def tracing() -> Iterator[None]:
    """Records the line of each allocation. Whole stacks would slow the module several times more."""
    if tracemalloc.is_tracing():
        raise RuntimeError("the module is using tracemalloc itself")

    # The interpreter can crash if tracing stops while a thread allocates without the GIL, as zlib and callbacks from C libraries do.
    # Only the raw allocator allows that, so its hook is removed at once. Python objects do not depend on that hook.
    raw = _Allocator()
    restore = ctypes.pythonapi.PyMem_SetAllocator
    ctypes.pythonapi.PyMem_GetAllocator(_RAW_DOMAIN, raw)
    tracemalloc.start(1)
    try:
        restore(_RAW_DOMAIN, raw)
        time.sleep(_HOOK_DRAIN_SECONDS)  # A thread that has already entered the hook must get the GIL and leave it.
        yield
    finally:
        tracemalloc.stop()
