"""The file system and its long-lived mounts."""

from operator import methodcaller
from typing import Callable, Optional

from ..runner import Thrasher
from ..waiting import Failure, bounded, poll, wait_until_resolved
from .file_writer import FileWriter
from .fs_map import NAME, FsMap

_DATA_POOL = "fsdata"
_WRITERS = 2
_STOP_TIMEOUT = 40
TIMEOUT = 120


class FileSystem:
    def __init__(self, thrasher: Thrasher, note: Callable[[str], None]) -> None:
        self._note = note
        self._thrasher = thrasher
        self._cluster = thrasher.cluster
        self._admin = thrasher.cluster.admin

    def create(self) -> None:
        for pool in ("fsmeta", _DATA_POOL):
            self._admin.run(f"osd pool create {pool} 2 2 replicated replicated_rule")
        self._admin.run(f"fs new {NAME} fsmeta {_DATA_POOL}")
        self.await_ranks()
        writers = bounded("creating the folders", lambda: [FileWriter(self._cluster, f"w{number}") for number in range(_WRITERS)])
        self._thrasher.workload.add_writers(_DATA_POOL, writers)

    def read_map(self) -> FsMap:
        self._thrasher.check()
        return FsMap(self._admin.query("fs dump"))

    def running(self) -> list[str]:
        return [name for name in self._cluster.daemons.pids() if name.startswith("mds.")]

    def set(self, variable: str, value: object) -> None:
        self._admin.run(f"fs set {NAME} {variable} {value} --yes-i-really-mean-it")

    def pending_change(self) -> Optional[str]:
        return self.read_map().pending_change(self.running())

    def await_ranks(self) -> None:
        if not poll(lambda: not self.pending_change(), _STOP_TIMEOUT, 0.5):
            self._restart_stalled_stop()
            wait_until_resolved(self.pending_change, TIMEOUT)

    def flush_journal(self) -> None:
        self._cluster.tell(self.read_map().holders[0].name, "flush journal")

    def ask_writers(self, method: str, timeout: float) -> list[str]:
        """Calls a method of each FileWriter in its thread, and returns those that are still blocked."""
        return self._thrasher.workload.run(_DATA_POOL, methodcaller(method), timeout)

    def require_writers(self, method: str) -> None:
        if blocked := self.ask_writers(method, TIMEOUT):
            raise Failure(f"these clients did not {method} within {TIMEOUT} s: {', '.join(blocked)}")

    def restore(self) -> None:
        self.set("joinable", "true")
        if not self._admin.query(f"fs get {NAME}")["mdsmap"]["max_mds"]:
            self.await_ranks()
            self.set("down", "false")
        self.await_ranks()
        self.require_writers("mount")

    def _restart_stalled_stop(self) -> None:
        """An MDS can stall in a stop, also under ceph-mon. One that has asked for down:stopped waits for the monitors, and stays."""
        for mds in self.read_map().holders.values():
            if mds.state != "stopping" or mds.name not in self.running():
                continue
            if self._cluster.tell(mds.name, "status")["want_state"] == "up:stopping":
                self._cluster.daemons.kill(mds.name)
                self._cluster.daemons.start(mds.name)
                self._note("restarts of an MDS that stalled in up:stopping")
