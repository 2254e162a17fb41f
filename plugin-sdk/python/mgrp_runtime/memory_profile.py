"""Finds the lines that allocated what is still in use, within a budget for the profiler's own memory."""

from __future__ import annotations

import gc
import os
import threading
import tracemalloc
from typing import Callable, Iterable

from . import allocation_trace, attribution, idle_memory
from .stacks import Stack, current_stacks, thread_clocks

# A snapshot copies tracemalloc's tables, and then creates Python objects for each traced block.
_SNAPSHOT_FACTOR = 6
_BYTES_PER_OBJECT = 300

# The rest of the budget is for what the module allocates until the next check.
_STOP_SHARE = 2 / 3

_MAX_DEPTH = 64
_MAX_STOP_SECONDS = 10


class MemoryProfile:
    """`stop_early` is called from any thread with a note for the operator, and must end the ticks."""

    def __init__(self, folder: str, max_bytes: int, stop_early: Callable[[str], None]):
        self._folder = folder + os.sep
        self._libraries = os.path.join(folder, "site-packages", "")
        self._max_bytes = max_bytes
        self._stop_early = stop_early
        self._stopped = threading.Event()
        self._pid = os.getpid()

    def collect(self, ticks: Iterable[None], is_wanted: Callable[[], bool]) -> list[tracemalloc.Statistic]:
        try:
            with allocation_trace.tracing(), attribution.enabled(self._is_own_file, self._prepare):
                place = self._watch(ticks)
                snapshot = self._survivors(place) if is_wanted() else None
        finally:
            self._stopped.set()
        statistics = [] if snapshot is None else snapshot.statistics("lineno")
        del snapshot
        idle_memory.trim()  # The host applies the module's usual memory limit again as soon as it has the result.
        own = (__file__, allocation_trace.__file__, attribution.__file__, tracemalloc.__file__, current_stacks.__code__.co_filename)
        return [statistic for statistic in statistics if statistic.traceback[0].filename not in own]

    def _watch(self, ticks: Iterable[None]) -> str:
        """Returns the place in the module that was running when the budget was reached."""
        clocks = thread_clocks()
        for _ in ticks:
            earlier, clocks = clocks, thread_clocks()
            if _cost() > self._max_bytes * _STOP_SHARE:
                # A native call releases the GIL as it returns, so its line is still on the stack of the busiest thread.
                stacks = current_stacks(_MAX_DEPTH)
                busiest, _task = max(clocks, key=lambda key: clocks[key] - earlier.get(key, 0), default=(0, 0))
                self._stop_early("")
                return self._place_in(stacks.get(busiest, ()))
        return ""

    def _survivors(self, place: str) -> tracemalloc.Snapshot | None:
        gc.collect()
        if _cost() <= self._max_bytes:
            return tracemalloc.take_snapshot()
        size = tracemalloc.get_traced_memory()[0] >> 20
        self._stop_early(f"The module allocated {size} MiB{place}, in too many objects to examine.")
        return None

    def _prepare(self, objects: int) -> None:
        """A native call cannot be interrupted, so its thread waits until the profile has ended if the traces would not fit."""
        needed = objects * _BYTES_PER_OBJECT
        is_large = needed > self._max_bytes * (1 - _STOP_SHARE)
        if is_large and _cost() + needed > self._max_bytes and os.getpid() == self._pid:
            frames = current_stacks(_MAX_DEPTH, [threading.get_ident()]).popitem()[1]
            self._stop_early(f"The module was about to create about {objects:,} objects{self._place_in(frames)}.")
            self._stopped.wait(_MAX_STOP_SECONDS)

    def _is_own_file(self, file: str) -> bool:
        return file.startswith(self._folder) and not file.startswith(self._libraries)

    def _place_in(self, stack: Stack) -> str:
        return next((f" near {file[len(self._folder):]}:{line}" for _, file, line in stack if self._is_own_file(file)), "")


def _cost() -> int:
    return tracemalloc.get_tracemalloc_memory() * _SNAPSHOT_FACTOR
