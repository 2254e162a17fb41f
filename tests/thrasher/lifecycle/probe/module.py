"""The Python probe. See ../probes.py."""

import json
import os
import subprocess
import threading
import time
import uuid
from pathlib import Path
from typing import Any

from mgr_module import CLIWriteCommand, HandleCommandResult, MgrModule, MgrStandbyModule, Option
from mgrp import Job, JobStep, job, start_job

PROBE = json.loads(Path(__file__).with_name("probe.json").read_text())
NAME = PROBE["name"]
RUN = uuid.uuid4().hex
stopping = threading.Event()


def record(module: Any, event: str) -> None:
    with open(f"{PROBE['traces']}/{NAME}.{module.get_mgr_id()}.{RUN}", "a") as trace:
        trace.write(f"{time.time_ns() // 1_000_000} {event}\n")


class Module(MgrModule):
    MODULE_OPTIONS = [Option("option", default="0", runtime=True), Option("secret", default="0", runtime=True, secret=True)]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.state = {"version": PROBE["version"], "store": self.get_store("value"), "loaded": self.read_options(), **self.read_options()}

    def read_options(self) -> dict[str, Any]:
        return {name: self.get_module_option(name) for name in ("option", "secret")}

    def config_notify(self) -> None:
        self.state.update(self.read_options())

    @CLIWriteCommand(NAME)
    def command(self, action: str, value: str = "") -> HandleCommandResult:
        if action == "store":
            self.set_store("value", value)
            self.state["store"] = value
        elif action == "job":
            start_job("count", key=value, state=1)
        return HandleCommandResult(stdout=json.dumps(self.state))

    @job()
    def count(self, job: Job) -> JobStep:
        record(self, f"step {job.key} {job.state}")
        return JobStep.done() if job.state == PROBE["steps"] else JobStep.next(state=job.state + 1, after_s=1)

    def serve(self) -> None:
        if PROBE["broken"]:
            raise RuntimeError("this version is broken")
        if "MGRP_SANDBOX" not in os.environ:
            # The host must also end the processes that a run has started.
            subprocess.Popen(["sleep", "3600"], start_new_session=True)
        self.state["started"] = time.time() * 1000
        while not stopping.is_set():
            record(self, "sending")
            if self.mon_command(PROBE["change"])[0] == 0:
                record(self, "changed")
            stopping.wait(PROBE["interval_ms"] / 1000)

    def shutdown(self) -> None:
        if "started" in self.state:
            record(self, "stopping")
        stopping.set()


class StandbyModule(MgrStandbyModule):
    def serve(self) -> None:
        record(self, "standby")
        stopping.wait()
        record(self, "stopping")

    def shutdown(self) -> None:
        stopping.set()
