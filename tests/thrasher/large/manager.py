"""Starts ceph-mgr, or mgrp under that name, with the same modules and settings."""

import json
import shutil
import socket
from pathlib import Path
from typing import Any, Optional

from .. import release
from ..admin import Admin, Refused
from ..lifecycle import processes
from ..waiting import wait_until_resolved
from . import inputs
from .receiver import Receiver
from .site import Site
from .usage import Usage, read_mib

NAME = "mgr.y"
# It only ends a wait for a manager that hangs. The check judges no speed.
TIMEOUT = 300
_DESCRIBE = "get_command_descriptions"
_ALWAYS_ON = "balancer crash devicehealth orchestrator pg_autoscaler progress rbd_support status telemetry volumes".split()
# test_orchestrator is Ceph's mock of an orchestrator. Without one, `orch` and `nfs` refuse almost every command.
_ENABLED = "iostat nfs prometheus insights test_orchestrator".split() + {16: ["restful"], 20: []}[release.current()]
MODULES = _ALWAYS_ON + _ENABLED
# A reply to each of these shows that a module has started.
_PROBES = ["balancer status", "crash stat", "orch status", "progress json", "fs volume ls", "rbd task list",
           "nfs cluster ls", "telemetry status", "healthcheck history ls", "osd pool get noautoscale"]
_PROBES += {16: ["restful list-keys"], 20: []}[release.current()]


class Manager:
    """A context manager. Without `mgrp`, it runs ceph-mgr."""

    def __init__(self, site: Site, mgrp: Optional[Path]) -> None:
        self.site = site
        self.is_mgrp = mgrp is not None
        self.metrics_port, self.restful_port = _free_ports(2)
        self._command = ["/usr/bin/ceph-mgr", "-f", "-n", NAME, "-c", str(site.conf)]
        if mgrp:
            self._command[0] = str(site.folder / "ceph-mgr")
            Path(self._command[0]).symlink_to(mgrp)
            (site.folder / "dotnet").mkdir()
            self._command = release.with_dotnet(site.folder / "dotnet", *self._command)

    def __enter__(self) -> "Manager":
        self.receiver = Receiver()
        self.site.copy_modules(MODULES)
        self._configure()
        # The profile does not let `restful` run `pg dump`.
        self.site.create_key(NAME, "mon 'allow profile mgr, allow r' osd 'allow *' mds 'allow *'")
        self.site.daemons.start(NAME, self._command)
        self.usage = Usage(self.site.daemons.pids()[NAME])
        return self

    def __exit__(self, *_: object) -> None:
        self.usage.stop()
        self.site.daemons.close()
        processes.kill_modules()
        for folder in self.usage.shared_folders():
            shutil.rmtree(folder, ignore_errors=True)
        self.receiver.close()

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

    def _configure(self) -> None:
        """Runs before the manager starts, so that no module ever uses its default address."""
        options = {
            "telemetry/url": f"{self.receiver.url}/report",
            "telemetry/device_url": f"{self.receiver.url}/device",
            "prometheus/server_addr": "127.0.0.1",
            "prometheus/server_port": self.metrics_port,
            # Each request then collects the metrics, and nothing collects them in between.
            "prometheus/cache": "false",
            # From 18.2 on, the default leaves the daemons' counters to ceph-exporter.
            "prometheus/exclude_perf_counters": "false",
            "restful/server_addr": "127.0.0.1",
            "restful/server_port": self.restful_port,
            "orchestrator/orchestrator": "test_orchestrator",
            # These two would start their work at a different moment in each run.
            "balancer/active": "false",
            "devicehealth/enable_monitoring": "false",
            "balancer/upmap_max_optimizations": 500,
            "balancer/upmap_max_deviation": 1,
            "balancer/crush_compat_max_iterations": 1,
            "balancer/crush_compat_metrics": "pgs",
        }
        for name, value in options.items():
            self.set_option(f"mgr/{name}", value)
        # The balancer's only iteration must not be discarded for moving too much.
        self.set_option("target_max_misplaced_ratio", 1)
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
