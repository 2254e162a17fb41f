"""A client that keeps writing new objects, and can check all of them."""

import itertools
import threading
import time

import rados

from ..cluster import Cluster
from ..waiting import Failure, in_background

POOLS = ("triple", "coded")
_FIRST_OBJECTS = 200
_WRITE_INTERVAL = 0.4
# Enough to reach every PG.
_PROBE_WRITES = 128


def _content(number: int) -> bytes:
    return f"{number:8}".encode() * 512


class Client:
    def __init__(self, cluster: Cluster) -> None:
        self.written: set[int] = set()
        self._connection = cluster.connect(objecter_inflight_ops="100000")
        self._pools = [self._connection.open_ioctx(pool) for pool in POOLS]
        self._stopped = threading.Event()
        # The repeats trim the PG logs.
        for _ in range(3):
            if _count_unfinished([self._write(number) for number in range(_FIRST_OBJECTS)], 180):
                raise Failure("the first objects cannot be written")
        self._writer = in_background(self._keep_writing)

    def stop(self) -> None:
        self._stopped.set()
        self._writer.result(60)

    def count_blocked(self, timeout: float) -> int:
        """Reads every acknowledged object and overwrites some. Returns how many requests hang, fail or get wrong data."""
        reads = [self._read(number) for number in self.written.copy()]
        return _count_unfinished(reads + [self._write(number) for number in range(_PROBE_WRITES)], timeout)

    def count_unreadable(self, timeout: float) -> int:
        return _count_unfinished([self._read(number) for number in self.written.copy()], timeout)

    def _keep_writing(self) -> None:
        for number in itertools.count(_FIRST_OBJECTS):
            if self._stopped.wait(_WRITE_INTERVAL):
                return
            self._write(number)

    def _write(self, number: int) -> threading.Event:
        def finish(completion: rados.Completion) -> None:
            if completion.get_return_value() == 0:
                self.written.add(number)
                done.set()

        done = threading.Event()
        self._pools[number % len(POOLS)].aio_write_full(f"object{number}", _content(number), finish)
        return done

    def _read(self, number: int) -> threading.Event:
        def finish(_: rados.Completion, data: bytes) -> None:
            if data == _content(number):
                done.set()

        done = threading.Event()
        self._pools[number % len(POOLS)].aio_read(f"object{number}", len(_content(number)), 0, finish)
        return done


def _count_unfinished(requests: list[threading.Event], timeout: float) -> int:
    deadline = time.monotonic() + timeout
    return sum(not request.wait(max(0, deadline - time.monotonic())) for request in requests)
