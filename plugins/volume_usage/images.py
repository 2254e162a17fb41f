"""Reads the RBD images of a pool, with all their snapshots."""

import logging
import struct
import time
from collections import defaultdict
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import timezone
from functools import partial
from typing import Any, Callable, Generator, Iterator, NamedTuple, Optional

import rados
import rbd

from . import csi, objects, samples
from .bounds import TOLERANCE, Cause
from .objects import Found, Layout, TooManyObjects, Usage
from .volume import IN_TRASH, Count, ListingStep, Role, Sample, Step, Volume, explain, unreadable

_PAGE = 500
# A trash entry begins with its version and length, and then has its source and the length of the image's name.
_TRASH_HEADER = struct.Struct("<6xBI")
_SOURCE_MIGRATION = 2
_MIRROR_SNAPSHOT = 3
_NO_FAST_DIFF = "has no fast-diff"
_INVALID_MAP = "needs 'rbd object-map rebuild'"
_ROLES = {Role.SNAPSHOT: "holds a VolumeSnapshot", Role.TEMPORARY: "temporary image of a clone"}

_log = logging.getLogger(__name__)


class ScanInput(NamedTuple):
    max_objects: int
    # The objects of each pool, as far as Ceph has reported them.
    objects: dict[str, int]
    # The bytes that compression saves in each pool, as far as Ceph has reported them.
    saved: dict[str, int]


class Entry(NamedTuple):
    # An image of format 1 has no ID.
    id: str
    name: str
    is_trashed: bool
    is_migration_source: bool = False


@dataclass
class Image:
    entry: Entry
    volume: Volume
    layout: Layout
    parent_id: Optional[str]
    # The name of the image that a helper image was created for.
    serves: Optional[str]
    # None until a listing has counted an image without valid object maps.
    usage: Optional[Usage] = None


class _Listed(NamedTuple):
    image: Image
    found: Found
    listed_at: float


def read_pool(cluster: Any, pool: str, find_input: Callable[[], ScanInput]) -> Iterator[Step]:
    by_data_pool: dict[str, list[Image]] = defaultdict(list)
    with cluster.open_ioctx(pool) as ioctx:
        for namespace in ["", *rbd.RBD().namespace_list(ioctx)]:
            ioctx.set_namespace(namespace)
            images: list[Image] = []
            yield from _read_namespace(cluster, ioctx, namespace, images)
            yield from _assign_helpers(images)
            for image in images:
                if image.volume.used != 0:
                    by_data_pool[image.layout.pool].append(image)
    if by_data_pool:
        yield partial(_scan_pools, cluster, by_data_pool, find_input)


def _read_namespace(cluster: Any, ioctx: Any, namespace: str, images: list[Image]) -> Iterator[Volume]:
    prefix = f"{namespace}/" if namespace else ""
    # An image that is being removed is in both lists. Several images in the trash can have the same name.
    entries: dict[str, Entry] = {}
    for list_entries in (_list_images, _list_trash):
        try:
            for entry in list_entries(ioctx):
                entries[entry.id or entry.name] = entry
        except Exception as error:
            yield unreadable(f"{prefix}*", error)

    for entry in entries.values():
        name = prefix + entry.name + (f"@trash-{entry.id}" if entry.is_trashed or entry.is_migration_source else "")
        try:
            image = _read_image(cluster, ioctx, namespace, name, entry)
        except Exception as error:
            yield unreadable(name, error)
            continue
        if image:
            images.append(image)
            yield replace(image.volume, is_provisional=True) if image.volume.is_helper else image.volume


def _list_images(ioctx: Any) -> Iterator[Entry]:
    return (Entry(entry["id"], entry["name"], is_trashed=False) for entry in rbd.RBD().list2(ioctx))


def _list_trash(ioctx: Any) -> Iterator[Entry]:
    """Ceph's `trash_list` stops with an IndexError at an entry whose source it does not know, such as a migration."""
    after = ""
    while True:
        with rados.ReadOpCtx() as read:
            values, _ = ioctx.get_omap_vals(read, after, "id_", _PAGE)
            try:
                ioctx.operate_read_op(read, "rbd_trash")
            except rados.ObjectNotFound:
                return
            page = list(values)
        if not page:
            return
        for after, value in page:
            yield _read_trash_entry(after[len("id_"):], value or b"")


def _read_trash_entry(image_id: str, value: bytes) -> Entry:
    """An image with a damaged entry can still be opened by its ID."""
    source, length = _TRASH_HEADER.unpack_from(value) if len(value) >= _TRASH_HEADER.size else (0, 0)
    name = value[_TRASH_HEADER.size:_TRASH_HEADER.size + length].decode(errors="backslashreplace")
    return Entry(image_id, name, is_trashed=source != _SOURCE_MIGRATION, is_migration_source=source == _SOURCE_MIGRATION)


def _read_image(cluster: Any, ioctx: Any, namespace: str, name: str, entry: Entry, may_retry: bool = True) -> Optional[Image]:
    """Returns None if the image has been deleted since it was listed."""
    # A read-only image takes no lock and no watch, so it delays no client.
    address = {"image_id": entry.id} if entry.id else {"name": entry.name}
    try:
        opened = rbd.Image(ioctx, read_only=True, **address)
    except rbd.ImageNotFound:
        return None

    try:
        with opened:
            snapshots = list(opened.list_snaps())
            image = _describe(opened, ioctx, name, entry, _read_layout(cluster, opened, namespace, snapshots), snapshots)
            volume = image.volume
            if problem := _check_maps(opened, image.layout):
                image.volume = replace(volume, note=problem, remark="its objects are being counted", listing_prefix=image.layout.prefix)
            else:
                with cluster.open_ioctx(image.layout.pool) as data_ioctx:
                    usage = image.usage = objects.read_maps(ioctx, entry.id, image.layout, data_ioctx)
                image.volume = replace(volume, used=usage.total, in_snapshots=usage.in_snapshots, remark=_remark_on(volume),
                                       note=IN_TRASH if entry.is_trashed else None)
            return image
    except (rbd.ImageNotFound, rados.ObjectNotFound):
        # The image or one of its snapshots was deleted meanwhile. Opening it again shows which.
        if not may_retry:
            raise
        return _read_image(cluster, ioctx, namespace, name, entry, may_retry=False)


def _read_layout(cluster: Any, opened: Any, namespace: str, snapshots: list[dict[str, Any]]) -> Layout:
    return Layout(
        pool=cluster.pool_reverse_lookup(opened.data_pool_id()),
        namespace=namespace,
        prefix=opened.block_name_prefix(),
        object_size=opened.stat()["obj_size"],
        stripe_count=opened.stripe_count() or 1,
        states=[*sorted((snapshot["id"], snapshot["size"]) for snapshot in snapshots), (rados.LIBRADOS_SNAP_HEAD, opened.size())])


def _describe(opened: Any, ioctx: Any, name: str, entry: Entry, layout: Layout, snapshots: list[dict[str, Any]]) -> Image:
    identity = csi.identify(entry.name, dict(opened.metadata_list()) if entry.id else {}, ioctx)
    try:
        parent_id = opened.parent_id()
    except rbd.ImageNotFound:
        parent_id = None
    visible = sum(snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER for snapshot in snapshots)
    volume = Volume(
        name, identity.owner, size=opened.size(), snapshots=visible, hidden_snapshots=len(snapshots) - visible,
        data_pool=layout.pool, role=identity.role, created_for=identity.created_for, is_trashed=entry.is_trashed,
        object_prefix=layout.prefix, data_cause=Cause.NOT_SAMPLED, has_clones=_has_clones(opened, snapshots),
        has_journal=bool(opened.features() & rbd.RBD_FEATURE_JOURNALING), is_migration_source=entry.is_migration_source)
    if identity.role is Role.VOLUME and entry.id and not entry.is_trashed:
        if volume.has_journal or any(snapshot["namespace"] == _MIRROR_SNAPSHOT for snapshot in snapshots):
            volume = replace(volume, is_replica=_is_replica(opened))
        # Only `volume orphans` shows these, and the usage does not depend on them.
        with suppress(rbd.Error):
            volume = replace(volume, created_at=opened.create_timestamp().replace(tzinfo=timezone.utc).timestamp())
            volume = replace(volume, clients=tuple(sorted(watcher["addr"] for watcher in opened.watchers_list())))
    return Image(entry, volume, layout, parent_id, identity.serves)


def _has_clones(opened: Any, snapshots: list[dict[str, Any]]) -> bool:
    """A clone of format 1 sets no flag on its parent, but needs a protected snapshot."""
    if not snapshots or opened.old_format():
        return False
    return bool(opened.op_features() & rbd.RBD_OPERATION_FEATURE_CLONE_PARENT) or any(
        snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER and opened.is_protected_snap(snapshot["name"]) for snapshot in snapshots)


def _is_replica(opened: Any) -> Optional[bool]:
    try:
        mirror = opened.mirror_image_get_info()
    except rbd.Error:
        return None
    return mirror["state"] != rbd.RBD_MIRROR_IMAGE_DISABLED and not mirror["primary"]


def _remark_on(volume: Volume) -> Optional[str]:
    remarks = [
        _INVALID_MAP if volume.note == _INVALID_MAP else _ROLES.get(volume.role),
        "source of a live migration" if volume.is_migration_source else None,
        "its journal is not counted" if volume.has_journal else None,
    ]
    return "; ".join(filter(None, remarks)) or None


def _check_maps(opened: Any, layout: Layout) -> Optional[str]:
    """Returns why the object maps cannot measure the image."""
    if not opened.features() & rbd.RBD_FEATURE_FAST_DIFF:
        return _NO_FAST_DIFF
    for snapshot, _ in reversed(layout.states):
        if snapshot != rados.LIBRADOS_SNAP_HEAD:
            opened.set_snap_by_id(snapshot)
        if opened.flags() & (rbd.RBD_FLAG_OBJECT_MAP_INVALID | rbd.RBD_FLAG_FAST_DIFF_INVALID):
            return _INVALID_MAP
    return None


def _assign_helpers(images: list[Image]) -> Iterator[Volume]:
    """Gives the image of a VolumeSnapshot the claim that it was taken of, and a temporary image the claim of its clone."""
    by_id = {image.entry.id: image for image in images}
    by_name = {image.entry.name: image for image in sorted(images, key=lambda image: not image.entry.is_trashed)}
    for image in images:
        if not image.volume.is_helper:
            continue
        served = by_name.get(image.serves or "")
        if not served and image.volume.role is Role.SNAPSHOT and image.parent_id:
            served = by_id.get(image.parent_id)
        if served and image.volume.belongs_to.namespace in (None, served.volume.belongs_to.namespace):
            image.volume = replace(image.volume, created_for=served.volume.belongs_to)
        yield image.volume


def _scan_pools(cluster: Any, by_pool: dict[str, list[Image]], find_input: Callable[[], ScanInput]) -> Generator[ListingStep, None, None]:
    for pool, images in by_pool.items():
        given = find_input()
        uncounted = [image for image in images if not image.usage]
        remaining = (yield from _list(cluster, pool, uncounted, given)) if uncounted else []
        yield from _sample(cluster, pool, images, given)
        # This can take hours, so it comes last.
        for image, listed, started in sorted(remaining, key=lambda each: each.found.bytes):
            try:
                with cluster.open_ioctx(pool) as ioctx:
                    usage = yield from objects.count_versions(ioctx, listed)
            except Exception as error:
                yield _unknown(image.volume, _explain_failure(pool, error))
                continue
            yield _record(image, usage, started)
            yield from _sample(cluster, pool, [image], given)


def _list(cluster: Any, pool: str, images: list[Image], given: ScanInput) -> Generator[ListingStep, None, list[_Listed]]:
    """Measures the images that have no valid object maps, with one listing of the pool that holds their data.

    Returns those whose objects must be examined one by one.
    """
    found = {(image.layout.namespace, image.layout.prefix): Found(image.layout) for image in images}
    started = time.time()
    try:
        if given.objects.get(pool, 0) > given.max_objects:
            raise TooManyObjects
        with cluster.open_ioctx(pool) as ioctx:
            yield from objects.list_pool(ioctx, found, given.max_objects)
    except TooManyObjects:
        enough = 2 * max(given.objects.get(pool, 0), given.max_objects, 1)
        remark = (f"pool {pool} has more than {given.max_objects} objects; to list them, "
                  f"send the commands 'config set mgr mgr/volume_usage/scan_max_objects {enough}' and 'volume refresh'")
        yield from (_unknown(image.volume, remark) for image in images)
        return []
    except Exception as error:
        remark = _explain_failure(pool, error)
        yield from (_unknown(image.volume, remark) for image in images)
        return []

    remaining = []
    # A clone costs some requests, which must not delay the values of the other images.
    for image in sorted(images, key=lambda image: bool(image.parent_id)):
        listed = found[image.layout.namespace, image.layout.prefix]
        if len(image.layout.states) > 1 and listed.bytes:
            remark = "its snapshots are being counted"
        elif image.parent_id and (yield from _has_empty_objects(cluster, listed)):
            remark = "its discarded objects are being counted"
        else:
            yield _record(image, Usage(listed.bytes, 0, listed.objects), started)
            continue
        remaining.append(_Listed(image, listed, started))
        yield _unknown(image.volume, remark)._replace(is_provisional=True)
    return remaining


def _has_empty_objects(cluster: Any, listed: Found) -> Generator[int, None, bool]:
    try:
        with cluster.open_ioctx(listed.layout.pool) as ioctx:
            return (yield from samples.has_empty_objects(ioctx, listed.layout, listed.objects, listed.bytes))
    except rados.Error:
        return False  # The listing's count is still an upper bound.


def _sample(cluster: Any, pool: str, images: list[Image], given: ScanInput) -> Iterator[ListingStep]:
    failure = None
    for image in images:
        if not image.usage or not (size := image.usage.total - image.usage.in_snapshots):
            continue
        cause: Optional[Cause] = Cause.COMPRESSION
        # Ceph does not report which images it has compressed, so all of the savings may be in this one.
        if given.saved.get(pool, size) <= TOLERANCE * size:
            try:
                with cluster.open_ioctx(pool) as ioctx:
                    has_holes = yield from samples.has_holes(ioctx, image.layout, image.usage.current, size)
                cause = None if not has_holes else Cause.SPARSE_CLONE if image.parent_id else Cause.SPARSE
            except rados.Error as error:
                cause, failure = Cause.NOT_SAMPLED, error
        yield Sample(image.volume.name, image.layout.prefix, size, cause)
    if failure and not isinstance(failure, rados.PermissionError):
        _log.warning("the objects of pool %s cannot be checked for holes", pool, exc_info=failure)


def _explain_failure(pool: str, error: Exception) -> str:
    if isinstance(error, rados.PermissionError):
        # An operator may have narrowed the key on purpose, so this is not logged.
        return (f"client.mgrp-reader.volume_usage may not list pool {pool}; "
                "allow it to read the whole pool, without a namespace or object_prefix, and then reload the module")
    _log.warning("the objects of pool %s cannot be counted", pool, exc_info=error)
    return f"the objects of pool {pool} cannot be counted: {explain(error)}"


def _unknown(volume: Volume, remark: str) -> Count:
    return Count(volume.name, volume.listing_prefix, remark=remark)


def _record(image: Image, usage: Usage, listed_at: float) -> Count:
    image.usage = usage
    volume = image.volume
    return Count(volume.name, volume.listing_prefix, usage.total, usage.in_snapshots, _remark_on(volume), listed_at)
