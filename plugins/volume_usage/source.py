"""Keeps the volumes of one pool or file system up to date, in a thread of its own."""

import logging
import threading
import time
from contextlib import closing
from dataclasses import replace
from typing import Callable, Generator, Optional

from . import metrics
from .volume import Step, Volume, explain

_RETRY_S = 30
_SILENCE_S = 20

_log = logging.getLogger(__name__)


class Pace:
    """Limits the volumes, or the scanned objects, per second of all sources together."""

    def __init__(self, rate: Callable[[], float]) -> None:
        self.stopping = threading.Event()
        self._rate = rate
        self._lock = threading.Lock()
        self._next = 0.0

    def wait(self, cost: int = 1) -> bool:
        """Returns False if the module is stopping."""
        with self._lock:
            now = time.monotonic()
            self._next = max(self._next + cost / self._rate(), now)
            delay = self._next - now
        return not self.stopping.wait(delay)


class Source:
    """Ceph's libraries wait for as long as an MDS or a PG is down. With one thread each, such a source delays no other."""

    def __init__(self, kind: str, name: str, read: Callable[[], Generator[Step, None, None]]) -> None:
        self.kind = kind
        self.name = name
        # When the last complete refresh ended; None before the first.
        self.refreshed_at: Optional[float] = None
        self.is_requested = True
        self._read = read
        self._volumes: dict[str, Volume] = {}
        self._lock = threading.Lock()
        self._thread: Optional[threading.Thread] = None
        self._error: Optional[str] = None
        self._last_activity = time.monotonic()
        self._is_removed = False

    @property
    def volumes(self) -> list[Volume]:
        with self._lock:
            return list(self._volumes.values())

    @property
    def is_refreshing(self) -> bool:
        return self._thread is not None and self._thread.is_alive()

    @property
    def problem(self) -> Optional[str]:
        silence = time.monotonic() - self._last_activity
        if self.is_refreshing and silence > _SILENCE_S:
            return f"no response for {silence:.0f} s"
        return self._error

    def refresh_if_due(self, interval: float, pace: Pace, scan_pace: Pace) -> None:
        delay = min(interval, _RETRY_S) if self._error else interval
        if not self.is_refreshing and (self.is_requested or time.monotonic() - self._last_activity >= delay):
            self._last_activity = time.monotonic()
            self._thread = threading.Thread(target=self._refresh, args=(pace, scan_pace), name=f"{self.kind} {self.name}", daemon=True)
            self._thread.start()
            self.is_requested = False

    def join(self, timeout: float) -> None:
        if self._thread:
            self._thread.join(timeout)

    def remove(self) -> None:
        self._is_removed = True
        self._keep_only(set())
        metrics.remove_source(self.kind, self.name)

    def _refresh(self, pace: Pace, scan_pace: Pace) -> None:
        seen = set()
        try:
            with closing(self._read()) as steps:
                for step in steps:
                    if isinstance(step, Volume):
                        self._store(step)
                        may_continue = step.name in seen or pace.wait()
                        seen.add(step.name)
                    else:
                        may_continue = scan_pace.wait(step)
                    if not may_continue or self._is_removed:
                        return
                    self._last_activity = time.monotonic()
        except Exception as error:
            if explain(error) != self._error:
                _log.warning("%s %s cannot be read", self.kind, self.name, exc_info=True)
            # The volumes keep their last values, whose age shows that they are old.
            self._error = explain(error)
        else:
            self._keep_only(seen)
            self._error = None
            self.refreshed_at = time.time()
        self._last_activity = time.monotonic()

    def _store(self, volume: Volume) -> None:
        with self._lock:
            if self._is_removed:
                return
            old = self._volumes.get(volume.name)
            if old and volume.is_provisional and (old.has_failed or old.used is not None and not old.is_provisional):
                return
            if volume.has_failed and (not old or old.note != volume.note):
                _log.warning("%s %s: %r cannot be read\n%s", self.kind, self.name, volume.name, volume.trace)
            if old and volume.has_failed:
                volume = replace(old, note=volume.note, has_failed=True)
            if old and old.owner != volume.owner:
                metrics.remove(self.kind, self.name, old)
            self._volumes[volume.name] = volume
            metrics.publish(self.kind, self.name, volume)

    def _keep_only(self, names: set[str]) -> None:
        with self._lock:
            for name in self._volumes.keys() - names:
                metrics.remove(self.kind, self.name, self._volumes.pop(name))
