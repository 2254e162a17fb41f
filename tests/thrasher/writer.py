"""Changes a few objects of one PG, and compares every read with the acknowledged writes."""

import random
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass
from typing import Optional

import rados

from .waiting import Failure

_OBJECTS = 4
_MAX_BYTES = 12_000
_MAX_SNAPSHOTS = 2

Contents = dict[str, Optional[bytes]]


@dataclass(frozen=True)
class _Snapshot:
    name: str
    id: int
    contents: Contents


class Writer:
    """It sends one operation at a time and never times out, so exactly one result of each read is right."""

    def __init__(self, io: rados.Ioctx, key: str, pool_snapshots: bool) -> None:
        self.name = f"{io.name}/{key}"
        self.counts: Counter[str] = Counter()
        self._io = io
        self._io.set_locator_key(key)
        self._pool_snapshots = pool_snapshots
        self._random = random.Random(self.name)
        self._contents: Contents = {f"{key}.{number}": None for number in range(_OBJECTS)}
        self._last_written = f"{key}.0"
        self._snapshots: list[_Snapshot] = []

    def step(self) -> None:
        name = self._random.choice(list(self._contents))
        # A stale copy lacks the latest write, and an unchecked overwrite would hide a loss.
        for checked in {self._last_written, name}:
            self._check(checked)
        self._write(name)
        if self._snapshots and self._random.random() < 0.2:
            self._check(name, self._random.choice(self._snapshots))
        if self._random.random() < 0.03:
            self._create_snapshot()
        if len(self._snapshots) > _MAX_SNAPSHOTS:
            self._remove_snapshot(self._random.choice(self._snapshots))

    def verify(self) -> None:
        for name in self._contents:
            self._check(name)
            for snapshot in self._snapshots:
                self._check(name, snapshot)

    def _write(self, name: str) -> None:
        if self._contents[name] and self._random.random() < 0.1:
            # librados resends operations, so the first attempt may have succeeded.
            with suppress(rados.ObjectNotFound):
                self._io.remove_object(name)
            self._contents[name] = None
        else:
            data = f"write {self.counts['writes']}\n".encode() + self._random.randbytes(self._random.randrange(_MAX_BYTES))
            self._io.write_full(name, data)
            self._contents[name] = data
        self._last_written = name
        self.counts["writes"] += 1

    def _check(self, name: str, snapshot: Optional[_Snapshot] = None) -> None:
        expected = (snapshot.contents if snapshot else self._contents)[name]
        self._io.set_read(snapshot.id if snapshot else rados.LIBRADOS_SNAP_HEAD)
        try:
            found = self._io.read(name, 2 * _MAX_BYTES)
        except rados.ObjectNotFound:
            found = None
        finally:
            self._io.set_read(rados.LIBRADOS_SNAP_HEAD)
        if found != expected:
            where = f" at snapshot {snapshot.id}" if snapshot else ""
            raise Failure(f"lost data in {name}{where}: expected {_describe(expected)}, but read {_describe(found)}")
        self.counts["reads"] += 1

    def _create_snapshot(self) -> None:
        name = f"{self.name}@{self.counts['snapshots']}"
        if self._pool_snapshots:
            with suppress(rados.ObjectExists):
                self._io.create_snap(name)
            identifier = self._io.lookup_snap(name).snap_id
        else:
            identifier = self._io.create_self_managed_snap()
        self._snapshots.append(_Snapshot(name, identifier, dict(self._contents)))
        self._set_snapshot_context()
        self.counts["snapshots"] += 1

    def _remove_snapshot(self, snapshot: _Snapshot) -> None:
        for name in self._contents:
            self._check(name, snapshot)
        with suppress(rados.ObjectNotFound):
            if self._pool_snapshots:
                self._io.remove_snap(snapshot.name)
            else:
                self._io.remove_self_managed_snap(snapshot.id)
        self._snapshots.remove(snapshot)
        self._set_snapshot_context()

    def _set_snapshot_context(self) -> None:
        if not self._pool_snapshots:
            self._io.set_self_managed_snap_write([snapshot.id for snapshot in self._snapshots])


def _describe(data: Optional[bytes]) -> str:
    if data is None:
        return "no object"
    label = data.partition(b"\n")[0][:20].decode(errors="replace")
    return f"{label!r} of {len(data)} bytes"
