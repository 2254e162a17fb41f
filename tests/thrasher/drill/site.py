"""The cluster on which incidents are staged, with its pools, its file system and its clients."""

from concurrent.futures import wait
from contextlib import ExitStack
from typing import Any

from ..cluster import Cluster
from ..machines import Machines
from ..waiting import Failure, wait_until_resolved
from .clients import PG_COUNT, POOL, Clients, find_blocked

MANAGER = "mgr.x"
MDS = "mds.m"
FILE_SYSTEM = "files"
FRAGILE_MODULE = "fragile"
_POOLS = {POOL: PG_COUNT, "archive": 1, "fsmeta": 2, "fsdata": 1}
# A read-only key cannot see a monitor's ceph.conf, so the scaled timeouts also go into the configuration database.
_PUBLISHED_OPTIONS = ("mon_pg_stuck_threshold", "mgr_stats_period", "osd_heartbeat_interval", "osd_heartbeat_grace",
                      "osd_op_complaint_time", "mon_mgr_beacon_grace", "mds_beacon_grace", "mon_clock_drift_allowed")
_FRAGILE_SOURCE = """
import os, time
from mgr_module import MgrModule

class Module(MgrModule):
    def serve(self):
        while not os.path.exists({trigger!r}):
            time.sleep(0.5)
        raise OSError("the database is corrupt")
"""


class Site:
    """Each method that changes something registers its repair in `undo`."""

    def __init__(self, cluster: Cluster, machines: Machines) -> None:
        self.cluster = cluster
        self.machines = machines
        self.admin = cluster.admin
        self.daemons = cluster.daemons
        self.topology = cluster.topology
        self.undo = ExitStack()
        self.module_trigger = cluster.folder / "fail-module"
        self.reader_keyring = cluster.create_key("client.reader", "mon 'allow r' mgr 'allow r'")
        for option in _PUBLISHED_OPTIONS:
            self.admin.run(f"config set global {option} {self.tell('mon.a', f'config get {option}')[option]}")
        self._install_modules()
        self._create_pools()
        cluster.set_commit_delay(0.1)
        wait_until_resolved(self._find_problem, 240)
        self.clients = Clients(cluster)
        self.clients.fill("archive", 150)

    def change(self, command: str, undo: str) -> None:
        self.admin.run(command)
        self.undo.callback(self.admin.run, undo)

    def set_flag(self, flag: str) -> None:
        self.change(f"osd set {flag}", f"osd unset {flag}")

    def set_option(self, daemon: str, option: str, value: object) -> None:
        self.change(f"config set {daemon} {option} {value}", f"config rm {daemon} {option}")

    def set_hardware(self, daemon: str, **faults: int) -> None:
        self.machines.set_hardware(daemon, **faults)
        self.undo.callback(self.machines.set_hardware, daemon)

    def disconnect(self, host: str, network: str) -> None:
        self.machines.set_link(host, network, False)
        self.undo.callback(self.machines.set_link, host, network, True)

    def freeze(self, *daemons: str) -> None:
        for daemon in daemons:
            self.daemons.freeze(daemon)
            self.undo.callback(self.daemons.start, daemon)

    def kill(self, *daemons: str) -> None:
        """None of the daemons lives to report the others."""
        self.freeze(*daemons)
        for daemon in daemons:
            self.daemons.kill(daemon)

    def restart(self, daemon: str) -> None:
        self.daemons.kill(daemon)
        self.daemons.start(daemon)

    def restart_manager(self) -> None:
        self.daemons.kill(MANAGER)
        self.admin.run("mgr fail")
        self.daemons.start(MANAGER)

    def tell(self, daemon: str, command: str) -> Any:
        return self.cluster.tell(daemon, command)

    def checks(self) -> set[str]:
        return set(self.admin.query("health")["checks"])

    def down_osds(self) -> set[str]:
        self.daemons.check()
        return {f"osd.{osd['osd']}" for osd in self.admin.query("osd dump")["osds"] if not osd["up"]}

    def is_mds_active(self) -> bool:
        daemons = self.admin.query(f"fs get {FILE_SYSTEM}")["mdsmap"]["info"].values()
        return any(mds["state"] == "up:active" and "laggy_since" not in mds for mds in daemons)

    def repair(self) -> None:
        """Returns when the cluster is healthy and serves all clients."""
        self.undo.close()
        wait_until_resolved(self._find_problem, 90)
        probes = self.clients.probe()
        wait(probes.values(), 60)
        if blocked := find_blocked(probes):
            raise Failure(f"after the repair, clients are still blocked: {blocked}")
        wait_until_resolved(self._find_problem, 60)

    def _find_problem(self) -> str:
        self.daemons.check()
        status = self.admin.query("status")
        if checks := status["health"]["checks"]:
            return "; ".join(check["summary"]["message"] for check in checks.values())
        if len(status["quorum_names"]) < self.topology.monitor_count:
            return f"the quorum is only {status['quorum_names']}"
        if not status["mgrmap"]["available"]:
            return "no manager is available"
        # The monitors keep the statistics of the previous manager.
        states = {entry["name"]: entry["num"] for entry in self.admin.query("pg stat")["pg_summary"]["num_pg_by_state"]}
        if states != {"active+clean": sum(_POOLS.values())}:
            return f"the PGs are {states}"
        return "" if self.is_mds_active() else "the MDS is not active"

    def _install_modules(self) -> None:
        self.daemons.kill(MANAGER)
        self.cluster.install_modules({FRAGILE_MODULE: _FRAGILE_SOURCE.format(trigger=str(self.module_trigger))})
        self.admin.run(f"mgr module enable {FRAGILE_MODULE} --force")
        self.daemons.start(MANAGER)

    def _create_pools(self) -> None:
        self.cluster.create_mds(MDS)
        wait_until_resolved(lambda: ", ".join(f"{osd} is down" for osd in self.down_osds()))
        for pool, pgs in _POOLS.items():
            self.admin.run(f"osd pool create {pool} {pgs} {pgs} replicated replicated_rule")
        self.admin.run("osd crush rule create-replicated by-rack default rack")
        self.admin.run(f"fs new {FILE_SYSTEM} fsmeta fsdata")
        self.admin.run(f"fs set {FILE_SYSTEM} standby_count_wanted 0")
        self.admin.run(f"fs set {FILE_SYSTEM} session_timeout 30")
