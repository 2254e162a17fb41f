"""Keeps Ceph's modules busy with a CephFS clone, a subvolume purge and an RBD task. Clients of the real daemons check the results."""

import json
import time
from collections import Counter
from typing import Any, Iterator

import ceph_daemon
import cephfs
import rbd

from ..cluster import Cluster
from ..waiting import bounded, wait_until_resolved
from .commands import TIMEOUT, until_accepted
from .model import Setting, Subject

NAMES = ["rbd_support", "volumes"]
_MDS = "mds.m"
_MANILA_TIMEOUT = 10
_FILES = 60
_PURGED_FOLDERS = 300
_IMAGE_OBJECTS = 1000


class CephModule(Subject):
    def __init__(self, name: str, cluster: Cluster) -> None:
        super().__init__(name)
        self._cluster = cluster
        self._counts: Counter[str] = Counter()

    def statistics(self) -> dict[str, float]:
        return {**super().statistics(), **self._counts}

    def _send(self, prefix: str, **arguments: Any) -> str:
        return self._cluster.admin.send({"prefix": prefix, "target": "mgr", **arguments}).decode().strip()


class Volumes(CephModule):
    def __init__(self, cluster: Cluster) -> None:
        super().__init__("volumes", cluster)
        self._clone = ""
        self._slowest = 0.0

    def install(self) -> None:
        cluster = self._cluster
        cluster.create_key(_MDS, "mon 'profile mds' mgr 'profile mds' osd 'allow *' mds allow")
        for command in ("osd pool create meta 8", "osd pool create data 8", "fs new files meta data"):
            cluster.admin.run(command)
        cluster.daemons.start(_MDS)
        wait_until_resolved(lambda: "" if b"up:active" in cluster.admin.run("mds stat") else "the MDS is not active")
        self._files = cephfs.LibCephFS(rados_inst=cluster.connect())
        bounded("mounting CephFS", self._files.mount)
        bounded("writing the files", self._create_source)
        self._create("sized")
        self.settings = [Setting("subvolume size", range(1 << 30, 1 << 50, 1 << 30),
                                 lambda size: self._fs("subvolume resize", sub_name="sized", new_size=str(size)),
                                 lambda: json.loads(self._fs("subvolume info", sub_name="sized"))["bytes_quota"])]

    def start_work(self) -> None:
        needs_purge = not self._trash()
        if needs_purge:
            bounded("filling a subvolume", self._create_garbage)
        if not self._clone:
            self._counts["clones started"] += 1
            self._clone = f"clone{self._counts['clones started']}"
            until_accepted(lambda: self._fs("subvolume snapshot clone", sub_name="source", snap_name="snap", target_sub_name=self._clone))
        wait_until_resolved(lambda: f"{self._clone} is pending" if self._clone_status()["state"] == "pending" else "", TIMEOUT, 0.2)
        if needs_purge:
            until_accepted(lambda: self._fs("subvolume rm", sub_name="garbage"))
            self._counts["purges started"] += 1

    def running_work(self) -> Iterator[str]:
        if self._clone_status()["state"] == "in-progress":
            yield "a clone"
        if self._trash():
            yield "a purge"

    def check_latency(self) -> Iterator[str]:
        for prefix in ("subvolume create", "subvolume getpath", "subvolume rm"):
            began = time.monotonic()
            until_accepted(lambda: self._fs(prefix, sub_name="share"))
            seconds = time.monotonic() - began
            self._slowest = max(self._slowest, seconds)
            if seconds > _MANILA_TIMEOUT:
                yield f"fs {prefix} took {seconds:.1f} s"

    def check_work(self) -> Iterator[str]:
        if not self._clone or (status := self._clone_status())["state"] in ("pending", "in-progress"):
            return
        if status["state"] != "complete":
            yield f"{self._clone} is {status['state']}: {status.get('failure', 'no reason is given')}"
        elif damaged := bounded("reading the clone", self._count_damaged_files):
            yield f"{self._clone} is complete, but {damaged} of its files differ from the snapshot"
        else:
            self._counts["clones verified"] += 1
        self._clone = ""

    def unfinished_work(self) -> str:
        return self._clone or ("the purge" if self._trash() else "")

    def sessions(self) -> dict[str, int]:
        reply = bounded("session ls", lambda: ceph_daemon.admin_socket(f"{self._cluster.folder}/{_MDS}.asok", ["session", "ls"], "json"))
        # A mounted client always holds a capability for its root directory. One that was killed before it got that could not be
        # registered, and the manual says that its session stays until the MDS times it out. It blocks no other client.
        mounted = [session for session in json.loads(reply) if session["num_caps"] > 0]
        return {f"the MDS session {session['inst']}": int(session["client_metadata"].get("pid", 0)) for session in mounted}

    def statistics(self) -> dict[str, float]:
        return {**super().statistics(), "slowest subvolume command (s)": round(self._slowest, 1)}

    def _fs(self, prefix: str, **arguments: Any) -> str:
        return self._send(f"fs {prefix}", vol_name="files", **arguments)

    def _create(self, name: str) -> str:
        until_accepted(lambda: self._fs("subvolume create", sub_name=name))
        return self._path_of(name)

    def _path_of(self, name: str) -> str:
        return until_accepted(lambda: self._fs("subvolume getpath", sub_name=name))

    def _create_source(self) -> None:
        path = self._create("source")
        for number in range(_FILES):
            file = self._files.open(f"{path}/{number}", "w", 0o644)
            self._files.write(file, b"file %d" % number, 0)
            self._files.close(file)
        self._files.sync_fs()
        self._fs("subvolume snapshot create", sub_name="source", snap_name="snap")

    def _create_garbage(self) -> None:
        path = self._create("garbage")
        for number in range(_PURGED_FOLDERS):
            self._files.mkdir(f"{path}/{number}", 0o755)
        self._files.sync_fs()

    def _clone_status(self) -> Any:
        return json.loads(until_accepted(lambda: self._fs("clone status", clone_name=self._clone)))["status"]

    def _count_damaged_files(self) -> int:
        path = self._path_of(self._clone)
        intact = 0
        for name in self._list(path):
            file = self._files.open(f"{path}/{name}", "r")
            intact += self._files.read(file, 0, 100) == f"file {name}".encode()
            self._files.close(file)
        return _FILES - intact

    def _trash(self) -> list[str]:
        try:
            return bounded("listing the trash", lambda: self._list("/volumes/_deleting"))
        except cephfs.ObjectNotFound:
            return []

    def _list(self, path: str) -> list[str]:
        with self._files.opendir(path) as folder:
            entries: Iterator[Any] = iter(folder.readdir, None)
            names = [entry.d_name.decode() for entry in entries]
        return [name for name in names if name not in (".", "..")]


class RbdSupport(CephModule):
    def __init__(self, cluster: Cluster) -> None:
        super().__init__("rbd_support", cluster)
        self._image = ""

    def install(self) -> None:
        self._cluster.admin.run("osd pool create images 2")
        self._pool = self._cluster.connect().open_ioctx("images")
        bounded("initializing the pool", lambda: rbd.RBD().pool_init(self._pool, False))

    def start_work(self) -> None:
        if not self._image:
            self._counts["RBD tasks started"] += 1
            self._image = f"image{self._counts['RBD tasks started']}"
            # Without an object map, the task must delete every object that the image could have.
            features = rbd.RBD_FEATURE_LAYERING | rbd.RBD_FEATURE_EXCLUSIVE_LOCK
            bounded("creating an image", lambda: rbd.RBD().create(self._pool, self._image, _IMAGE_OBJECTS << 22, features=features))
            until_accepted(lambda: self._send("rbd task add remove", image_spec=f"images/{self._image}"))

    def running_work(self) -> Iterator[str]:
        if self._has_task():
            yield "an RBD task"

    def check_work(self) -> Iterator[str]:
        if not self._image or self._has_task():
            return
        if self._image in bounded("listing the images", self._list_images):
            yield f"the task that removes {self._image} is gone, but the image is not"
        else:
            self._counts["RBD tasks verified"] += 1
        self._image = ""

    def unfinished_work(self) -> str:
        return self._image and f"the removal of {self._image}"

    def _has_task(self) -> bool:
        return bool(json.loads(until_accepted(lambda: self._send("rbd task list"))))

    def _list_images(self) -> list[str]:
        return [*rbd.RBD().list(self._pool), *(image["name"] for image in rbd.RBD().trash_list(self._pool))]


def create(name: str, cluster: Cluster) -> CephModule:
    return Volumes(cluster) if name == "volumes" else RbdSupport(cluster)
