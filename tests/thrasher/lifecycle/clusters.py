"""The kinds of cluster. Each has one monitor, and leaves its managers to hosts.py."""

import shutil
import subprocess
from pathlib import Path
from typing import Union

from .. import release
from ..admin import Admin
from ..cluster import Cluster
from ..topology import Topology
from ..waiting import Failure, wait_until_resolved

_MONITOR = "mon.a"
_FAST_RECONNECT = """
mon_client_hunt_interval = 1
mon_client_hunt_interval_max_multiple = 1
"""
_REAL_OPTIONS = """
osd_pool_default_size = 1
mon_mgr_beacon_grace = 60
mon_osd_report_timeout = 900
# Clones and tasks last for seconds without using the CPU.
osd_debug_inject_dispatch_delay_probability = 1
osd_debug_inject_dispatch_delay_duration = 0.01
rbd_concurrent_management_ops = 1
# Subvolume commands do not queue behind those delays.
osd_op_num_shards = 8
mds_max_purge_files = 1
mds_client_prealloc_inos = 20
# A resumed clone waits for a tick for each file that it copies again.
mds_tick_interval = 0.2
"""


class MonitorCluster(Cluster):
    """ceph-mon, by default without OSDs."""

    def __init__(self, hosts: tuple[int, ...] = (), options: str = "mon_mgr_beacon_grace = 60") -> None:
        super().__init__(Topology(hosts=hosts, monitor_count=1, manager_count=0), options=options + _FAST_RECONNECT)

    def stop_monitor(self) -> None:
        self.daemons.kill(_MONITOR)

    def start_monitor(self) -> None:
        self.daemons.start(_MONITOR)


class RealCluster(MonitorCluster):
    def __init__(self) -> None:
        super().__init__(hosts=(1,), options=_REAL_OPTIONS)

    def _start(self) -> None:
        super()._start()
        modules = self.folder / "modules"
        shutil.rmtree(modules)
        installed = Path("/usr/share/ceph/mgr")
        for name in ("volumes", "rbd_support", "orchestrator", "progress"):
            shutil.copytree(installed / name, modules / name)
        for file in installed.glob("*.py"):
            shutil.copy(file, modules)


class DevCluster(Cluster):
    """`mgrp dev`. Its own manager cannot be killed alone, so it runs only if a sidecar needs it."""

    def __init__(self, mgrp: Path, keeps_manager: bool, arguments: str = "--osds 12 --pgs 128 --hold --backfill-speed 0") -> None:
        super().__init__(mgrp=mgrp)
        self._arguments = arguments.split()
        self._keeps_manager = keeps_manager

    def stop_monitor(self) -> None:
        self._prompt(f"stop {_MONITOR}", f"{_MONITOR} is stopped")

    def start_monitor(self) -> None:
        self._prompt(f"start {_MONITOR}", f"{_MONITOR} is starting")

    def _start(self) -> None:
        self._output = self.folder / "dev.out"
        command = release.on_host(str(self._mgrp), "dev", "--dir", str(self.folder), "--mgrs", "1", *self._arguments)
        with open(self._output, "w") as output:
            self._process = subprocess.Popen(command, env=self.environment, stdin=subprocess.PIPE, stdout=output, stderr=output, text=True)
        self._cleanup.callback(self._process.wait)
        self._cleanup.callback(self._process.kill)
        (self.folder / "dev.pid").write_text(str(self._process.pid))
        self._await_output("READY", 0)
        (self.folder / "modules").mkdir()
        options = f"[global]{_FAST_RECONNECT}log_file = {self.folder}/$name.log\nmgr_module_path = {self.folder}/modules"
        self.conf.write_text(self.conf.read_text().replace("[global]", options))
        self.admin = Admin(self.connect())
        self.admin.run("config set mgr mgr_stats_period 1")
        for module in self.admin.query("mgr dump")["modules"]:
            self.admin.run(f"mgr module disable {module}")
        if not self._keeps_manager:
            self._prompt("stop mgr.x", "mgr.x is stopped")

    def _prompt(self, line: str, reply: str) -> None:
        offset = len(self._output.read_text())
        print(line, file=self._process.stdin, flush=True)
        self._await_output(reply, offset)

    def _await_output(self, text: str, offset: int) -> None:
        def find_problem() -> str:
            output = self._output.read_text()[offset:]
            if self._process.poll() is not None:
                raise Failure(f"mgrp dev exited with {self._process.returncode}: {output}")
            return "" if text in output else f"mgrp dev has not printed '{text}'"

        wait_until_resolved(find_problem, interval=0.1)


AnyCluster = Union[MonitorCluster, DevCluster]
