"""The file system and its long-lived mounts."""

from operator import methodcaller
from typing import Optional

from ..runner import Thrasher
from ..waiting import Failure, bounded, wait_until_resolved
from .file_writer import FileWriter
from .fs_map import NAME, FsMap

_DATA_POOL = "fsdata"
_WRITERS = 2
TIMEOUT = 120


class FileSystem:
    def __init__(self, thrasher: Thrasher) -> None:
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
        wait_until_resolved(self.pending_change, TIMEOUT)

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
