"""Reads the output of `fs dump`."""

from dataclasses import dataclass
from typing import Any, Collection, Optional

NAME = "fs"
STANDBY_STATES = ("standby", "standby-replay")
RECOVERY_STATES = ("replay", "resolve", "reconnect", "rejoin", "clientreplay")
STATES = (*STANDBY_STATES, "creating", "starting", *RECOVERY_STATES, "active", "stopping")
_NOT_JOINABLE = 1


@dataclass(frozen=True)
class Mds:
    name: str
    gid: int
    rank: int
    state: str
    is_laggy: bool


class FsMap:
    def __init__(self, dump: dict[str, Any]) -> None:
        self._map = dump["filesystems"][0]["mdsmap"]
        self.daemons = [
            Mds(f"mds.{entry['name']}", entry["gid"], entry["rank"], entry["state"].removeprefix("up:"), "laggy_since" in entry)
            for entry in (*self._map["info"].values(), *dump["standbys"])
        ]
        self.holders = {mds.rank: mds for mds in self.daemons if mds.state not in STANDBY_STATES}

    @property
    def is_serving(self) -> bool:
        active = {rank for rank, mds in self.holders.items() if mds.state == "active" and not mds.is_laggy}
        return bool(active) and active == set(self._map["in"])

    def find(self, state: str, rank: int) -> Optional[Mds]:
        return next((mds for mds in self.daemons if mds.state == state and (mds.rank == rank or state in STANDBY_STATES)), None)

    def state_of(self, gid: int) -> Optional[str]:
        return next((mds.state for mds in self.daemons if mds.gid == gid), None)

    def summary(self) -> dict[str, list[str]]:
        """Leaves out the names, because a monitor may choose any standby."""
        return {
            "ranks": [f"{rank}:{mds.state}{'+laggy' if mds.is_laggy else ''}" for rank, mds in self.holders.items()],
            "standbys": [mds.state for mds in self.daemons if mds.state in STANDBY_STATES],
            **{key: list(map(str, self._map[key])) for key in ("in", "failed", "damaged", "stopped")},
        }

    def pending_change(self, running: Collection[str]) -> Optional[str]:
        """Describes what the monitors still have to do, given the MDS processes that run."""
        alive = sorted(mds.name for mds in self.daemons if not mds.is_laggy)
        if alive != sorted(running):
            return f"the FS map has {alive}, but {sorted(running)} run"
        wanted = self._map["max_mds"]
        if self._map["flags"] & _NOT_JOINABLE or len(running) < wanted:
            return None
        if len(self._map["in"]) != wanted or (wanted and not self.is_serving):
            return f"max_mds is {wanted}, but the file system has {self.summary()}"
        return None
