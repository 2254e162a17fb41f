"""Measures the RBD images of a pool as `rbd du` does, but only from their object maps."""

from dataclasses import replace
from typing import Any, Iterator, Optional

import rados
import rbd

from . import csi
from .volume import Volume, unreadable


def read_pool(cluster: Any, pool: str) -> Iterator[Volume]:
    with cluster.open_ioctx(pool) as ioctx:
        for namespace in ["", *rbd.RBD().namespace_list(ioctx)]:
            ioctx.set_namespace(namespace)
            yield from _read_namespace(ioctx, f"{namespace}/" if namespace else "")


def _read_namespace(ioctx: Any, prefix: str) -> Iterator[Volume]:
    try:
        listed = list(rbd.RBD().list2(ioctx))
        trashed = list(rbd.RBD().trash_list(ioctx))
    except rbd.Error as error:
        yield unreadable(f"{prefix}*", error)
        return

    # An image that is being removed is in both lists. Several images in the trash can have the same name.
    trashed_ids = {entry["id"] for entry in trashed}
    for entry in [*trashed, *(entry for entry in listed if entry["id"] not in trashed_ids)]:
        is_trashed = entry["id"] in trashed_ids
        name = prefix + entry["name"] + (f"@trash-{entry['id']}" if is_trashed else "")
        try:
            volume = _read_image(ioctx, name, entry)
        except (rbd.Error, rados.Error, UnicodeDecodeError) as error:
            volume = unreadable(name, error)
        if volume:
            yield replace(volume, note=volume.note or "in the trash") if is_trashed else volume


def _read_image(ioctx: Any, name: str, entry: dict[str, Any], may_retry: bool = True) -> Optional[Volume]:
    """Returns None if the image has been deleted since it was listed."""
    # An image of format 1 has no ID. A read-only image takes no lock and no watch, so it delays no client.
    address = {"image_id": entry["id"]} if entry["id"] else {"name": entry["name"]}
    try:
        image = rbd.Image(ioctx, read_only=True, **address)
    except rbd.ImageNotFound:
        return None

    try:
        with image:
            owner = csi.find_owner(entry["name"], dict(image.metadata_list()) if entry["id"] else {}, ioctx)
            return _measure(image, Volume(name, owner, size=image.size()))
    except rbd.ImageNotFound:
        # The image or one of its snapshots was deleted meanwhile. Opening it again shows which.
        if not may_retry:
            raise
        return _read_image(ioctx, name, entry, may_retry=False)


def _measure(image: Any, volume: Volume) -> Volume:
    snapshots = sorted(image.list_snaps(), key=lambda snapshot: snapshot["id"])
    names = [snapshot["name"] for snapshot in snapshots if snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER]
    volume = replace(volume, snapshots=len(names))

    # Without valid object maps, librbd would list every object of the image on the OSDs.
    if not image.features() & rbd.RBD_FEATURE_FAST_DIFF:
        return replace(volume, note="has no fast-diff")
    if not all(_has_valid_map(image, snapshot_id) for snapshot_id in [None, *(snapshot["id"] for snapshot in snapshots)]):
        return replace(volume, note="needs 'rbd object-map rebuild'")

    # Each snapshot, and finally the image, counts with the objects that have changed since the previous snapshot.
    return replace(volume, used=sum(_changed_bytes(image, old, new) for old, new in zip([None, *names], [*names, None])))


def _has_valid_map(image: Any, snapshot_id: Optional[int]) -> bool:
    image.set_snap_by_id(snapshot_id)
    return not image.flags() & (rbd.RBD_FLAG_OBJECT_MAP_INVALID | rbd.RBD_FLAG_FAST_DIFF_INVALID)


def _changed_bytes(image: Any, old: Optional[str], new: Optional[str]) -> int:
    total = 0

    def add(offset: int, length: int, exists: bool) -> None:
        nonlocal total
        total += length if exists else 0

    image.set_snap(new)
    image.diff_iterate(0, image.size(), old, add, include_parent=False, whole_object=True)
    return total
