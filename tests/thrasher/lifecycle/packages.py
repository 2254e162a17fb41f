"""Builds the probes' packages in memory, because `mgrp module pack` would cost more than the upgrade that it is for."""

import functools
import hashlib
import io
import json
import os
import shutil
import subprocess
import tarfile
import tempfile
from pathlib import Path
from typing import Any

from .. import release
from ..waiting import Failure

ENTRIES = {"python": "module.py", "javascript": "index.mjs", "dotnet": "probe.dll"}
_SOURCES = Path(__file__).with_name("probe")


@functools.cache
def code_of(language: str, mgrp: Path, sources: Path = _SOURCES) -> bytes:
    if language != "dotnet":
        return (sources / ENTRIES[language]).read_bytes()
    # Outside the repository, its build settings do not apply.
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(sources, folder, dirs_exist_ok=True)
        build = subprocess.run(release.on_host("dotnet", "build", "--disable-build-servers", "-o", "out"), cwd=folder,
                               env={**os.environ, "MGRP_SDK": str(mgrp.parent / "sdk/dotnet")}, capture_output=True, text=True, timeout=600)
        if build.returncode:
            raise Failure(f"the .NET module in {sources} does not build: {build.stdout}{build.stderr}")
        return Path(folder, "out", ENTRIES[language]).read_bytes()


def pack(manifest: dict[str, Any], files: dict[str, bytes]) -> bytes:
    """Writes format 1."""
    files = dict(sorted({**files, "plugin.json": json.dumps(manifest).encode()}.items()))
    contents = {
        "format": 1,
        **{field: manifest[field] for field in ("name", "version", "description", "language")},
        "files": [{"path": path, "size": len(data), "sha256": hashlib.sha256(data).hexdigest(), "executable": False}
                  for path, data in files.items()],
    }
    entries = {"contents.json": json.dumps(contents).encode(), **{f"{manifest['name']}/{path}": data for path, data in files.items()}}
    package = io.BytesIO()
    with tarfile.open(fileobj=package, mode="w:gz", format=tarfile.GNU_FORMAT) as archive:
        for path, data in entries.items():
            entry = tarfile.TarInfo(path)
            entry.size = len(data)
            archive.addfile(entry, io.BytesIO(data))
    return package.getvalue()
