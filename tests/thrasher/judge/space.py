"""Finds the PGs for which Ceph refuses data after a command, although no client may notice that yet."""

from .state import NO_OSD, State

TOO_FULL = {"backfill_toofull", "recovery_toofull"}


def refused_pgs(before: State, after: State) -> set[str]:
    return {pg for pg in after.pgs if _reaches_quota(before, after, pg) or _does_not_fit(before, after, pg)}


def _reaches_quota(before: State, after: State, pg: str) -> bool:
    """A write cannot show this if the pool was already full or inactive, but the quota outlasts those states."""
    return "full_quota" in after.pool(pg)["flags_names"] and "full_quota" not in before.pool(pg)["flags_names"]


def _does_not_fit(before: State, after: State, pg: str) -> bool:
    targets = _shards(after, pg, "up") - _shards(before, pg, "up")
    # An OSD that returns to the up set while it is still acting gets no additional data.
    receivers = {osd for osd, _ in targets - _shards(before, pg, "acting")}
    if receivers & after.full_osds:
        return bool(after.flags(pg) & TOO_FULL)
    return bool(targets) and bool(TOO_FULL & (after.flags(pg) - before.flags(pg)))


def _shards(state: State, pg: str, field: str) -> set[tuple[int, int]]:
    is_coded = state.pool(pg)["erasure_code_profile"]
    return {(osd, position if is_coded else 0) for position, osd in enumerate(state.pgs[pg][field]) if osd != NO_OSD}
