"""What happens after the loss of each OSD, each CRUSH bucket and each machine. The host simulates the losses."""

from typing import List, Optional, Sequence

from ..cluster import Cluster, Json
from ..findings import INFO, WARNING, Finding, Findings, Skip, SkipForNow, count
from ..registry import check

# By default, the monitors do not mark a whole rack or anything larger out.
MARKED_OUT = ("osd", "host", "machine", "chassis")


@check("LOSS_INACTIVE", "PGs that fall below min_size after the loss of an OSD, a machine or a CRUSH bucket block I/O.")
def loss_inactive(cluster: Cluster) -> Findings:
    # The losses are simulated on top of those that have already happened, so the layout may not be the cause.
    down = next((osd.id for osd in cluster.osds if not osd.is_up), None)
    for failure in _failures(cluster):
        if not failure["stopped_pgs"]:
            continue
        pools = failure["pools"]
        where = f"pool {pools[0]}" + (f" and {len(pools) - 1} more" if len(pools) > 1 else "")
        fact = f"its loss stops {count(failure['stopped_pgs'], 'PG')} of {where}"
        # Many clusters record their racks, but are not meant to survive the loss of one.
        severity = WARNING if failure["is_expected"] else INFO
        if down is None:
            yield Finding(severity, failure["name"], fact, moves_data=True, advice=_how_to_survive(failure["type"]))
        else:
            yield Finding(severity, failure["name"], fact, advice=f"Start the OSDs that are down, such as osd.{down}, and check again.")
    cluster.require_statistics()
    if degraded := sum(_shards(pg.acting) < pg.pool.size for pg in cluster.placement.pgs):
        raise SkipForNow(f"shards of {count(degraded, 'PG')} are already missing, so a loss can stop more PGs than the map shows")


@check("LOSS_FULL", "The recovery from a lost OSD, machine or CRUSH bucket stops when an OSD reaches backfillfull.")
def loss_full(cluster: Cluster) -> Findings:
    if cluster.get("data_source")["sizes_estimated"]:
        raise Skip("the usage of each OSD is only estimated")
    cluster.require_statistics()
    # OSDs raise a backfillfull ratio that is below nearfull.
    limit = max(cluster.get("osd_map")[name] for name in ("nearfull_ratio", "backfillfull_ratio"))
    overflows = [failure for failure in _failures(cluster) if failure["fullest"] is not None]
    for failure in sorted(overflows, key=lambda failure: -failure["fullest"]):
        severity = WARNING if failure["type"] in MARKED_OUT else INFO
        fact = f"its loss fills osd.{failure['fullest_osd']} to {failure['fullest']:.1%}, and the limit is {limit:.0%}"
        yield Finding(severity, failure["name"], fact, moves_data=True, advice="Even out the OSDs' usage, add OSDs, or delete data.")


def _failures(cluster: Cluster) -> List[Json]:
    """The failures that the cluster does not survive, with single OSDs last. Both checks share one simulation."""
    has_sizes = cluster.placement.is_complete and not cluster.get("data_source")["sizes_estimated"]
    failures = cluster.failures(rebuilds=has_sizes)
    return sorted(failures, key=lambda failure: failure["type"] == "osd")


def _how_to_survive(failure_type: str) -> str:
    if failure_type == "osd":
        return "Give each pool a size above its min_size, and enough failure domains for that size."
    if failure_type == "machine":
        return "Put the OSDs of each machine into one CRUSH bucket, and use its type as the failure domain."
    return f"Use rules and sizes that put at most size minus min_size shards in one {failure_type}."


def _shards(osds: Sequence[Optional[int]]) -> int:
    return len(osds) - osds.count(None)
