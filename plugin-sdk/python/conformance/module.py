"""The module that the conformance transcripts run against. The other SDKs' conformance modules are ports of it."""

import io
import json
import threading
from typing import Annotated, Any, BinaryIO, Iterator, List, Optional, Union

from mgr_module import CLICommand, CLIReadCommand, HandleCommandResult, MgrModule, NotifyType, Option, OSDMap
import mgrp
from mgrp import Column, Counter, Gauge, Histogram, Request, Response, ScheduleRun, Table, call_route, cron, every, route
from mgrp import Argument, Job, JobStep, get_job, job, list_jobs, now, start_job

from .placement_report import placement_report

NONE = "(none)"


class Module(MgrModule):
    MODULE_OPTIONS = [
        Option("interval", type="int", default=5, desc="A whole number", min=1, max=60),
        Option("ratio", type="float", default=0.5, desc="A number"),
        Option("enabled", type="bool", default=True, desc="Yes or no"),
        Option("place", type="str", default="world", desc="A text"),
        Option("token", type="str", default="", desc="A secret", secret=True),
    ]
    NOTIFY_TYPES = [NotifyType.osd_map, NotifyType.clog]

    events = Counter("events_total", "Events by kind", labels=["kind"])
    level = Gauge("level", "A level", unit="ratio")
    waits = Histogram("wait_seconds", "Waits", buckets=[0.1, 1], unit="seconds")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._seen: List[str] = []
        self._told = threading.Event()
        self._fault = False

    @CLIReadCommand("conformance echo")
    def echo(self, text: str) -> HandleCommandResult:
        """Answer with the text"""
        return HandleCommandResult(0, text, "")

    @CLIReadCommand("conformance add")
    def add_numbers(self, a: int, b: Annotated[int, Argument("The second number", example="5")] = 100) -> HandleCommandResult:
        """Answer with the sum; b is 100 when it is not given"""
        return HandleCommandResult(0, str(a + b), "")

    @CLIReadCommand("conformance fail")
    def fail_with(self, errno: int, message: str) -> HandleCommandResult:
        """Fail with the errno and the message"""
        return HandleCommandResult(-errno, "", message)

    @CLIReadCommand("conformance throw")
    def throw(self) -> HandleCommandResult:
        """Throw an exception"""
        raise ValueError("boom")

    @CLIReadCommand("conformance wrong")
    def wrong(self) -> Any:
        """Return what is no result"""
        return ("zero", 5)

    @CLIReadCommand("conformance large")
    def large(self, bytes: int) -> HandleCommandResult:
        """Answer with that many bytes"""
        return HandleCommandResult(0, "x" * bytes, "")

    @CLIReadCommand("conformance input")
    def input(self, inbuf: Optional[Union[str, bytes]] = None) -> HandleCommandResult:
        """Answer with the input in hexadecimal"""
        data = inbuf.encode() if isinstance(inbuf, str) else inbuf or b""
        return HandleCommandResult(0, data.hex(), "")

    @CLIReadCommand("conformance option")
    def option(self, name: str) -> HandleCommandResult:
        """Answer with the typed value of an option"""
        return HandleCommandResult(0, json.dumps(self.get_module_option(name)), "")

    @CLIReadCommand("conformance stored")
    def stored(self, key: str) -> HandleCommandResult:
        """Answer with a stored value"""
        return HandleCommandResult(0, self.get_store(key, NONE) or "", "")

    @CLICommand("conformance store", perm="rw")
    def store(self, key: str, value: Optional[str] = None) -> HandleCommandResult:
        """Store a value, or remove it, and answer with what is stored then"""
        self.set_store(key, value)
        return self.stored(key)

    @CLICommand("conformance move", perm="rw")
    def move(self, source: str, target: str) -> HandleCommandResult:
        """Rename a key in a transaction, and list the keys inside it and after it"""
        def rename(store: mgrp.Transaction) -> List[str]:
            value = store.get_store(source)
            if target != source:
                store.set_store(source, None)
                if value is None:
                    raise KeyError("there is no key " + source)
                store.set_store(target, value)
            return list(store.get_store_prefix("k"))

        inside = mgrp.transaction(rename)
        return HandleCommandResult(0, "%s; %s" % (",".join(inside), ",".join(self.get_store_prefix("k"))), "")

    @CLICommand("conformance nest", perm="rw")
    def nest(self) -> None:
        """Begin a transaction inside another"""
        mgrp.transaction(lambda outer: mgrp.transaction(lambda inner: inner.set_store("key", "nested")))

    @CLIReadCommand("conformance get")
    def document(self, name: str) -> HandleCommandResult:
        """Answer with a document"""
        return HandleCommandResult(0, json.dumps(self.get(name)), "")

    @CLIReadCommand("conformance remote")
    def call_remote(self, module: str, method: str, argument: str) -> HandleCommandResult:
        """Call a method of another module with one argument"""
        return HandleCommandResult(0, json.dumps(self.remote(module, method, argument)), "")

    @CLIReadCommand("conformance send")
    def send(self, word: str) -> HandleCommandResult:
        """Send a command to the monitors and answer as they do"""
        return HandleCommandResult(*self.mon_command({"prefix": word}))

    @CLIReadCommand("conformance authorized")
    def authorized(self, pool: str) -> HandleCommandResult:
        """Tell whether the caller is allowed to use a pool"""
        return HandleCommandResult(0, json.dumps(self.is_authorized({"pool": pool})), "")

    @CLICommand("conformance health", perm="rw")
    def health(self) -> HandleCommandResult:
        """Raise a health check"""
        self.set_health_checks({"CONFORMANCE": {"severity": "warning", "summary": "one thing", "count": 1, "detail": ["a detail"]}})
        return HandleCommandResult(0, "", "")

    @CLICommand("conformance call", perm="rw")
    def call(self, python: str, javascript: str, dotnet: str) -> HandleCommandResult:
        """Call the SDK"""
        return HandleCommandResult(0, json.dumps(eval(python, {"self": self, "mgrp": mgrp, "OSDMap": OSDMap})), "")

    @CLIReadCommand("conformance placement")
    def placement(self) -> HandleCommandResult:
        """Use the placement model"""
        return HandleCommandResult(0, json.dumps(placement_report()), "")

    @CLIReadCommand("conformance now")
    def print_time(self) -> HandleCommandResult:
        """Print the time"""
        return HandleCommandResult(0, str(round(now().timestamp() * 1000)), "")

    @CLIReadCommand("conformance listen")
    def listen_and_close(self) -> HandleCommandResult:
        """Listen on a port and close it"""
        with mgrp.listen("127.0.0.1", 0) as sock:
            return HandleCommandResult(0, str(sock.getsockname()[1]), "")

    @CLIReadCommand("conformance log")
    def write_log(self) -> HandleCommandResult:
        """Write one line of each level"""
        self.log.debug("one")
        self.log.info("two")
        self.log.warning("three")
        self.log.error("four")
        return HandleCommandResult(0, "", "")

    @CLIReadCommand("conformance flood")
    def flood(self, lines: int) -> HandleCommandResult:
        """Write that many lines"""
        for line in range(lines):
            self.log.info("line %d", line)
        return HandleCommandResult(0, "", "")

    @CLIReadCommand("conformance seen")
    def seen(self) -> HandleCommandResult:
        """List what the module was told"""
        return HandleCommandResult(0, json.dumps(self._seen), "")

    @CLICommand("conformance end", perm="rw")
    def end(self) -> HandleCommandResult:
        """Let serve return"""
        self._told.set()
        return HandleCommandResult(0, "", "")

    @CLICommand("conformance fault", perm="rw")
    def fault(self) -> HandleCommandResult:
        """Let serve fail"""
        self._fault = True
        self._told.set()
        return HandleCommandResult(0, "", "")

    @CLIReadCommand("conformance measure")
    def measure(self, metric: str, value: float, kind: str = "") -> HandleCommandResult:
        """Update a metric"""
        {"events_total": self.events.labels(kind=kind).inc, "level": self.level.set, "wait_seconds": self.waits.observe}[metric](value)
        return HandleCommandResult()

    @CLIReadCommand("conformance forget")
    def forget(self, kind: str) -> HandleCommandResult:
        """Remove a series"""
        self.events.remove(kind=kind)
        return HandleCommandResult()

    @CLICommand("conformance call_route", perm="rw")
    def call_other(self) -> HandleCommandResult:
        """Call a route of another module"""
        response = call_route("other", "POST", "/things", query={"q": ["1"]}, headers={"X-Trace": "t2"}, body=b"hi",
                              caller="admin", may_write=True)
        return HandleCommandResult(0, "%d %s %s" % (response.status, response.headers["content-type"], response.text), "")

    @CLIReadCommand("conformance findings")
    def findings(self) -> mgrp.Findings:
        """Return findings"""
        item = mgrp.Finding("warning", "is small", title="SIZE", subject="rbd", evidence=["One."], affects="All.", advice="Grow.",
                            link="L", fix="ceph -s", effect="None.", more="2 more", args={"pool": "rbd"})
        chart = mgrp.FindingsSection(table=Table([Column("n", "number")], [[1]]), chart="bars")
        return mgrp.Findings([item], headline="Checked", severity="ok", context=["Now"], summary=["Done"],
                             sections=[mgrp.FindingsSection("Notes", lines=["A"]), chart],
                             incomplete="No data.", fail_on="warning", failure="bad", stdout="[1]")

    @CLIReadCommand("conformance table")
    def table(self) -> Table:
        """Return a table"""
        columns = [Column("name"), Column("count", "number"), Column("used", "bytes", title="SPACE"), Column("full", "percent"),
                   Column("age", "duration"), Column("seen", "time")]
        return Table(columns, [["a", 3, 1536, 0.5, 90, 1732000000], {"name": "b"}])

    @CLIReadCommand("conformance login", secret_args=["token"])
    def login(self, token: str) -> HandleCommandResult:
        """Compare a secret argument with a secret option"""
        return HandleCommandResult(0, json.dumps(token == self.get_module_option("token")), "")

    @CLICommand("conformance advise", perm="rw")
    def advise(self) -> HandleCommandResult:
        """Raise a health check with advice"""
        self.set_health_checks({"ADVISED": {
            "severity": "warning", "summary": "one thing", "explanation": "Why it matters.", "remedy": "What to do."}})
        return HandleCommandResult()

    @every("5m")
    def tick(self, run: ScheduleRun) -> None:
        """Send a command"""
        previous = int(run.previous.timestamp()) if run.previous else 0
        self.mon_command({"prefix": "tick", "due": int(run.due.timestamp()), "previous": previous, "manual": run.trigger == "manual"})

    @every(option="interval")
    def poll(self) -> None:
        """Do nothing"""

    @cron("0 2 * * SAT", timezone="Europe/Berlin", timeout_s=90)
    def nightly(self) -> None:
        """Fail"""
        raise ValueError("schedule broke")

    @CLICommand("conformance job")
    def start_walk(self) -> HandleCommandResult:
        """Start a job and list the jobs"""
        start_job("walk", key="a", title="Walking", state={"left": 2})
        first = list_jobs()[0]
        fields = (first.title, first.status, first.progress, first.remaining_s, first.waiting_for)
        return HandleCommandResult(0, "|".join(map(str, fields)), "")

    @job(cleanup="undo_walk")
    def walk(self, job: Job) -> JobStep:
        """Count down"""
        if job.state["left"] < 0:
            raise ValueError("job broke")
        if job.state["left"] == 2:
            return JobStep.next(state={"left": 1}, progress=0.5, message=job.key, after_s=30)
        return JobStep.blocked("stuck") if job.state["left"] else JobStep.done("arrived")

    @job(concurrency=2)
    def copy(self, job: Job) -> JobStep:
        if job.key == "slow":
            job.report_progress(0.5, "copying")
            job.cancelled.wait()
            return JobStep.next(message="gave up")
        other = get_job("copy", "slow")
        return JobStep.failed(other.message if other else "alone")

    def undo_walk(self, job: Job) -> None:
        self.mon_command({"prefix": "undo", "key": job.key})

    @route("GET", "/things/{id}")
    def thing(self, request: Request) -> Any:
        """Describe a thing"""
        return {"id": request.params["id"], "q": request.query.get("q", [None])[0], "trace": request.headers.get("x-trace"),
                "caller": request.caller}

    @route("POST", "/things")
    def create_thing(self, request: Request) -> Response:
        return Response(request.body.hex(), status=201, headers={"Location": "/things/9"})

    @route("GET", "/findings")
    def findings_route(self) -> mgrp.Findings:
        return self.findings()

    @route("GET", "/bytes")
    def binary(self) -> bytes:
        return b"\xff\x00"

    @route("DELETE", "/things/{id}")
    def delete_thing(self) -> None:
        self.mon_command({"prefix": "delete"})
        raise ValueError("route broke")

    @route("PUT", "/upload", max_body_bytes=1 << 30)
    def upload(self, request: Request) -> str:
        try:
            return "%d bytes" % len(request.stream.read())
        except OSError:
            return "aborted"

    @route("PUT", "/unread", max_body_bytes=1 << 30)
    def unread(self, request: Request) -> None:
        pass

    @route("GET", "/download")
    def download(self) -> Iterator[bytes]:
        try:
            yield from [b"x" * 262144] * 6
        finally:
            self.log.info("download closed")

    @route("GET", "/broken")
    def broken(self) -> Iterator[bytes]:
        yield b"half"
        raise ValueError("stream broke")

    @route("GET", "/file")
    def file(self) -> BinaryIO:
        return io.BytesIO(b"0123456789")

    @route("GET", "/events")
    def send_events(self, request: Request) -> mgrp.EventStream:
        def produce() -> Iterator[mgrp.ServerEvent]:
            yield mgrp.ServerEvent({"up": True}, id=1, event="osd")
            self.log.info("events waiting")
            request.cancelled.wait()
            self.log.info("events over")
        return mgrp.EventStream(produce())

    # Other modules call these.

    def set_level(self, value: float) -> None:
        self.level.set(value)

    @mgrp.read_only
    def add(self, a: int, b: int) -> int:
        return a + b

    def fail(self) -> None:
        raise ValueError("remote broke")

    def notify(self, notify_type: NotifyType, notify_id: Any) -> None:
        if notify_type == NotifyType.osd_map:
            self._seen.append("osd_map %d" % self.get("osd_map")["epoch"])
        elif notify_type == NotifyType.clog:
            self._seen.append("clog %s" % notify_id["message"])

    def config_notify(self) -> None:
        self.log.info("config")
        if self.get_module_option("interval") == 13:
            raise RuntimeError("options broke")

    def serve(self) -> None:
        self._told.wait()
        if self._fault:
            raise RuntimeError("serve broke")

    def shutdown(self, reason: str = "") -> None:
        self.log.info("shutting down")
        self._reason = reason
        self._told.set()

    def migrate_store(self, from_version: int) -> None:
        self.set_store("migrated", "%s from %d" % (self.get_store("key"), from_version))

    def export_state(self) -> Any:
        return {"imported": getattr(self, "_imported", None), "reason": self._reason}

    def import_state(self, state: Any) -> None:
        if not isinstance(state, dict):
            raise RuntimeError("state broke")
        self._imported = state
