"""Reads the OSD map and the PG statistics once peering has ended."""

import json
import time
from functools import partial
from typing import Optional

from ..cluster import Cluster
from ..waiting import Failure, in_background
from .state import NO_OSD, State

_TRANSIENT = {"creating", "peering", "activating", "wait", "laggy", "unknown"}
# A PG can stay in one of those states for good. Each round takes at least one tick of the manager.
_ROUNDS_UNTIL_STUCK = 12
_TIMEOUT = 120


class StateReader:
    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._admin = cluster.admin
        self._connection = cluster.connect(rados_osd_op_timeout="60")

    def settled(self) -> State:
        """Waits for two equal rounds of reports from all OSDs that are up."""
        deadline = time.monotonic() + _TIMEOUT
        previous: Optional[State] = None
        repeats = 0
        while True:
            state = self._fresh(deadline)
            repeats = repeats + 1 if previous and previous.summary == state.summary else 0
            if state.has_all_pgs and (repeats >= _ROUNDS_UNTIL_STUCK or (repeats and self._has_peered(state))):
                return state
            previous = state

    def unfound(self, pg: str) -> set[str]:
        """Asks the primary, because the count in the statistics can lag."""
        request = json.dumps({"prefix": "list_unfound", "pgid": pg, "format": "json"})
        listing = json.loads(_output(request, self._connection.pg_command(pg, request, b"")))
        return {entry["oid"]["oid"] for entry in listing["objects"]}

    def _fresh(self, deadline: float) -> State:
        self._cluster.daemons.check()
        self._connection.wait_for_latest_osdmap()
        up = [osd["osd"] for osd in self._admin.query("osd dump")["osds"] if osd["up"]]
        flushes = {osd: in_background(partial(self._flush, osd)) for osd in up}
        sent = {osd: flush.result(_TIMEOUT) for osd, flush in flushes.items()}
        while time.monotonic() < deadline:
            time.sleep(0.3)
            received = {osd["osd"]: osd["seq"] for osd in self._admin.query("pg dump osds")["osd_stats"]}
            if all(received.get(osd, 0) >= number for osd, number in sent.items()):
                reports = self._admin.query("pg ls").get("pg_stats", [])
                return State(self._admin.query("osd dump"), {report["pgid"]: report for report in reports})
        raise Failure(f"the PG statistics did not settle within {_TIMEOUT} s")

    def _flush(self, osd: int) -> int:
        self._tell(osd, "get_latest_osdmap")
        reply = json.loads(self._tell(osd, "flush_pg_stats"))
        return int(reply["stat_seq"] if isinstance(reply, dict) else reply)

    def _tell(self, osd: int, command: str) -> bytes:
        request = json.dumps({"prefix": command, "format": "json"})
        return _output(request, self._connection.osd_command(osd, request, b""))

    def _has_peered(self, state: State) -> bool:
        return all(self._is_final(state, pg) for pg in state.pgs)

    def _is_final(self, state: State, pg: str) -> bool:
        report = state.pgs[pg]
        if "stale" in state.flags(pg):
            return report["acting_primary"] not in state.osds("up")
        mapping = self._admin.send({"prefix": "pg map", "pgid": pg, "format": "json"})
        acting = json.loads(mapping)["acting"]
        return set(acting) <= {NO_OSD} or (acting == report["acting"] and not state.flags(pg) & _TRANSIENT)


def _output(request: str, reply: tuple[int, bytes, str]) -> bytes:
    code, output, message = reply
    if code:
        raise Failure(f"{request} returned {code}: {message}")
    return output
