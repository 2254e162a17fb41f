"""Compares what the volumes of a pool hold with the bytes that the pool stores."""

from typing import Any, Mapping, Optional

from mgrp import Column, Table

from .pools import Pools
from .report import Row, list_rows
from .volume import Role, Volume

# Headers, and writes since the refresh, make small differences that need no explanation.
_TOLERANCE = 0.02
_TOLERANCE_BYTES = 1024 * 1024
_PARTS = ("volumes", "snapshots", "trash")
_CAUSES = {
    "rbd": "writes since the refresh, deleted snapshots that are not trimmed yet, or objects of no image",
    "cephfs": "snapshots, files outside of subvolumes, deleted files that are not purged yet, or writes since the refresh",
}


def table(pools: Pools, names: list[str], stored: Mapping[str, int]) -> Table:
    sizes = [Column(key, "bytes") for key in ("stored", *_PARTS, "remainder", "excess")]
    rows = [_account(pools, name, stored.get(name)) for name in names]
    rows.sort(key=lambda row: -(row["stored"] or 0))
    return Table(["pool", *sizes, Column("age", "duration"), "note"], rows)


def _account(pools: Pools, pool: str, stored: Optional[int]) -> dict[str, Any]:
    sources = pools.sources_of(pool)
    rows = [row for source in sources for row in list_rows(source)]
    gaps = sorted({row.source.name for row in rows if row.is_gap})
    rows = [row for row in rows if not row.is_gap and (row.volume.data_pool or pools.default_pool(row.source)) == pool]
    parts = dict.fromkeys(_PARTS, 0)
    for row in rows:
        for part, size in _split(row.volume).items():
            parts[part] += size

    result: dict[str, Any] = {"pool": pool, "stored": stored, **parts}
    result["age"] = max((max(row.age, row.listing_age or 0) for row in rows if row.age is not None), default=None)
    notes = _describe_unknown(rows)
    if any(row.volume.in_snapshots is None for row in rows):
        result["snapshots"] = parts["snapshots"] or None
    if gaps or any(row.volume.used is None for row in rows):
        result.update({part: size or None for part, size in parts.items()})

    if gaps:
        notes.insert(0, f"incomplete: {', '.join(gaps)}; the command 'volume sources' shows why")
    elif stored is None:
        notes.insert(0, "Ceph has not reported the pool's size")
    else:
        difference = stored - sum(parts.values())
        result.update(remainder=max(0, difference), excess=max(0, -difference))
        if abs(difference) > max(_TOLERANCE * stored, _TOLERANCE_BYTES):
            notes.append(_explain(difference, "cephfs" if any(source.kind == "cephfs" for source in sources) else "rbd"))
    if any(row.volume.is_trashed and (row.volume.snapshots or row.volume.hidden_snapshots) for row in rows):
        notes.append("the trash has images with snapshots, which VolumeSnapshots or clones may still need")
    return {**result, "note": "; ".join(notes) or None}


def _split(volume: Volume) -> dict[str, int]:
    used = volume.used or 0
    if volume.is_trashed:
        return {"trash": used}
    in_snapshots = used if volume.role is Role.SNAPSHOT else volume.in_snapshots or 0
    return {"volumes": used - in_snapshots, "snapshots": in_snapshots}


def _describe_unknown(rows: list[Row]) -> list[str]:
    counts = {
        "the usage of {} volume(s) is unknown, and is in the remainder": sum(row.volume.used is None for row in rows),
        "the snapshots of {} volume(s) are not measured, and are in the remainder": sum(row.volume.is_lower_bound for row in rows),
        "{} volume(s) could not be read again": sum(row.volume.has_failed and row.volume.used is not None for row in rows),
    }
    notes = [text.format(count) for text, count in counts.items() if count]
    unknown = next((row.volume for row in rows if row.volume.used is None and row.volume.note), None)
    return [*notes, f"for example {unknown.name}: {unknown.remark or unknown.note}"] if unknown else notes


def _explain(difference: int, kind: str) -> str:
    if difference > 0:
        return f"the remainder can be {_CAUSES[kind]}"
    if kind == "cephfs":
        return "the sum is too high because sparse files count in full, or because files were deleted since the refresh"
    return "the sum is too high because sparse objects count in full, or because data was deleted since the refresh"
