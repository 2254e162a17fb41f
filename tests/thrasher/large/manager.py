"""Starts ceph-mgr, or mgrp under that name, with the same modules and settings."""

import json
import shutil
import socket
from pathlib import Path
from typing import Any, NamedTuple, Optional, Sequence

from .. import release
from ..admin import Admin, Refused
from ..lifecycle import processes
from ..waiting import wait_until_resolved
from . import inputs
from .receiver import Receiver
from .site import Site
from .usage import Usage, read_mib

# The dev cluster has had mgr.x.
_FIRST, _STANDBY = "y", "z"
# It only ends a wait for a manager that hangs. The check judges no speed.
TIMEOUT = 300
_DESCRIBE = "get_command_descriptions"
_ALWAYS_ON = "balancer crash devicehealth orchestrator pg_autoscaler progress rbd_support status telemetry volumes".split()
# test_orchestrator is Ceph's mock of an orchestrator. Without one, `orch` and `nfs` refuse almost every command.
_ENABLED = "iostat nfs prometheus insights test_orchestrator".split()
_ENABLED += {16: ["restful"], 20: ["dashboard", "snap_schedule", "stats"]}[release.current()]
MODULES = _ALWAYS_ON + _ENABLED
# The dashboard imports this module, which stays disabled.
_IMPORTED = ["smb"] if "dashboard" in MODULES else []
# A reply to each of these shows that a module has started.
_PROBES = ["balancer status", "crash stat", "orch status", "progress json", "fs volume ls", "rbd task list",
           "nfs cluster ls", "telemetry status", "healthcheck history ls", "osd pool get noautoscale"]
_PROBES += {16: ["restful list-keys"], 20: ["dashboard get-jwt-token-ttl", "fs perf stats"]}[release.current()]


class Ports(NamedTuple):
    """Each field has the name of a module."""

    prometheus: int
    restful: int
    dashboard: int


class Manager:
    """A context manager for the active manager and its standby. Without `mgrp`, it runs ceph-mgr."""

    def __init__(self, site: Site, mgrp: Optional[Path], others: Sequence[str] = ()) -> None:
        """`others` are modules that it has, but does not enable."""
        self.site = site
        self._modules = sorted({*MODULES, *_IMPORTED, *others})
        self.is_mgrp = mgrp is not None
        self._active = _FIRST
        self._usages: dict[str, Usage] = {}
        self._ports: dict[str, Ports] = {}
        self._cpu_seconds_of_killed = 0.0
        self._program = ["/usr/bin/ceph-mgr"]
        if mgrp:
            (site.folder / "ceph-mgr").symlink_to(mgrp)
            (site.folder / "dotnet").mkdir()
            self._program = release.with_dotnet(site.folder / "dotnet", str(site.folder / "ceph-mgr"))

    def __enter__(self) -> "Manager":
        self.site.copy_modules(self._modules)
        self.receiver = Receiver()
        self._configure()
        self._start(_FIRST)
        return self

    def __exit__(self, *_: object) -> None:
        for usage in self._usages.values():
            usage.stop()
        self.site.daemons.close()
        processes.kill_modules()
        for usage in self._usages.values():
            for folder in usage.shared_folders():
                shutil.rmtree(folder, ignore_errors=True)
        self.receiver.close()

    @property
    def usage(self) -> Usage:
        return self._usages[self._active]

    @property
    def ports(self) -> Ports:
        return self._ports[self._active]

    def cpu_seconds(self) -> float:
        return self._cpu_seconds_of_killed + self.usage.cpu_seconds()

    def largest_usage(self) -> Usage:
        """Each manager has its own host or container, so their memory does not add up."""
        return max(self._usages.values(), key=lambda usage: usage.peak_mib)

    def start_standby(self) -> None:
        self._start(_STANDBY)
        wait_until_resolved(lambda: None if self.site.admin.query("mgr stat")["num_standby"] else "there is no standby")

    def fail_over(self) -> None:
        self._cpu_seconds_of_killed = self.usage.cpu_seconds()
        self.usage.stop()
        self._usages[_STANDBY].step = self.usage.step
        self.site.daemons.kill(f"mgr.{_FIRST}")
        self._active = _STANDBY
        self.site.admin.run(f"mgr fail {_FIRST}")
        self.await_ready()

    def await_ready(self) -> None:
        connection = self.site.connect()
        inventory = inputs.orchestrator_data(self.site.admin.query("osd metadata"))

        def find_problem() -> Optional[str]:
            self.site.daemons.check()
            if not self.site.admin.query("mgr stat")["available"]:
                return "the manager is not available"
            # An Admin keeps the first descriptions that it reads, and the monitors learn the modules' commands over time.
            self.admin = Admin(connection, TIMEOUT)
            known = _prefixes(self.admin.send({"prefix": _DESCRIBE}))
            if unknown := {*self.described(), *_PROBES} - known:
                return f"the monitors do not know {sorted(unknown)}"
            if release.current() > 16 and ".mgr" not in self.site.admin.query("osd pool ls"):
                return "the modules have not created the pool .mgr"
            try:
                self.admin.run("test_orchestrator load_data", inventory)
                for probe in _PROBES:
                    self.admin.run(probe)
            except Refused as refusal:
                return str(refusal)
            return None

        wait_until_resolved(find_problem)
        self.site.await_clean()

    def described(self) -> set[str]:
        """The prefixes of the commands that the manager itself describes."""
        return _prefixes(self.site.admin.send({"prefix": _DESCRIBE, "target": "mgr"})) - {_DESCRIBE}

    def modules(self) -> list[dict[str, Any]]:
        """Only mgrp has this command."""
        return list(self.admin.query("module ls")) if self.is_mgrp else []

    def module_peaks(self) -> dict[str, float]:
        """The largest resident size so far of each module that has a process, in MiB."""
        return {module["name"]: read_mib(module["pid"], "status", "VmHWM") for module in self.modules() if module.get("pid")}

    def set_option(self, name: str, value: object) -> None:
        self.site.admin.send({"prefix": "config set", "who": "mgr", "name": name, "value": str(value), "force": True})

    def _start(self, identifier: str) -> None:
        name = f"mgr.{identifier}"
        self._ports[identifier] = Ports(*_free_ports(len(Ports._fields)))
        for module, port in self._ports[identifier]._asdict().items():
            self.set_option(f"mgr/{module}/{identifier}/server_port", port)
        # The profile does not let `restful` run `pg dump`.
        self.site.create_key(name, "mon 'allow profile mgr, allow r' osd 'allow *' mds 'allow *'")
        self.site.daemons.start(name, [*self._program, "-f", "-n", name, "-c", str(self.site.conf)])
        self._usages[identifier] = Usage(self.site.daemons.pids()[name])

    def _configure(self) -> None:
        """Runs before the manager starts, so that no module ever uses its default address."""
        options = {
            "telemetry/url": f"{self.receiver.url}/report",
            "telemetry/device_url": f"{self.receiver.url}/device",
            "prometheus/server_addr": "127.0.0.1",
            # Each request then collects the metrics, and nothing collects them in between.
            "prometheus/cache": "false",
            # From 18.2 on, the default leaves the daemons' counters to ceph-exporter.
            "prometheus/exclude_perf_counters": "false",
            "restful/server_addr": "127.0.0.1",
            "dashboard/server_addr": "127.0.0.1",
            "dashboard/ssl": "false",
            "dashboard/GRAFANA_API_URL": self.receiver.url,
            "dashboard/PROMETHEUS_API_HOST": self.receiver.url,
            "dashboard/ALERTMANAGER_API_HOST": self.receiver.url,
            "orchestrator/orchestrator": "test_orchestrator",
            # These two would start their work at a different moment in each run.
            "balancer/active": "false",
            "devicehealth/enable_monitoring": "false",
            "balancer/upmap_max_deviation": 1,
            "balancer/crush_compat_max_iterations": 1,
            "balancer/crush_compat_metrics": "pgs",
        }
        for name, value in options.items():
            self.set_option(f"mgr/{name}", value)
        # The balancer's only iteration must not be discarded for moving too much.
        self.set_option("target_max_misplaced_ratio", 1)
        # The health summary must not depend on how long a step has taken.
        self.set_option("mon_pg_stuck_threshold", 3600)
        # With 2,000 OSDs, ceph-mgr 20.2 needs longer than the default of 20 s, and would report the remaining modules as failed.
        self.set_option("mgr_module_load_expiration", 600_000)
        for module in _ENABLED:
            self.site.admin.send({"prefix": "mgr module enable", "module": module, "force": "--force"})


def _prefixes(descriptions: bytes) -> set[str]:
    signatures = (command["sig"] for command in json.loads(descriptions).values())
    return {" ".join(part for part in signature if isinstance(part, str)).strip() for signature in signatures}


def _free_ports(count: int) -> list[int]:
    servers = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [server.getsockname()[1] for server in servers]
    for server in servers:
        server.close()
    return ports
