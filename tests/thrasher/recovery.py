"""Undoes faults, and waits until the cluster has recovered."""

from typing import Any, Callable, Optional

from .admin import Refused
from .cluster import Cluster
from .waiting import wait_until_resolved

FLAGS = ("pause", "noup", "nodown", "noout", "noin", "nobackfill", "norebalance", "norecover", "nosnaptrim", "noscrub")
_CLEAN = {"active", "clean"}
_ROUTINE = {"scrubbing", "deep", "snaptrim", "snaptrim_wait"}


def restore(cluster: Cluster) -> None:
    """Starts all daemons, and resets flags and weights. Pools and upmaps stay as they are."""
    for daemon in cluster.topology.daemons:
        cluster.daemons.start(daemon)
    flags = cluster.admin.query("osd dump")["flags"]
    for flag in FLAGS:
        if flag in flags:
            cluster.admin.run(f"osd unset {flag}")
    for osd in cluster.admin.query("osd tree")["nodes"]:
        if osd.get("reweight", 1) != 1:
            cluster.admin.run(f"osd reweight {osd['id']} 1")
        if osd.get("crush_weight", 1) != 1:
            cluster.admin.run(f"osd crush reweight {osd['name']} 1")


def wait_until_clean(cluster: Cluster, check: Callable[[], None]) -> None:
    """Waits for all daemons, splits and merges, and a new clean report of every PG. `check` raises to end the wait."""
    wait_until_resolved(lambda: _missing_daemons(cluster, check))
    epoch = cluster.admin.query("osd stat")["epoch"]
    # An idle PG reports again only after osd_pg_stat_report_interval_max epochs.
    cluster.add_epochs(7)
    wait_until_resolved(lambda: _missing_daemons(cluster, check) or unclean_pgs(cluster, epoch))


def _missing_daemons(cluster: Cluster, check: Callable[[], None]) -> Optional[str]:
    check()
    status = cluster.admin.query("status")
    if len(status["quorum_names"]) != cluster.topology.monitor_count:
        return f"the quorum is only {status['quorum_names']}"
    if not status["mgrmap"]["available"]:
        return "no manager is available"
    up, inside = status["osdmap"]["num_up_osds"], status["osdmap"]["num_in_osds"]
    if min(up, inside) != len(cluster.topology.osds):
        return f"{up} of {len(cluster.topology.osds)} OSDs are up and {inside} are in"
    return None


def unclean_pgs(cluster: Cluster, since_epoch: int) -> Optional[str]:
    try:
        reports = {pg["pgid"]: pg for pg in cluster.admin.query("pg ls").get("pg_stats", [])}
    except Refused as refusal:
        return str(refusal)
    problems = []
    for pool in cluster.admin.query("osd dump")["pools"]:
        if pool["pg_num"] != pool["pg_num_target"]:
            problems.append(f"pool {pool['pool_name']} has {pool['pg_num']} PGs instead of {pool['pg_num_target']}")
        for number in range(pool["pg_num"]):
            pg = f"{pool['pool']}.{number:x}"
            if problem := _pg_problem(reports.get(pg), since_epoch):
                problems.append(f"PG {pg} {problem}")
    return "; ".join(problems)


def _pg_problem(report: Optional[dict[str, Any]], since_epoch: int) -> Optional[str]:
    if not report:
        return "has no report"
    if set(report["state"].split("+")) - _ROUTINE != _CLEAN:
        return f"is {report['state']} on {report['acting']}"
    if int(report["reported_epoch"]) < since_epoch:
        return f"was last reported in epoch {report['reported_epoch']}"
    return None
