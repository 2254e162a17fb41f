"""Changes files on both ranks, and compares them with what the file system has acknowledged."""

import itertools
import random
from collections import Counter
from typing import Callable, Iterator, Optional

import cephfs

from ..cluster import Cluster
from ..waiting import Failure

_MAX_FILES = 12
_MAX_BYTES = 12_000
# The rank of each folder. Only `moving` changes its rank.
_PINS = {"left": 0, "right": 1, "moving": 1}


class FileWriter:
    """It makes one call at a time and never times out, so exactly one content of its folders is right."""

    def __init__(self, cluster: Cluster, key: str) -> None:
        self.name = f"cephfs/{key}"
        self.counts: Counter[str] = Counter()
        self._cluster = cluster
        self._root = f"/{key}"
        self._random = random.Random(self.name)
        self._numbers = itertools.count()
        self._pins = itertools.cycle((0, 1))
        self._files: dict[str, bytes] = {}
        self._snapshot: Optional[tuple[str, bytes]] = None
        self._client = cluster.mount()
        self._client.mkdirs(f"{self._root}/saved", 0o755)
        for folder, rank in _PINS.items():
            self._client.mkdir(f"{self._root}/{folder}", 0o755)
            self._pin(folder, rank)
            self._create(folder)

    def mount(self) -> None:
        self._client = self._client or self._cluster.mount()

    def unmount(self) -> None:
        if self._client:
            self._client.shutdown()
            self._client = None

    def step(self) -> None:
        if self._client:
            changes: dict[Callable[[], object], float] = {
                self._create: 8, self._rename: 6, self._link: 2, self._migrate: 1, self._replace_snapshot: 0.5,
            }
            self._random.choices(list(changes), list(changes.values()))[0]()
            self._trim()

    def exercise(self) -> None:
        """Makes every kind of change, to lead the MDSs past their kill points."""
        if self._client:
            changes: list[Callable[[], object]] = [
                self._migrate, self._create, self._rename, self._link, self._replace_snapshot, self._trim,
            ]
            for change in changes:
                change()

    def leave_unsafe_requests(self) -> None:
        """An MDS acknowledges these before it writes its journal, so its successor needs them again in up:clientreplay."""
        if self._client:
            for folder in ("left", "right"):
                path = self._new_path(folder)
                self._client.close(self._client.open(path, "w", 0o644))
                self._files[path] = b""

    def verify(self) -> None:
        """Uses a new mount, because the cache of the old one would hide a loss."""
        reader = self._cluster.mount()
        found = {path for folder in _PINS for path in _list(reader, f"{self._root}/{folder}")}
        if found != set(self._files):
            raise Failure(f"lost files: {sorted(set(self._files) - found)}; unexpected files: {sorted(found - set(self._files))}")
        for path, expected in self._files.items():
            self._check(reader, path, expected)
        if self._snapshot:
            folder, expected = self._snapshot
            self._check(reader, f"{folder}/file", expected)
        reader.shutdown()
        self.counts["new mounts"] += 1

    def _new_path(self, folder: str = "") -> str:
        return f"{self._root}/{folder or self._random.choice(list(_PINS))}/{next(self._numbers)}"

    def _any_file(self) -> str:
        return self._random.choice(list(self._files))

    def _create(self, folder: str = "") -> None:
        path = self._new_path(folder)
        self._files[path] = self._write(path)

    def _rename(self) -> None:
        source, target = self._any_file(), self._new_path()
        self._client.rename(source, target)
        self._files[target] = self._files.pop(source)

    def _link(self) -> None:
        source, target = self._any_file(), self._new_path()
        self._client.link(source, target)
        self._files[target] = self._files[source]

    def _trim(self) -> None:
        while len(self._files) > _MAX_FILES:
            path = self._any_file()
            self._check(self._client, path, self._files.pop(path))
            self._client.unlink(path)

    def _migrate(self) -> None:
        self._pin("moving", next(self._pins))

    def _pin(self, folder: str, rank: int) -> None:
        self._client.setxattr(f"{self._root}/{folder}", "ceph.dir.pin", str(rank).encode(), 0)

    def _replace_snapshot(self) -> None:
        if self._snapshot:
            self._client.rmdir(self._snapshot[0])
        path = f"{self._root}/saved/file"
        self._snapshot = self._new_path("saved/.snap"), self._write(path)
        self._client.mkdir(self._snapshot[0], 0o755)
        self._client.unlink(path)
        self.counts["CephFS snapshots"] += 1

    def _write(self, path: str) -> bytes:
        data = self._random.randbytes(self._random.randrange(1, _MAX_BYTES))
        file = self._client.open(path, "w", 0o644)
        self._client.write(file, data, 0)
        self._client.fsync(file, 0)
        self._client.close(file)
        self.counts["files written"] += 1
        return data

    def _check(self, client: cephfs.LibCephFS, path: str, expected: bytes) -> None:
        file = client.open(path, "r")
        found = client.read(file, 0, 2 * _MAX_BYTES)
        client.close(file)
        if found != expected:
            raise Failure(f"lost data in {path}: wrote {len(expected)} bytes, but read {len(found)} other bytes")
        self.counts["files checked"] += 1


def _list(client: cephfs.LibCephFS, folder: str) -> list[str]:
    with client.opendir(folder) as handle:
        entries: Iterator[cephfs.DirEntry] = iter(handle.readdir, None)
        names = [entry.d_name.decode() for entry in entries]
    return [f"{folder}/{name}" for name in names if name not in (".", "..")]
