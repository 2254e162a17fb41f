"""Keeps the volumes of one pool or file system up to date, in a thread of its own."""

import logging
import threading
import time
from contextlib import closing
from dataclasses import replace
from typing import Callable, Generator, Optional

from . import metrics
from .volume import Count, Listing, Sample, Step, Volume, explain

_RETRY_S = 30
_SILENCE_S = 20
# A caller that waits for a refresh also gets the result of a listing that ends this soon after it.
_SHORT_LISTING_S = 5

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
    """Ceph's libraries wait for as long as an MDS or a PG is down. With one thread each, such a source delays no other.

    A listing can take hours, so it has a second thread. It delays no refresh, and its failure is not a problem of the source.
    """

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
        self._counts: dict[str, Count] = {}
        self._samples: dict[str, Sample] = {}
        self._listing_thread: Optional[threading.Thread] = None
        self._next_listing: Optional[Listing] = None
        # When the running listing began; None if there is none.
        self._listing_since: Optional[float] = None

    @property
    def volumes(self) -> list[Volume]:
        with self._lock:
            return [self._with_listing(volume) for volume in self._volumes.values()]

    @property
    def is_refreshing(self) -> bool:
        return self._thread is not None and self._thread.is_alive()

    @property
    def is_listing(self) -> bool:
        return self._listing_since is not None

    def is_busy(self, with_long_listing: bool) -> bool:
        if self.is_requested or self.is_refreshing:
            return True
        since = self._listing_since
        return since is not None and (with_long_listing or time.monotonic() - since < _SHORT_LISTING_S)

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
            arguments = (pace, scan_pace, self.is_requested)
            self._thread = threading.Thread(target=self._refresh, args=arguments, name=f"{self.kind} {self.name}", daemon=True)
            self._thread.start()
            self.is_requested = False

    def join(self, timeout: float) -> None:
        deadline = time.monotonic() + timeout
        if self._thread:
            self._thread.join(timeout)
        if self._listing_thread:
            self._listing_thread.join(max(0, deadline - time.monotonic()))

    def remove(self) -> None:
        self._is_removed = True
        self._keep_only(set())
        metrics.remove_source(self.kind, self.name)

    def _refresh(self, pace: Pace, scan_pace: Pace, was_requested: bool) -> None:
        seen = set()
        listing = None
        try:
            with closing(self._read()) as steps:
                for step in steps:
                    if not isinstance(step, Volume):
                        listing = step
                        continue
                    self._store(step)
                    may_continue = step.name in seen or pace.wait()
                    seen.add(step.name)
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
            if listing:
                self._start_listing(listing, scan_pace, was_requested)
        self._last_activity = time.monotonic()

    def _start_listing(self, listing: Listing, pace: Pace, was_requested: bool) -> None:
        with self._lock:
            if not self.is_listing:
                self._listing_since = time.monotonic()
                thread = threading.Thread(target=self._list, args=(listing, pace), name=f"listing {self.name}", daemon=True)
                thread.start()
                self._listing_thread = thread
            elif was_requested:
                # The running listing began before the request, so it may lack what the caller wants to see.
                self._next_listing = listing

    def _list(self, listing: Optional[Listing], pace: Pace) -> None:
        while listing:
            try:
                with closing(listing()) as steps:
                    for step in steps:
                        if isinstance(step, Count):
                            self._store_count(step)
                        elif isinstance(step, Sample):
                            self._store_sample(step)
                        elif not pace.wait(step) or self._is_removed:
                            break
            except Exception:
                _log.exception("the listing for %s has failed", self.name)
            with self._lock:
                listing = None if pace.stopping.is_set() or self._is_removed else self._next_listing
                self._next_listing = None
                self._listing_since = time.monotonic() if listing else None

    def _store_count(self, count: Count) -> None:
        with self._lock:
            volume = self._volumes.get(count.name)
            if not volume or volume.listing_prefix != count.prefix:
                return
            if count.is_provisional and self._with_listing(volume).used is not None:
                return
            self._counts[count.name] = count
            metrics.publish(self.kind, self.name, self._with_listing(volume))

    def _store_sample(self, sample: Sample) -> None:
        with self._lock:
            if volume := self._volumes.get(sample.name):
                self._samples[sample.name] = sample
                metrics.publish(self.kind, self.name, self._with_listing(volume))

    def _with_listing(self, volume: Volume) -> Volume:
        if count := self._counts.get(volume.name):
            volume = count.apply(volume)
        sample = self._samples.get(volume.name)
        return sample.apply(volume) if sample else volume

    def _store(self, volume: Volume) -> None:
        with self._lock:
            if self._is_removed:
                return
            old = self._volumes.get(volume.name)
            if old and volume.is_provisional:
                volume = replace(volume, created_for=old.created_for or volume.created_for)
            if volume.has_failed and (not old or old.note != volume.note):
                _log.warning("%s %s: %r cannot be read\n%s", self.kind, self.name, volume.name, volume.trace)
            if old and volume.has_failed:
                volume = replace(old, note=volume.note, has_failed=True)
            if old and old.owner != volume.owner:
                metrics.remove(self.kind, self.name, old)
            if old and old.listing_prefix != volume.listing_prefix:
                self._counts.pop(volume.name, None)
            self._volumes[volume.name] = volume
            metrics.publish(self.kind, self.name, self._with_listing(volume))

    def _keep_only(self, names: set[str]) -> None:
        with self._lock:
            for name in self._volumes.keys() - names:
                self._counts.pop(name, None)
                self._samples.pop(name, None)
                metrics.remove(self.kind, self.name, self._volumes.pop(name))
