"""Threads that do the module's work, started when first needed and never more than allowed."""

from __future__ import annotations

import threading
from _queue import Empty, SimpleQueue

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Callable

_IDLE_SECONDS = 30.0


class Workers:
    """Runs jobs on at most `limit` threads, in order; refuses when `bound` jobs wait already.

    The default `bound` is the number of calls that the host lets a module have in progress, so none of their completions is refused.
    """

    def __init__(self, name: str, limit: int = 1, bound: int = 65536):
        self.name = name
        self.limit = limit
        self.bound = bound
        self._jobs: "SimpleQueue[Callable[[], None]]" = SimpleQueue()
        self._lock = threading.Lock()
        self._threads = 0
        self._busy = 0
        self._waiting = 0
        self._closed = False

    def submit(self, job: "Callable[[], None]") -> bool:
        with self._lock:
            if self._waiting >= self.bound:
                return False
            self._waiting += 1
            start = self._threads < self.limit and self._waiting > self._threads - self._busy
            if start:
                self._threads += 1
        if start:
            try:
                threading.Thread(target=self._run, name=self.name, daemon=True).start()
            except BaseException:
                with self._lock:  # Later jobs must not wait for a thread that does not exist.
                    self._threads -= 1
                    is_stranded = self._threads == 0
                    self._waiting -= is_stranded
                if is_stranded:
                    raise
        self._jobs.put(job)
        return True

    def checkpoint(self) -> threading.Event:
        """An event that is set when the jobs submitted so far have run. For workers with one thread."""
        passed = threading.Event()
        with self._lock:
            idle = not (self._waiting or self._busy)
        if idle or not self.submit(passed.set):
            passed.set()
        return passed

    def close(self) -> None:
        """Each thread ends after the job that it has."""
        self._closed = True
        for _ in range(max(1, self._threads)):
            self._jobs.put(lambda: None)

    def _retire(self) -> bool:
        with self._lock:
            is_spare = self._threads > 1 and not self._waiting
            self._threads -= is_spare
            return is_spare

    def _run(self) -> None:
        while not self._closed:
            try:
                # After a burst, all threads but one exit. That one waits without a timeout, so an idle module does not wake up.
                job = self._jobs.get(timeout=_IDLE_SECONDS if self._threads > 1 else None)
            except Empty:
                if self._retire():
                    return
                continue
            with self._lock:
                self._waiting -= 1
                self._busy += 1
            try:
                job()
            except BaseException:  # a job answers its own failures; what comes here is a fault worth a log line
                import logging
                logging.getLogger("mgrp").exception("a job of %s failed", self.name)
            finally:
                del job
                with self._lock:
                    self._busy -= 1
