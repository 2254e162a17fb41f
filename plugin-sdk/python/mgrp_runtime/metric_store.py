"""The current values of a module's metrics. An update changes only memory; changed series are sent to the host in batches."""

from __future__ import annotations

import logging
import math
import threading

from .errors import HostError

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Tuple

    Key = Tuple[str, Tuple[str, ...]]

DEFAULT_SERIES = 50000
_LONGEST_LABEL = 256
_DELAY_SECONDS = 0.5
_SERIES_PER_MESSAGE = 250


class Declared:
    """The base class of the public metric classes. It is only a declaration: each run of a module has its own values."""

    declaration: dict[str, Any]


class MetricStore:
    def __init__(self, send: Callable[[Any], None], limit: int):
        self._send = send
        self._limit = limit
        self._declared: dict[str, dict[str, Any]] = {}
        self._is_complete = False
        self._series: dict[Key, dict[str, Any]] = {}
        self._used = 0
        self._warned = False
        self._changed: dict[Key, None] = {}
        self._removed: dict[Key, None] = {}
        self._lock = threading.Lock()
        self._send_lock = threading.Lock()  # values are absolute, so an older batch must not overtake a newer one
        self._started = False
        self._pending = threading.Event()
        self._closed = threading.Event()

    # -- declarations

    def declare(self, declaration: dict[str, Any]) -> None:
        """Does nothing once the host has the declarations; an update of such a metric then raises."""
        name = declaration["name"]
        if not self._is_complete and self._declared.setdefault(name, declaration) != declaration:
            raise ValueError("two different metrics have the name '%s'" % name)

    def declare_members(self, cls: type) -> None:
        """For metrics that were constructed before this run, in a library that another module of a shared process has imported."""
        for base in cls.__mro__:
            for member in vars(base).values():
                if isinstance(member, Declared):
                    self.declare(member.declaration)

    def complete(self) -> list[dict[str, Any]]:
        self._is_complete = True
        return list(self._declared.values())

    # -- updates

    def update(self, name: str, labels: tuple[str, ...], value: float, is_absolute: bool) -> None:
        """Set a gauge, add to a gauge or counter, or count an observation of a histogram."""
        key = name, labels
        with self._lock:
            series = self._series.get(key) or self._create(key)
            if series is None:
                should_warn, self._warned = not self._warned, True
            else:
                self._apply(series, value, is_absolute)
                self._changed[key] = None
                should_warn = False
        if should_warn:
            logging.getLogger("mgrp").warning(
                "the module has reached its limit of %d metric series, so new series are dropped, the first of them in '%s'; "
                "use fewer label values, or raise limits.metric_series in plugin.json", self._limit, name)
        self._wake()

    def remove(self, name: str, labels: tuple[str, ...]) -> None:
        key = name, labels
        with self._lock:
            if self._series.pop(key, None) is not None:
                self._used -= self._cost(name)
                self._changed.pop(key, None)
                self._removed[key] = None
        self._wake()

    def _declaration(self, name: str) -> dict[str, Any]:
        if name not in self._declared:
            raise RuntimeError("the metric '%s' was not declared when the module loaded; make it an attribute of the class" % name)
        return self._declared[name]

    def _cost(self, name: str) -> int:
        buckets = self._declaration(name).get("buckets")
        return 1 if buckets is None else len(buckets) + 3

    def _create(self, key: Key) -> dict[str, Any] | None:
        name, labels = key
        cost = self._cost(name)
        if self._used + cost > self._limit:
            return None
        self._used += cost
        buckets = self._declared[name].get("buckets")
        values: dict[str, Any] = {"value": 0} if buckets is None else {"counts": [0] * (len(buckets) + 1), "sum": 0}
        self._series[key] = {"name": name, "labels": labels, **values}
        return self._series[key]

    def _apply(self, series: dict[str, Any], value: float, is_absolute: bool) -> None:
        field = "sum" if "counts" in series else "value"
        total = value if is_absolute else series[field] + value
        if not math.isfinite(total):
            raise OverflowError("the metric '%s' has overflowed" % series["name"])
        series[field] = total
        if "counts" in series:
            bucket = sum(1 for bound in self._declared[series["name"]]["buckets"] if bound < value)
            series["counts"][bucket] += 1

    # -- sending

    def start(self) -> None:
        """Until now the host may not have known the declarations, so nothing was sent."""
        if self._declared and not self._started:
            self._started = True
            threading.Thread(target=self._run, name="mgr.metrics", daemon=True).start()

    def flush(self) -> None:
        if not self._started:
            return
        with self._send_lock:
            with self._lock:
                removed = [{"name": name, "labels": labels} for name, labels in self._removed]
                changed = [_copy(self._series[key]) for key in self._changed]
                self._removed.clear()
                self._changed.clear()
            # Removals go first: they make room, and a series may have been created again since.
            for field, entries in (("removed", removed), ("series", changed)):
                for first in range(0, len(entries), _SERIES_PER_MESSAGE):
                    self._send({"series": [], "removed": [], field: entries[first:first + _SERIES_PER_MESSAGE]})

    def close(self) -> None:
        self._closed.set()
        self._pending.set()

    def _wake(self) -> None:
        if not self._pending.is_set():
            self._pending.set()

    def _run(self) -> None:
        while self._pending.wait() and not self._closed.wait(_DELAY_SECONDS):
            self._pending.clear()
            try:
                self.flush()
            except HostError:
                return  # the connection is closed
            if self._closed.is_set():
                return


def label_values(metric: str, names: list[str], given: dict[str, Any]) -> tuple[str, ...]:
    if len(given) != len(names) or any(name not in given for name in names):
        raise ValueError("the metric '%s' has the labels %s, but got %s" % (metric, list(names), list(given)))
    values = tuple(str(given[name]) for name in names)
    if any(len(value) > _LONGEST_LABEL for value in values):
        raise ValueError("a label value of the metric '%s' has more than %d characters" % (metric, _LONGEST_LABEL))
    return values


def _copy(series: dict[str, Any]) -> dict[str, Any]:
    return dict(series, counts=list(series["counts"])) if "counts" in series else dict(series)
