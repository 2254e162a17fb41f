"""Sends failing and invalid command lines to sample modules, which run in ceph-mgr's directory and as packages in mgrp."""

import contextlib
import io
import json
import shutil
import subprocess
from functools import partial
from pathlib import Path
from typing import Iterator, Optional

from .. import release
from ..admin import Admin
from ..cluster import Cluster
from ..lifecycle import processes
from ..lifecycle.clusters import MonitorCluster
from ..lifecycle.runner import log
from ..waiting import Failure, bounded, wait_until_resolved
from .results import Reply

_SOURCES = release.HELPERS.parent / "manager/ported"
_MANAGER = "mgr.y"
_TIMEOUT = 300
_REFUSED = Reply(message="Ceph's CLI refuses the line")
_FORMATS = ["", *(f" -f {name}" for name in ("json", "json-pretty", "yaml", "plain", "xml", "xml-pretty", "toml"))]
_ERRORS = "default missing wrapped twice partial format bug".split()
_LINES = {"plain": [
    *(f"drop {words}" for words in ("", "a", "a true", "a b", "a --force", "a --force false", "a --force=false", "a --group b",
                                    "a --force b", "a --other")),
    *(f"ls {words}" for words in ("", "p", "p json", "p json 3", "p 3", "p --limit 3", "p --limit x", "p -f json", "--limit")),
    *(f"note {words}" for words in ("a b", "a b c", "dry-run=yes", "dry_run=yes", "a=b")),
    *(f"move {words}" for words in ("fast 1 2", "slow 1", "fast x")),
    "refuse", "refuse now", "bug",
]}
# Ceph 16.2 has neither `object_format` nor `_end_positional_`.
if release.current() > 16:
    _LINES["formats"] = [
        *(f"rm {words}" for words in ("a", "a b", "a 7", "a 7 b", "a --group b", "a --end-positional 1")),
        *(f"add name{index}{option}" for index, option in enumerate(_FORMATS)), "add a json", "added",
        *(f"{command}{option}" for command in ("apply", "simple", "compatible", "text") for option in _FORMATS),
        *(f"{command} {kind}" for command in ("raise", "handled") for kind in _ERRORS),
        "bare", "empty", "constant", "error",
    ]


def find_differences(mgrp: Path) -> Iterator[str]:
    try:
        control, packaged = _run(None), _run(mgrp)
    except Failure as failure:
        yield f"the sample modules have not run: {failure}"
        return
    refused = sum(reply == _REFUSED for reply in control.values())
    failed = sum(reply.code != 0 for reply in control.values())
    log(f"sample modules: of {len(control)} lines, {refused} are refused and {failed} fail with ceph-mgr")
    if not refused or not failed or refused + failed == len(control):
        yield "the lines for the sample modules must include refused, failing and successful ones"
    for line, reply in control.items():
        if packaged[line] != reply:
            yield f"{line}: the replies differ\n    package   {packaged[line]}\n    ceph-mgr  {reply}"


def _run(mgrp: Optional[Path]) -> dict[str, Reply]:
    """Without `mgrp`, it runs ceph-mgr."""
    with MonitorCluster() as cluster:
        cluster.install_modules({name: (_SOURCES / f"{name}.py").read_text() for name in _LINES})
        cluster.create_key(_MANAGER, "mon 'allow profile mgr' osd 'allow *' mds 'allow *'")
        try:
            if mgrp:
                _start_with_packages(cluster, mgrp)
            else:
                for name in _LINES:
                    cluster.admin.send({"prefix": "mgr module enable", "module": name, "force": "--force"})
                cluster.daemons.start(_MANAGER)
            return dict(_send_lines(cluster))
        finally:
            cluster.daemons.close()
            processes.kill_modules()


def _start_with_packages(cluster: Cluster, mgrp: Path) -> None:
    copies, dotnet, program = (cluster.folder / name for name in ("copies", "dotnet", "ceph-mgr"))
    copies.mkdir()
    dotnet.mkdir()
    program.symlink_to(mgrp)
    for name in _LINES:
        shutil.move(cluster.folder / "modules" / name, copies)
    data = cluster.folder / _MANAGER
    arguments = ["-f", "-n", _MANAGER, "-c", str(cluster.conf), "-k", f"{data}/keyring", f"--mgr-data={data}"]
    cluster.daemons.start(_MANAGER, release.with_dotnet(dotnet, str(program), *arguments))
    wait_until_resolved(lambda: _find_unavailable(cluster))
    for name in _LINES:
        pack = release.with_dotnet(dotnet, str(mgrp), "module", "pack", name, "--version", "1.0.0", "--no-check")
        if (done := subprocess.run(pack, cwd=copies, capture_output=True, text=True, timeout=_TIMEOUT)).returncode:
            raise Failure(f"cannot pack {name}: {done.stdout}{done.stderr}")
        cluster.admin.send({"prefix": "module install", "target": "mgr", "grant": True}, (copies / f"{name}-1.0.0.mgrp").read_bytes())


def _find_unavailable(cluster: Cluster) -> Optional[str]:
    cluster.daemons.check()
    return None if cluster.admin.query("mgr stat")["available"] else "the manager is not available"


def _send_lines(cluster: Cluster) -> Iterator[tuple[str, Reply]]:
    connection = cluster.connect()

    def find_unknown() -> Optional[str]:
        descriptions = json.loads(cluster.admin.send({"prefix": "get_command_descriptions"})).values()
        unknown = [name for name in _LINES if not any(command["sig"][0] == name for command in descriptions)]
        return _find_unavailable(cluster) or (f"the monitor does not know the commands of {unknown}" if unknown else None)

    wait_until_resolved(find_unknown)
    admin = Admin(connection)
    for line in (f"{name} {words}".strip() for name, lines in _LINES.items() for words in lines):
        words, _, format_name = line.partition(" -f ")
        try:
            with contextlib.redirect_stderr(io.StringIO()):  # Ceph's parser prints the usage.
                arguments = {**admin.parse(words), **({"format": format_name} if format_name else {})}
        except Failure:
            yield line, _REFUSED
            continue
        arguments.pop("target", None)
        code, output, message = bounded(line, partial(connection.mgr_command, json.dumps(arguments), b""), _TIMEOUT)
        yield line, Reply(code, bytes(output), _without_frames(message))


def _without_frames(message: str) -> str:
    """A traceback has other files in each manager, so only its first line and the exception are compared."""
    lines = message.strip().splitlines()
    return f"{lines[0]} {lines[-1]}" if message.startswith("Traceback") else message
