"""Reads the subvolumes of a file system from its directories, so that no command waits in Ceph's `volumes` module."""

import configparser
import os
from contextlib import contextmanager
from dataclasses import replace
from typing import Any, Iterator, Optional

import cephfs

from . import csi
from .volume import Role, Volume, unreadable

_ROOT = b"/volumes"
_DEFAULT_GROUP = b"_nogroup"
_TRASH = b"_deleting"
_INTERNAL = (_TRASH, b"_index", b"_legacy")
_JOURNAL_NAMESPACE = "csi"
_MAX_META_BYTES = 1024 * 1024


def read_file_system(cluster: Any, name: str, metadata_pool: int, default_pool: Optional[str]) -> Iterator[Volume]:
    with _mount(cluster, name) as fs, cluster.open_ioctx2(metadata_pool) as journal:
        journal.set_namespace(_JOURNAL_NAMESPACE)
        default_pool = _read_pool(fs, _ROOT) or _read_pool(fs, b"/") or default_pool
        for group in _list_directories(fs, _ROOT):
            if group not in _INTERNAL:
                yield from _read_group(fs, group, journal, default_pool)
            elif group == _TRASH and (used := _read_number(fs, _ROOT + b"/" + _TRASH, "ceph.dir.rbytes")):
                yield Volume(_text(_TRASH), used=used, snapshots=0, hidden_snapshots=0, in_snapshots=0, data_pool=default_pool,
                             is_trashed=True, note="deleted subvolumes that are not purged yet")


@contextmanager
def _mount(cluster: Any, name: str) -> Iterator[Any]:
    """The mount lasts for only one refresh, so that an idle module holds nothing that an MDS would have to recall."""
    fs = cephfs.LibCephFS(rados_inst=cluster)
    try:
        fs.mount(filesystem_name=name.encode())
        yield fs
    finally:
        fs.shutdown()


def _read_group(fs: Any, group: bytes, journal: Any, default_pool: Optional[str]) -> Iterator[Volume]:
    prefix = "" if group == _DEFAULT_GROUP else f"{_text(group)}/"
    try:
        entries = _list_directories(fs, b"/".join([_ROOT, group]))
        default_pool = _read_pool(fs, b"/".join([_ROOT, group])) or default_pool
    except cephfs.Error as error:
        yield unreadable(f"{prefix}*", error)
        return

    for entry in entries:
        name = prefix + _text(entry)
        try:
            yield _read_subvolume(fs, b"/".join([_ROOT, group, entry]), name, journal, default_pool)
        except cephfs.ObjectNotFound:
            pass  # It has been deleted since it was listed.
        except Exception as error:
            yield unreadable(name, error)


def _read_subvolume(fs: Any, base: bytes, name: str, journal: Any, default_pool: Optional[str]) -> Volume:
    settings, metadata = _read_meta(fs, base)
    identity = csi.identify(name.rpartition("/")[2], metadata, journal)
    volume = Volume(name, identity.owner, role=identity.role, created_for=identity.created_for, hidden_snapshots=0,
                    data_pool=_read_pool(fs, base) or default_pool)
    if settings.get("state") == "snapshot-retained":
        return replace(volume, snapshots=_count_snapshots(fs, base)[0], is_trashed=True, note="deleted, but its snapshots are kept")

    # The data is in a subdirectory, except in subvolumes of Ceph 14.2, whose users can write any .meta file.
    path = settings.get("path", "").encode()
    if os.path.dirname(path) != base:
        path, settings = base, {}

    state = settings.get("state", "complete")
    snapshots, of_parents = _count_snapshots(fs, base if settings.get("version") == "2" else path)
    holders = "its snapshots" if snapshots else "the snapshots of a parent directory" if of_parents else None
    return replace(
        volume,
        used=_read_number(fs, path, "ceph.dir.rbytes"),
        size=_read_number(fs, path, "ceph.quota.max_bytes") or None,
        snapshots=snapshots,
        in_snapshots=None if holders else 0,
        has_parent_snapshots=bool(of_parents),
        data_pool=_read_pool(fs, path) or volume.data_pool,
        created_at=_read_creation(fs, base) if identity.role is Role.VOLUME else None,
        remark=f"lower bound: CephFS does not report what only {holders} hold" if holders else None,
        note=None if state == "complete" else f"clone is {state}")


def _read_creation(fs: Any, path: bytes) -> float:
    created = fs.statx(path, cephfs.CEPH_STATX_BTIME, cephfs.AT_SYMLINK_NOFOLLOW)["btime"]
    return float(created.timestamp())


def _read_pool(fs: Any, path: bytes) -> Optional[str]:
    """Returns None for a directory that inherits its layout."""
    try:
        return _text(fs.getxattr(path, "ceph.dir.layout.pool"))
    except (cephfs.NoData, cephfs.ObjectNotFound):
        return None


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


def _count_snapshots(fs: Any, path: bytes) -> tuple[int, int]:
    """Returns the directory's own snapshots, and those of its parents, whose names begin with an underscore."""
    names = _list_directories(fs, path + b"/.snap")
    of_parents = sum(name.startswith(b"_") for name in names)
    return len(names) - of_parents, of_parents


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
