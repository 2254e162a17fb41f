"""Saves what shows whether a stuck MDS waits for the monitors or for something in Ceph."""

import json
from concurrent.futures import Future, wait
from functools import partial
from typing import Any, Callable

from ..cluster import Cluster
from ..waiting import in_background

FILE_NAME = "mds-evidence.json"
_COMMANDS = ("status", "ops", "objecter_requests")
_TIMEOUT = 15


def save(cluster: Cluster) -> list[str]:
    """Writes the state of each MDS and of the PGs to the cluster's folder, and returns a line for each recovering MDS."""
    daemons = [name for name in cluster.daemons.pids() if name.startswith("mds.")]
    calls: dict[str, Callable[[], Any]] = {command: partial(cluster.admin.query, command) for command in ("fs dump", "pg ls")}
    calls.update({f"{name} {command}": partial(cluster.tell, name, command) for name in daemons for command in _COMMANDS})

    # In parallel, because any of them can hang in a cluster that has just failed.
    replies = {name: in_background(call) for name, call in calls.items()}
    wait(replies.values(), _TIMEOUT)
    evidence = {name: _result_of(reply) for name, reply in replies.items()}
    (cluster.folder / FILE_NAME).write_text(json.dumps(evidence, indent=1))
    return [f"{name} {verdict}" for name in daemons if (verdict := judge(name, evidence))]


def judge(name: str, evidence: dict[str, Any]) -> str:
    """Returns which side a recovering MDS waits for, or nothing for an MDS in another state."""
    status = evidence[f"{name} status"]
    state = status.get("state", "unknown")
    if state in ("up:active", "up:standby", "up:standby-replay"):
        return ""
    requests = evidence[f"{name} objecter_requests"]
    fs_map = evidence["fs dump"]
    if any("error" in reply for reply in (status, requests, fs_map)):
        return f"is {state}, and the evidence is incomplete"
    if status["want_state"] != state:
        return f"is {state} and has asked for {status['want_state']}, which points to the monitors"
    epoch = fs_map["filesystems"][0]["mdsmap"]["epoch"]
    if status["mdsmap_epoch"] < epoch:
        return f"is {state} with map {status['mdsmap_epoch']} instead of {epoch}, which points to the monitors"
    if requests["ops"]:
        return f"is {state} and waits for {len(requests['ops'])} OSD requests, which points to the monitors"
    return f"is {state}, has the newest map and waits for no monitor or OSD, which points to Ceph"


def _result_of(reply: "Future[Any]") -> Any:
    if not reply.done():
        return {"error": f"no reply within {_TIMEOUT} s"}
    return {"error": str(error)} if (error := reply.exception()) else reply.result()
