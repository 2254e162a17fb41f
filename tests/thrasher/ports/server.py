"""A module with an HTTP server, installed as a package."""

import json
import shutil
import socket
import subprocess
import tarfile
from pathlib import Path

from ..admin import Refused
from ..lifecycle.commands import until_accepted
from ..lifecycle.hosts import Hosts
from ..lifecycle.packages import pack

BUNDLED = {"rest": "api/v2/session", "prometheus": "metrics"}
NAMES = [*BUNDLED, "server_py", "server_js", "server_net"]
SOURCES = Path(__file__).resolve().parents[2] / "assets/modules"


class Server:
    def __init__(self, name: str, hosts: Hosts) -> None:
        self.name = name
        self._hosts = hosts
        self._version = 0
        self._folder = hosts.mgrp.parent / "plugins" / name if name in BUNDLED else self._build()
        self._port = free_port()
        hosts.set_option(name, "server_port", self._port)
        if name in BUNDLED:
            hosts.set_option(name, "server_addr", "127.0.0.1")
        until_accepted(lambda: hosts.upload("module install", self._pack(self._folder), grant=True))
        self.url = until_accepted(lambda: find_url(hosts, name, self._port)) + BUNDLED.get(name, "")
        self.headers = {"Authorization": f"Bearer me:{hosts.run('auth_key_create', key_name='me').strip()}"} if name == "rest" else {}

    def reload(self) -> None:
        self._hosts.run("module reload", module=self.name)

    def upgrade(self) -> None:
        self.upgrade_to(self._folder)

    def upgrade_to(self, folder: Path) -> None:
        self._hosts.upload("module upgrade", self._pack(folder), module=self.name, watch_seconds=0, grant=True)

    def roll_back(self) -> None:
        version = self._hosts.query("module info", module=self.name)["package"]["version"]
        self._hosts.run("module rollback", module=self.name, grant=True, **{"from": version})

    def process(self) -> Path:
        return Path(f"/proc/{self._hosts.modules()[self.name]['pid']}")

    def is_port_open(self) -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self._port)) == 0

    def _build(self) -> Path:
        # Outside the repository, its build settings do not apply.
        work = self._hosts.cluster.folder / "build" / self.name
        shutil.copytree(SOURCES / self.name, work / self.name)
        subprocess.run([self._hosts.mgrp, "module", "pack", self.name], cwd=work, check=True, stdout=subprocess.DEVNULL, timeout=600)
        with tarfile.open(next(work.glob("*.mgrp"))) as package:
            package.extractall(work / "packed")
        return work / "packed" / self.name

    def _pack(self, folder: Path) -> bytes:
        self._version += 1
        files = {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}
        return pack({**json.loads(files["plugin.json"]), "version": f"99.0.{self._version}"}, files)


def find_url(hosts: Hosts, module: str, port: int) -> str:
    services = hosts.query("mgr services") if hosts.active() == "sidecar" else hosts.cluster.admin.query("mgr services")
    url: str = services.get(module, "")
    if f":{port}/" not in url:
        raise Refused(f"{module} has not published port {port}")
    return url


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])
