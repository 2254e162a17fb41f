"""Schedules, metrics, routes, tables and secrets, as the author of a module uses them."""

import errno
import json
import os
import sys
import unittest
from datetime import datetime, timedelta, timezone

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import SDK, CallFailed, FakeCluster, Plugins, RunnerProcess  # noqa: E402
import mgr_module  # noqa: E402
import mgrp  # noqa: E402
from mgrp_runtime.host import current  # noqa: E402
from mgrp_runtime.testing.cron import Cron  # noqa: E402

HEADER = """
import threading
from mgr_module import *
from mgrp import *
from object_format import Responder

class Module(MgrModule):
    runs = []
"""


class ModuleTest(unittest.TestCase):
    def write(self, body, **files):
        return Plugins(self).write("sample", {"module.py": HEADER + body, **files})

    def load(self, body, manifest=None, **arguments):
        self.addCleanup(setattr, sys, "path", list(sys.path))
        self.addCleanup(setattr, sys, "path_hooks", list(sys.path_hooks))
        self.addCleanup(mgr_module.CLICommand.COMMANDS.clear)
        self.cluster = FakeCluster(**arguments)
        self.folder = self.write(body, **({"plugin.json": manifest} if manifest else {}))
        return self.cluster.load(self.folder)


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

    def test_the_clock_runs_schedules_in_order_at_their_times(self):
        module = self.load(self.BODY)
        self.cluster.advance("1h30m")
        module.run_schedule("often")
        self.cluster.advance(timedelta(minutes=30))
        self.assertEqual([("often", "00:40", None, "timer"), ("nightly", "01:00"), ("often", "01:20", "00:40", "timer"),
                          ("often", "01:30", "01:20", "manual"), ("often", "02:00", "01:30", "timer")], module.module.runs)

    def test_an_option_sets_the_interval_and_zero_disables_it(self):
        module = self.load(self.BODY)
        module.set_option("interval", "10m")
        self.cluster.advance("25m")
        module.set_option("interval", 0)
        self.cluster.advance("14m")
        self.assertEqual([("chosen", "00:10"), ("chosen", "00:20")], module.module.runs)

    def test_runs_that_were_missed_between_two_runs_of_the_module_merge_into_one(self):
        self.load(self.BODY).stop("failover")
        self.cluster.advance("2d10m")
        successor = self.cluster.load(self.folder)
        self.cluster.advance(0)
        self.assertEqual([("nightly", "00:10"), ("often", "00:00", None, "timer")], successor.module.runs)

    def test_the_cron_matcher_agrees_with_the_host(self):
        def seconds(text):
            return datetime.fromisoformat(text.replace("Z", "+00:00")).timestamp()

        with open(os.path.join(SDK, "..", "protocol", "cron-cases.json")) as file:
            cases = json.load(file)
        self.assertGreater(len(cases), 20)
        for case in cases:
            with self.subTest(case["cron"], zone=case["timezone"]):
                cron = Cron(case["cron"], case["timezone"])
                self.assertEqual([seconds(time) for time in case["next"]],
                                 [cron.next_after(seconds(time)) for time in [case["after"], *case["next"][:-1]]])

    def test_a_bad_declaration_fails_the_load_and_says_what_to_write(self):
        for decorator, message in [
                ("@every", 'write @every\\("5m"\\)'), ('@every("interval")', 'write @every\\(option="interval"\\)'),
                ('@every("10ms")', "minimum is 1s"), ("@every(5)", "not a duration"), ('@every(option="x")', "'x', which is not declared"),
                ('@cron("0 25 * * *")', "'25' is not a value"), ('@cron("0 2 * * *", timezone="Mars")', "unknown time zone"),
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

    def test_a_test_reads_each_kind_and_a_new_run_starts_from_zero(self):
        module = self.load(self.BODY)
        module.module.events.labels(kind=3).inc(2)
        module.module.level.set(5)
        module.module.level.dec()
        for value in (1, 1.5, 11):
            module.module.waits.observe(value)
        self.assertEqual([2, None, 4, {"counts": [1, 1, 1], "sum": 13.5}], [
            module.metric("events_total", kind=3), module.metric("events_total", kind=4), module.metric("level"),
            module.metric("wait_seconds")])
        self.assertIsNone(self.cluster.load(self.folder).metric("level"))

    def test_a_wrong_update_raises(self):
        own = self.load(self.BODY).module
        for update, message in [
                (own.events.inc, "select a series"), (lambda: own.events.labels(osd=1), "has the labels"),
                (lambda: own.level.set(float("nan")), "finite"), (lambda: own.events.labels(kind="x" * 257), "256 characters"),
                (lambda: mgrp.Gauge("late").set(1), "was not declared"), (lambda: mgrp.Histogram("h", buckets=[2, 1]), "ascending")]:
            with self.subTest(message), self.assertRaisesRegex((ValueError, RuntimeError), message):
                update()

    def test_the_manifest_limits_the_series(self):
        module = self.load(self.BODY, '{"limits": {"metric_series": 2}}', strict=True)
        with self.assertLogs("mgrp", "WARNING") as logged:
            for kind in range(4):
                module.module.events.labels(kind=kind).inc()
        self.assertEqual([1, 1, None, None], [module.metric("events_total", kind=kind) for kind in range(4)])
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
        current().rules = ["command_results"]

        refusal = module.route("GET", "/wipe")
        self.assertEqual((403, {"error": "confirm it"}), (refusal.status, refusal.json()))
        self.assertEqual("/typed", module.route("GET", "/typed").text)

    def test_a_commands_error_is_a_response_only_from_level_0_9(self):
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
        module = self.load(body, '{"level": "0.8"}')
        for path, message in (("/refuse", "no such tenant"), ("/busy", "the job is running")):
            with self.assertRaisesRegex(Exception, message):
                module.route("GET", path)

        module = self.load(body, '{"level": "0.9"}')
        self.assertEqual([404, 409], [module.route("GET", path).status for path in ("/refuse", "/busy")])

    def test_a_malformed_command_result_is_the_handlers_failure_from_level_0_9(self):
        module = self.load("""
    @route("GET", "/result")
    def result(self):
        return self.runs[-1]
""")

        def respond(result):
            module.module.runs.append(result)
            return module.route("GET", "/result")

        malformed = [(-2, None, "no such pool"), (0, {"pool": "rbd"}, ""), (0, "done", None)]
        for result in malformed:
            self.assertEqual(list(result), respond(result).json())

        current().rules = ["command_results"]
        for result in malformed:
            with self.assertRaisesRegex(TypeError, "as its std(out|err)"):
                respond(result)
        self.assertEqual((b"\xff", 404), (respond((0, b"\xff", "")).body, respond((-2, "", b"gone")).status))
        for value in ([0, None, ""], ("a", "b", "c"), (18, 2)):
            self.assertEqual(list(value), respond(value).json())

    def test_a_test_calls_routes_as_a_client_does(self):
        module = self.load(self.BODY)
        self.assertEqual({"id": "a/b", "query": {"x": ["1", ""]}}, module.route("GET", "/osds/a%2Fb?x=1&x=").json())
        self.assertEqual("all", module.route("GET", "/osds/all/").text)
        self.assertEqual([204, 404, 405], [module.route(method, path, json=[1]).status for method, path in [
            ("PUT", "/osds/1"), ("GET", "/osds"), ("DELETE", "/osds/1")]])
        self.assertEqual([[1]], module.module.runs)

    def test_a_body_that_is_not_json_is_the_clients_error(self):
        module = self.load(self.BODY)
        for body in (b"{", b"\xff", b"", b"[" * 200000):
            self.assertEqual(400, module.route("PUT", "/osds/1", body=body).status)
        self.assertEqual(204, module.route("PUT", "/osds/1", body=b"\xef\xbb\xbf{}\r\n").status)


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
        self.assertEqual('[{"name":"a"}]', module.command("ls").stdout)


class Secrets(ModuleTest):
    BODY = """
    MODULE_OPTIONS = [Option("pin", type="int", secret=True)]

    @CLIWriteCommand("login", secret_args=["token", "pin"])
    def login(self, token: str, pin: int = 0):
        return HandleCommandResult(stdout=token)
"""

    def test_the_sdk_keeps_a_secret_out_of_its_messages(self):
        for strict in (False, True):
            module = self.load(self.BODY, strict=strict, options={"pin": "hunter2"})
            self.assertEqual("pin=abc", module.command("login", token="pin=abc").stdout)
            refused = module.command("login", token="t", pin="hunter2")
            with self.assertLogs("mgrp") as logged:
                module.module.get_module_option("pin")
            self.assertEqual(-errno.EINVAL, refused.retval)
            self.assertNotIn("hunter2", refused.stderr + str(logged.output))

    def test_a_misspelled_secret_argument_fails_the_load(self):
        with RunnerProcess(self.write(self.BODY.replace('["token"', '["tokn"'))) as runner:
            self.assertRaisesRegex(CallFailed, "secret_args names 'tokn'", runner.initialize)
