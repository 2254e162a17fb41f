"""Reads what each pool stores and allocates from the documents `df`, `osd_map` and `pg_summary`."""

from typing import Any, Mapping, NamedTuple, Optional

from .pools import REPLICATED


class Space(NamedTuple):
    """Sizes are before replication."""

    stored: Optional[int] = None
    allocated: Optional[int] = None
    # Why Ceph's sizes cannot be compared with the volumes.
    problem: Optional[str] = "Ceph has not reported the pool's size"


def read(df: Mapping[str, Any], osd_map: Mapping[str, Any], pg_summary: Mapping[str, Any]) -> dict[str, Space]:
    statistics = {pool["id"]: pool["stats"] for pool in df.get("pools", [])}
    spaces = {}
    for pool in osd_map["pools"]:
        stats = statistics.get(pool["pool"], {})
        if "stored" in stats:
            problem = _find_problem(pg_summary.get("by_pool", {}).get(str(pool["pool"])))
            spaces[pool["pool_name"]] = Space(stats["stored"], None if problem else _allocated(stats, pool, osd_map), problem)
    return spaces


def _find_problem(pgs_by_state: Optional[Mapping[str, int]]) -> Optional[str]:
    """Ceph still counts the bytes of a stopped OSD, and both copies of a PG that is moving, but divides by fewer copies."""
    if not pgs_by_state:
        return "Ceph has not reported the state of the pool's PGs"
    unclean = {state: count for state, count in pgs_by_state.items() if count and not _is_clean(set(state.split("+")))}
    if not unclean:
        return None
    return (f"{sum(unclean.values())} PG(s) are not clean, such as {max(unclean, key=unclean.__getitem__)}; "
            "Ceph's sizes are estimates until the pool has recovered")


def _is_clean(flags: set[str]) -> bool:
    return {"active", "clean"} <= flags and not flags & {"stale", "degraded", "undersized", "remapped"}


def _allocated(stats: Mapping[str, int], pool: Mapping[str, Any], osd_map: Mapping[str, Any]) -> Optional[int]:
    profile = osd_map.get("erasure_code_profiles", {}).get(pool.get("erasure_code_profile"), {})
    data_chunks = 1 if pool["type"] == REPLICATED else int(profile.get("k", 0))
    raw = stats.get("bytes_used")
    # Ceph repeats `stored` as `bytes_used` unless every OSD reports its allocation for each pool.
    if raw is None or not data_chunks or (raw and raw == stats["stored"] and pool["size"] > data_chunks):
        return None
    return raw * data_chunks // int(pool["size"])
