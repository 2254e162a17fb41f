"""Schedules, metrics, routes, tables and secrets, as the author of a module uses them."""

import errno
import os
import sys
import unittest
from datetime import datetime, timedelta, timezone

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed, FakeCluster, Plugins, RunnerProcess  # noqa: E402
from loaded_module import LoadedModule  # noqa: E402
import mgr_module  # noqa: E402
import mgrp  # noqa: E402
from mgrp_runtime.host import current  # noqa: E402

HEADER = """
import threading
from mgr_module import *
from mgrp import *
from object_format import Responder

class Module(MgrModule):
    runs = []
"""


class ModuleTest(unittest.TestCase):
    def write(self, body):
        return Plugins(self).write("sample", HEADER + body)

    def load(self, body, **changes):
        self.cluster = FakeCluster()
        self.folder = self.write(body)
        return LoadedModule(self, self.cluster, self.folder, **changes)


class Names(unittest.TestCase):
    def test_no_new_name_can_collide_with_one_of_a_ceph_module(self):
        self.assertEqual([], [name for name in mgrp.__all__ if hasattr(mgr_module, name) or hasattr(mgr_module.MgrModule, name)])


class Schedules(ModuleTest):
    BODY = """
    MODULE_OPTIONS = [Option("interval", type="secs", default=0)]

    @every("40m")
    def often(self, run):
        self.runs.append(("often", f"{run.due:%H:%M}", run.previous and f"{run.previous:%H:%M}", run.trigger))

    @cron("0 2 * * *", timezone="Europe/Berlin", name="nightly")
    def _at_night(self):
        self.runs.append(("nightly", f"{now():%H:%M}"))

    @every(option="interval")
    def chosen(self):
        self.runs.append(("chosen", f"{now():%H:%M}"))
"""

    def test_the_host_gets_the_timing_of_each_schedule(self):
        self.assertEqual([{"name": "often", "desc": "", "every": "40m"},
                          {"name": "nightly", "desc": "", "cron": "0 2 * * *", "timezone": "Europe/Berlin"},
                          {"name": "chosen", "desc": "", "every_option": "interval"}], self.load(self.BODY).declarations["schedules"])

    def test_a_run_gets_its_times_and_its_trigger(self):
        module = self.load(self.BODY)
        current().clock = lambda: 3600
        module.run_schedule("often", due=2400, trigger="timer")
        module.run_schedule("nightly")
        module.run_schedule("often", due=5400, previous=4800, trigger="manual")
        self.assertEqual([("often", "00:40", None, "timer"), ("nightly", "01:00"), ("often", "01:30", "01:20", "manual")],
                         module.module.runs)

    def test_a_bad_declaration_fails_the_load_and_says_what_to_write(self):
        for decorator, message in [
                ("@every", 'write @every\\("5m"\\)'), ('@every("interval")', 'write @every\\(option="interval"\\)'),
                ('@every("10ms")', "minimum is 1s"), ("@every(5)", "not a duration"),
                ('@every("1m")\n    @every("2m")', "twice"), ('@route("GET", "x")', "start with a slash")]:
            with self.subTest(decorator), self.assertRaisesRegex((TypeError, ValueError), message):
                self.load("    %s\n    def job(self): pass" % decorator)

    def test_a_cancelled_run_is_notified_and_responded_to_before_the_next_one_starts(self):
        folder = self.write("""
    @every("1m")
    def job(self, run):
        self.log.info("started %s with %d finished", run.trigger, len(self.runs))
        if run.trigger == "timer":
            run.cancelled.wait()
        self.runs.append(1)
""")
        with RunnerProcess(folder) as runner:
            runner.initialize()
            runner.call("start")
            first = runner.begin("schedule", {"name": "job", "due": 1.0, "trigger": "timer"})
            runner.log_line("started timer")
            second = runner.begin("schedule", {"name": "job", "due": 2.0, "trigger": "manual"})
            runner.notify("cancel", {"id": first})
            self.assertEqual([{}, {}], [runner.wait_answer(number)["result"] for number in (first, second)])
            self.assertEqual("started manual with 1 finished", runner.log_line("started manual")["message"])


class Metrics(ModuleTest):
    BODY = """
    events = Counter("events_total", labels=["kind"])
    waits = Histogram("wait_seconds", buckets=[1, 10])

    def __init__(self, *args):
        super().__init__(*args)
        self.level = Gauge("level")

    @CLIWriteCommand("reset")
    def reset(self):
        self.events.labels(kind="a").inc(5)
        self.events.remove(kind="a")
        self.events.labels(kind="a").inc()
        return HandleCommandResult()
"""

    def test_the_host_gets_each_kind_and_a_new_run_starts_from_zero(self):
        module = self.load(self.BODY)
        module.module.events.labels(kind=3).inc(2)
        module.module.level.set(5)
        module.module.level.dec()
        for value in (1, 1.5, 11):
            module.module.waits.observe(value)
        self.assertEqual([2, None, 4, {"counts": [1, 1, 1], "sum": 13.5}], [
            module.metric("events_total", "3"), module.metric("events_total", "4"), module.metric("level"),
            module.metric("wait_seconds")])
        self.assertIsNone(self.load(self.BODY).metric("level"))

    def test_a_wrong_update_raises(self):
        own = self.load(self.BODY).module
        for update, message in [
                (own.events.inc, "select a series"), (lambda: own.events.labels(osd=1), "has the labels"),
                (lambda: own.level.set(float("nan")), "finite"), (lambda: own.events.labels(kind="x" * 257), "256 characters"),
                (lambda: mgrp.Gauge("late").set(1), "was not declared"), (lambda: mgrp.Histogram("h", buckets=[2, 1]), "ascending")]:
            with self.subTest(message), self.assertRaisesRegex((ValueError, RuntimeError), message):
                update()

    def test_the_manifest_limits_the_series(self):
        module = self.load(self.BODY, limits={"metric_series": 2})
        with self.assertLogs("mgrp", "WARNING") as logged:
            for kind in range(4):
                module.module.events.labels(kind=kind).inc()
        self.assertEqual([1, 1, None, None], [module.metric("events_total", str(kind)) for kind in range(4)])
        self.assertEqual(1, len(logged.output))

    def test_a_series_that_is_removed_and_created_again_reaches_the_host_in_that_order(self):
        with RunnerProcess(self.write(self.BODY)) as runner:
            runner.initialize()
            runner.call("start")
            runner.command("reset")
            sent = [message["params"] for message in runner.messages if message["method"] == "metrics"]
        series = {"name": "events_total", "labels": ["a"]}
        self.assertEqual([{"series": [], "removed": [series]}, {"series": [dict(series, value=1)], "removed": []}], sent[-2:])


class Routes(ModuleTest):
    BODY = """
    @route("GET", "/osds/{id}")
    def osd(self, request):
        return {"id": request.params["id"], "query": request.query}

    @route("GET", "/osds/all")
    def all(self):
        return "all"

    @route("PUT", "/osds/{id}")
    def put(self, request):
        self.runs.append(request.json())
"""

    def test_a_command_that_is_a_route_keeps_its_defaults_and_its_error(self):
        module = self.load("""
    @route("GET", "/wipe")
    @CLIWriteCommand("sample wipe")
    def wipe(self, confirmed: bool = False):
        return (0, "wiped", "") if confirmed else (1, "", "confirm it")

    @route("GET", "/typed")
    def typed(self, request: "Request"):
        return request.path
""")
        refusal = module.route("GET", "/wipe")
        self.assertEqual((403, {"error": "confirm it"}), (refusal.status, refusal.json()))
        self.assertEqual("/typed", module.route("GET", "/typed").text)

    def test_a_commands_error_is_a_response(self):
        body = """
    @route("GET", "/refuse")
    def refuse(self):
        from object_format import ErrorResponse
        raise ErrorResponse("no such tenant", -2)

    @route("GET", "/busy")
    def busy(self):
        from mgrp_runtime.errors import CallRefused
        raise CallRefused("the job is running", 16)
"""
        module = self.load(body)
        self.assertEqual([404, 409], [module.route("GET", path).status for path in ("/refuse", "/busy")])

    def test_a_malformed_command_result_is_the_handlers_failure(self):
        module = self.load("""
    @route("GET", "/result")
    def result(self):
        return self.runs[-1]
""")

        def respond(result):
            module.module.runs.append(result)
            return module.route("GET", "/result")

        for result in [(-2, None, "no such pool"), (0, {"pool": "rbd"}, ""), (0, "done", None)]:
            with self.assertRaisesRegex(TypeError, "as its std(out|err)"):
                respond(result)
        self.assertEqual((b"\xff", 404), (respond((0, b"\xff", "")).body, respond((-2, "", b"gone")).status))
        for value in ([0, None, ""], ("a", "b", "c"), (18, 2)):
            self.assertEqual(list(value), respond(value).json())

    def test_a_handler_gets_the_request_and_its_result_becomes_the_response(self):
        module = self.load(self.BODY)
        response = module.route("GET", "/osds/{id}", params={"id": "a/b"}, query={"x": ["1", ""]})
        self.assertEqual({"id": "a/b", "query": {"x": ["1", ""]}}, response.json())
        self.assertEqual("all", module.route("GET", "/osds/all").text)
        self.assertEqual(204, module.route("PUT", "/osds/{id}", body=b"[1]").status)
        self.assertEqual([[1]], module.module.runs)

    def test_a_body_that_is_not_json_is_the_clients_error(self):
        module = self.load(self.BODY)
        for body in (b"{", b"\xff", b"", b"[" * 200000):
            self.assertEqual(400, module.route("PUT", "/osds/{id}", body=body).status)
        self.assertEqual(204, module.route("PUT", "/osds/{id}", body=b"\xef\xbb\xbf{}\r\n").status)


class Tables(ModuleTest):
    def test_cells_are_converted_by_the_kind_of_their_column(self):
        table = mgrp.Table(["name", mgrp.Column("age", "duration"), mgrp.Column("seen", "time"), mgrp.Column("full", "percent")],
                           [{"name": 1.5, "age": timedelta(minutes=1), "seen": datetime.fromtimestamp(7, timezone.utc)}])
        table.add_row(("b", None, None, float("nan")))
        self.assertEqual([["1.5", 60, 7, None], ["b", None, None, None]], table.rows)
        self.assertRaisesRegex(ValueError, "needs 4 cells", table.add_row, ["c"])
        self.assertRaisesRegex(TypeError, "column 'age'", table.add_row, ["c", "old", 0, 0])

    def test_a_responder_passes_a_table_on(self):
        module = self.load("""
    @CLIReadCommand("ls")
    @Responder()
    def ls(self):
        return Table(["name"], [["a"]])
""")
        self.assertEqual([{"name": "a"}], module.table("ls", format="xml"))
        self.assertEqual([{"name": "a"}], module.table("ls"))


class Secrets(ModuleTest):
    BODY = """
    MODULE_OPTIONS = [Option("pin", type="int", secret=True)]

    @CLIWriteCommand("login", secret_args=["token", "pin"])
    def login(self, token: str, pin: int = 0):
        return HandleCommandResult(stdout=token)
"""

    def test_the_sdk_keeps_a_secret_out_of_its_messages(self):
        module = self.load(self.BODY, options={"pin": "hunter2"})
        self.assertEqual("pin=abc", module.command("login", token="pin=abc").stdout)
        refused = module.command("login", token="t", pin="hunter2")
        with self.assertRaisesRegex(RuntimeError, "invalid value") as raised:
            module.module.get_module_option("pin")
        self.assertEqual(-errno.EINVAL, refused.retval)
        self.assertNotIn("hunter2", refused.stderr + str(raised.exception))

    def test_a_misspelled_secret_argument_fails_the_load(self):
        with RunnerProcess(self.write(self.BODY.replace('["token"', '["tokn"'))) as runner:
            self.assertRaisesRegex(CallFailed, "secret_args names 'tokn'", runner.initialize)
