"""Waits until the cluster has finished reacting to the faults that are present."""

import time
from typing import Optional

from .. import recovery
from ..admin import Admin
from ..runner import Thrasher
from ..waiting import Failure, bounded
from .file_system import TIMEOUT, FileSystem
from .state import State, differences, summarize

_STABLE_SECONDS = 5
_SETTLE_TIMEOUT = 60
# No generated fault keeps these raised, but they clear some time after a recovery.
_PASSING_CHECKS = ("PG_", "SLOW_OPS", "BLUESTORE_SLOW_OP", "MDS_SLOW_", "MDS_CLIENTS_LAGGY")


class QuietPoint:
    def __init__(self, thrasher: Thrasher, files: FileSystem) -> None:
        self._cluster = thrasher.cluster
        self._workload = thrasher.workload
        self._files = files

    def require_client_io(self) -> None:
        self._files.await_ranks()
        if self._files.read_map().is_serving:
            if blocked := self._workload.verify(TIMEOUT) or self._workload.write(TIMEOUT):
                raise Failure(f"all ranks were active, but these clients are blocked: {', '.join(blocked)}")

    def observe(self, recorded: State) -> tuple[State, list[str]]:
        """Returns the state, and what is wrong with it."""
        self.require_client_io()
        self._reach_manager()
        previous: Optional[State] = None
        start = stable_since = time.monotonic()
        while True:
            state, problems = self._sample()
            if recorded:
                problems += differences(recorded, state)
            now = time.monotonic()
            if problems or state != previous:
                if now - start > _SETTLE_TIMEOUT:
                    return state, problems or ["the state keeps changing"]
                previous, stable_since = state, now
            elif now - stable_since >= _STABLE_SECONDS:
                return state, []
            time.sleep(1)

    def _reach_manager(self) -> None:
        """Only a new connection makes the manager check a ticket."""
        connection = self._cluster.connect()
        Admin(connection).send({"prefix": "pg stat", "target": "mgr"})
        bounded("closing a connection", connection.shutdown)

    def _sample(self) -> tuple[State, list[str]]:
        status = self._cluster.admin.query("status")
        osd_map = self._cluster.admin.query("osd dump")
        fs_map = self._files.read_map()
        problems = [f"{code} is still raised" for code in status["health"]["checks"] if code.startswith(_PASSING_CHECKS)]
        for osd in osd_map["osds"]:
            name = f"osd.{osd['osd']}"
            runs = name in self._cluster.daemons.pids()
            if osd["up"] != runs or osd["in"] != runs:
                problems.append(f"{name} {'runs' if runs else 'does not run'}, but has up={osd['up']} and in={osd['in']}")
        if problem := fs_map.pending_change(self._files.running()) or recovery.unclean_pgs(self._cluster, 0):
            problems.append(problem)
        return summarize(status, osd_map, fs_map), problems
