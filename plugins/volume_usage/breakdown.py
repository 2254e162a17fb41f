"""Compares what the volumes of a pool hold with the bytes that the pool stores and allocates."""

from typing import Any, Mapping, Optional

from mgrp import Column, Table

from . import bounds
from .allocation import Space
from .bounds import Cause, Part
from .pools import Pools
from .report import UPPER_BOUND, Row, list_rows
from .volume import Role, Volume

# Headers, and writes since the refresh, make small differences that need no explanation.
_TOLERANCE_BYTES = 1024 * 1024
_PARTS = ("volumes", "snapshots", "trash")
_CAUSES = {
    "rbd": "writes since the refresh, deleted snapshots that are not trimmed yet, or objects of no image",
    "cephfs": "snapshots, files outside of subvolumes, deleted files that are not purged yet, or writes since the refresh",
}


def table(pools: Pools, names: list[str], spaces: Mapping[str, Space]) -> Table:
    sizes = [Column(key, "bytes") for key in ("stored", "allocated", *_PARTS, "remainder", "excess")]
    rows = [_account(pools, name, spaces.get(name, Space())) for name in names]
    rows.sort(key=lambda row: -(row["stored"] or 0))
    return Table(["pool", *sizes, UPPER_BOUND, Column("age", "duration"), "note", "remark"], rows)


def _account(pools: Pools, pool: str, space: Space) -> dict[str, Any]:
    sources = pools.sources_of(pool)
    rows = [row for source in sources for row in list_rows(source)]
    gaps = sorted({row.source.name for row in rows if row.is_gap})
    rows = [row for row in rows if not row.is_gap and (row.volume.data_pool or pools.default_pool(row.source)) == pool]
    splits = [_split(row.volume) for row in rows]
    by_part = {part: [split[part] for split in splits if part in split] for part in _PARTS}
    parts = {part: sum(size for size, _ in by_part[part]) for part in _PARTS}

    result: dict[str, Any] = {"pool": pool, "stored": space.stored, "allocated": space.allocated, **parts}
    result["age"] = max((max(row.age, row.listing_age or 0) for row in rows if row.age is not None), default=None)
    notes = _describe_unknown(rows)
    if any(row.volume.in_snapshots is None for row in rows):
        result["snapshots"] = parts["snapshots"] or None
    if gaps or any(row.volume.used is None for row in rows):
        result.update({part: size or None for part, size in parts.items()})

    if gaps:
        notes.insert(0, f"incomplete: {', '.join(gaps)}; the command 'volume sources' shows why")
    if space.problem or space.stored is None:
        notes.insert(0, str(space.problem))
    elif not gaps:
        difference = space.stored - sum(parts.values())
        result.update(remainder=max(0, difference), excess=max(0, -difference))
        if _is_significant(abs(difference), space.stored):
            kind = "cephfs" if any(source.kind == "cephfs" for source in sources) else "rbd"
            notes.append(_explain(difference, kind, journals=sum(row.volume.has_journal for row in rows)))
    if any(row.volume.is_trashed and (row.volume.snapshots or row.volume.hidden_snapshots) for row in rows):
        notes.append("the trash has images with snapshots, which VolumeSnapshots or clones may still need")
    return {**result, "note": "; ".join(notes) or None, **_mark(by_part, space.allocated)}


def _is_significant(difference: int, size: int) -> bool:
    return difference > max(bounds.TOLERANCE * size, _TOLERANCE_BYTES)


def _split(volume: Volume) -> dict[str, Part]:
    if volume.is_trashed:
        return {"trash": volume.used_part}
    if volume.role is Role.SNAPSHOT:
        return {"snapshots": volume.used_part}
    return {"volumes": volume.current_part, "snapshots": volume.snapshot_part}


def _mark(by_part: Mapping[str, list[Part]], allocated: Optional[int]) -> dict[str, Optional[str]]:
    causes = {part: bounds.causes_of_sum(each) for part, each in by_part.items()}
    if allocated is None:
        return bounds.describe(causes)

    sums = {part: sum(size for size, _ in each) for part, each in by_part.items()}
    unmarked = [part for part in _PARTS if sums[part] and not causes[part]]
    if _is_significant(sum(sums[part] for part in unmarked) - allocated, allocated):
        # Nothing else reveals sparse or compressed files in CephFS.
        return bounds.describe({**causes, **dict.fromkeys(unmarked, frozenset([Cause.ALLOCATION]))})

    rest = max(0, allocated - sum(size for size, doubts in by_part["volumes"] if not doubts))
    is_far_too_high = _is_significant(sums["snapshots"] - rest, rest)
    remark = f"by the pool's allocation, the snapshots take about {_format(rest)} or less" if is_far_too_high else None
    return bounds.describe(causes, remark)


def _format(size: int) -> str:
    value, unit = next((size / (1 << bits), unit) for bits, unit in ((40, "TiB"), (30, "GiB"), (20, "MiB")) if size >> bits or bits == 20)
    return f"{value:.1f} {unit}"


def _describe_unknown(rows: list[Row]) -> list[str]:
    counts = {
        "the usage of {} volume(s) is unknown, and is in the remainder": sum(row.volume.used is None for row in rows),
        "the snapshots of {} volume(s) are not measured, and are in the remainder": sum(row.volume.is_lower_bound for row in rows),
        "{} volume(s) could not be read again": sum(row.volume.has_failed and row.volume.used is not None for row in rows),
    }
    notes = [text.format(count) for text, count in counts.items() if count]
    unknown = next((row.volume for row in rows if row.volume.used is None and row.volume.note), None)
    return [*notes, f"for example {unknown.name}: {unknown.remark or unknown.note}"] if unknown else notes


def _explain(difference: int, kind: str, journals: int) -> str:
    if difference > 0:
        return "the remainder can be " + (f"the journals of {journals} image(s), " if journals else "") + _CAUSES[kind]
    if kind == "cephfs":
        return "the sum is too high because sparse files count in full, or because files were deleted since the refresh"
    return "the sum is too high because sparse objects count in full, or because data was deleted since the refresh"
