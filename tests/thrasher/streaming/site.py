"""`rest` and the test modules on one manager or sidecar."""

import shutil
import subprocess
import tempfile
from pathlib import Path

from ..admin import Refused
from ..lifecycle.commands import TIMEOUT, until_accepted
from ..lifecycle.hosts import Hosts
from ..ports.server import SOURCES, find_url, free_port
from ..waiting import Failure, poll

MODULES = ["streams_py", "streams_js", "streams_net"]


class Site:
    """`folder` has the files that the modules serve, and their records of the uploads."""

    def __init__(self, hosts: Hosts, folder: Path, modules: list[str]) -> None:
        self.hosts = hosts
        self.folder = folder
        self.modules = modules
        self.host = hosts.names[0]
        self._port = free_port()
        hosts.start(self.host)
        until_accepted(hosts.modules)
        packages = [self._prepare(module) for module in modules]
        hosts.set_option("rest", "server_addr", "127.0.0.1")
        hosts.set_option("rest", "server_port", self._port)
        hosts.enable("rest")
        for package in packages:
            until_accepted(lambda: hosts.upload("module install", package, grant=True))
        self.await_running()
        self._root = until_accepted(lambda: find_url(hosts, "rest", self._port))
        self.headers = {"Authorization": f"Bearer me:{hosts.run('auth_key_create', key_name='me').strip()}"}

    def url(self, module: str, path: str) -> str:
        return f"{self._root}api/v2/module/{module}/routes/{path}"

    def pid(self, name: str) -> int:
        """The process of a module, or of the host."""
        return self.hosts.daemons.pids()[name] if name == self.host else int(self.hosts.modules()[name]["pid"])

    def await_running(self) -> None:
        until_accepted(lambda: self.hosts.require_running(["rest", *self.modules]))

    def await_responses(self) -> None:
        """`rest` counts as running before it listens."""
        def ask(module: str) -> None:
            run = subprocess.run([*self.curl(), "--max-time", str(TIMEOUT), self.url(module, "hello")], capture_output=True, text=True)
            if run.stdout != "hello":
                raise Refused(f"{module} does not respond: {run.stderr}")

        for module in self.modules:
            until_accepted(lambda: ask(module))

    def curl(self) -> list[str]:
        headers = [f"-H{name}: {value}" for name, value in self.headers.items()]
        return ["curl", "--disable", "--silent", "--show-error", "--fail", "--insecure", "--noproxy", "*", *headers]

    def reload(self, module: str) -> None:
        previous = Path(f"/proc/{self.pid(module)}")
        self.hosts.run("module reload", module=module)
        if not poll(lambda: not previous.exists(), TIMEOUT, interval=0.05):
            raise Failure(f"the previous run of {module} has not exited")

    def _prepare(self, module: str) -> bytes:
        """Sets the module's options, and returns its package."""
        self.hosts.set_option(module, "folder", self.folder)
        # Outside the repository, its build settings do not apply.
        return self._pack_folder(shutil.copytree(SOURCES / module, self.hosts.cluster.folder / "build" / module))

    def _pack_folder(self, folder: Path) -> bytes:
        with tempfile.TemporaryDirectory() as work:
            command = [str(self.hosts.mgrp), "module", "pack", str(folder), "--no-check"]
            subprocess.run(command, cwd=work, check=True, stdout=subprocess.DEVNULL, timeout=600)
            return next(Path(work).glob("*.mgrp")).read_bytes()
