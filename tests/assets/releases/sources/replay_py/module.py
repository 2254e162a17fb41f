"""Uses the main parts of the Python SDK. replay_js and replay_cs have the same commands and routes."""
import errno
import json
from typing import Annotated, Any, List, Optional

import mgrp
from mgr_module import CLIReadCommand, CLIWriteCommand, HandleCommandResult, MgrModule, NotifyType, Option
from mgrp import Column, Counter, Field, Finding, Findings, Job, JobStep, Request, Response, Table, route
from object_format import ErrorResponse


class Module(MgrModule):
    MODULE_OPTIONS = [
        Option("interval", type="secs", default=30, runtime=True),
        Option("limit", type="size", default=1024, runtime=True),
        Option("token", secret=True),
    ]
    NOTIFY_TYPES = [NotifyType.osd_map]

    runs = Counter("runs_total", "Runs of the schedule", labels=["kind"])
    has_seen_noout = False

    def notify(self, notify_type: NotifyType, notify_id: str) -> None:
        self.has_seen_noout = "noout" in self.get("osd_map")["flags"]

    @CLIWriteCommand("replay_py save")
    def save(self) -> HandleCommandResult:
        self.set_store("text", "plain text")
        self.set_store("policy", json.dumps({"days": 30, "pools": ["rbd"]}))
        mgrp.start_job("count", key="a", title="Counting", state={"left": 2})
        return HandleCommandResult()

    @CLIWriteCommand("replay_py report")
    def report(self) -> HandleCommandResult:
        self.set_store("reported", "yes")
        return HandleCommandResult(stdout="the report\n")

    @CLIReadCommand("guard status")
    def guard_status(self) -> HandleCommandResult:
        return HandleCommandResult(stdout="on guard\n")

    @CLIReadCommand("replay_py echo")
    def echo(self, count: int, words: List[str], loud: bool = False) -> HandleCommandResult:
        return HandleCommandResult(stdout=json.dumps([count, words, loud]) + "\n")

    @CLIReadCommand("replay_py caller")
    def show_caller(self) -> HandleCommandResult:
        return HandleCommandResult(stdout=mgrp.command_caller() + "\n")

    @CLIReadCommand("replay_py fail")
    def fail(self) -> HandleCommandResult:
        return HandleCommandResult(-errno.ENOENT, "", "no such tape")

    @CLIReadCommand("replay_py table")
    def table(self) -> Table:
        columns = ["pool", Column("used", "bytes"), Column("age", "duration")]
        return Table(columns, [["rbd", 1536, 90], ["new", None, None]])

    @CLIReadCommand("replay_py findings")
    def findings(self, fail_on: Optional[str] = None) -> Findings:
        finding = Finding("warning", "has no quota", title="Quotas", subject="rbd", fix="ceph df")
        return Findings([finding], fail_on=fail_on)

    @mgrp.every("52w")
    def yearly(self) -> None:
        self.runs.labels(kind="manual").inc()
        self.cluster_log("cluster", self.ClusterLogPrio.INFO, "the schedule ran")
        self.set_health_checks({"REPLAY_PY": {"severity": "warning", "summary": "it ran", "detail": ["once"]}})

    @mgrp.job()
    def count(self, job: Job) -> JobStep:
        if job.state["left"] == 2:
            return JobStep.blocked("halfway", state={"left": 1}, after_s=3600)
        return JobStep.done(f"resumed with {job.state['left']}")

    def describe(self, count: int) -> Any:
        return {"twice": 2 * count}

    @route("GET", "/stored")
    def get_stored(self, request: Request) -> Any:
        return [self.get_store("text"), json.loads(self.get_store("policy")), self.get_store("absent")]

    @route("GET", "/options")
    def get_options(self, request: Request) -> Any:
        return [self.get_module_option(name) for name in ("interval", "limit", "token")]

    @route("GET", "/notified")
    def get_notified(self, request: Request) -> Response:
        return Response(status=200 if self.has_seen_noout else 404, json=self.has_seen_noout)

    @route("GET", "/osds/{id}")
    def get_osd(self, request: Request) -> Any:
        osd = request.params["id"]
        model = mgrp.placement_model()
        return {
            "up": self.get("osd_map")["osds"][int(osd)]["up"],
            "store": self.get_metadata("osd", osd)["osd_objectstore"],
            "host": model.osds[int(osd)].location["host"],
            "verdict": model.preview("osd down 0 1 2").verdict,
        }

    @route("GET", "/counters")
    def get_has_counters(self, request: Request) -> Any:
        return "osd.0" in self.get_all_perf_counters()

    @route("GET", "/result")
    def get_result(self, request: Request) -> HandleCommandResult:
        return self.fail()

    @route("POST", "/bytes")
    def echo_bytes(self, request: Request) -> Any:
        return request.body.hex()

    @route("POST", "/remote")
    def call_next(self, request: Request) -> Any:
        return self.remote("replay_js", "describe", request.json())

    @route("POST", "/tapes")
    def add_tape(self, request: Request) -> Response:
        return Response(status=201, json=[request.caller, request.json()])

    @route("POST", "/loans/{count}", perm="admin")
    def lend(self, count: Annotated[int, Field(minimum=1)]) -> int:
        def add(store: mgrp.Transaction) -> int:
            lent = int(store.get_store("lent") or 0) + count
            store.set_store("lent", str(lent))
            if lent > 5:
                raise ErrorResponse("too few tapes", -errno.EBUSY)
            return lent

        return mgrp.transaction(add)

    @route("POST", "/send")
    def send(self, request: Request) -> Response:
        code = self.mon_command(request.json())[0]
        return Response(status=400 if code else 200, json=code)

    @route("POST", "/line")
    def send_line(self, request: Request) -> Any:
        return mgrp.send_line(request.json()).retval
