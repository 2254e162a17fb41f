"""Calls an application through `rest` with a client that is generated from the application's own OpenAPI document."""

import subprocess

from ..ports.server import SOURCES
from .site import Applications

_WITH_DOCUMENT = ["app_minimal", "app_controllers", "app_fastapi"]


def run(site: Applications, module: str) -> list[str]:
    if module not in _WITH_DOCUMENT:
        return []
    work = site.folder / "client"
    work.mkdir(exist_ok=True)
    key = site.headers["Authorization"].removeprefix("Bearer ")
    command = [str(SOURCES.with_name("openapi") / "mounted.sh"), site.app_url(module) + "/openapi.json", key]
    result = subprocess.run(command, cwd=work, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600)
    return [f"{module}: the generated client has failed: {result.stdout}"] if result.returncode else []
