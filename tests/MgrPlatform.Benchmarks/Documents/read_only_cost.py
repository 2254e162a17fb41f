#!/usr/bin/env python3
"""Compares the CPU time of a module that only reads osd_map, with 2,000 OSDs, between two builds of mgrp.

Usage: read_only_cost.py NEW_SDK_DIRECTORY OLD_SDK_DIRECTORY [python|node|jint]...

This script plays the host. The two runners take turns, so that both see the same load of the machine.
"""

from __future__ import annotations

import contextlib
import json
import os
import socket
import statistics
import subprocess
import sys
import tarfile
import tempfile
import time
from pathlib import Path
from typing import Any

OSDS = 2000
TURNS = 7
# How the map has changed before each read, and the number of reads in a turn.
CASES = {"unchanged": 100, "one OSD": 100, "whole file": 4}
SNAPSHOT = Path(__file__).parents[2] / "assets/snapshots/format-1.snapshot"

PYTHON = """
from mgr_module import CLIReadCommand, MgrModule
class Module(MgrModule):
    @CLIReadCommand("count")
    def count(self):
        return 0, str(sum(1 for osd in self.get("osd_map")["osds"] if osd["up"] and osd["weight"] > 0)), ""
"""
SCRIPT = """
import { defineModule } from 'mgrp';
const handler = async (args, mgr) => `${(await mgr.get('osd_map')).osds.filter((osd) => osd.up && osd.weight > 0).length}`;
export default defineModule({ commands: { count: { desc: 'Count', perm: 'r', handler } } });
"""


def create_map() -> dict[str, Any]:
    with tarfile.open(SNAPSHOT) as snapshot:
        file = snapshot.extractfile("documents/osd_map.json")
        assert file is not None
        small = json.load(file)
    return {**small, **{name: [dict(small[name][0], osd=number) for number in range(OSDS)] for name in ("osds", "osd_xinfo")}}


class Runner:
    def __init__(self, runtime: str, sdk: str, folder: str, stack: contextlib.ExitStack):
        self._folder = folder
        self._version = 1
        self._osd = create_map()["osds"][0]
        line = {"python": [sys.executable, f"{sdk}/python/mgrp_runner.py"], "node": ["node", f"{sdk}/javascript/runner.mjs"],
                "jint": [f"{sdk}/jint/mgrp-js", f"{sdk}/javascript"]}[runtime]
        with socket.socket(socket.AF_UNIX) as listener, tempfile.TemporaryDirectory() as own:
            listener.bind(own + "/socket")
            listener.listen()
            listener.settimeout(60)
            variables = {"MGRP_SOCKET": own + "/socket", "MGRP_TOKEN": "token", "MGRP_MODULE": "reader", "MGRP_PATH": folder}
            self._process = stack.enter_context(subprocess.Popen(line, env={**os.environ, **variables}))
            stack.callback(self._process.kill)
            connection = stack.enter_context(listener.accept()[0])
        connection.settimeout(120)
        self._stream = connection.makefile("rw")
        self._send(id=json.loads(self._stream.readline())["id"], result={"protocol": 1})
        self.call("initialize", {"module": "reader", "path": folder, "options": {}, "store": {}, "documents": "shared"})
        self.call("start", {})

    def call(self, method: str, params: dict[str, Any], case: str = "") -> Any:
        self._send(id=1, method=method, params=params)
        while "method" in (message := json.loads(self._stream.readline())):
            if message["method"] == "get":
                self._send(id=message["id"], result=self._get(case if "have" in message["params"] else "whole file"))
        return message["result"]

    def measure(self, case: str, reads: int) -> int:
        before = self._read_cpu_time()
        for _ in range(reads):
            result = self.call("command", {"cmd": {"prefix": "count"}}, case)
            assert result["stdout"] == str(OSDS), result
        return self._read_cpu_time() - before

    def _get(self, case: str) -> dict[str, Any]:
        if case == "unchanged":
            return {"version": self._version, "unchanged": True}
        self._version += 1
        if case == "one OSD":
            return {"version": self._version, "changes": {"set": {"epoch": self._version}, "items": {"osds": [[0, self._osd]]}}}
        path = self._folder + "/osd_map.json"
        return {"version": self._version, "path": path, "size": os.path.getsize(path)}

    def _send(self, **message: Any) -> None:
        print(json.dumps({"jsonrpc": "2.0", **message}), file=self._stream, flush=True)

    def _read_cpu_time(self) -> int:
        """In nanoseconds. The number is Linux's CPU clock of another process."""
        return time.clock_gettime_ns(~self._process.pid << 3 | 2)


def main() -> None:
    for runtime in sys.argv[3:] or ["python", "node", "jint"]:
        with contextlib.ExitStack() as stack:
            folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
            name, code = ("module.py", PYTHON) if runtime == "python" else ("index.mjs", SCRIPT)
            (folder / name).write_text(code)
            (folder / "osd_map.json").write_text(json.dumps(create_map()))
            runners = [Runner(runtime, os.path.abspath(sdk), str(folder), stack) for sdk in sys.argv[1:3]]
            for case, reads in CASES.items():
                turns = [[runner.measure(case, reads) for runner in runners] for _ in range(TURNS + 1)][1:]
                new, old = (statistics.median(times) / reads / 1e6 for times in zip(*turns))
                ratio = statistics.median(first / second for first, second in turns)
                print(f"{runtime:7} {case:11} {new:7.2f} ms against {old:7.2f} ms per read: {ratio:.2f}", flush=True)


if __name__ == "__main__":
    main()
