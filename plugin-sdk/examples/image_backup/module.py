"""Lets teams export, download and restore their RBD images. A team's identity is the name of its pool.

A backup is an RBD image in the module's own pool, because the data directory does not follow a failover. It is complete once
it has a record in the store. Only jobs and streams call Ceph, so a PG that is down blocks no other request.
"""

import errno
import json
import re
import secrets
import time
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from typing import Annotated, Any, Iterator, Optional

import rados
import rbd
from mgr_module import MgrModule, NoClusterAccess, Option
from mgrp import EventStream, Field, Job, JobStep, Request, Response, ServerEvent, get_job, job, list_jobs, route, start_job
from object_format import ErrorResponse

CHUNK = 4 << 20
MAX_UPLOAD = 16 << 40
MAX_JOBS_PER_TEAM = 100
STEP_S = 8  # A reload waits 10 s for a step, so it loses no progress.
MAX_TEAM, MAX_IMAGE, MAX_ID = 32, 64, 95
UNAVAILABLE = (rados.ObjectNotFound, rbd.ImageNotFound, rbd.PermissionError, rbd.ReadOnlyImage)


@dataclass
class Export:
    image: str


@dataclass
class Backup:
    id: str
    image: str
    status: str
    finished: bool
    progress: Optional[float]
    size: Optional[int]
    error: str = ""


def checked(name: str, limit: int) -> str:
    """A client's name cannot contain ':', which separates the parts of the module's own names."""
    if len(name) > limit or not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9_.-]*", name):
        raise ErrorResponse(f"{name[:limit + 1]!r} is not a name of up to {limit} letters, digits and '_.-'", -errno.EINVAL)
    return name


def team_of(request: Request) -> str:
    if request.key_kind != "module":
        raise ErrorResponse("use a team's key from 'ceph auth_key_create POOL --module image_backup'", -errno.EACCES)
    return checked(request.caller, MAX_TEAM)


def check_quota(team: str) -> None:
    """One team must not fill the module's queue."""
    if sum(not each.finished and each.key.startswith(f"{team}:") for each in list_jobs()) >= MAX_JOBS_PER_TEAM:
        raise ErrorResponse(f"{team} has {MAX_JOBS_PER_TEAM} unfinished jobs; try again later", -errno.EBUSY)


def write_sparse(image: Any, data: bytes, offset: int) -> bool:
    """Leaves a hole in place of zeros, and returns whether it has written."""
    if data == bytes(len(data)):
        return False
    image.write(data, offset)
    return True


class Module(MgrModule):
    MODULE_OPTIONS = [
        Option("pool", default="image_backups", runtime=True, desc="The RBD pool for new backups"),
        Option("max_rate", type="size", default=100 << 20, min=4096, runtime=True, desc="Bytes that one export writes per second"),
    ]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.uploads: set[str] = set()

    @route("POST", "/backups", responses={202: Backup})
    def create(self, request: Request, export: Export) -> Response:
        """Start the export of an image"""
        team, image = team_of(request), checked(export.image, MAX_IMAGE)
        check_quota(team)
        id = f"{image}.{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}.{secrets.token_hex(4)}"
        state = {"team": team, "image": image, "pool": self.get_module_option("pool"), "snapshot": f"backup.{id}"}
        start_job("export", key=f"{team}:{id}", title=f"Exporting {team}/{image}", state=state)
        return Response(status=202, headers={"Location": f"/backups/{id}"}, json=self.show(request, id))

    @route("GET", "/backups")
    def index(self, request: Request) -> list[Backup]:
        """List your backups, and your exports that are unfinished or have failed"""
        prefix = f"{team_of(request)}:"
        jobs = {each.key: each for each in list_jobs() if each.name == "export" and each.key.startswith(prefix)}
        keys = {*jobs, *(key.removeprefix("backups/") for key in self.get_store_prefix(f"backups/{prefix}"))}
        return [backup for key in sorted(keys) if (backup := self.describe(key, jobs.get(key)))]

    @route("GET", "/backups/{id}")
    def show(self, request: Request, id: str) -> Backup:
        """Show one backup"""
        key = f"{team_of(request)}:{checked(id, MAX_ID)}"
        if backup := self.describe(key, get_job("export", key)):
            return backup
        raise ErrorResponse(f"there is no backup '{id}'", -errno.ENOENT)

    @route("GET", "/backups/{id}/events")
    def events(self, request: Request, id: str) -> EventStream:
        """Follow an export until it has finished. Each event has the whole status, so a client can simply reconnect."""
        def changes(backup: Backup) -> Iterator[ServerEvent]:
            yield ServerEvent(backup)
            while not backup.finished and not request.cancelled.wait(0.5):
                previous, backup = backup, self.show(request, id)
                if backup != previous:
                    yield ServerEvent(backup)
        return EventStream(changes(self.show(request, id)))

    @route("GET", "/backups/{id}/data", responses={200: bytes})
    def download(self, request: Request, id: str) -> Response:
        """Download a backup as a raw image"""
        key, record = self.completed(request, id)

        def chunks() -> Iterator[bytes]:
            # Not with read_only: the image could then be removed during the download, which would read zeros.
            with self.image(record["pool"], key) as image:
                for offset in range(0, record["size"], CHUNK):
                    yield image.read(offset, min(CHUNK, record["size"] - offset))
        return Response(chunks(), headers={"Content-Type": "application/octet-stream", "Content-Length": str(record["size"])})

    @route("DELETE", "/backups/{id}")
    def delete(self, request: Request, id: str) -> None:
        """Delete a backup"""
        key, record = self.completed(request, id)
        check_quota(team_of(request))
        start_job("discard", key=key, title=f"Deleting {key}", state=record["pool"])
        self.set_store(f"backups/{key}", None)

    @route("PUT", "/images/{image}", max_body_bytes=MAX_UPLOAD)
    def restore(self, request: Request, image: str, size: Annotated[int, Field(minimum=1, maximum=MAX_UPLOAD)]) -> None:
        """Create an image from a downloaded backup of `size` bytes"""
        team = team_of(request)
        checked(image, MAX_IMAGE)
        check_quota(team)
        part = f"{team}:upload:{secrets.token_hex(8)}"
        self.uploads.add(part)
        try:
            with self.pool(team) as pool:
                if image in rbd.RBD().list(pool):
                    raise rbd.ImageExists(image)
                # The job removes what a failed upload leaves behind, also after a crash or a failover.
                start_job("discard", key=part, title=f"Cleaning up after the upload of {team}/{image}", state=team)
                rbd.RBD().create(pool, part, size)
                with rbd.Image(pool, part) as target:
                    offset = 0
                    while (data := request.stream.read(CHUNK)) and offset + len(data) <= size:
                        write_sparse(target, data, offset)
                        offset += len(data)
                    if data or offset != size:
                        raise ErrorResponse(f"the body does not have {size} bytes, so no image was created", -errno.EINVAL)
                    target.flush()
                rbd.RBD().rename(pool, part, image)
        except rbd.ImageExists:
            raise ErrorResponse(f"the image '{image}' exists; restore to another name", -errno.EEXIST) from None
        except UNAVAILABLE:
            raise ErrorResponse(f"the module has no access to a pool named '{team}'", -errno.ENOENT) from None
        finally:
            self.uploads.discard(part)

    def describe(self, key: str, export: Optional[Job]) -> Optional[Backup]:
        id = key.partition(":")[2]
        if export and export.status != "done":
            # Other errors are exceptions, which are for the operator.
            error = export.error if export.status == "failed" else ""
            return Backup(id, export.state["image"], export.status, export.finished, export.progress, export.state.get("size"), error)
        record = self.record(key)
        return Backup(id, record["image"], "done", True, 1, record["size"]) if record else None

    def record(self, key: str) -> Any:
        return json.loads(self.get_store(f"backups/{key}") or "null")

    def completed(self, request: Request, id: str) -> tuple[str, Any]:
        status, key = self.show(request, id).status, f"{team_of(request)}:{id}"
        if status != "done" or not (record := self.record(key)):
            raise ErrorResponse(f"the backup '{id}' is not complete; its status is {status}", -errno.EBUSY)
        return key, record

    @job(concurrency=4, cleanup="abandon")
    def export(self, job: Job) -> JobStep:
        """Copy a snapshot of an image to the pool for backups"""
        if blocked := self.connect():
            return blocked
        if self.record(job.key):  # The last step was interrupted at its very end.
            return self.finish(job)
        step = self.copy(job) if "offset" in job.state else self.prepare(job)
        if step is None:
            self.abandon(job)
            return JobStep.failed(f"the image {job.state['team']}/{job.state['image']} or its snapshot is missing or not accessible")
        return step

    def prepare(self, job: Job) -> Optional[JobStep]:
        state = job.state
        try:
            with self.image(state["team"], state["image"]) as source:
                with suppress(rbd.ImageExists):
                    source.create_snap(state["snapshot"])
                source.set_snap(state["snapshot"])
                state = {**state, "snapshot_id": source.snap_get_id(state["snapshot"]), "size": source.size(), "offset": 0}
        except UNAVAILABLE:
            return None
        self.remove(state["pool"], job.key)
        with self.pool(state["pool"]) as pool:
            rbd.RBD().create(pool, job.key, state["size"], features=rbd.RBD_FEATURE_LAYERING)
        return JobStep.next(state=state, progress=0, after_s=1)

    def copy(self, job: Job) -> Optional[JobStep]:
        state, end = job.state, time.monotonic() + STEP_S
        offset, size = state["offset"], state["size"]
        with self.snapshot(job) as source, ExitStack() as stack:
            if source is None:
                return None
            target = stack.enter_context(self.image(state["pool"], job.key))
            while offset < size and time.monotonic() < end and not job.cancelled.is_set() and not job.interrupted.is_set():
                began, rate = time.monotonic(), int(str(self.get_module_option("max_rate")))
                data = source.read(offset, min(CHUNK, rate, size - offset))
                if write_sparse(target, data, offset):
                    job.interrupted.wait(began + len(data) / rate - time.monotonic())
                offset += len(data)
                job.report_progress(offset / size)
            target.flush()
        if offset < size:
            return JobStep.next(state={**state, "offset": offset}, progress=offset / size, after_s=1)
        with self.snapshot(job) as source:
            if source is None:  # A snapshot that is deleted while it is read can return zeros.
                return None
        self.set_store(f"backups/{job.key}", json.dumps({"image": state["image"], "pool": state["pool"], "size": size}))
        return self.finish(job)

    def finish(self, job: Job) -> JobStep:
        with suppress(*UNAVAILABLE), self.image(job.state["team"], job.state["image"]) as source:
            source.remove_snap(job.state["snapshot"])
        return JobStep.done()

    def abandon(self, job: Job) -> None:
        self.set_store(f"backups/{job.key}", None)
        self.finish(job)
        self.remove(job.state["pool"], job.key)

    @job()
    def discard(self, job: Job) -> JobStep:
        """Remove a backup or a partial upload once it is no longer in use"""
        if job.key in self.uploads:
            return JobStep.next(message="the upload is in progress")
        self.set_store(f"backups/{job.key}", None)
        if blocked := self.connect():
            return blocked
        try:
            self.remove(job.state, job.key)
        except rbd.ImageBusy:
            return JobStep.next(message="the image is open, for example for a download")
        return JobStep.done()

    def remove(self, pool_name: str, name: str) -> None:
        with suppress(rados.ObjectNotFound), self.pool(pool_name) as pool:
            if name in rbd.RBD().list(pool):  # After an interrupted rename, the old name can still lead to the restored image.
                rbd.RBD().remove(pool, name)

    def connect(self) -> Optional[JobStep]:
        try:
            self.rados.require_state("connected")
        except NoClusterAccess as error:  # It names the command that creates the module's key.
            return JobStep.blocked(str(error))
        return None

    def pool(self, name: str) -> Any:
        self.rados.conf_set("rados_osd_op_timeout", "30")
        self.rados.conf_set("rbd_cache", "false")
        return self.rados.open_ioctx(name)

    @contextmanager
    def image(self, pool_name: str, name: str, snapshot: Optional[str] = None) -> Iterator[Any]:
        with self.pool(pool_name) as pool, rbd.Image(pool, name, snapshot) as image:
            yield image

    @contextmanager
    def snapshot(self, job: Job) -> Iterator[Any]:
        """Yields None if the job's snapshot is gone, even if another one has its name."""
        state, source = job.state, None
        with ExitStack() as stack:
            with suppress(*UNAVAILABLE):
                image = stack.enter_context(self.image(state["team"], state["image"], state["snapshot"]))
                source = image if image.snap_get_id(state["snapshot"]) == state["snapshot_id"] else None
            yield source
