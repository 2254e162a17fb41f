"""Keeps a light load on the cluster, and observes whether clients are blocked."""

import itertools
import threading
from concurrent.futures import Future
from functools import partial
from typing import Any

from ..cluster import Cluster
from ..waiting import bounded, in_background

POOL = "data"
PG_COUNT = 16
SHARED_FILE = "/shared"
# A write fills several jumbo frames.
_CONTENT = bytes(32 << 10)
_WRITES_PER_SECOND = 12
_MAX_PENDING_PER_PG = 3


class Clients:
    def __init__(self, cluster: Cluster) -> None:
        self._connection = cluster.connect()
        self._pool = self._connection.open_ioctx(POOL)
        self._files = cluster.mount()
        self._objects: dict[str, str] = {}
        names = (f"object{number}" for number in itertools.count())
        while len(self._objects) < PG_COUNT:
            name = next(names)
            self._objects[cluster.admin.query(f"osd map {POOL} {name}")["pgid"]] = name
        self._closed = threading.Event()
        in_background(self._load)

    def close(self) -> None:
        self._closed.set()

    def fill(self, pool: str, objects: int) -> None:
        with self._connection.open_ioctx(pool) as io:
            for write in [io.aio_write_full(f"object{number}", bytes(1024)) for number in range(objects)]:
                bounded(f"a write to {pool}", write.wait_for_complete)

    def replace(self, pool: str, name: str, content: bytes) -> bytes:
        """Returns the object's previous content."""
        with self._connection.open_ioctx(pool) as io:
            previous = bounded(f"reading {name}", partial(io.read, name))
            bounded(f"writing {name}", partial(io.write_full, name, content))
        return bytes(previous)

    def probe(self) -> "dict[str, Future[Any]]":
        """Starts a write to each PG, a write to a file, and a request to the monitors."""
        calls = {pg: partial(self._pool.write_full, name, _CONTENT) for pg, name in self._objects.items()}
        probes = {pg: in_background(call) for pg, call in calls.items()}
        probes["cephfs"] = in_background(self.write_file)
        probes["monitors"] = in_background(self._connection.wait_for_latest_osdmap)
        return probes

    def write_file(self) -> None:
        file = self._files.open(SHARED_FILE, "w", 0o644)
        try:
            self._files.write(file, b"probe", 0)
            self._files.fsync(file, 0)
        finally:
            self._files.close(file)

    def _load(self) -> None:
        pending: dict[str, list[Any]] = {name: [] for name in self._objects.values()}
        for name in itertools.cycle(pending):
            if self._closed.wait(1 / _WRITES_PER_SECOND):
                return
            pending[name] = [write for write in pending[name] if not write.is_complete()]
            if len(pending[name]) < _MAX_PENDING_PER_PG:
                pending[name].append(self._pool.aio_write_full(name, _CONTENT))


def find_blocked(probes: "dict[str, Future[Any]]") -> list[str]:
    return sorted(name for name, probe in probes.items() if not probe.done() or probe.exception())
