"""The applications of tests/assets/applications, each as a module behind `rest` and on its usual server."""

import json
import os
import subprocess
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from ..lifecycle.commands import TIMEOUT
from ..lifecycle.hosts import Hosts
from ..ports.server import SOURCES, free_port
from ..streaming.site import Site
from ..waiting import Failure, poll
from .exchange import Request, send

FRAMEWORKS = ["minimal", "controllers", "fastapi", "flask", "express", "hono"]


class Applications(Site):
    """A module's name is that of its framework after `app_`."""

    def __init__(self, hosts: Hosts, folder: Path, frameworks: list[str]) -> None:
        super().__init__(hosts, folder, [f"app_{framework}" for framework in frameworks])

    def app_url(self, module: str) -> str:
        return self.url(module, "app")

    def upgrade(self, module: str) -> None:
        path = self.folder / module / "plugin.json"
        path.write_text(json.dumps({**json.loads(path.read_text()), "version": "99.0.0"}))
        self.hosts.upload("module upgrade", self._pack_folder(self.folder / module), module=module, watch_seconds=0, grant=True)

    @contextmanager
    def run_usual_server(self, module: str) -> Iterator[tuple[str, int]]:
        """Yields its URL and the ID of its process."""
        port = free_port()
        url = f"http://127.0.0.1:{port}"

        def responds() -> bool:
            return send(url, Request("GET", "/ping"), {}).status == 200

        folder = self.folder / module
        log_path = self.hosts.cluster.folder / f"{module}-server.log"
        with log_path.open("w") as log, subprocess.Popen(
                [folder / "serve.sh", str(port)], cwd=folder, stdout=log, stderr=subprocess.STDOUT) as server:
            try:
                if not poll(responds, TIMEOUT, interval=0.1):
                    raise Failure(f"the usual server of {module} does not respond; see {log_path.name}")
                yield url, server.pid
            finally:
                server.terminate()

    def _prepare(self, module: str) -> bytes:
        script = SOURCES.with_name("applications") / module.removeprefix("app_") / "prepare.sh"
        subprocess.run([script, self.folder / module], env={**os.environ, "MGRP": str(self.hosts.mgrp)}, check=True, timeout=900)
        return self._pack_folder(self.folder / module)
