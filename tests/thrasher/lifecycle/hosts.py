"""The processes that run modules: two managers, or one sidecar."""

import json
from abc import ABC, abstractmethod
from pathlib import Path
from typing import Any

from .. import release
from ..admin import Refused
from ..daemons import Daemons
from . import commands
from .clusters import AnyCluster


class Hosts(ABC):
    names: tuple[str, ...]

    def __init__(self, cluster: AnyCluster, mgrp: Path) -> None:
        self.cluster = cluster
        self.mgrp = mgrp
        self.daemons = Daemons(cluster.folder, {**cluster.environment, "no_proxy": "*"}, lambda _: [])
        self.has_monitor = True
        self._dotnet = cluster.folder / "dotnet"
        self._dotnet.mkdir()

    @abstractmethod
    def active(self) -> str:
        """Raises Refused if there is none."""

    @abstractmethod
    def configure(self, prefix: str, **arguments: Any) -> None:
        """Sends a `config` or `mgr module` command."""

    @abstractmethod
    def _command_line(self, name: str) -> list[str]:
        ...

    @abstractmethod
    def _socket(self) -> Path:
        ...

    def start(self, name: str) -> None:
        self.daemons.start(name, release.with_dotnet(self._dotnet, *self._command_line(name)))

    def run(self, prefix: str, data: bytes = b"", **arguments: Any) -> str:
        return commands.send(self._socket(), {"prefix": prefix, **arguments}, data).decode()

    def upload(self, prefix: str, package: bytes, **arguments: Any) -> None:
        """Sends a command with a package of any size."""
        self.run(prefix, package, **arguments)

    def query(self, prefix: str, **arguments: Any) -> Any:
        return json.loads(self.run(prefix, format="json", **arguments))

    def modules(self) -> dict[str, Any]:
        return {module["name"]: module for module in self.query("module ls")}

    def enable(self, module: str) -> None:
        self.configure("mgr module enable", module=module)

    def set_option(self, module: str, option: str, value: object) -> None:
        self.configure("config set", who="mgr", name=f"mgr/{module}/{option}", value=str(value), force=True)

    def require_running(self, names: list[str]) -> None:
        self.daemons.check()
        modules = self.modules()
        for name in names:
            module = modules.get(name, {"state": "missing", "reason": ""})
            if module["state"] != "running":
                raise Refused(f"{name} is {module['state']}: {module['reason']}")


class Managers(Hosts):
    names = ("mgr.y", "mgr.z")

    def __init__(self, cluster: AnyCluster, mgrp: Path) -> None:
        super().__init__(cluster, mgrp)
        self._active = ""
        self._program = cluster.folder / "ceph-mgr"
        self._program.symlink_to(mgrp)
        for name in self.names:
            cluster.create_key(name, "mon 'allow profile mgr' osd 'allow *' mds 'allow *'")

    def active(self) -> str:
        if self.has_monitor:
            self._active = f"mgr.{self.cluster.admin.query('mgr stat')['active_name']}"
        if self._active not in self.names:
            raise Refused("no manager is active")
        return self._active

    def configure(self, prefix: str, **arguments: Any) -> None:
        self.cluster.admin.send({"prefix": prefix, **arguments})

    def upload(self, prefix: str, package: bytes, **arguments: Any) -> None:
        # A manager's admin socket takes only 1 MiB, which the precompiled `rest` exceeds.
        self.cluster.admin.send({"prefix": prefix, "target": "mgr", **arguments}, package)

    def _command_line(self, name: str) -> list[str]:
        folder = self.cluster.folder / name
        return [str(self._program), "-f", "-n", name, "-c", str(self.cluster.conf), "-k", f"{folder}/keyring", f"--mgr-data={folder}"]

    def _socket(self) -> Path:
        return self.cluster.folder / f"{self.active()}.asok"


class CephManagers(Managers):
    """The control. Its modules have no processes or states of their own."""

    def start(self, name: str) -> None:
        self.daemons.start(name)

    def modules(self) -> dict[str, Any]:
        return {}

    def require_running(self, names: list[str]) -> None:
        self.daemons.check()
        self.cluster.admin.send({"prefix": "fs volume ls", "target": "mgr"})


class Sidecar(Hosts):
    names = ("sidecar",)

    def active(self) -> str:
        return self.names[0]

    def configure(self, prefix: str, **arguments: Any) -> None:
        self.run(prefix, **arguments)

    def _command_line(self, name: str) -> list[str]:
        return [str(self.mgrp), "sidecar", "--act", "--dir", str(self.cluster.folder / name), "-c", str(self.cluster.conf)]

    def _socket(self) -> Path:
        return self.cluster.folder / "sidecar/sidecar.asok"
