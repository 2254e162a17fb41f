"""A small cluster with two tenants, and a connection for each key."""

import errno
import json
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Iterator, NamedTuple, Optional

import rados

from .. import release
from ..cluster import Cluster
from ..topology import Topology
from ..waiting import Failure, bounded, wait_until_resolved
from .keys import KEYS, Key
from .requests import CALLER, TENANTS, Request, prefix_of

# The modules' commands come first, because some of the monitor's, such as 'osd pause', would block them.
ROUTES = ("mgr", "relayed", "tell-mgr", "tell-mon", "mon")
TOPOLOGY = Topology(hosts=(1,), monitor_count=1, manager_count=0, mds_count=len(TENANTS))
OPTIONS = """
osd_pool_default_size = 1
osd_pool_default_pg_num = 1
osd_pool_default_pgp_num = 1
mds_beacon_grace = 600
mon_client_ping_timeout = 600
mon_mgr_beacon_grace = 600
mon_osd_report_timeout = 600
"""

# Ceph's always-on modules, each with a command that shows that it runs. telemetry would contact other hosts, and devicehealth the disks.
_MODULES = {
    "balancer": "balancer status", "crash": "crash ls", "orchestrator": "orch set backend", "pg_autoscaler": "osd pool autoscale-status",
    "progress": "progress json", "rbd_support": "rbd task list", "status": "osd status", "volumes": "fs volume ls",
}
_MANAGER_FLAG = 8
_ATTEMPTS = 20
_DENIALS = ("permission denied", "insufficient caps", "not authorized", "filesystem not found", "filesystem 'other' not found")


class Reply(NamedTuple):
    code: int
    message: str

    @property
    def is_denial(self) -> bool:
        """EPERM alone is not one, because it also asks for a confirmation. Both file systems exist, so a missing one is hidden."""
        return self.code == -errno.EACCES or (self.code != 0 and any(text in self.message.lower() for text in _DENIALS))


class Site:
    def __init__(self, cluster: Cluster, is_mgrp: bool) -> None:
        self._cluster = cluster
        self._threads = ThreadPoolExecutor(4)
        self._admin = cluster.connect()
        for tenant in TENANTS:
            for pool in (tenant, f"{tenant}-meta", f"{tenant}-data"):
                cluster.admin.run(f"osd pool create {pool} 1")
            cluster.admin.run(f"fs new {tenant} {tenant}-meta {tenant}-data")
        self._start_manager(is_mgrp)
        self._clients = {key: self._connect(key) for key in KEYS}

    def signatures(self, route: str) -> dict[str, list[Any]]:
        is_tell = route.startswith("tell")
        _, output, _ = _send(self._admin, route if is_tell else "mon", '{"prefix": "get_command_descriptions"}')
        return {prefix_of(command["sig"]): command["sig"] for command in json.loads(output).values()
                if is_tell or bool(command["flags"] & _MANAGER_FLAG) == (route != "mon")}

    def send(self, keys: list[Key], route: str, request: Request) -> Iterator[Reply]:
        """Starts at once, and yields the replies in the order of the keys."""
        return self._threads.map(lambda key: self._send_with(key, route, request), keys)

    def _send_with(self, key: Key, route: str, request: Request) -> Reply:
        try:
            code, _, message = _send(self._clients[key], route, json.dumps(request).replace(CALLER, f"client.{key.name}"))
        except Failure as failure:
            raise Failure(f"with the key {key.name}, {failure}") from failure
        return Reply(code, message)

    def _start_manager(self, is_mgrp: bool) -> None:
        folder = self._cluster.folder
        for module in _MODULES.keys() - {"crash"}:
            (folder / "modules" / module).symlink_to(Path("/usr/share/ceph/mgr", module))
        keyring = self._cluster.create_key("mgr.x", "mon 'allow profile mgr' osd 'allow *' mds 'allow *'")
        (folder / "dotnet").mkdir()
        mgrp = release.with_dotnet(folder / "dotnet", f"{folder}/bin/links/ceph-mgr", "-f", "-i", "x", "-k", str(keyring))
        self._cluster.daemons.start("mgr.x", mgrp if is_mgrp else ())
        wait_until_resolved(self._find_missing_module)

    def _find_missing_module(self) -> Optional[str]:
        for module, prefix in _MODULES.items():
            code, _, message = _send(self._admin, "relayed", json.dumps({"prefix": prefix}))
            if code:
                return f"{module} does not run: {message}"
        return None

    def _connect(self, key: Key) -> rados.Rados:
        name = f"client.{key.name}"
        caps = ["mon", key.mon, *(["mgr", key.mgr] if key.mgr else [])]
        self._cluster.admin.send({"prefix": "auth get-or-create", "entity": name})
        self._cluster.admin.send({"prefix": "auth caps", "entity": name, "caps": caps})  # Ceph has created the bootstrap keys.
        secret = self._cluster.admin.send({"prefix": "auth get-key", "entity": name}).decode()
        client = rados.Rados(name=name, conffile=str(self._cluster.conf), conf={"admin_socket": "", "log_file": "", "key": secret})
        bounded(f"connecting as {name}", client.connect)
        return client


def _send(client: rados.Rados, route: str, text: str) -> tuple[int, bytes, str]:
    call = client.mgr_command if route.endswith("mgr") else client.mon_command
    target = {"tell-mon": "a", "tell-mgr": "x"}.get(route)
    for _ in range(_ATTEMPTS):
        code, output, message = bounded(f"{text} on the route {route}", lambda: call(text, b"", target=target), timeout=60)
        # librados gives up on a tell command during the election that another key's 'quorum enter' has started.
        if route != "tell-mon" or code != -errno.ENXIO:
            break
    return code, output, message
