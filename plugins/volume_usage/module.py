"""The commands, route and options of `volume_usage`, and the loop that starts its refreshes."""

import errno
import threading
import time
from functools import partial
from typing import Annotated, Any, Callable, Generator, Literal, Optional

from mgr_module import CLIReadCommand, CLIWriteCommand, HandleCommandResult, MgrModule, Option
from mgrp import Argument, Request, Table, route
from object_format import ErrorResponse, ErrorResponseHandler

from . import images, metrics, report, subvolumes
from .source import Pace, Source
from .volume import Volume

TICK_S = 5
DISCOVERY_S = 60
MAX_WAIT_S = 600
STOP_S = 2
MIN_RATE = 0.1
REPLICATED = 1

CLIENT_OPTIONS = {
    # One PG that is down must not stop the refresh of a whole pool.
    "rados_osd_op_timeout": "30",
    "client_mount_timeout": "60",
    # Subvolumes belong to root. The key, and not the user ID, is what makes this client read-only.
    "client_permissions": "false",
    "client_mount_uid": "0",
    "client_mount_gid": "0",
    # An MDS has to recall each cached inode before another client can change it.
    "client_cache_size": "128",
    "rbd_cache": "false",
}

NAMESPACE = Argument("Only the volumes of this Kubernetes namespace", example="shop")
POOL = Argument("Only the volumes of this RBD pool or file system", example="rbd")
MATCH = Argument("Only the volumes whose name, claim or PersistentVolume matches this pattern", example="data-*")
BY = Argument("Show totals instead of single volumes", example="namespace")
LIMIT = Argument("How many single volumes to show; by default 20, and 0 shows all", example="100")
WAIT = Argument("Seconds to wait for refreshes that are due or running", example="60")


class Module(MgrModule):
    MODULE_OPTIONS = [
        Option("interval", type="secs", default=300, min=1, runtime=True, desc="Pause between two refreshes of a pool or file system"),
        Option("max_rate", type="float", default=100, min=MIN_RATE, runtime=True, desc="Volumes to read per second in all pools"),
        Option("quota_warning_ratio", type="float", default=0, min=0, max=1, runtime=True,
               desc="Raise SUBVOLUME_NEAR_QUOTA at this fraction of a quota, such as 0.85; 0 disables the check"),
    ]

    used, size, snapshots, measured, complete = metrics.USED, metrics.SIZE, metrics.SNAPSHOTS, metrics.MEASURED, metrics.COMPLETE

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._pace = Pace(lambda: max(MIN_RATE, self._number("max_rate")))
        self._wake = threading.Event()
        self._lock = threading.Lock()
        self._sources: dict[tuple[str, str, int], Source] = {}
        self._next_discovery = 0.0
        self._checks: Optional[dict[str, dict[str, Any]]] = None

    def serve(self) -> None:
        while not self._pace.stopping.is_set():
            self._wake.clear()
            sources = self._find_sources()
            for source in sources:
                source.refresh_if_due(self._number("interval"), self._pace)
                metrics.publish_source(source.kind, source.name, bool(source.refreshed_at) and not report.find_problem(source))
            self._update_health([source for source in sources if source.kind == "cephfs"])
            self._wake.wait(TICK_S)

    def shutdown(self) -> None:
        """Lets the refreshes unmount. One that Ceph blocks ends with the process."""
        self._pace.stopping.set()
        self._wake.set()
        deadline = time.monotonic() + STOP_S
        for source in list(self._sources.values()):
            source.join(max(0, deadline - time.monotonic()))

    def config_notify(self) -> None:
        self._wake.set()

    @CLIReadCommand("volume usage")
    @ErrorResponseHandler()
    def usage(
        self,
        namespace: Annotated[Optional[str], NAMESPACE] = None,
        pool: Annotated[Optional[str], POOL] = None,
        match: Annotated[Optional[str], MATCH] = None,
        by: Annotated[Optional[Literal["namespace", "pool"]], BY] = None,
        limit: Annotated[int, LIMIT] = 20,
        wait: Annotated[int, WAIT] = 0,
    ) -> Table:
        """List the RBD images and CephFS subvolumes that use the most space"""
        if limit < 0 or not 0 <= wait <= MAX_WAIT_S:
            raise ErrorResponse(f"--limit must not be negative, and --wait must be from 0 to {MAX_WAIT_S}", -errno.EINVAL)
        sources = self._select_sources(pool)
        deadline = time.monotonic() + wait
        while time.monotonic() < deadline and any(source.is_requested or source.is_refreshing for source in sources):
            if self._pace.stopping.wait(0.1):
                break
        rows = report.select(sources, namespace, match)
        return report.totals(rows, by) if by else report.largest(rows, limit)

    @route("GET", "/volumes")
    def volumes(self, request: Request) -> Table:
        """List all volumes; the query takes namespace, pool, match and by, as 'volume usage' does"""
        query = {key: values[-1] for key, values in request.query.items()}
        if query.keys() - {"namespace", "pool", "match", "by"} or query.get("by") not in (None, "namespace", "pool"):
            raise ErrorResponse("the query takes only namespace, pool, match, and by=namespace or by=pool", -errno.EINVAL)
        rows = report.select(self._select_sources(query.get("pool")), query.get("namespace"), query.get("match"))
        return report.totals(rows, query["by"]) if "by" in query else report.largest(rows, limit=0)

    @CLIReadCommand("volume sources")
    def sources(self) -> Table:
        """Show when each RBD pool and file system was last read, and why one cannot be read"""
        return report.source_table(self._find_sources())

    @CLIWriteCommand("volume refresh")
    def refresh(self) -> HandleCommandResult:
        """Read all volumes again now, at the usual rate"""
        self._next_discovery = 0
        for source in self._find_sources():
            source.is_requested = True
        self._wake.set()
        return HandleCommandResult(stderr="refresh started; 'ceph volume usage --wait 60' waits for it")

    def _select_sources(self, pool: Optional[str]) -> list[Source]:
        sources = self._find_sources()
        selected = [source for source in sources if not pool or source.name == pool]
        if pool and not selected:
            known = ", ".join(source.name for source in sources) or "none"
            raise ErrorResponse(f"'{pool}' is not a file system or a pool with the application rbd; known: {known}", -errno.ENOENT)
        return selected

    def _find_sources(self) -> list[Source]:
        with self._lock:
            if time.monotonic() >= self._next_discovery:
                readers = self._find_readers()
                for key in self._sources.keys() - readers.keys():
                    self._sources[key].remove()
                self._sources = {key: self._sources.get(key) or Source(key[0], key[1], read) for key, read in sorted(readers.items())}
                self._next_discovery = time.monotonic() + DISCOVERY_S
            return list(self._sources.values())

    def _find_readers(self) -> dict[tuple[str, str, int], Callable[[], Generator[Volume, None, None]]]:
        """The key includes the pool's ID, because a pool can be deleted and created again under its name."""
        readers: dict[tuple[str, str, int], Callable[[], Generator[Volume, None, None]]] = {}
        for pool in self.get("osd_map")["pools"]:
            # An erasure-coded pool holds only the data of images, which are listed in a replicated pool.
            if "rbd" in pool["application_metadata"] and pool["type"] == REPLICATED:
                readers["rbd", pool["pool_name"], pool["pool"]] = partial(self._read, images.read_pool, pool["pool_name"])
        for fs in self.get("fs_map")["filesystems"]:
            name, pool_id = fs["mdsmap"]["fs_name"], fs["mdsmap"]["metadata_pool"]
            readers["cephfs", name, pool_id] = partial(self._read, subvolumes.read_file_system, name, pool_id)
        return readers

    def _read(self, read: Callable[..., Any], *arguments: Any) -> Generator[Volume, None, None]:
        """Connects in the source's thread, because that waits for the monitors, and fails until the operator has created the key."""
        cluster = self.rados
        for option, value in CLIENT_OPTIONS.items():
            cluster.conf_set(option, value)
        yield from read(cluster, *arguments)

    def _update_health(self, file_systems: list[Source]) -> None:
        ratio = self._number("quota_warning_ratio")
        checks = report.quota_checks(file_systems, ratio) if ratio else {}
        if checks != self._checks:
            self.set_health_checks(checks)
            self._checks = checks

    def _number(self, option: str) -> float:
        return float(str(self.get_module_option(option)))
