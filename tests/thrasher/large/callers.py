"""The steps in which all callers send a command at the same moment."""

import json
from itertools import cycle, islice

from ..waiting import poll
from . import inputs
from .results import Reply, Wrong
from .session import Session

_LARGE_REPLY_BYTES = 16 << 20
_READS = ["balancer status", "crash stat", "fs status", "fs volume ls", "healthcheck history ls", "iostat", "nfs cluster ls",
          "orch status", "osd pool stats", "pg stat", "progress", "rbd task list", "telemetry status"]


def create_subvolumes(session: Session) -> None:
    """As ceph-csi does when many pods start."""
    session.run("fs subvolumegroup create vol csi")
    names = {f"claim{number}" for number in range(session.site.size.callers)}
    session.send_together([session.request("fs subvolume create vol claim --group_name csi", sub_name=name) for name in names])
    if missing := names - {entry["name"] for entry in session.query("fs subvolume ls vol csi")}:
        raise Wrong(f"{len(missing)} acknowledged subvolumes do not exist")


def post_crashes(session: Session) -> None:
    """As ceph-crash does on every host after a bad upgrade."""
    session.send_together([session.request("crash post", inputs.crash_report(name)) for name in _crash_ids(session)])


def list_crashes(session: Session) -> Reply:
    output = session.run("crash ls -f json")
    if missing := _crash_ids(session) - {crash["crash_id"] for crash in json.loads(output)}:
        raise Wrong(f"{len(missing)} crashes are not listed")
    require_large_reply(len(output))
    return Reply(output=output)


def await_crash_count(session: Session) -> None:
    """Under either manager, a module's health check reaches the monitor only with a later report and commit."""
    def count() -> int:
        return int(session.query("health")["checks"].get("RECENT_CRASH", {}).get("summary", {}).get("count", 0))

    if not poll(lambda: count() == session.site.size.callers, timeout=30, interval=0.2):
        raise Wrong(f"the health check counts {count()} crashes after 30 s")


def require_large_reply(size: int) -> None:
    if size <= _LARGE_REPLY_BYTES:
        raise Wrong(f"the reply has only {size} bytes, and the check needs more than {_LARGE_REPLY_BYTES}")


def read(session: Session, target: str) -> None:
    """With an empty `target`, the monitor forwards the commands to the manager."""
    session.send_together([session.request(command, target=target) for command in islice(cycle(_READS), session.site.size.callers)])


def call_across_modules(session: Session) -> Reply:
    """`orchestrator` passes each of these on to its backend, which is another module."""
    return session.send_together([session.request("orch ps node-001")] * session.site.size.callers)[-1]


def _crash_ids(session: Session) -> set[str]:
    return {f"crash{number}" for number in range(session.site.size.callers)}
