"""Stages one incident, and runs `diagnose` once."""

import json
import subprocess
import time
from concurrent.futures import wait
from functools import partial
from pathlib import Path
from typing import Any, Optional

from .. import release
from ..waiting import in_background, wait_until_resolved
from .clients import find_blocked
from .plan import Plan
from .score import Case
from .site import Site

# The time between the first symptom and the diagnosis. It exceeds mon_pg_stuck_threshold.
_AGE_SECONDS = 6
_MONITOR_EVIDENCE = ("health detail", "log last 300 debug cluster", "log last 50 info audit", "osd dump", "fs dump", "mgr dump",
                     "quorum_status", "time-sync-status")
_MANAGER_EVIDENCE = ("crash ls", "pg dump")


class Trials:
    def __init__(self, site: Site, mgrp: Path, module: Optional[Path]) -> None:
        self._site = site
        key = ["--id", "reader", "-k", str(site.reader_keyring)]
        self._command = [str(mgrp), "run", *(["--module", str(module)] if module else []), "-c", str(self._write_conf()), *key]
        self._names = dict(site.machines.hosts)
        for monitor in site.admin.query("mon dump")["mons"]:
            self._names.update({address["addr"]: [f"mon.{monitor['name']}"] for address in monitor["public_addrs"]["addrvec"]})

    def run(self, plan: Plan) -> Case:
        """Leaves the faults in place."""
        for noise, place in plan.noises:
            noise(self._site, place)
        causes = {fault.name: fault.inject(self._site, place) for fault, place in plan.faults}
        wait_until_resolved(lambda: ", ".join(f"{name} has no symptom" for name, cause in causes.items() if not cause.has_symptom()), 60)
        probes = self._site.clients.probe()
        time.sleep(_AGE_SECONDS)
        self._site.daemons.check()
        start = time.monotonic()
        diagnosis = self._diagnose()
        return {
            "release": release.current(),
            "noise": [noise.__name__ for noise, _ in plan.noises],
            "causes": [
                {"fault": name, "ids": cause.ids.split(), "culprits": cause.culprits, "aliases": cause.aliases, "change": cause.change}
                for name, cause in causes.items()
            ],
            "names": self._names,
            "blocked": find_blocked(probes),
            "seconds": round(time.monotonic() - start, 1),
            "diagnosis": diagnosis,
        }

    def save_evidence(self, folder: Path) -> None:
        """Saves the output of commands that a read-only key may run, as far as the cluster responds."""
        admin = self._site.admin
        calls = {command: partial(admin.query, command) for command in _MONITOR_EVIDENCE}
        for command in _MANAGER_EVIDENCE:
            calls[command] = partial(lambda prefix: json.loads(admin.send({"prefix": prefix, "format": "json", "target": "mgr"})), command)
        replies = {command: in_background(call) for command, call in calls.items()}
        wait(replies.values(), 2)
        for command, reply in replies.items():
            if reply.done() and not reply.exception():
                (folder / f"{command.replace(' ', '-')}.json").write_text(json.dumps(reply.result(), indent=1))

    def _write_conf(self) -> Path:
        """As on a workstation, it has neither the daemons' options nor their admin sockets."""
        lines = self._site.cluster.conf.read_text().splitlines(keepends=True)
        conf = self._site.reader_keyring.with_name("ceph.conf")
        settings = "".join(line for line in lines if line.startswith(("fsid", "mon_host")))
        conf.write_text(f"[global]\n{settings}run_dir = {conf.parent}\n")
        return conf

    def _diagnose(self) -> Any:
        try:
            run = subprocess.run(release.on_host(*self._command, "diagnose", "-f", "json"), capture_output=True, text=True, timeout=180)
            return json.loads(run.stdout)
        except subprocess.TimeoutExpired:
            error = "timed out"
        except json.JSONDecodeError:
            error = run.stderr.strip()
        return {"findings": [], "unexplained": [], "error": error}
