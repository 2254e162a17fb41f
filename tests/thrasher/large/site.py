"""A dev cluster with many simulated OSDs. One real OSD and one real MDS store what the modules read and write."""

import shutil
import socket
import threading
import time
import uuid
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Optional

from ..lifecycle.clusters import DevCluster
from ..waiting import Failure, in_background, wait_until_resolved

INSTALLED = Path("/usr/share/ceph/mgr")
# other-release.sh unpacks it there, so that the ceph-mgr of other tests does not import it.
_DASHBOARD = Path("/usr/share/ceph/mgr-rook/dashboard")
# An OSD reports every 5 s, and a manager sends its summary every 2 s.
_STEADY_SECONDS = 8
_REAL_RULE = "real"
_REAL_DAEMONS = """
[osd]
osd_data = {folder}/$name
osd_objectstore = memstore
memstore_device_bytes = 4294967296
osd_class_dir = {classes}
osd_crush_update_on_start = false
osd_class_update_on_start = false
# Simulated OSDs do not reply to heartbeats.
osd_heartbeat_grace = 36000
osd_fast_fail_on_connection_refused = false
# A busy machine must not change the cluster's health.
osd_op_complaint_time = 3600
[mds]
mds_op_complaint_time = 3600
mds_data = {folder}/$name
[mgr]
mgr_data = {folder}/$name
[global]
run_dir = {folder}
crash_dir = {folder}
"""


@dataclass(frozen=True)
class Size:
    osds: int
    pgs: int
    callers: int


class Site(DevCluster):
    """The same size always gives the same placement and counters, so each manager starts from the same state."""

    def __init__(self, mgrp: Path, size: Size) -> None:
        super().__init__(mgrp, keeps_manager=False, arguments=f"--osds {size.osds} --pgs {size.pgs} --backfill-speed instant --hold")
        self.size = size

    def copy_modules(self, names: list[str]) -> None:
        for name in names:
            source = _DASHBOARD if name == "dashboard" else INSTALLED / name
            if not source.exists():
                raise Failure(f"{source} does not exist; the dashboard needs 'tests/assets/ceph/other-release.sh rook ROOT'")
            shutil.copytree(source, self.folder / "modules" / name)
        # mgrp follows the link of mgr_module.py to find the modules' release.
        for file in INSTALLED.glob("*.py"):
            (self.folder / "modules" / file.name).symlink_to(file)

    def stop_simulated(self, name: str) -> None:
        self._prompt(f"stop {name}", f"{name} is stopped")

    def switch_host(self, name: str, is_up: bool) -> None:
        self._prompt(f"{'start' if is_up else 'stop'} host {name}", f"host {name} is {'starting' if is_up else 'stopped'}")

    def set_backfill_speed(self, speed: str) -> None:
        self._prompt(f"backfill {speed}", "backfill")

    def start_traffic(self) -> None:
        """From then on, the counters and statistics depend on the moment at which they are read."""
        self._prompt("play", "traffic resumed")

    def await_steady(self) -> None:
        """Waits until the summary of the PGs has stopped changing."""
        previous, since = None, 0.0

        def find_problem() -> Optional[str]:
            nonlocal previous, since
            summary = self.admin.query("status")["pgmap"]
            states = {state["state_name"]: state["count"] for state in summary["pgs_by_state"]}
            if (current := (states, summary.get("degraded_objects"), summary.get("misplaced_objects"))) != previous:
                previous, since = current, time.monotonic()
            return None if time.monotonic() - since > _STEADY_SECONDS else f"the PGs still change: {states}"

        wait_until_resolved(find_problem)

    def await_clean(self) -> None:
        """Uses the monitors' summary, which the manager sends."""
        def find_problem() -> Optional[str]:
            self.daemons.check()
            status = self.admin.query("status")
            states = {state["state_name"]: state["count"] for state in status["pgmap"]["pgs_by_state"]}
            expected = sum(pool["pg_num"] for pool in self.admin.query("osd pool ls detail"))
            is_clean = states == {"active+clean": expected} and not status["osdmap"]["num_remapped_pgs"]
            return None if is_clean else f"the {expected} PGs are {states}"

        wait_until_resolved(find_problem)

    def _start(self) -> None:
        # The modules' HTTP clients must reach the local mock directly.
        self.environment["no_proxy"] = "*"
        super()._start()
        # The monitor would wait for the stopped manager until the beacon grace has passed.
        self.admin.run("mgr fail x")
        with open(self.conf, "a") as conf:
            conf.write(_REAL_DAEMONS.format(folder=self.folder, classes=next(Path("/usr/lib").glob("*/rados-classes"))))
        self.admin.run("config rm mgr mgr_stats_period")
        self._hide_simulated_storage()
        self._start_real_osd()
        self._create_real_storage()
        # A dev cluster commits each change at once. With Ceph's default, a plan of the balancer takes few epochs.
        self.admin.run("config set mon paxos_propose_interval 1")
        # A busy machine must not cause a failover.
        self.admin.run("config set mon mon_mgr_beacon_grace 300")
        self.admin.run("config set global mds_beacon_grace 300")
        # The health history must not depend on how long a manager takes for the commands that the monitor forwards.
        self.admin.run("config set mon mon_op_complaint_time 600")

    def _hide_simulated_storage(self) -> None:
        """`volumes` and `rbd_support` read every file system and RBD pool, but simulated daemons serve no I/O."""
        for mds in ("mds.m", "mds.n"):
            self.stop_simulated(mds)
        self.admin.run("fs fail cephfs")
        self.admin.run("fs rm cephfs --yes-i-really-mean-it")
        for pool in ("rbd", "rbd-fast"):
            self.admin.run(f"osd pool application disable {pool} rbd --yes-i-really-mean-it")
            self.admin.run(f"osd pool application enable {pool} simulated")

    def _start_real_osd(self) -> None:
        osd, identity = f"osd.{self.size.osds}", str(uuid.uuid4())
        self.admin.run(f"osd new {identity} {osd}")
        self.create_key(osd, "mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *'")
        self.admin.run(f"osd crush add {osd} 1 root={_REAL_RULE} host=real-host")
        self.admin.run(f"osd crush rule create-replicated {_REAL_RULE} {_REAL_RULE} osd")
        self.execute("ceph-osd", "-n", osd, "--mkfs", "--osd-uuid", identity, "--no-mon-config")
        self.daemons.start(osd)
        stopped = threading.Event()
        self._cleanup.callback(stopped.set)
        in_background(partial(self._keep_map_current, osd, stopped))

    def _keep_map_current(self, osd: str, stopped: threading.Event) -> None:
        """An OSD gets most maps from its peers, and simulated ones send none. With an old map, it would block its clients."""
        while not stopped.wait(0.5):
            # `tell` would fetch and parse all of the OSD's command descriptions each time.
            with suppress(OSError), socket.socket(socket.AF_UNIX) as connection:
                connection.settimeout(60)
                connection.connect(f"{self.folder}/{osd}.asok")
                connection.sendall(b'{"prefix": "get_latest_osdmap"}\0')
                while connection.recv(4096):
                    pass

    def _create_real_storage(self) -> None:
        """Every later pool is also on the real OSD, including those that modules create."""
        options = {
            "osd_pool_default_crush_rule": self.admin.query(f"osd crush rule dump {_REAL_RULE}")["rule_id"],
            "osd_pool_default_size": 1,
            "osd_pool_default_pg_num": 4,
            "osd_pool_default_pg_autoscale_mode": "off",
            "mon_allow_pool_delete": "true",
        }
        for name, value in options.items():
            self.admin.run(f"config set global {name} {value}")
        for pool in ("meta", "data", "images"):
            self.admin.run(f"osd pool create {pool}")
        self.admin.run("osd pool application enable images rbd")
        self.admin.run("fs new vol meta data")
        self.create_mds("mds.real")
