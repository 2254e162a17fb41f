"""Writes the test objects, and finds out which PGs and objects serve I/O."""

import errno
import itertools
from functools import partial
from typing import Callable, Iterable

import rados

from ..cluster import Cluster
from ..waiting import in_background
from .copies import Object
from .state import PGS_PER_POOL, State

_CONTENT = b"verdicts" * 1024
# On a busy machine, one write of all the ballast exceeds the client's timeout.
_BALLAST_PER_WRITE = 16 << 20


class Client:
    """Each batch of writes creates new objects, so any copy of an object is a current copy."""

    def __init__(self, cluster: Cluster) -> None:
        self.objects: set[Object] = set()
        self.damaged: set[Object] = set()
        self._admin = cluster.admin
        self._quick = cluster.connect(rados_osd_op_timeout="2")
        self._slow = cluster.connect(rados_osd_op_timeout="15")
        self._names: list[list[str]] = [[] for _ in range(PGS_PER_POOL)]
        self._candidates = (f"object{number}" for number in itertools.count())

    def write(self, state: State, repeats: int) -> None:
        """Adds an object to each active PG. Many repeats trim the PG's log, so that other OSDs need backfill."""
        def fill(target: Object) -> None:
            with _open(self._slow, target) as io:
                for _ in range(repeats):
                    io.write_full(target.name, _CONTENT)

        self._slow.wait_for_latest_osdmap()
        targets = [self.unused(state, pg) for pg in state.pgs if state.is_active(pg)]
        for write in [in_background(partial(fill, target)) for target in targets]:
            write.result(120)
        self.objects.update(targets)

    def write_ballast(self, pg: str, size: int) -> None:
        """Extends an object, whose first bytes stay as they are."""
        target = min(target for target in self.objects if target.pg == pg)
        with _open(self._slow, target) as io:
            for written in range(0, size, _BALLAST_PER_WRITE):
                io.append(target.name, b"x" * min(_BALLAST_PER_WRITE, size - written))

    def unused(self, state: State, pg: str) -> Object:
        """Names an object that does not exist. Reading it starts no recovery, unlike reading a missing object."""
        names = self._names[_number(pg)]
        used = sum(existing.pg == pg for existing in self.objects)
        while len(names) <= used:
            name = next(self._candidates)
            mapping = self._admin.query(f"osd map {state.pool(pg)['pool_name']} {name}")
            self._names[_number(mapping["pgid"])].append(name)
        return Object(pg, names[used])

    def unreadable(self, targets: Iterable[Object], is_explained: Callable[[Object], bool]) -> set[Object]:
        """A failure that Ceph's reports do not explain may be due to a busy machine, and gets a longer second attempt."""
        failed = _failures(self._quick, self._read, targets)
        explained = set(filter(is_explained, failed))
        return explained | _failures(self._slow, self._read, failed - explained)

    def unwritable(self, targets: Iterable[Object]) -> set[Object]:
        return _failures(self._quick, _write, targets)

    def _read(self, io: rados.Ioctx, target: Object) -> bool:
        try:
            return io.read(target.name, len(_CONTENT)) == _CONTENT
        except rados.ObjectNotFound:
            return target not in self.objects


def _write(io: rados.Ioctx, target: Object) -> bool:
    io.write_full(target.name, _CONTENT)
    return True


def _failures(connection: rados.Rados, operation: Callable[[rados.Ioctx, Object], bool], targets: Iterable[Object]) -> set[Object]:
    def attempt(target: Object) -> bool:
        with _open(connection, target) as io:
            try:
                return operation(io, target)
            except rados.OSError as error:
                if error.errno not in (errno.ETIMEDOUT, errno.EIO, errno.EDQUOT, errno.ENOSPC):
                    raise
                return False

    connection.wait_for_latest_osdmap()
    attempts = {target: in_background(partial(attempt, target)) for target in targets}
    return {target for target, future in attempts.items() if not future.result(120)}


def _open(connection: rados.Rados, target: Object) -> rados.Ioctx:
    return connection.open_ioctx2(int(target.pg.split(".")[0]))


def _number(pg: str) -> int:
    return int(pg.split(".")[1], 16)
