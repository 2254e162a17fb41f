"""Turns the sources' volumes into tables and health checks."""

import math
import time
from collections import defaultdict
from fnmatch import fnmatchcase
from typing import Any, Iterable, NamedTuple, Optional

from mgrp import Column, Table

from . import bounds
from .source import Source
from .volume import Role, Volume

_USED = Column("used", "bytes")
_SIZE = Column("size", "bytes")
_SNAPSHOTS = Column("snapshots", "number")
_IN_SNAPSHOTS = Column("in_snapshots", "bytes", "IN SNAPSHOTS")
UPPER_BOUND = Column("upper_bound", title="UPPER BOUND")
_HIDDEN_SNAPSHOTS = Column("hidden_snapshots", "number", "HIDDEN SNAPSHOTS")
_LISTING_AGE = Column("listing_age", "duration", "LISTING AGE")
_DATA_POOL = Column("data_pool", title="DATA POOL")
_OWNER = [Column(f"owner_{key}", title=f"OWNER {key.upper()}") for key in ("namespace", "claim", "pv")]
GROUPS = {"namespace": ["namespace"], "pool": ["kind", "pool"], "claim": ["namespace", "claim", "pv"], "data_pool": ["kind", "data_pool"]}
_AGE = Column("age", "duration")
_MAX_DETAIL = 100


class Row(NamedTuple):
    source: Source
    volume: Volume

    @property
    def is_gap(self) -> bool:
        """Whether the row stands for volumes that could not be listed."""
        return self.volume.name.rpartition("/")[2] == "*" and self.volume.has_failed

    @property
    def age(self) -> Optional[int]:
        return None if self.volume.snapshots is None else max(0, round(time.time() - self.volume.measured_at))

    @property
    def listing_age(self) -> Optional[int]:
        return None if self.volume.listed_at is None else max(0, round(time.time() - self.volume.listed_at))

    @property
    def quota_used(self) -> Optional[float]:
        # An image can use more than its size, because its snapshots count too.
        volume = self.volume
        return volume.used / volume.size if self.source.kind == "cephfs" and volume.used is not None and volume.size else None


def list_rows(source: Source) -> list[Row]:
    """A source whose list may lack volumes gets a row for them, so that no reader takes the list for complete."""
    rows = [Row(source, volume) for volume in source.volumes]
    if note := source.problem or _find_first_refresh(source):
        rows.append(Row(source, Volume("*", note=note, has_failed=True)))
    return rows


def _find_first_refresh(source: Source) -> Optional[str]:
    return None if source.refreshed_at else "the first refresh has not finished; --wait 60 waits for it"


def select(
    sources: Iterable[Source], namespace: Optional[str], pattern: Optional[str], data_pool: Optional[str] = None, by_claim: bool = False,
) -> list[Row]:
    """Volumes that could not be read stay in the result, because they might match. With `by_claim`, helper images match as their claim."""
    def matches(row: Row) -> bool:
        owner = row.volume.belongs_to if by_claim else row.volume.owner
        names = filter(None, [row.volume.name, owner.claim, owner.persistent_volume])
        is_owner_unknown = row.volume.has_failed and row.age is None
        return is_owner_unknown or (
            (not data_pool or row.volume.data_pool == data_pool)
            and (not namespace or owner.namespace == namespace)
            and (not pattern or any(fnmatchcase(each, pattern) for each in names)))

    return [row for source in sources for row in list_rows(source) if matches(row)]


def largest(rows: list[Row], limit: int, known_first: bool = False) -> Table:
    def rank(row: Row) -> tuple[bool, float, str, str]:
        # A volume with an unknown usage might be full, or the largest of all.
        upper_bound = next(value for value in (row.volume.used, row.volume.size, math.inf) if value is not None)
        return known_first and row.volume.used is None, -upper_bound, row.source.name, row.volume.name

    gaps = [row for row in rows if row.is_gap]
    volumes = sorted((row for row in rows if not row.is_gap), key=rank)
    title = f"The largest {limit} of {len(volumes)} volumes" if 0 < limit < len(volumes) else ""
    if title and known_first and (unknown := sum(row.volume.used is None for row in volumes[limit:])):
        title += f"; the usage of {unknown} others is unknown, and --limit 0 shows why"
    table = Table(["namespace", "claim", "kind", "pool", "name", _USED, _SIZE, Column("full", "percent"), _SNAPSHOTS, _AGE, "pv", "note",
                   _IN_SNAPSHOTS, UPPER_BOUND, _HIDDEN_SNAPSHOTS, _DATA_POOL, _LISTING_AGE, *_OWNER, "remark"], title=title)
    for row in gaps + volumes[:limit or None]:
        source, volume = row
        owner, belongs_to = volume.owner, volume.belongs_to
        marks = bounds.describe({"used": volume.used_part[1], "in_snapshots": volume.snapshot_part[1]}, volume.remark)
        table.add_row([owner.namespace, owner.claim, source.kind, source.name, volume.name, volume.used, volume.size,
                       row.quota_used, volume.snapshots, row.age, owner.persistent_volume, volume.note,
                       volume.in_snapshots, marks["upper_bound"], volume.hidden_snapshots, volume.data_pool, row.listing_age,
                       belongs_to.namespace, belongs_to.claim, belongs_to.persistent_volume, marks["remark"]])
    return table


def totals(rows: list[Row], by: str) -> Table:
    """`used` is unknown if any part of it is. `at_least` is the sum of the known parts."""
    groups: dict[tuple[Optional[str], ...], list[Row]] = defaultdict(list)
    for row in rows:
        groups[_group_of(row, by)].append(row)

    # A volume that was never read can belong to any namespace, claim or data pool.
    unread = [row for row in rows if row.volume.has_failed and row.age is None] if by != "pool" else []
    keys = GROUPS[by]
    result: list[dict[str, Any]] = [{**dict(zip(keys, key)), **_add_up(group, unread)} for key, group in groups.items()]
    result.sort(key=lambda total: -total["at_least"])
    sums = [Column("volumes", "number"), _USED, Column("at_least", "bytes", "KNOWN"), _SIZE, _SNAPSHOTS]
    return Table([*keys, *sums, _AGE, "note", _IN_SNAPSHOTS, UPPER_BOUND, _HIDDEN_SNAPSHOTS, _LISTING_AGE, "remark"], result)


def _group_of(row: Row, by: str) -> tuple[Optional[str], ...]:
    source, volume = row
    if by == "pool":
        return source.kind, source.name
    if by == "data_pool":
        return source.kind, volume.data_pool
    if by == "namespace":
        return (volume.owner.namespace,)
    owner = volume.belongs_to
    return owner.namespace, owner.claim, owner.persistent_volume


def _add_up(group: list[Row], unread: list[Row]) -> dict[str, Any]:
    volumes = [row.volume for row in group if not row.is_gap]
    gaps = sorted({row.source.name for row in group if row.is_gap} | {row.source.name for row in unread})
    unknown = sum(volume.used is None for volume in volumes)
    unmeasured = sum(volume.is_lower_bound for volume in volumes)

    def total(values: list[Optional[int]]) -> Optional[int]:
        return None if gaps or None in values else sum(filter(None, values))

    result = {
        "volumes": len(volumes),
        "used": total([volume.used for volume in volumes]),
        "at_least": sum(volume.used or 0 for volume in volumes),
        "size": total([volume.size for volume in volumes]),
        "snapshots": total([volume.snapshots for volume in volumes]),
        "hidden_snapshots": total([volume.hidden_snapshots for volume in volumes]),
        "in_snapshots": total([volume.used if volume.role is Role.SNAPSHOT else volume.in_snapshots for volume in volumes]),
        "age": max((row.age for row in group if row.age is not None), default=None),
        "listing_age": max((row.listing_age for row in group if row.listing_age is not None), default=None),
        "note": f"incomplete: {', '.join(gaps)}" if gaps else f"usage of {unknown} is unknown" if unknown else None,
    }
    used = bounds.causes_of_sum(volume.used_part for volume in volumes)
    causes = {"used": used, "at_least": used, "in_snapshots": bounds.causes_of_sum(volume.part_for_snapshots for volume in volumes)}
    remark = f"lower bound: the snapshots of {unmeasured} are not measured" if unmeasured else None
    return {**result, **bounds.describe({column: each for column, each in causes.items() if result[column] is not None}, remark)}


def source_table(sources: Iterable[Source]) -> Table:
    table = Table(["pool", "kind", Column("volumes", "number"), Column("refreshed", "time"), "state", "problem", "listing"])
    for source in sources:
        count = len(source.volumes) if source.refreshed_at else None
        state = "refreshing" if source.is_refreshing else "idle"
        table.add_row([source.name, source.kind, count, source.refreshed_at and int(source.refreshed_at), state, find_problem(source),
                       "running" if source.is_listing else None])
    return table


def find_problem(source: Source) -> Optional[str]:
    failed = [volume for volume in source.volumes if volume.has_failed]
    return source.problem or (f"{failed[0].name} {failed[0].note} ({len(failed)} in all)" if failed else None)


def quota_checks(file_systems: list[Source], ratio: float) -> dict[str, dict[str, Any]]:
    rows = [row for source in file_systems for row in list_rows(source)]
    full = sorted((row for row in rows if (row.quota_used or 0) >= ratio), key=lambda row: -(row.quota_used or 0))
    problems = [f"{source.name}: {problem}" for source in file_systems
                if (problem := find_problem(source) or _find_first_refresh(source))]
    checks = {}
    if full:
        checks["SUBVOLUME_NEAR_QUOTA"] = {
            "severity": "warning",
            "summary": f"{len(full)} subvolume(s) use at least {ratio:.0%} of their quota",
            "count": len(full),
            "detail": [_describe(row) for row in full[:_MAX_DETAIL]],
            "remedy": "Expand the claim or the subvolume, or delete files. Writes fail at the quota.",
        }
    if problems:
        checks["SUBVOLUME_USAGE_UNKNOWN"] = {
            "severity": "warning",
            "summary": f"the quotas in {len(problems)} file system(s) cannot be checked",
            "count": len(problems),
            "detail": problems,
            "remedy": "Check the MDSs with 'ceph fs status', and the key with 'ceph volume sources'.",
        }
    return checks


def _describe(row: Row) -> str:
    owner = row.volume.owner
    claim = f" (claim {owner.namespace}/{owner.claim})" if owner.claim else ""
    return f"{row.source.name}/{row.volume.name}{claim} uses {row.quota_used:.0%} of its quota"
