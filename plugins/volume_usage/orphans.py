"""Compares ceph-csi's volumes with a list of PersistentVolumes."""

import errno
import json
import re
from datetime import datetime
from typing import Any, NamedTuple, Optional, Union

from mgrp import Column, Table
from object_format import ErrorResponse

from . import bounds
from .report import UPPER_BOUND, Row
from .volume import UUID, Role

_HOW = "pass the output of 'kubectl get pv -o json' with -i FILE"
_UUID = re.compile(UUID)


class PersistentVolumes(NamedTuple):
    length: int
    uuids: frozenset[str]
    newest: Optional[float]

    def has(self, row: Row) -> bool:
        return any(uuid in self.uuids for uuid in _UUID.findall(row.volume.name)[-1:])


def parse(text: Union[str, bytes, None]) -> PersistentVolumes:
    """Windows PowerShell redirects output as UTF-16 or with a byte order mark, which `json` recognizes only in bytes."""
    if not text or not text.strip():
        raise ErrorResponse(f"the input is empty; {_HOW}", -errno.EINVAL)
    try:
        document = json.loads(text.encode() if isinstance(text, str) else text)
    except (ValueError, RecursionError) as error:
        raise ErrorResponse(f"the input is not JSON ({error}); {_HOW}", -errno.EINVAL) from None
    items = document.get("items") if isinstance(document, dict) else None
    if not isinstance(items, list) or not all(_is_persistent_volume(item, document) for item in items):
        raise ErrorResponse(f"the input is not a list of PersistentVolumes; {_HOW}", -errno.EINVAL)
    metadata = document.get("metadata")
    if isinstance(metadata, dict) and (metadata.get("continue") or metadata.get("remainingItemCount")):
        raise ErrorResponse(f"the input is one page of a longer list, so the volumes of the other pages would be reported; {_HOW}",
                            -errno.EINVAL)
    if not items:
        raise ErrorResponse("the list has no PersistentVolumes, so every volume would be reported; check kubectl's context", -errno.EINVAL)

    # The UUID is in the handle of a provisioned volume, and in the name or path of a static one. Any mention counts, because a
    # volume that is reported by mistake may get deleted.
    sources = [{key: value for key, value in item["spec"].items() if key != "claimRef"} for item in items]
    created = [when for item in items if (when := _read_creation(item))]
    return PersistentVolumes(len(items), frozenset(_UUID.findall(json.dumps(sources))), max(created, default=None))


def _is_persistent_volume(item: Any, document: dict[str, Any]) -> bool:
    # The API server omits the kind of each item, and kubectl adds it.
    default = "PersistentVolume" if document.get("kind") == "PersistentVolumeList" else None
    return isinstance(item, dict) and item.get("kind", default) == "PersistentVolume" and isinstance(item.get("spec"), dict)


def _read_creation(item: dict[str, Any]) -> Optional[float]:
    try:
        return datetime.strptime(item["metadata"]["creationTimestamp"], "%Y-%m-%dT%H:%M:%S%z").timestamp()
    except (KeyError, TypeError, ValueError):
        return None


def require_match(listed: PersistentVolumes, all_rows: list[Row]) -> None:
    if any(listed.has(row) for row in all_rows):
        return
    problem = f"none of the {listed.length} PersistentVolumes in the list refers to a volume"
    if gaps := sorted({row.source.name for row in all_rows if row.is_gap}):
        raise ErrorResponse(f"{problem} that has been read, and these are incomplete: {', '.join(gaps)}; "
                            "add --wait 60, or see 'ceph volume sources'", -errno.EAGAIN)
    raise ErrorResponse(f"{problem} in this Ceph cluster; check kubectl's context", -errno.EINVAL)


def table(listed: PersistentVolumes, rows: list[Row]) -> Table:
    volumes = [row for row in rows if row.volume.role is Role.VOLUME and not (row.volume.is_trashed or row.volume.is_migration_source)]
    # The PersistentVolume of a replica is at the primary site.
    replicas = sum(bool(row.volume.is_replica) and not listed.has(row) for row in volumes)
    volumes = [row for row in volumes if not row.volume.is_replica or listed.has(row)]
    missing = sorted((row for row in volumes if not listed.has(row)), key=lambda row: (-(row.volume.used or 0), row.volume.name))
    unread = [row for row in rows if row.volume.has_failed and row.age is None and not listed.has(row)]
    result = Table(
        ["namespace", "claim", "kind", "pool", "name", Column("used", "bytes"), Column("size", "bytes"), Column("created", "time"),
         Column("clients", "number"), Column("age", "duration"), "pv", "note", UPPER_BOUND, "remark"],
        title=f"{len(missing)} of {len(volumes)} ceph-csi volumes are not in this list of {listed.length} PersistentVolumes. "
              "Another Kubernetes cluster may use them, or the list may be old or filtered."
              + (f" {replicas} non-primary mirrored image(s) are not compared." if replicas else ""))
    for row in unread + missing:
        volume, owner = row.volume, row.volume.belongs_to
        marks = bounds.describe({"used": volume.used_part[1]})
        result.add_row([owner.namespace, owner.claim, row.source.kind, row.source.name, volume.name, volume.used, volume.size,
                        volume.created_at and int(volume.created_at), None if volume.clients is None else len(volume.clients),
                        row.age, owner.persistent_volume, _describe(row, listed), marks["upper_bound"], marks["remark"]])
    return result


def _describe(row: Row, listed: PersistentVolumes) -> str:
    volume = row.volume
    if volume.role is not Role.VOLUME:
        return f"not compared: {volume.note}"
    is_newer = volume.created_at and listed.newest and listed.newest < volume.created_at
    notes = [
        "not in this list",
        volume.clients and f"open by {', '.join(volume.clients)}",
        volume.clients is None and "its clients are unknown",
        volume.is_replica is None and "it may be a non-primary mirrored image",
        is_newer and "newer than every PersistentVolume in the list",
        volume.note,
    ]
    return "; ".join(note for note in notes if isinstance(note, str))
