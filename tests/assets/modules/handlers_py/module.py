"""Every kind of handler does what the store's key "case" names. See HandlerContractTests."""

import errno
import time
from typing import Any

from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule
from mgrp import Column, Finding, Findings, Job, JobStep, Request, Table, Tables, cron, job, route, start_job
from object_format import ErrorResponse, Responder


def prices(total: bool) -> Table:
    column = Column("price", "number", decimals=2, total=True) if total else Column("price", "number")
    return Table(["name", column], [["a", 12.5], ["b", 2.675]], title="Prices" if total else "")


RESULTS = {
    "text": (0, "hello", ""),
    "nothing": (0, "", ""),
    "reply": (0, "hello", "a note"),
    "error": (-errno.ENOENT, "", "no such tenant"),
    "object": {"up": True},
    "table": prices(False),
    "total": prices(True),
    "tables": Tables({"plain": prices(False), "summed": prices(True)}),
    "invalid": Table([Column("price", "number", total=True)]),
    "findings": Findings([Finding("info", "is old", subject="osd.1")]),
}


class Module(MgrModule):
    NOTIFY_TYPES = ["osd_map"]

    stepped: set[str] = set()

    def act(self) -> Any:
        case = self.get_store("case", "")
        if case == "throw":
            raise RuntimeError("it broke")
        if case == "refuse":
            raise ErrorResponse("no such tenant", -errno.ENOENT)
        while self.get_store("case") == "hang":
            time.sleep(0.01)
        return RESULTS.get(case, RESULTS["text"])

    @CLIReadCommand("case")
    def case(self) -> Any:
        """Show the case"""
        return 0, self.get_store("case", ""), ""

    @CLIReadCommand("act")
    def command(self, *, format: str = "") -> Any:
        """Act as a command"""
        return Responder()(self.act)(format=format) if self.get_store("case") == "object" else self.act()

    @route("GET", "/act")
    def get_act(self) -> Any:
        return self.act()

    @route("POST", "/echo")
    def echo(self, request: Request) -> str:
        return request.text

    @cron("0 0 29 2 *", timeout_s=4321)
    def tick(self) -> None:
        self.act()

    @CLIWriteCommand("begin")
    def begin(self, key: str) -> Any:
        """Start the job"""
        start_job("walk", key=key)
        return 0, "", ""

    @job()
    def walk(self, job: Job) -> JobStep:
        if job.key == "error":
            return JobStep.blocked("no such tenant")
        if job.key not in self.stepped:  # A retry must not count as a failure of a later case.
            self.stepped.add(job.key)
            self.act()
        return JobStep.done("hello")

    def ask(self) -> str:
        self.act()
        return "hello"

    def notify(self, notify_type: Any, notify_id: Any) -> None:
        self.act()

    def config_notify(self) -> None:
        self.act()
