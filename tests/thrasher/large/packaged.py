"""Packs each of Ceph's modules, installs the packages, and compares their replies with those of the modules in Ceph's directory."""

import argparse
import hashlib
import os
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any, Optional

from .. import program, release
from ..lifecycle import processes
from ..lifecycle.runner import log
from ..waiting import Failure, poll
from . import callers, cases, differences, ported, servers, steps, verdict
from .comparison import Accepted
from .dashboard import Dashboard
from .manager import MODULES, TIMEOUT, Manager
from .results import Reply, Results, Wrong
from .session import Session
from .site import INSTALLED, Site, Size

_SIZE = Size(osds=24, pgs=512, callers=4)
_ORIGINALS, _PACKAGES = "originals", "packages"
_MAX_STORED_BYTES = 8 << 20
_AT_ONCE = 3
# The modules whose installation must be refused on the tests' hosts, each with the reason.
_REFUSED = {"influx": "influxdb python module not found"}
_ALL = sorted({*MODULES, *(file.parent.name for file in INSTALLED.glob("*/module.py"))})
# commands.txt has no cases for these modules in one of the releases, or in both. Those without a read command are only started.
_PROBES = {
    "mirroring": "fs snapshot mirror daemon status",
    "selftest": "mgr self-test config get testkey",
    "smb": "smb cluster ls",
    "snap_schedule": "fs snap-schedule status /",
    "stats": "fs perf stats 0 1",
    "telegraf": "telegraf config-show",
    "zabbix": "zabbix config-show",
}
_ACCEPTED = [
    Accepted("scrape prometheus", r"^ceph_cluster_osd_blocklist_count (.+)", "It counts the clients that the replaced runs had opened."),
    Accepted("dashboard GET", r"\.active_clients\[dashboard\]", "The dashboard has just connected. `insights` compares the list later."),
    Accepted("orch ", r'File "\S+/(modules|mgr\.y/packages/\w+)/orchestrator/', "A traceback names the module's directory."),
    Accepted("insights|restful GET /osd|dashboard GET", r"\.(?:down_at|down_stamp|up_from|last_failure_osd_epoch) = (.+)",
             "A simulated OSD boots again at the start if another process has its port."),
    Accepted("insights|dashboard GET", r"\.feature_map\.client\[#\d+\]\.num = (\d+)",
             "The module `volumes` opens connections on demand, and closes idle ones."),
    *differences.between_runs(real_osd=_SIZE.osds),  # They come last, because the first entry that matches a line decides.
]


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="packaged-modules", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="the Ceph release (default: 16)")
    parser.add_argument("--save", type=Path, metavar="DIR", help="store the replies in DIR, and reuse those that are there")
    parser.add_argument("--only-samples", action="store_true", help="only compare the sample modules with ceph-mgr")
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    return arguments


def _pack(site: Site, mgrp: Path, name: str) -> Path:
    """As in the manual, the copy is not next to Ceph's mgr_module.py."""
    copies = site.folder / "copies"
    shutil.copytree(site.folder / "modules" / name, copies / name)
    command = release.with_dotnet(site.folder / "dotnet", str(mgrp), "module", "pack", name, "--version", "1.0.0",
                                  "--python", "/usr/bin/python3")
    done = subprocess.run(command, cwd=copies, capture_output=True, text=True, timeout=TIMEOUT)
    if done.returncode:
        raise Failure(f"cannot pack {name}: {done.stdout}{done.stderr}")
    return copies / f"{name}-1.0.0.mgrp"


def _install(manager: Manager, mgrp: Path, name: str) -> None:
    package = _pack(manager.site, mgrp, name)
    content = package.read_bytes()
    command: dict[str, Any] = {"prefix": "module install", "target": "mgr", "grant": True, "no_enable": name not in MODULES}
    if len(content) > _MAX_STORED_BYTES:
        command.update(url=package.as_uri(), sha256=hashlib.sha256(content).hexdigest())
    manager.admin.send(command, b"" if "url" in command else content)


def _try_install(manager: Manager, mgrp: Path, name: str) -> Optional[str]:
    """Returns the problem, so that one run finds those of all modules."""
    try:
        _install(manager, mgrp, name)
    except Failure as failure:
        return None if name in _REFUSED and _REFUSED[name] in str(failure) else f"{name}: {failure}"
    return f"{name} can be installed, so remove it from _REFUSED" if name in _REFUSED else None


def _reload(manager: Manager, name: str) -> None:
    """An installation also replaces the module's run, which adds entries to the blocklist."""
    if name in MODULES:
        manager.admin.send({"prefix": "module reload", "target": "mgr", "module": name})


def _describe(session: Session, name: str, version: str) -> Reply:
    """Enables the module, and returns its state and declarations."""
    session.site.admin.send({"prefix": "mgr module enable", "module": name, "force": "--force"})

    def find_settled() -> Any:
        info = session.query(f"module info {name}")
        return info if info["state"] in ("running", "unsupported", "failed") else None

    if not (info := poll(find_settled, timeout=120, interval=0.5)):
        raise Wrong("the module has not started after 120 s")
    if info["version"] != version or info["state"] == "failed":
        raise Wrong(f"the version '{info['version']}' is {info['state']}: {info['reason']}")
    if info["state"] != "running":
        log(f"  {name} is {info['state']}: {info['reason']}")
    return Reply.of({key: info[key] for key in ("state", "commands", "options")})


def _probe(session: Session, command: str) -> Reply:
    """Sends it to the manager, because the monitors learn the commands of a module only some time after it is enabled."""
    return session.send(session.request(command, target="mgr"))


def _run_steps(session: Session, version: str) -> None:
    step = session.step
    step("scrape prometheus", partial(servers.scrape, session))
    if "dashboard" in MODULES:
        Dashboard(session).run_steps()
    step("all callers post a crash", partial(callers.post_crashes, session))
    step("the health counts all crashes", partial(callers.await_crash_count, session))
    if "restful" in MODULES:
        servers.Restful(session).read_pages()

    declared = (command["cmd"] for name in MODULES for command in session.query(f"module info {name}")["commands"])
    prefixes = tuple(command.split(" name=")[0].strip() for command in declared)
    values = steps.prepare_cases(session)
    for case in cases.read_cases(release.current()):
        if case.command.startswith(prefixes):
            step(case.name, partial(steps.run_case, session, case, values))
    step("telemetry has sent its report", partial(steps.check_telemetry, session))
    step("no module has failed", partial(steps.check_modules, session))

    session.manager.set_option("mgr/telegraf/address", f"unixgram://{session.site.folder}/telegraf.sock")
    for name in sorted({*_ALL} - _REFUSED.keys()):
        step(f"{name} runs", partial(_describe, session, name, version))
        if name in _PROBES and name not in MODULES:
            step(_PROBES[name], partial(_probe, session, _PROBES[name]))


def _run(kind: str, mgrp: Path) -> Results:
    log(f"{kind}: starting a cluster")
    results = Results(kind)
    site = Site(mgrp, _SIZE)
    try:
        with site, Manager(site, mgrp, others=_ALL) as manager:
            manager.await_ready()
            with ThreadPoolExecutor(_AT_ONCE) as pool:
                replace = partial(_try_install, manager, mgrp) if kind == _PACKAGES else partial(_reload, manager)
                if problems := "\n".join(filter(None, pool.map(replace, _ALL))):
                    results.failed["install the packages"] = problems
            manager.await_ready()
            log(f"{kind}: the modules are ready")
            _run_steps(Session(manager, results), "1.0.0" if kind == _PACKAGES else "")
    except Failure as failure:
        results.aborted = str(failure)
    log(f"{kind}: {len(results.completed)} steps completed, {len(results.failed)} failed")
    return results


def _run_or_load(kind: str, arguments: argparse.Namespace) -> Results:
    if arguments.save and (file := arguments.save / f"{kind}.json").exists():
        return Results.load(file)
    results = _run(kind, arguments.mgrp)
    if arguments.save and not results.aborted:
        arguments.save.mkdir(parents=True, exist_ok=True)
        results.save(arguments.save)
    return results


def _compare_with_originals(arguments: argparse.Namespace) -> list[str]:
    packages = _run_or_load(_PACKAGES, arguments)
    problems = list(verdict.find_failures(packages, {}))
    if not packages.aborted:
        originals = _run_or_load(_ORIGINALS, arguments)
        problems += verdict.find_failures(originals, {})
        problems += verdict.find_differences(packages, originals, _ACCEPTED)
    return problems


def main() -> int:
    arguments = _parse_arguments()
    release.enter(arguments.release)
    processes.adopt_orphans()
    os.umask(0o022)
    problems = list(ported.find_differences(arguments.mgrp))
    if not arguments.only_samples:
        problems += _compare_with_originals(arguments)
    for problem in problems:
        log(f"FAILED: {problem}")
    if not problems:
        log("passed")
    return 1 if problems else 0


if __name__ == "__main__":
    program.run_and_exit(main)
