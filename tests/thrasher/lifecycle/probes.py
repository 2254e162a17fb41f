"""The model of a probe module.

A probe reads its store, an option and a secret while it loads, and keeps them in memory. Its one command changes the store or starts a
job, and returns that memory. Its `serve` changes the cluster periodically. Each run writes what it does to a file for traces.py.
"""

import itertools
import json
import time
from pathlib import Path
from typing import Any, Iterator

from ..admin import Refused
from . import packages
from .commands import until_accepted
from .hosts import Hosts
from .model import Setting, Subject

NAMES = [f"{language}_{standby}" for language in packages.ENTRIES for standby in ("cold", "warm", "serve")]
_JOB_STEPS = 4


class Probe(Subject):
    def __init__(self, name: str, hosts: Hosts, traces: Path) -> None:
        super().__init__(name)
        self._hosts = hosts
        self._traces = traces
        self._language, self._standby = name.split("_")
        self._code = packages.code_of(self._language, hosts.mgrp)
        self.runs_on_standby = self._standby != "cold"
        self._new_versions = (f"1.0.{number}" for number in itertools.count())
        self._broken_versions: set[str] = set()
        self._version = Setting("version", (), lambda _: None, lambda: self._state()["version"], is_delayed=True)
        self._job_keys = map(str, itertools.count())
        self._job = ""
        self._jobs_done = 0
        self._round_began = float("inf")
        self._options_before: dict[str, str] = {}

    def install(self) -> None:
        hosts = self._hosts
        self._version.allowed = [next(self._new_versions)]
        package = self._package(self._version.allowed[0])
        until_accepted(lambda: hosts.run("module install", package, grant=True))
        self.settings = [
            self._counter("store", lambda value: hosts.run(self.name, action="store", value=value)),
            self._counter("option", lambda value: hosts.set_option(self.name, "option", value)),
            self._counter("secret", lambda value: hosts.run("module secret set", value.encode(), module=self.name, option="secret")),
        ]

    def upgrade(self) -> None:
        version = next(self._new_versions)
        self._change_version(version, "module upgrade", data=self._package(version), watch_seconds=0, grant=True)

    def roll_back(self) -> None:
        installed = until_accepted(self._installed)
        if not installed["previous_version"]:
            raise Refused("there is no previous version")
        self._change_version(installed["previous_version"], "module rollback", **{"from": installed["version"]})

    def upgrade_to_broken(self) -> None:
        """The host must restore the current version, even if this command is interrupted."""
        version = next(self._new_versions)
        self._broken_versions.add(version)
        until_accepted(self._installed)
        try:
            self._hosts.run("module upgrade", self._package(version), module=self.name, watch_seconds=60, grant=True)
        except Refused as refusal:
            if "failed after the upgrade" not in str(refusal):
                raise

    def start_work(self) -> None:
        self._job = self._job or until_accepted(self._start_job)
        self._options_before = {setting.name: setting.allowed[0] for setting in self.settings}
        self._round_began = time.time() * 1000

    def find_problems(self) -> Iterator[str]:
        state = until_accepted(self._state)
        if state["started"] > self._round_began:
            for name, value in state["loaded"].items():
                if int(value) < int(self._options_before[name]):
                    yield f"a new run loaded {name} {value}, but {self._options_before[name]} was acknowledged before the transition"
        self._round_began = float("inf")
        yield from self._version.find_problems()
        yield from super().find_problems()

    def check_work(self) -> Iterator[str]:
        if not self._job:
            return
        jobs = until_accepted(lambda: self._hosts.query("module job ls", module=self.name))
        job = next((job for job in jobs if job["key"] == self._job), {"finished": True, "status": "missing"})
        if not job["finished"]:
            return
        if job["status"] == "done":
            self._jobs_done += 1
        else:
            yield f"{self.unfinished_work()} is {job['status']}"
        self._job = ""

    def unfinished_work(self) -> str:
        return self._job and f"the job count/{self._job}"

    def statistics(self) -> dict[str, float]:
        return {**super().statistics(), "jobs done": self._jobs_done}

    def _counter(self, name: str, write: Any) -> Setting:
        return Setting(name, map(str, itertools.count(1)), write, lambda: self._state().get(name), is_delayed=name != "store")

    def _state(self) -> Any:
        state = self._hosts.query(self.name, action="show")
        if not state.get("started"):
            raise Refused(f"{self.name} {state['version']} has not started to serve")
        return state

    def _installed(self) -> Any:
        package = self._hosts.query("module info", module=self.name)["package"]
        if not package:
            raise Refused(f"{self.name} has no package")
        return package

    def _change_version(self, version: str, prefix: str, **arguments: Any) -> None:
        until_accepted(self._installed)
        self._version.allowed.append(version)
        self._hosts.run(prefix, module=self.name, **arguments)
        self._version.allowed = [version]

    def _start_job(self) -> str:
        key = next(self._job_keys)
        self._hosts.run(self.name, action="job", value=key)
        return key

    def _package(self, version: str) -> bytes:
        entry = packages.ENTRIES[self._language]
        manifest: dict[str, Any] = {
            "name": self.name,
            "version": version,
            "description": "A probe of the thrasher.",
            "language": self._language,
            "entry": entry,
            "standby": self._standby,
            "capabilities": {"store": ["value"], "commands": ["config-key set"]},
        }
        # Sandboxed and unconfined runs are started in different ways.
        if self._standby != "cold":
            manifest["sandbox"] = {"files": {"write": [str(self._traces)]}}
        parameters = {
            "name": self.name,
            "version": version,
            "broken": version in self._broken_versions,
            "traces": str(self._traces),
            "steps": _JOB_STEPS,
            "interval_ms": 2000,
            "change": {"prefix": "config-key set", "key": f"thrasher/{self.name}", "val": version},
        }
        files = {entry: self._code, "probe.json": json.dumps(parameters).encode()}
        return packages.pack(manifest, files)
