"""The long-lived client. Each writer has a thread, so a blocked PG does not stop the I/O to other PGs."""

import queue
import random
import threading
from collections import Counter
from concurrent.futures import Future, wait
from operator import methodcaller
from typing import Callable, Optional, Protocol, Sequence

import rados

from .waiting import Failure, bounded
from .writer import Writer

_WRITERS_PER_POOL = 8
_MAX_PAUSE_SECONDS = 3


class Client(Protocol):
    name: str
    counts: Counter[str]

    def step(self) -> None:
        """Makes a change, and checks some data."""

    def verify(self) -> None:
        """Checks all data."""


Task = Callable[[Client], None]
_STEP = methodcaller("step")


class _Worker:
    def __init__(self, writer: Client) -> None:
        self.writer = writer
        self.error: Optional[Exception] = None
        self.is_retired = False
        self._tasks: queue.SimpleQueue[tuple[Task, Future[None]]] = queue.SimpleQueue()
        threading.Thread(target=self._run, daemon=True).start()

    def submit(self, task: Task) -> "Future[None]":
        done: Future[None] = Future()
        self._tasks.put((task, done))
        return done

    def _run(self) -> None:
        while not self.is_retired:
            try:
                task, done = self._tasks.get(timeout=random.uniform(0, _MAX_PAUSE_SECONDS))
            except queue.Empty:
                task, done = _STEP, Future()
            if not done.set_running_or_notify_cancel():
                continue
            try:
                if not self.error and not self.is_retired:
                    task(self.writer)
            except Exception as error:
                self.error = error
            done.set_result(None)


class Workload:
    def __init__(self, connection: rados.Rados) -> None:
        self._connection = connection
        self._pools: dict[str, list[_Worker]] = {}
        self._counts: list[Counter[str]] = []

    @property
    def pools(self) -> list[str]:
        return list(self._pools)

    @property
    def counts(self) -> Counter[str]:
        return sum((counts.copy() for counts in self._counts), Counter())

    def add_pool(self, pool: str, pool_snapshots: bool = False) -> None:
        bounded("the client's request for the latest OSD map", self._connection.wait_for_latest_osdmap)
        try:
            handles = bounded(f"opening pool {pool}", lambda: [self._connection.open_ioctx(pool) for _ in range(_WRITERS_PER_POOL)])
        except rados.Error as error:
            raise Failure(f"the client cannot open pool {pool}: {error}") from error
        self.add_writers(pool, [Writer(io, f"w{number}", pool_snapshots) for number, io in enumerate(handles)])

    def add_writers(self, pool: str, writers: Sequence[Client]) -> None:
        self._counts += [writer.counts for writer in writers]
        self._pools[pool] = [_Worker(writer) for writer in writers]

    def forget_pool(self, pool: str) -> None:
        """Stops using a pool, and ignores its errors from now on."""
        for worker in self._pools.pop(pool, []):
            worker.is_retired = True

    def write(self, timeout: float) -> list[str]:
        """Makes every writer read and write now. Returns those that are still blocked after the timeout."""
        return self._run_on(self._workers(), _STEP, timeout)

    def verify(self, timeout: float) -> list[str]:
        """Reads back every object and snapshot. Returns the writers that are still blocked after the timeout."""
        return self._run_on(self._workers(), methodcaller("verify"), timeout)

    def check(self) -> None:
        if errors := [f"client {worker.writer.name}: {worker.error}" for worker in self._workers() if worker.error]:
            raise Failure("\n".join(errors))

    def _workers(self) -> list[_Worker]:
        return [worker for workers in self._pools.values() for worker in workers]

    def run(self, pool: str, task: Task, timeout: float) -> list[str]:
        """Gives a task to the writers of one pool. Returns those that are still blocked after the timeout."""
        return self._run_on(self._pools[pool], task, timeout)

    def _run_on(self, workers: list[_Worker], task: Task, timeout: float) -> list[str]:
        names = {worker.submit(task): worker.writer.name for worker in workers}
        blocked = wait(names, timeout).not_done
        for future in blocked:
            future.cancel()
        self.check()
        return sorted(names[future] for future in blocked)
