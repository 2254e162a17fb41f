"""Per-daemon reads, fetched for all daemons at once when a module loops over them.

Ceph's modules ask for one counter of one daemon at a time. That is a function call in ceph-mgr and a round trip here.
"""

from __future__ import annotations

import binascii
import json
import struct
import time
from contextvars import ContextVar

from .errors import HostError

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Optional, Sequence

    Request = Callable[[str, Any], Any]
    Key = tuple[str, str, str]  # The method, the daemon type and the counter's path.

_WINDOW_SECONDS = 0.5
_DAEMONS_OF_A_LOOP = 8
# One table serves all counters of all daemons, so any series of calls pays for it.
_CALLS_FOR_THE_TABLE = 32
# A batch has to outlast one loop, and a loop takes longer in a larger cluster.
_SHORTEST_LIFE_SECONDS = 1.0
_DAEMONS_PER_SECOND_OF_LIFE = 2500
_MOST_BATCHES = 1024

_TABLE = ("get_counter_table", "", "")
_AVERAGE = 4
_FIELDS_OF_AN_AVERAGE = 3
_unpack_values = struct.Struct("=dQ").iter_unpack
_unpack_averages = struct.Struct("=dQQ").iter_unpack


def read_counter_table(request: Request) -> tuple[list[dict[str, Any]], Sequence[int]]:
    with open(request("get_counter_table", {})["path"], "rb") as file:
        return json.loads(file.readline()), memoryview(file.read()).cast("Q")


def _resolve_bases(daemons: dict[str, Any]) -> None:
    """A compact entry names the daemon that it differs from. It becomes a tuple of that daemon's metadata and the differences."""
    for daemon, entry in daemons.items():
        if isinstance(entry, list):
            base, differences = entry
            daemons[daemon] = (daemons[base], differences)


class _Layout:
    """The counters that a group of daemons declares, and the table that holds their values."""

    def __init__(self, counters: list[dict[str, Any]], values: Sequence[int]) -> None:
        self.values = values
        self.places: dict[str, tuple[int, bool]] = {}
        self.schema: dict[str, dict[str, Any]] = {}
        offset = 0
        for counter in counters:
            is_average = bool(counter["type"] & _AVERAGE)
            self.places[counter["path"]] = (offset, is_average)
            offset += 2 if is_average else 1
            described = {name: counter[name] for name in ("type", "priority", "units", "nick", "description")}
            if not described["nick"]:
                del described["nick"]
            self.schema[counter["path"]] = described


class _Batch:
    """One kind of read. It counts the calls until they look like a loop, and then holds the results for all daemons."""

    __slots__ = ("asked", "calls", "expires", "results")

    def __init__(self, expires: float) -> None:
        self.asked: set[Any] = set()
        self.calls = 0
        self.expires = expires
        self.results: Optional[dict[Any, Any]] = None


class Batches:
    """Each thread and task has its own batches. A method returns None when the caller has to ask the host for this one daemon."""

    def __init__(self, request: Request, clock: Callable[[], float] = time.monotonic) -> None:
        self._request = request
        self._clock = clock
        self._batches: ContextVar[Optional[dict[Key, _Batch]]] = ContextVar("batches", default=None)

    def clear(self) -> None:
        """Called around each command and notification, which must not see data that is older than they are."""
        self._batches.set(None)

    def texts(self, method: str, service: str, daemon: str) -> Optional[dict[str, str]]:
        """The result of `get_metadata` or `get_daemon_status`."""
        found = self._find((method, service, ""), daemon)
        if isinstance(found, tuple):
            base, differences = found
            return {**base, **differences}
        return None if found is None else dict(found)

    def samples(self, service: str, daemon: str, path: str) -> Optional[list[list[Any]]]:
        found = self._find(("get_counter", service, path), daemon)
        if found is None:
            return None
        packed = binascii.a2b_base64(found)
        # Unpacking into a list display is faster than calling list() for each sample.
        if packed[0] == _FIELDS_OF_AN_AVERAGE:
            return [[when, total, count] for when, total, count in _unpack_averages(packed[1:])]
        return [[when, value] for when, value in _unpack_values(packed[1:])]

    def latest(self, service: str, daemon: str, path: str) -> Optional[list[Any]]:
        """The newest sample, or an empty list for a counter that the daemon does not have."""
        found = self._find(_TABLE, (service, daemon))
        if found is None:
            return None
        layout, start, reported = found
        place = layout.places.get(path)
        if place is None:
            return []
        offset, is_average = place
        index = start + offset
        if is_average:
            return [reported, layout.values[index], layout.values[index + 1]]
        return [reported, layout.values[index]]

    def schema(self, service: str, daemon: str) -> Optional[dict[str, Any]]:
        found = self._find(_TABLE, (service, daemon))
        if found is None:
            return None
        counters = {path: dict(described) for path, described in found[0].schema.items()}
        return {f"{service}.{daemon}": counters}

    def _find(self, key: Key, daemon: Any) -> Any:
        now = self._clock()
        if (batches := self._batches.get()) is None:
            batches = {}
            self._batches.set(batches)
        batch = batches.get(key)
        if batch is None or now > batch.expires:
            if len(batches) >= _MOST_BATCHES:
                batches.clear()
            batch = batches[key] = _Batch(now + _WINDOW_SECONDS)
        if batch.results is None:
            batch.calls += 1
            batch.asked.add(daemon)
            is_loop = len(batch.asked) >= _DAEMONS_OF_A_LOOP or (key is _TABLE and batch.calls >= _CALLS_FOR_THE_TABLE)
            if not is_loop:
                return None
            batch.results = self._fetch(key, daemon)
            batch.expires = self._clock() + _SHORTEST_LIFE_SECONDS + len(batch.results) / _DAEMONS_PER_SECOND_OF_LIFE
        return batch.results.get(daemon)

    def _fetch(self, key: Key, daemon: Any) -> dict[Any, Any]:
        """Empty if the host cannot serve the batch. The single calls that follow then succeed, or report the error."""
        try:
            return self._fetch_table() if key is _TABLE else self._fetch_all(key, daemon)
        except (HostError, OSError):
            return {}

    def _fetch_all(self, key: Key, daemon: str) -> dict[Any, Any]:
        method, service, path = key
        params = {"type": service, "id": daemon, "all": True}
        if method == "get_counter":
            params["path"] = path
        elif method == "get_metadata":
            params["compact"] = True
        result = self._request(method, params)
        daemons: dict[Any, Any] = result.get("daemons", {})
        if method == "get_metadata":
            _resolve_bases(daemons)
        return daemons

    def _fetch_table(self) -> dict[Any, Any]:
        groups, values = read_counter_table(self._request)
        daemons = {}
        for group in groups:
            layout = _Layout(group["counters"], values)
            for daemon, start, reported in zip(group["ids"], group["starts"], group.get("times", ())):
                daemons[group["type"], daemon] = (layout, start, reported)
        return daemons
