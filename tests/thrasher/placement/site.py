"""One cluster of OSDs in memory, which gets a new layout and a new pool for each incident."""

import json
import time
from pathlib import Path
from typing import Any, Iterable

from ..cluster import Cluster
from ..judge.fullness import DEFAULT_RATIOS
from ..judge.state import State
from ..judge.state_reader import StateReader
from ..topology import Topology
from ..waiting import Failure, wait_until_resolved
from .plan import Plan
from .score import Harm

TOPOLOGY = Topology((2, 1, 1, 1, 1), monitor_count=1, manager_count=1)
_OSDS = range(len(TOPOLOGY.osds))
_OBJECTS = {f"object{number}": bytes([number]) * 65536 for number in range(160)}
# Several times the intervals at which Ceph retries a backfill and measures the usage.
_STALL_SECONDS = 7


def configuration() -> str:
    folder = Path(__file__).parent
    files = [folder.parent / "judge/options.conf", folder / "options.conf"]
    return "".join([*(file.read_text() for file in files), *(f"[{osd}]\nosd_objectstore = memstore\n" for osd in TOPOLOGY.osds)])


class Site:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.admin = cluster.admin
        self._reader = StateReader(cluster)
        self._client = cluster.connect(rados_osd_op_timeout="30")
        self._conf = cluster.conf.read_text()
        self._hosts: list[list[int]] = []
        wait_until_resolved(lambda: None if self.admin.query("mgr stat")["available"] else "no manager is available")

    def stage(self, plan: Plan) -> None:
        self.admin.run("osd pool rm p p --yes-i-really-really-mean-it")
        self._hosts = plan.hosts
        self.revive(_OSDS)
        self.reset_tree(plan)
        self.reset_settings()
        self._resize(dict.fromkeys(_OSDS, 1 << 30))
        self._create_pool(plan)
        used = self._read_usage()
        self._resize({osd: int(used[osd] / 0.955 if osd in plan.full else max(used.values()) / plan.usage) for osd in _OSDS})
        for osd in plan.stopped + plan.purged:
            self.cluster.daemons.stop(f"osd.{osd}")
            self.admin.run(f"osd down {osd}")
        for osd in plan.purged:
            self.admin.run(f"osd purge-actual {osd} --yes-i-really-mean-it")
        for command in plan.commands:
            self.admin.run(command)

    def revive(self, osds: Iterable[int], may_replace: bool = True) -> None:
        """Starts OSDs, on a new disk if they are destroyed or purged."""
        destroyed = set(_OSDS) - {osd["osd"] for osd in self._list_osds() if "destroyed" not in osd["state"]}
        started = [osd for osd in osds if may_replace or osd not in destroyed]
        for osd in started:
            if osd in destroyed:
                self.admin.run(f"osd crush rm-device-class {osd}")
                self.cluster.create_osds(f"osd.{osd}", start=False)
            self._place(osd)
            self.cluster.daemons.start(f"osd.{osd}")
        wait_until_resolved(lambda: ", ".join(f"osd.{osd} is down" for osd in self._list_down() if osd in started), 120)

    def reset_tree(self, plan: Plan) -> None:
        """Gives each OSD its class, place and weight, and removes the hosts that are then empty."""
        self.admin.run("osd crush move h0 root=default")
        self.admin.run("osd crush rm-device-class all")
        for osd in (entry["osd"] for entry in self._list_osds()):
            self._place(osd)
            self.admin.run(f"osd crush set-device-class {'ssd' if osd in plan.ssds else 'slow'} {osd}")
        for bucket in self.admin.query("osd tree")["nodes"]:
            if bucket["type"] == "host" and not bucket["children"]:
                self.admin.run(f"osd crush rm {bucket['name']}")

    def list_used_osds(self) -> set[int]:
        return {osd for pg in self.admin.query("pg ls")["pg_stats"] for osd in pg["up"] if osd in _OSDS}

    def reset_settings(self) -> None:
        """The OSDs that are down are out afterwards, and all others have their full weight."""
        osd_map = self.admin.query("osd dump")
        commands = [
            *(f"osd rm-pg-upmap-items {entry['pgid']}" for entry in osd_map["pg_upmap_items"]),
            *(f"osd reweight {osd['osd']} {osd['up']}" for osd in osd_map["osds"] if osd["weight"] != osd["up"]),
            *(f"osd set-{name}-ratio {ratio}" for name, ratio in DEFAULT_RATIOS.items() if round(osd_map[f"{name}_ratio"], 4) != ratio),
            *(f"osd rm-noout {osd['osd']}" for osd in osd_map["osds"] if "noout" in osd["state"]),
            *(f"osd unset {flag}" for flag in osd_map["flags_set"] if flag.startswith("no")),
        ]
        for command in commands:
            self.admin.run(command)

    def observe(self) -> dict[str, Harm]:
        """Waits until nothing moves any more, and returns the harm to each PG."""
        start = since = time.monotonic()
        previous = None
        while time.monotonic() < start + 300:
            state = self._reader.settled()
            harms = {pg: _harm_to(state, pg) for pg in state.pgs}
            progress = (harms, self._read_usage(), state.osd_map["epoch"])
            if progress != previous:
                previous, since = progress, time.monotonic()
            elif not any(harms.values()) or time.monotonic() > since + _STALL_SECONDS:
                return harms
        raise Failure("the PGs did not come to rest within 300 s")

    def has_all_data(self) -> bool:
        """Also writes, so call it only if no PG is blocked."""
        with self._client.open_ioctx("p") as pool:
            pool.write_full("probe", b"")
            return all(pool.read(name, len(data)) == data for name, data in _OBJECTS.items())

    def _place(self, osd: int) -> None:
        host = next(number for number, members in enumerate(self._hosts) if osd in members)
        self.admin.run(f"osd crush set osd.{osd} 1 root=default host=h{host}")

    def _create_pool(self, plan: Plan) -> None:
        coded, replicated = "small", "replicated_rule"
        if plan.ssds:
            self.admin.run("osd erasure-code-profile set ssd plugin=jerasure k=2 m=1 crush-device-class=ssd")
            self.admin.run("osd crush rule create-erasure coded-ssd ssd")
            self.admin.run("osd crush rule create-replicated ssd default host ssd")
            coded, replicated = "ssd coded-ssd", "ssd"
        self.admin.run(f"osd pool create p 16 16 {f'erasure {coded}' if plan.is_coded else f'replicated {replicated} --size 3'}")
        self.admin.run("osd pool set p min_size 2")
        self._client.wait_for_latest_osdmap()
        with self._client.open_ioctx("p") as pool:
            for name, data in _OBJECTS.items():
                pool.write_full(name, data)
        if any(self.observe().values()):
            raise Failure("the new pool did not become clean")

    def _list_osds(self) -> Any:
        return self.admin.query("osd dump")["osds"]

    def _list_down(self) -> list[int]:
        return [osd["osd"] for osd in self._list_osds() if not osd["up"]]

    def _read_usage(self, field: str = "kb_used") -> dict[int, int]:
        return {osd["osd"]: osd[field] << 10 for osd in self.admin.query("pg dump osds")["osd_stats"]}

    def _resize(self, sizes: dict[int, int]) -> None:
        rounded = {osd: size >> 10 << 10 for osd, size in sizes.items()}
        for osd, size in rounded.items():
            request = {"prefix": "config set", "var": "memstore_device_bytes", "val": [str(size)]}
            self._client.osd_command(osd, json.dumps(request), b"")

        # For the OSDs that start later.
        sections = "".join(f"[osd.{osd}]\nmemstore_device_bytes = {size}\n" for osd, size in rounded.items())
        self.cluster.conf.write_text(self._conf + sections)
        wait_until_resolved(lambda: None if self._read_usage("kb") == rounded else "the OSDs do not report their new sizes", 60)


def _harm_to(state: State, pg: str) -> Harm:
    if not state.is_active(pg) or "full" in state.pool(pg)["flags_names"].split(","):
        return Harm.BLOCKED
    if state.flags(pg) & {"degraded", "undersized"}:
        return Harm.DEGRADED
    return Harm.CLEAN if state.flags(pg) & {"clean", "remapped"} == {"clean"} else Harm.MISPLACED
