"""Reads the subvolumes of a file system from its directories, so that no command waits in Ceph's `volumes` module."""

import configparser
import os
from contextlib import contextmanager
from dataclasses import replace
from typing import Any, Iterator, Optional

import cephfs
import rados

from . import csi
from .volume import Volume, unreadable

_ROOT = b"/volumes"
_DEFAULT_GROUP = b"_nogroup"
_TRASH = b"_deleting"
_INTERNAL = (_TRASH, b"_index", b"_legacy")
_JOURNAL_NAMESPACE = "csi"
_MAX_META_BYTES = 1024 * 1024


def read_file_system(cluster: Any, name: str, metadata_pool: int) -> Iterator[Volume]:
    with _mount(cluster, name) as fs, cluster.open_ioctx2(metadata_pool) as journal:
        journal.set_namespace(_JOURNAL_NAMESPACE)
        for group in _list_directories(fs, _ROOT):
            if group not in _INTERNAL:
                yield from _read_group(fs, group, journal)
            elif group == _TRASH and (used := _read_number(fs, _ROOT + b"/" + _TRASH, "ceph.dir.rbytes")):
                yield Volume(_text(_TRASH), used=used, snapshots=0, note="deleted subvolumes that are not purged yet")


@contextmanager
def _mount(cluster: Any, name: str) -> Iterator[Any]:
    """The mount lasts for only one refresh, so that an idle module holds nothing that an MDS would have to recall."""
    fs = cephfs.LibCephFS(rados_inst=cluster)
    try:
        fs.mount(filesystem_name=name.encode())
        yield fs
    finally:
        fs.shutdown()


def _read_group(fs: Any, group: bytes, journal: Any) -> Iterator[Volume]:
    prefix = "" if group == _DEFAULT_GROUP else f"{_text(group)}/"
    try:
        entries = _list_directories(fs, b"/".join([_ROOT, group]))
    except cephfs.Error as error:
        yield unreadable(f"{prefix}*", error)
        return

    for entry in entries:
        name = prefix + _text(entry)
        try:
            yield _read_subvolume(fs, b"/".join([_ROOT, group, entry]), name, journal)
        except cephfs.ObjectNotFound:
            pass  # It has been deleted since it was listed.
        except (cephfs.Error, rados.Error) as error:
            yield unreadable(name, error)


def _read_subvolume(fs: Any, base: bytes, name: str, journal: Any) -> Volume:
    settings, metadata = _read_meta(fs, base)
    volume = Volume(name, csi.find_owner(name, metadata, journal))
    if settings.get("state") == "snapshot-retained":
        return replace(volume, snapshots=_count_snapshots(fs, base), note="deleted, but its snapshots are kept")

    # The data is in a subdirectory, except in subvolumes of Ceph 14.2, whose users can write any .meta file.
    path = settings.get("path", "").encode()
    if os.path.dirname(path) != base:
        path, settings = base, {}

    state = settings.get("state", "complete")
    return replace(
        volume,
        used=_read_number(fs, path, "ceph.dir.rbytes"),
        size=_read_number(fs, path, "ceph.quota.max_bytes") or None,
        snapshots=_count_snapshots(fs, base if settings.get("version") == "2" else path),
        note=None if state == "complete" else f"clone is {state}")


def _read_meta(fs: Any, base: bytes) -> tuple[dict[str, str], dict[str, str]]:
    """Returns the settings and the user's metadata from the file in which `volumes` describes a subvolume."""
    meta = configparser.ConfigParser(interpolation=None)
    meta.read_dict({"GLOBAL": {}, "USER_METADATA": {}})
    try:
        file = fs.open(base + b"/.meta", os.O_RDONLY | os.O_NOFOLLOW)
        try:
            meta.read_string(_text(fs.read(file, 0, _MAX_META_BYTES)))
        finally:
            fs.close(file)
    except (cephfs.ObjectNotFound, configparser.Error):
        return {}, {}
    return dict(meta["GLOBAL"]), dict(meta["USER_METADATA"])


def _count_snapshots(fs: Any, path: bytes) -> int:
    # A name that begins with an underscore is a snapshot of a parent directory.
    return sum(not name.startswith(b"_") for name in _list_directories(fs, path + b"/.snap"))


def _read_number(fs: Any, path: bytes, attribute: str) -> Optional[int]:
    try:
        return int(fs.getxattr(path, attribute))
    except cephfs.NoData:
        return None


def _list_directories(fs: Any, path: bytes) -> list[bytes]:
    names = []
    try:
        with fs.opendir(path) as directory:
            while entry := fs.readdir(directory):
                if entry.is_dir() and entry.d_name not in (b".", b".."):
                    names.append(entry.d_name)
    except cephfs.ObjectNotFound:
        pass
    return names


def _text(name: bytes) -> str:
    return name.decode(errors="backslashreplace")
