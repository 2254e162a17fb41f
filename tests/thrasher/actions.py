"""Performs one line of a history. README.md lists the actions."""

import shlex
import time
from contextlib import suppress
from typing import Callable

from . import recovery
from .admin import Refused
from .cluster import Cluster
from .waiting import Failure, in_background, wait_until_resolved
from .workload import Workload


class Actions:
    def __init__(self, cluster: Cluster, workload: Workload, check: Callable[[], None]) -> None:
        self._cluster = cluster
        self._admin = cluster.admin
        self._workload = workload
        self._check = check
        self.handlers: dict[str, Callable[..., object]] = {
            "ceph": lambda *words: self._admin.run(shlex.join(words)),
            "start": _for_each(cluster.daemons.start),
            "stop": _for_each(cluster.daemons.stop),
            "kill": _for_each(cluster.daemons.kill),
            "freeze": _for_each(cluster.daemons.freeze),
            "await-up": self._await_up,
            "sleep": lambda seconds: time.sleep(float(seconds)),
            "write": lambda seconds: workload.write(float(seconds)),
            "epochs": lambda count: cluster.add_epochs(int(count)),
            "upmap": self._upmap,
            "create-pool": self._create_pool,
            "remove-pool": self._remove_pool,
            "recreate-pool": self._recreate_pool,
            "restore": lambda: recovery.restore(cluster),
            "settle": self._settle,
            "replace": self._replace,
        }

    def perform(self, action: str) -> None:
        verb, *arguments = shlex.split(action)
        if verb not in self.handlers:
            raise Failure(f"unknown action '{verb}'; use one of: {', '.join(self.handlers)}")
        self.handlers[verb](*arguments)

    def _await_up(self, *osds: str) -> None:
        def find_down() -> str:
            self._check()
            osd_map = self._admin.query("osd dump")
            up = [f"osd.{osd['osd']}" for osd in osd_map["osds"] if osd["up"]]
            return "" if "noup" in osd_map["flags"] else ", ".join(f"{osd} is down" for osd in osds if osd not in up)

        wait_until_resolved(find_down)

    def _upmap(self, pool: str, object_name: str, target: str) -> None:
        """Moves a copy to the target from the same host if possible, because the monitors drop upmaps that break the rule."""
        mapping = self._admin.query(f"osd map {pool} {object_name}")
        topology = self._cluster.topology
        holders = [f"osd.{osd}" for osd in mapping["up"] if f"osd.{osd}" in topology.osds]
        if not holders or target in holders:
            self._admin.run(f"osd rm-pg-upmap-items {mapping['pgid']}")
            return
        source = max(holders, key=lambda osd: topology.location(osd) == topology.location(target))
        self._admin.run(f"osd pg-upmap-items {mapping['pgid']} {source} {target}")

    def _create_pool(self, pool: str, snapshots: str, *layout: str) -> None:
        self._admin.run(_creation(pool, layout))
        if pool not in self._workload.pools:
            self._workload.add_pool(pool, pool_snapshots=snapshots == "pool-snaps")

    def _remove_pool(self, pool: str) -> None:
        self._workload.forget_pool(pool)
        self._admin.run(f"osd pool rm {pool} {pool} --yes-i-really-really-mean-it")

    def _recreate_pool(self, pool: str, snapshots: str, *layout: str) -> None:
        """Sends the removal and the creation within one commit interval."""
        creation = self._admin.parse(_creation(pool, layout))
        self._cluster.set_commit_delay(0.5)
        try:
            removal = in_background(lambda: self._remove_pool(pool))
            time.sleep(0.2)
            with suppress(Refused):
                self._admin.send(creation)
            removal.result()
        finally:
            self._cluster.set_commit_delay()
        # The monitors may have ordered the creation first.
        self._create_pool(pool, snapshots, *layout)

    def _settle(self) -> None:
        self.perform("restore")
        recovery.wait_until_clean(self._cluster, self._check)
        if blocked := self._workload.verify(120) or self._workload.write(120):
            raise Failure(f"all PGs are clean, but these clients are blocked: {', '.join(blocked)}")

    def _replace(self, osd: str, removal: str, state: str = "started") -> None:
        """Erases a disk. That is harmless only if every PG is clean, and no other OSD drops out before this one."""
        self._settle()
        self._admin.run("osd set nodown")
        recovery.wait_until_clean(self._cluster, self._check)
        self._cluster.daemons.kill(osd)
        self._admin.run(f"osd down {osd}")
        self._admin.run("osd unset nodown")
        self._admin.run(f"osd {removal} {osd} --yes-i-really-mean-it")
        self._cluster.create_osds(osd, start=state != "stopped")


def _creation(pool: str, layout: tuple[str, ...]) -> str:
    return f"osd pool create {pool} {shlex.join(layout)}"


def _for_each(call: Callable[[str], None]) -> Callable[..., object]:
    return lambda *names: [call(name) for name in names]
