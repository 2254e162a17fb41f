"""The commands, route and options of `volume_usage`, and the loop that starts its refreshes."""

import errno
import threading
import time
from functools import partial
from typing import Annotated, Any, Callable, Generator, Literal, Optional

from mgr_module import CLIReadCommand, CLIWriteCommand, HandleCommandResult, MgrModule, Option
from mgrp import Argument, Request, Table, route
from object_format import ErrorResponse, ErrorResponseHandler

from . import allocation, breakdown, images, metrics, objects, orphans, report, subvolumes
from .pools import REPLICATED, Pools
from .source import Pace, Source
from .volume import Step

TICK_S = 5
DISCOVERY_S = 60
MAX_WAIT_S = 600
STOP_S = 2
MIN_RATE = 0.1
MIN_SCAN_RATE = 100

CLIENT_OPTIONS = {
    # One PG that is down must not stop the refresh of a whole pool.
    "rados_osd_op_timeout": str(objects.OSD_TIMEOUT_S),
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
DATA_POOL = Argument("Only the volumes whose data is in this pool", example="rbd-data")
BREAKDOWN_POOL = Argument("Only this pool, or the data pools of this file system", example="rbd")
MATCH = Argument("Only the volumes whose name, claim or PersistentVolume matches this pattern", example="data-*")
BY = Argument("Show totals instead of single volumes", example="namespace")
LIMIT = Argument("How many single volumes to show; by default 20, and 0 shows all", example="100")
WAIT = Argument("Seconds to wait for refreshes that are due or running", example="60")
WAIT_FOR_LISTING = Argument("Let --wait also wait for long listings, which measure the images without fast-diff and check for holes")
KNOWN_FIRST = Argument("Sort the volumes of unknown usage last, instead of by their size")


class Module(MgrModule):
    MODULE_OPTIONS = [
        Option("interval", type="secs", default=300, min=1, runtime=True, desc="Pause between two refreshes of a pool or file system"),
        Option("max_rate", type="float", default=100, min=MIN_RATE, runtime=True, desc="Volumes to read per second in all pools"),
        Option("scan_rate", type="int", default=10_000, min=MIN_SCAN_RATE, runtime=True,
               desc="Object names to list per second in all pools; a request for one object counts as 25"),
        Option("scan_max_objects", type="int", default=5_000_000, min=0, runtime=True,
               desc="Do not list a pool with more objects than this; its images without fast-diff then have no value"),
        Option("quota_warning_ratio", type="float", default=0, min=0, max=1, runtime=True,
               desc="Raise SUBVOLUME_NEAR_QUOTA at this fraction of a quota, such as 0.85; 0 disables the check"),
    ]

    used, size, snapshots, measured, complete = metrics.USED, metrics.SIZE, metrics.SNAPSHOTS, metrics.MEASURED, metrics.COMPLETE
    claim, helper, listed, upper_bound = metrics.CLAIM, metrics.HELPER, metrics.LISTED, metrics.UPPER_BOUND

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._pace = Pace(lambda: max(MIN_RATE, self._number("max_rate")))
        self._scan_pace = Pace(lambda: max(MIN_SCAN_RATE, self._number("scan_rate")))
        self._pools = Pools([])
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
                source.refresh_if_due(self._number("interval"), self._pace, self._scan_pace)
                listed_at = min((volume.listed_at for volume in source.volumes if volume.listed_at), default=None)
                metrics.publish_source(source.kind, source.name, bool(source.refreshed_at) and not report.find_problem(source), listed_at)
            self._update_health([source for source in sources if source.kind == "cephfs"])
            self._wake.wait(TICK_S)

    def shutdown(self) -> None:
        """Lets the refreshes unmount. One that Ceph blocks ends with the process."""
        self._pace.stopping.set()
        self._scan_pace.stopping.set()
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
        by: Annotated[Optional[Literal["namespace", "pool", "claim", "data_pool"]], BY] = None,
        limit: Annotated[int, LIMIT] = 20,
        wait: Annotated[int, WAIT] = 0,
        data_pool: Annotated[Optional[str], DATA_POOL] = None,
        known_first: Annotated[bool, KNOWN_FIRST] = False,
        wait_for_listing: Annotated[bool, WAIT_FOR_LISTING] = False,
    ) -> Table:
        """List the RBD images and CephFS subvolumes that use the most space"""
        if limit < 0:
            raise ErrorResponse("--limit must not be negative", -errno.EINVAL)
        sources, data_pool = self._select_sources(pool, data_pool, wait, wait_for_listing)
        rows = report.select(sources, namespace, match, data_pool, by_claim=by == "claim")
        return report.totals(rows, by) if by else report.largest(rows, limit, known_first)

    @CLIReadCommand("volume breakdown")
    @ErrorResponseHandler()
    def show_breakdown(self, pool: Annotated[Optional[str], BREAKDOWN_POOL] = None, wait: Annotated[int, WAIT] = 0) -> Table:
        """Show how much of each pool is used by volumes, snapshots, the trash and anything else"""
        pools = self._find_pools()
        self._wait_for(lambda: pools.sources_of(pool), wait, with_long_listing=True)
        names = pools.data_pools()
        if pool:
            _require_known(pool, sorted({*names, *pools.of_file_system}), "a file system, a data pool or a pool with the application rbd")
            names = [name for name in names if name == pool or name in pools.of_file_system.get(pool, [])]
        spaces = allocation.read(self.get("df") or {}, self.get("osd_map"), self.get("pg_summary") or {})
        return breakdown.table(pools, names, spaces)

    # The arguments have no examples, because the command lines that the help makes of them would lack -i.
    @CLIReadCommand("volume orphans")
    @ErrorResponseHandler()
    def list_orphans(
        self,
        namespace: Annotated[Optional[str], Argument(NAMESPACE.desc)] = None,
        pool: Annotated[Optional[str], Argument(POOL.desc)] = None,
        wait: Annotated[int, Argument(WAIT.desc)] = 0,
        inbuf: Optional[str] = None,
    ) -> Table:
        """List the ceph-csi volumes that are not in the output of 'kubectl get pv -o json', which -i FILE passes"""
        listed = orphans.parse(inbuf)
        # The volumes of any pool can show that the list belongs to this cluster.
        everything, _ = self._select_sources(None, None, wait, with_long_listing=True)
        sources, data_pool = self._select_sources(pool, None)
        orphans.require_match(listed, report.select(everything, None, None))
        return orphans.table(listed, report.select(sources, namespace, None, data_pool, by_claim=True))

    @route("GET", "/volumes")
    def volumes(self, request: Request) -> Table:
        """List all volumes; the query takes namespace, pool, data_pool, match and by, as 'volume usage' does"""
        query = {key: values[-1] for key, values in request.query.items()}
        if query.keys() - {"namespace", "pool", "data_pool", "match", "by"} or query.get("by") not in (None, *report.GROUPS):
            raise ErrorResponse("the query takes only namespace, pool, data_pool, match, and by=namespace, by=pool, by=data_pool or "
                                "by=claim", -errno.EINVAL)
        sources, data_pool = self._select_sources(query.get("pool"), query.get("data_pool"))
        rows = report.select(sources, query.get("namespace"), query.get("match"), data_pool, by_claim=query.get("by") == "claim")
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

    def _select_sources(
        self, pool: Optional[str], data_pool: Optional[str], wait: int = 0, with_long_listing: bool = False,
    ) -> tuple[list[Source], Optional[str]]:
        """Returns the sources after their refreshes, and the data pool that their volumes must have."""
        pools = self._find_pools()
        # A pool that lists no volumes itself, such as an erasure-coded one, can be meant only as a data pool.
        implied = pool if pool and not data_pool and not pools.is_source(pool) else None

        def find() -> list[Source]:
            return [source for source in pools.sources_of(data_pool or implied) if implied or not pool or source.name == pool]

        self._wait_for(find, wait, with_long_listing)
        if pool and implied not in pools.data_pools():
            _require_known(pool, [source.name for source in pools.sources], "a file system or a pool with the application rbd")
        if data_pool:
            _require_known(data_pool, pools.data_pools(), "a data pool of any volume")
        return find(), data_pool or implied

    def _find_pools(self) -> Pools:
        sources = self._find_sources()
        return self._pools._replace(sources=sources)

    def _wait_for(self, find_sources: Callable[[], list[Source]], wait: int, with_long_listing: bool) -> None:
        """The sources can change meanwhile, because only a refresh shows which data pools its images use."""
        if not 0 <= wait <= MAX_WAIT_S:
            raise ErrorResponse(f"--wait must be from 0 to {MAX_WAIT_S}", -errno.EINVAL)
        deadline = time.monotonic() + wait
        while time.monotonic() < deadline and any(source.is_busy(with_long_listing) for source in find_sources()):
            if self._pace.stopping.wait(0.1):
                break

    def _find_scan_input(self) -> images.ScanInput:
        try:
            pools = {pool["name"]: pool["stats"] for pool in (self.get("df") or {}).get("pools", [])}
        except Exception as error:
            # The listing itself stops at the limit, so it does not depend on a running ceph-mgr.
            self.log.info("the statistics of the pools are unknown: %s", error)
            pools = {}
        counts = {name: stats["objects"] for name, stats in pools.items() if "objects" in stats}
        saved = {name: stats["compress_under_bytes"] - stats["compress_bytes_used"]
                 for name, stats in pools.items() if "compress_under_bytes" in stats}
        return images.ScanInput(int(self._number("scan_max_objects")), counts, saved)

    def _find_sources(self) -> list[Source]:
        with self._lock:
            if time.monotonic() >= self._next_discovery:
                readers = self._find_readers()
                for key in self._sources.keys() - readers.keys():
                    self._sources[key].remove()
                self._sources = {key: self._sources.get(key) or Source(key[0], key[1], read) for key, read in sorted(readers.items())}
                self._next_discovery = time.monotonic() + DISCOVERY_S
            return list(self._sources.values())

    def _find_readers(self) -> dict[tuple[str, str, int], Callable[[], Generator[Step, None, None]]]:
        """The key includes the pool's ID, because a pool can be deleted and created again under its name."""
        readers: dict[tuple[str, str, int], Callable[[], Generator[Step, None, None]]] = {}
        pools = self.get("osd_map")["pools"]
        names = {pool["pool"]: pool["pool_name"] for pool in pools}
        rbd_pools = [pool for pool in pools if "rbd" in pool["application_metadata"]]
        for pool in rbd_pools:
            # An erasure-coded pool holds only the data of images, which are listed in a replicated pool.
            if pool["type"] == REPLICATED:
                name = pool["pool_name"]
                readers["rbd", name, pool["pool"]] = partial(self._read, images.read_pool, name, self._find_scan_input)
        data_pools = {}
        for fs in self.get("fs_map")["filesystems"]:
            name, pool_id = fs["mdsmap"]["fs_name"], fs["mdsmap"]["metadata_pool"]
            data_pools[name] = [names[each] for each in fs["mdsmap"]["data_pools"] if each in names]
            default_pool = next(iter(data_pools[name]), None)
            readers["cephfs", name, pool_id] = partial(self._read, subvolumes.read_file_system, name, pool_id, default_pool)
        self._pools = Pools([], frozenset(names.values()), frozenset(pool["pool_name"] for pool in rbd_pools), data_pools)
        return readers

    def _read(self, read: Callable[..., Any], *arguments: Any) -> Generator[Step, None, None]:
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


def _require_known(name: str, known: list[str], expected: str) -> None:
    if name not in known:
        raise ErrorResponse(f"'{name}' is not {expected}; known: {', '.join(known) or 'none'}", -errno.ENOENT)
