"""The models of the bundled modules: every option that a module declares, and what its commands store."""

import itertools
import json
import random
import socket
from functools import partial
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, Callable

from ..waiting import Failure, in_background
from .commands import until_accepted
from .hosts import Hosts
from .model import Setting, Subject

# The host adds these to every module. Of its options, only log_level is changed as a setting.
_HOST_OPTIONS = {"log_to_file", "log_to_cluster", "log_to_cluster_level", "sandbox", "command_deadline_s", "memory_mib", "processes",
                 "data_mib"}
_PORTS = ["31901", "31902"]


class Bundled(Subject):
    # Values for the options whose type does not suggest any.
    samples: dict[str, list[str]] = {}

    def __init__(self, name: str, hosts: Hosts) -> None:
        super().__init__(name)
        self._hosts = hosts
        manifest = json.loads((hosts.mgrp.parent / "plugins" / name / "plugin.json").read_text())
        self.runs_on_standby = manifest.get("standby", "cold") != "cold"

    def install(self) -> None:
        until_accepted(lambda: self._hosts.enable(self.name))
        until_accepted(lambda: self._hosts.require_running([self.name]))
        self.settings = self._own_settings()
        covered = _HOST_OPTIONS | {setting.name for setting in self.settings}
        for name, option in self._options().items():
            if name not in covered:
                write = partial(self._hosts.set_option, self.name, name)
                self.settings.append(Setting(name, self._values_of(option), write, partial(self._read_option, name), is_delayed=True))

    def _own_settings(self) -> list[Setting]:
        """The mode is changed only in modules that have no changes of their own to make."""
        return [Setting("mode", ["observe", "act"], lambda mode: self._hosts.run("module mode", module=self.name, mode=mode),
                        lambda: self._hosts.modules()[self.name]["mode"])]

    def _switch(self, title: str, on: str, off: str, read: Callable[[], bool], **arguments: Any) -> Setting:
        return Setting(title, [True, False], lambda is_on: self._hosts.run(on if is_on else off, **arguments), read)

    def _options(self) -> dict[str, Any]:
        return {option["name"]: option for option in self._hosts.query("module options", module=self.name)}

    def _read_option(self, name: str) -> Any:
        option = self._options().get(name, {})
        return float(option["value"]) if option.get("type") == "float" and option["value"] else option.get("value")

    def _values_of(self, option: dict[str, str]) -> list[Any]:
        if option["name"] in self.samples:
            return self.samples[option["name"]]
        if option["type"] == "bool":
            return ["true", "false"]
        if option["type"] == "float":
            return [float(option["default"]) * factor for factor in (2, 4, 8)]
        if option["type"] in ("int", "uint", "secs"):
            return [str(int(option["default"]) + increase) for increase in (1, 2, 3)]
        if "|" in option["allowed"]:
            return [value for value in option["allowed"].split("|") if value]
        raise Failure(f"add samples for the option {option['name']} of {self.name} to bundled.py")

    def _create_certificate(self) -> tuple[str, str]:
        """Returns a certificate and its key."""
        cluster = self._hosts.cluster
        key = cluster.folder / f"{self.name}.key"
        command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=thrasher -keyout"
        return cluster.execute(*command.split(), str(key)), key.read_text()


class Server(Bundled):
    """Each host gets its own loopback addresses, because a standby may listen too."""

    def install(self) -> None:
        self._network = f"127.{random.randint(80, 250)}.{random.randint(1, 250)}"
        self._set_address(1)
        self._hosts.set_option(self.name, "server_port", _PORTS[0])
        super().install()

    def _own_settings(self) -> list[Setting]:
        return [
            Setting("server_addr", [1, 2], self._set_address, lambda: self._listener()[0], is_delayed=True),
            Setting("server_port", _PORTS, partial(self._hosts.set_option, self.name, "server_port"), lambda: self._listener()[1],
                    is_delayed=True),
        ]

    def _address(self, host: str, number: int) -> str:
        return f"{self._network}.{10 * self._hosts.names.index(host) + number}"

    def _set_address(self, number: int) -> None:
        for host in self._hosts.names:
            self._hosts.set_option(self.name, f"{host.removeprefix('mgr.')}/server_addr", self._address(host, number))

    def _listener(self) -> tuple[Any, Any]:
        host = self._hosts.active()
        sockets = Path("/proc/net/tcp").read_text()
        for number, port in itertools.product((1, 2), _PORTS):
            address = socket.inet_aton(self._address(host, number))[::-1].hex().upper()
            if f"{address}:{int(port):04X} 00000000:0000 0A" in sockets:
                return number, port
        return None, None


class Prometheus(Server):
    samples = {
        "rbd_stats_pools": ["absent", ""], "stale_cache_strategy": ["fail", "return"],
        # The checks scrape over plain HTTP.
        "crt_file": [""], "key_file": [""], "client_ca_file": [""],
    }


class Rest(Server):
    def _own_settings(self) -> list[Setting]:
        hosts = self._hosts
        pem = "".join(self._create_certificate())
        files = [str(hosts.cluster.folder / name) for name in ("first.pem", "second.pem")]
        for file in files:
            Path(file).write_text(pem)
        names = ["a.example", "b.example"]
        self.samples = {"crt_file": files, "key_file": files, "allowed_hosts": names, "server_names": names,
                        "public_url": [f"https://{name}/" for name in names],
                        "allowed_origins": [f"checkup=https://{name}" for name in names]}
        return [
            *super()._own_settings(),
            self._switch("API key", "auth_key_create", "auth_key_delete", lambda: "ops" in hosts.query("auth_key_list"), key_name="ops"),
            Setting("enable_auth", ["true", "false"], lambda value: hosts.run("enable_auth", val=value),
                    partial(self._read_option, "enable_auth"), is_delayed=True),
        ]


class Checkup(Bundled):
    def _own_settings(self) -> list[Setting]:
        def is_paused() -> bool:
            return any(schedule["state"] == "paused" for schedule in self._hosts.query("module schedule ls", module=self.name))

        return [
            self._switch("mute", "checkup mute", "checkup unmute", lambda: bool(self._hosts.query("checkup mutes")), check="POOL_SIZE"),
            self._switch("paused scan", "module schedule pause", "module schedule resume", is_paused, module=self.name, schedule="scan"),
        ]


class Rebalance(Bundled):
    """The dev cluster's backfill is paused, so the jobs never finish."""

    samples = {"window": ["22:00-06:00", "06:00-22:00"]}

    def _own_settings(self) -> list[Setting]:
        hosts = self._hosts
        hosts.cluster.admin.run("osd set-require-min-compat-client luminous")
        return [
            Setting("balance job", [True], lambda _: hosts.run("rebalance start", continuous=True), lambda: "balance" in self._jobs()),
            Setting("drain of osd.1", [True], lambda _: hosts.run("rebalance drain", names=["osd.1"]),
                    lambda: "drain" in self._jobs() and hosts.query("rebalance status")["drained_osds"] == [1]),
            self._switch("paused job", "module job pause", "module job resume", lambda: self._jobs().get("balance") == "paused",
                         module=self.name, job="balance"),
        ]

    def _jobs(self) -> dict[str, str]:
        return {job["id"]: job["status"] for job in self._hosts.query("module job ls", module=self.name) if not job["finished"]}


class Webhook(Bundled):
    def _own_settings(self) -> list[Setting]:
        run = self._hosts.run
        receiver = _QuietServer(("127.0.0.1", 0), _Echo)
        in_background(receiver.serve_forever)
        add = partial(run, "webhook add", url=f"http://127.0.0.1:{receiver.server_port}/", kind="plain", events="health")
        certificate = self._create_certificate()[0].encode()
        return [
            Setting("webhook 'kept'", ["present"], lambda _: add(name="kept"), partial(self._presence, "kept")),
            Setting("webhook 'extra'", ["present", "absent"],
                    lambda value: add(name="extra") if value == "present" else run("webhook rm", name="extra"),
                    partial(self._presence, "extra")),
            Setting("headers", ([f"X-{number}"] for number in itertools.count()),
                    lambda names: run("webhook headers", f"{names[0]}: value".encode(), name="kept"),
                    lambda: self._find("kept").get("headers")),
            Setting("CA", [True, False], lambda is_set: run("webhook ca", certificate if is_set else b"", name="kept"),
                    lambda: self._find("kept").get("custom_ca")),
            Setting("template", (f"[{number}]" for number in itertools.count()),
                    lambda text: run("webhook template", text.encode(), name="kept"),
                    lambda: run("webhook test", name="kept").split()[-1] if self._find("kept") else None),
        ]

    def _find(self, name: str) -> dict[str, Any]:
        return next((webhook for webhook in self._hosts.query("webhook ls") if webhook["name"] == name), {})

    def _presence(self, name: str) -> str:
        return "present" if self._find(name) else "absent"


class _QuietServer(ThreadingHTTPServer):
    def handle_error(self, request: object, client_address: object) -> None:
        """A killed module resets its connections."""


class _Echo(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def names_in(mgrp: Path) -> list[str]:
    return sorted(manifest.parent.name for manifest in mgrp.parent.glob("plugins/*/plugin.json"))


def create(name: str, hosts: Hosts) -> Bundled:
    models = {"checkup": Checkup, "prometheus": Prometheus, "rebalance": Rebalance, "rest": Rest, "webhook": Webhook}
    return models.get(name, Bundled)(name, hosts)
