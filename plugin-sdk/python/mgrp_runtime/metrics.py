"""Counters, gauges and histograms, which the `prometheus` module exports as ceph_module_MODULE_NAME."""

from __future__ import annotations

import math
import re
from typing import Any, Literal, Optional, Sequence, TypeVar

from . import scope
from .host import current
from .metric_store import Declared, label_values

_M = TypeVar("_M", bound="_Metric")
_Unit = Optional[Literal["bytes", "seconds", "ratio"]]
_NAME = re.compile("[a-zA-Z_][a-zA-Z0-9_]*")
_DEFAULT_BUCKETS = (0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)


class _Metric(Declared):
    _type = ""

    def __init__(self, name: str, help: str = "", labels: Sequence[str] = (), unit: _Unit = None):
        if isinstance(labels, str):
            raise TypeError("the labels of the metric '%s' must be a list, such as [%r]" % (name, labels))
        for text in (name, *labels):
            if not _NAME.fullmatch(text):
                raise ValueError("%r is not a valid name for a metric or label; use letters, digits and _" % text)
        if unit not in (None, "bytes", "seconds", "ratio"):
            raise ValueError("the unit of the metric '%s' must be 'bytes', 'seconds' or 'ratio', not %r" % (name, unit))
        self._name = name
        self._values: tuple[str, ...] | None = None if labels else ()
        self.declaration = {"name": name, "type": self._type, "help": help, "labels": list(labels), "unit": unit, **self._extra()}
        host = scope.current().host
        if host is not None:  # a test may import the module's file by itself
            host.metrics.declare(self.declaration)

    def labels(self: _M, /, **values: object) -> _M:
        """The series with these label values, which are converted to text: `self.flaps.labels(osd=3).inc()`."""
        series = object.__new__(type(self))
        series.__dict__.update(self.__dict__)
        series._values = label_values(self._name, self.declaration["labels"], values)
        return series

    def remove(self, /, **values: object) -> None:
        """Stop exporting the series with these label values."""
        current().metrics.remove(self._name, label_values(self._name, self.declaration["labels"], values))

    def _extra(self) -> dict[str, Any]:
        return {}

    def _update(self, value: float, is_absolute: bool = False) -> None:
        if self._values is None:
            raise ValueError("the metric '%s' has labels; select a series first with labels(%s=…)"
                             % (self._name, self.declaration["labels"][0]))
        if not math.isfinite(value):
            raise ValueError("the metric '%s' needs a finite number, not %r" % (self._name, value))
        current().metrics.update(self._name, self._values, float(value), is_absolute)


class Counter(_Metric):
    """A total that only rises. It starts from zero in each run of the module.

    Declare a metric as an attribute of the class, or at the latest in the constructor. `unit` is "bytes", "seconds" or "ratio". An
    update raises ValueError for wrong labels, a value that is not finite, or a negative increment of a counter.
    """

    _type = "counter"

    def inc(self, amount: float = 1) -> None:
        if amount < 0:
            raise ValueError("the counter '%s' cannot decrease, but got %r; use a Gauge" % (self._name, amount))
        self._update(amount)


class Gauge(_Metric):
    """A value that rises and falls. Declare it like a `Counter`."""

    _type = "gauge"

    def set(self, value: float) -> None:
        self._update(value, is_absolute=True)

    def inc(self, amount: float = 1) -> None:
        self._update(amount)

    def dec(self, amount: float = 1) -> None:
        self._update(-amount)


class Histogram(_Metric):
    """Counts observations in buckets. Declare it like a `Counter`.

    `buckets` has their inclusive upper bounds, in ascending order. The default buckets range from 0.005 to 10.
    """

    _type = "histogram"

    def __init__(self, name: str, help: str = "", labels: Sequence[str] = (), unit: _Unit = None,
                 buckets: Sequence[float] = _DEFAULT_BUCKETS):
        self._buckets = [float(bound) for bound in buckets if bound != math.inf]
        if not self._buckets or not all(map(math.isfinite, self._buckets)) or self._buckets != sorted(set(self._buckets)):
            raise ValueError("the buckets of the histogram '%s' must be numbers in ascending order, such as [0.1, 1, 10]" % name)
        super().__init__(name, help, labels, unit)

    def observe(self, value: float) -> None:
        self._update(value)

    def _extra(self) -> dict[str, Any]:
        return {"buckets": self._buckets}
