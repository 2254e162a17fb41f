"""Async hooks and handlers, which share one event loop."""

import errno
import importlib.util
import json
import os
import sys
import unittest
from pathlib import Path

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import ABORT, CANCEL, CREDIT, END, PART, CallFailed, FakeCluster, Plugins, RunnerProcess  # noqa: E402
from runner_case import HELLO, RunnerTest  # noqa: E402

WINDOW = 1 << 20

MODULE = '''
import asyncio, sys, threading
from typing import AsyncIterator
import mgrp
from mgr_module import CLIReadCommand, MgrModule, MgrStandbyModule
from mgrp import EventStream, Request, every, route

class Module(MgrModule):
    NOTIFY_TYPES = ["osd_map"]

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.stop, self.go = asyncio.Event(), asyncio.Event()
        self.seen, self.loops = [], set()

    async def see(self, what):
        await asyncio.sleep(0)
        self.loops.add(asyncio.get_running_loop())
        self.seen.append(what)
        self.log.info("saw %s.", what)

    async def hang(self, what):
        try:
            await self.see(what)
            await self.go.wait()
        finally:
            await asyncio.sleep(0.01)
            await self.see("the end of " + what)

    async def change(self):
        await asyncio.create_task(asyncio.to_thread(self.mon_command, {"prefix": "change"}))
        return mgrp.command_caller()

    @staticmethod
    async def can_run():
        return True, ""

    async def migrate_store(self, from_version):
        await self.see("migration")

    async def import_state(self, state):
        await self.see(state)

    async def serve(self):
        await self.see("serve")
        await self.stop.wait()
        await self.see("clean-up")

    async def shutdown(self, reason):
        await self.see(reason)
        self.stop.set()

    async def export_state(self):
        return [self.seen, len(self.loops)]

    async def notify(self, notify_type, notify_id):
        await (self.hang if notify_id else self.see)("notify")

    async def config_notify(self):
        await self.see("config")

    @every("1h")
    async def tick(self):
        await self.change()
        await self.hang("tick")

    @mgrp.job(cleanup="undo")
    async def walk(self, job):
        await self.evaluate(job.state)
        return mgrp.JobStep.done("walked")

    async def undo(self, job):
        await self.see("undo")

    async def evaluate(self, code):
        result = eval(code, dict(globals(), self=self))
        return await result if asyncio.iscoroutine(result) else result

    @CLIReadCommand("run it")
    async def run_it(self, code: str):
        return 0, str(await self.evaluate(code)), ""

    @route("POST", "/eval")
    async def evaluate_route(self, request: Request):
        return await self.evaluate(request.text)

    async def produce(self, size, count, then=None):
        try:
            for _ in range(count):
                yield "x" * size
            if then:
                await self.evaluate(then)
        finally:
            await asyncio.sleep(0.01)
            await self.see("closed")

    @route("GET", "/generated")
    async def generated(self) -> AsyncIterator[str]:
        yield await self.change() + "done"

    @route("PUT", "/upload", max_body_bytes=1 << 30)
    async def upload(self, request: Request):
        if request.headers:
            request.stream.read()
        return b"".join([chunk async for chunk in request.chunks()])

class StandbyModule(MgrStandbyModule):
    async def serve(self):
        try:
            self.log.info("standing by")
            await asyncio.Event().wait()
        finally:
            self.log.info("stood down")
'''

RESPONDING = '''
import errno
import object_format
from mgr_module import CLIReadCommand, MgrModule

class Module(MgrModule):
    @CLIReadCommand("refuse")
    @object_format.EmptyResponder()
    async def refuse(self):
        raise object_format.ErrorResponse("busy", return_value=-errno.EBUSY)

    @CLIReadCommand("show")
    @object_format.Responder()
    async def show(self):
        return {"is_cephs": not hasattr(object_format, "finish")}
'''


class RecordingCluster(FakeCluster):
    def __init__(self):
        super().__init__(commands={"change": (0, "", "")})
        self.changes = []

    def answer(self, method, params):
        if method == "send_command":
            self.changes.append({name: params[name] for name in ("trigger", "schedule", "within") if name in params})
        return super().answer(method, params)


class AsyncCase(RunnerTest):
    def setUp(self):
        self.cluster = RecordingCluster()
        self.runner = self.start(MODULE, cluster=self.cluster)

    def begin(self, code, **params):
        return self.runner.begin("command", {"cmd": {"prefix": "run it", "code": code}, **params})

    def evaluate(self, code, **params):
        reply = self.runner.wait_answer(self.begin(code, **params))["result"]
        return reply.get("failure") or reply["stdout"]

    def saw(self, what):
        self.runner.log_line("saw %s." % what)


class Hooks(AsyncCase):
    def test_all_hooks_run_to_their_end_on_one_loop(self):
        self.saw("serve")
        self.runner.call("migrate_store", {"from_version": 1})
        self.runner.call("import_state", {"state": "state"})
        self.runner.notify("options", {"set": {}})
        self.runner.call("notify", {"type": "osd_map"})
        self.runner.call("remote", {"method": "see", "args": ["remote"]})

        state = self.runner.call("shutdown", {"reason": "reload", "export_state": True})["state"]

        self.assertEqual(state, [["serve", "migration", "state", "config", "notify", "remote", "reload", "clean-up"], 1])
        self.assertEqual(self.runner.wait_exit(), 0)
        self.assertEqual(self.runner.stderr(), "")

    def test_a_stop_cancels_every_task_once_and_is_no_failure_of_a_notification(self):
        self.evaluate("self.__dict__.setdefault('task', asyncio.create_task(self.hang('task')))")
        notification = self.runner.begin("notify", {"type": "osd_map", "id": "hang"})
        stream = self.runner.route("POST /eval", body=b"self.produce(1, 0, 'self.hang(\"stream\")')")["stream"]
        self.runner.send_frame(CREDIT, stream, {"bytes": WINDOW})
        for what in ("task", "notify", "stream"):
            self.saw(what)

        seen, _ = self.runner.call("shutdown", {"export_state": True})["state"]

        self.assertLessEqual({"the end of task", "the end of notify", "the end of stream", "closed"}, set(seen))
        self.assertEqual(self.runner.wait_answer(notification).get("result"), {})

    def test_the_serve_of_a_standby_without_shutdown_is_cancelled(self):
        runner = self.start(MODULE, standby=True)
        runner.log_line("standing by")
        runner.call("shutdown")
        runner.log_line("stood down")

    def test_a_failed_serve_is_reported_and_a_generator_is_refused(self):
        for body, expected in (("raise OSError('disk gone')", "disk gone"), ("yield", "must not be a generator")):
            runner = self.start("from mgr_module import MgrModule\nclass Module(MgrModule):\n    async def serve(self):\n        " + body)
            self.assertIn(expected, runner.wait_message(lambda method, _: method == "serve_ended")["error"]["message"])


class Handlers(AsyncCase):
    def test_a_command_keeps_its_place_while_it_waits(self):
        first, second = self.begin("self.hang('first')"), self.begin("self.see('second')")
        self.saw("first")
        self.runner.call("remote", {"method": "evaluate", "args": ["self.go.set()"]})
        self.runner.wait_answer(first), self.runner.wait_answer(second)
        self.assertEqual(self.evaluate("self.seen[-2:]"), "['the end of first', 'second']")

    def test_the_caller_the_trigger_and_the_transactions_follow_into_tasks_and_their_threads(self):
        self.assertEqual(self.evaluate("self.change()", caller="client.a", within=[4]), "client.a")
        self.runner.call("remote", {"method": "change", "within": [5]})
        self.runner.route("POST /eval", body=b"self.change()", within=[6])
        stream = self.runner.route("GET /generated", within=[7])["stream"]
        self.runner.send_frame(CREDIT, stream, {"bytes": WINDOW})
        self.assertEqual(self.runner.next_frame(stream, (PART, ABORT))[2], b"done")
        self.runner.begin("schedule", {"name": "tick", "due": 0})
        self.saw("tick")

        self.assertEqual(self.cluster.changes, [
            {"trigger": "command", "within": [4]}, {"trigger": "remote", "within": [5]}, {"trigger": "route", "within": [6]},
            {"trigger": "route", "within": [7]}, {"trigger": "schedule", "schedule": "tick"}])

    def test_a_command_is_checked_against_its_own_caller(self):
        self.cluster.denied[8] = True
        self.assertEqual([self.evaluate("self.is_authorized({})", session=session) for session in (7, 8)], ["True", "False"])

    def test_the_deadline_cancels_a_command_and_a_route_and_logs_where_they_waited(self):
        command = self.begin("self.hang('command')", deadline_ms=200)
        route = self.runner.begin_route("POST /eval", body=b"self.hang('route')", deadline_ms=200)
        for number in (command, route):
            self.assertEqual(self.runner.wait_answer(number)["error"]["data"]["errno"], -errno.ETIMEDOUT)
        self.runner.log_line("await self.go.wait()")
        self.saw("the end of command")

    def test_the_host_cancels_a_schedule_and_a_remote_method(self):
        schedule = self.runner.begin("schedule", {"name": "tick", "due": 0})
        for what, number in (("tick", schedule), ("method", self.runner.begin("remote", {"method": "hang", "args": ["method"]}))):
            self.saw(what)
            self.runner.notify("cancel", {"id": number})
            self.saw("the end of " + what)
        self.assertEqual(self.runner.wait_answer(schedule)["error"]["data"]["errno"], -errno.ECANCELED)

    def test_the_steps_of_a_job_are_awaited_and_can_be_cancelled(self):
        def step(code, cleanup=False):
            return {"job": {"name": "walk", "id": "walk/a", "key": "a", "state": code}, "cleanup": cleanup}

        self.assertEqual(self.runner.call("job", step("self.change()"))["message"], "walked")
        self.assertEqual(self.cluster.changes, [{"trigger": "job"}])
        number = self.runner.begin("job", step("self.hang('step')"))
        self.saw("step")
        self.runner.notify("cancel", {"id": number})
        self.assertEqual(self.runner.wait_answer(number)["error"]["data"]["errno"], -errno.ECANCELED)
        self.runner.call("job", step("", cleanup=True))
        self.saw("undo")

    def test_a_call_that_could_wait_for_the_loop_fails_at_once_and_works_in_a_thread(self):
        self.cluster.remotes["other.add"] = lambda: 3
        for code in ("self.remote('other', 'add')", "mgrp.call_route('other', 'GET', '/')", "self.mon_command({'prefix': 'run it'})",
                     "mgrp.send_line('ceph run it 1')", "sys.modules['mgrp_runtime.event_loop'].finish(self.see('never'))"):
            self.assertIn("asyncio.to_thread", self.evaluate(code))
        self.assertEqual(self.evaluate("asyncio.to_thread(self.remote, 'other', 'add')"), "3")
        self.assertEqual(self.evaluate("self.mon_command({'prefix': 'change'})[0]"), "0")

    def test_a_transaction_refuses_a_coroutine_and_a_pending_task(self):
        self.assertIn("plain function", self.evaluate("mgrp.transaction(self.see)"))
        self.assertIn("still pending", self.evaluate(
            "mgrp.transaction(lambda store: (store.set_store('a', '1'), asyncio.create_task(self.see(store))) and None)"))
        self.evaluate("mgrp.transaction(lambda store: (store.set_store('b', '1'), asyncio.create_task(self.see(1))) and None)")
        self.assertEqual(self.cluster.store, {"b": "1"})

    def test_a_transaction_with_a_missing_await_stores_nothing(self):
        for _ in range(2):  # Python warns only once of each line.
            self.assertIn("async function Module.see", self.evaluate(
                "mgrp.transaction(lambda store: (store.set_store('a', '1'), self.see(store)) and None)"))
        self.assertEqual(self.cluster.store, {})

    def test_a_missing_await_and_the_failure_of_a_task_that_is_kept_are_logged(self):
        self.evaluate("self.see(1) and None")
        self.runner.log_line("Module.see was called without 'await'")
        self.evaluate("setattr(self, 'task', asyncio.create_task(asyncio.to_thread(int, 'x')))")
        self.runner.log_line("a task has failed, and nothing has awaited it yet")

    def test_a_blocked_loop_is_logged_and_does_not_prevent_the_exit_handlers(self):
        self.evaluate("__import__('atexit').register(self.log.warning, 'the exit handler has run') and None")
        self.evaluate("asyncio.get_running_loop().call_later(0.1, lambda: (self.log.warning('blocking'), "
                      "__import__('threading').Event().wait())) and None")
        self.runner.log_line("blocking")
        self.runner.call("shutdown", {"deadline_ms": 4000})
        self.runner.log_line("event loop is blocked")
        self.runner.log_line("the exit handler has run")

    def test_the_loop_survives_an_exit_and_a_stop(self):
        self.assertEqual(self.evaluate("sys.exit(3)"), "SystemExit: 3")
        self.evaluate("asyncio.get_running_loop().call_soon(sys.exit)")
        self.evaluate("asyncio.get_running_loop().stop()")
        self.assertEqual(self.evaluate("1 + 1"), "2")


class Streams(AsyncCase):
    def open(self, code, credit=WINDOW):
        stream = self.runner.route("POST /eval", body=code.encode())["stream"]
        self.runner.send_frame(CREDIT, stream, {"bytes": credit})
        return stream

    def next_frame(self, stream):
        return self.runner.next_frame(stream, (PART, END, ABORT))

    def test_a_generator_keeps_to_its_credit_and_leaves_the_loop_free(self):
        stream = self.open("self.produce(300 << 10, 1)", credit=256 << 10)
        self.assertEqual(len(self.next_frame(stream)[2]), 256 << 10)
        self.assertEqual(self.evaluate("1"), "1")
        self.assertEqual(self.runner.frames, [])
        self.runner.send_frame(CREDIT, stream, {"bytes": WINDOW})
        self.assertEqual(len(self.next_frame(stream)[2]), 44 << 10)
        self.assertEqual(self.next_frame(stream)[0], END)

    def test_event_streams_need_no_threads_and_are_cancelled_when_their_client_leaves(self):
        streams = [self.open("EventStream(self.produce(1, 1, 'self.go.wait()'))") for _ in range(20)]
        self.assertEqual({self.next_frame(stream)[2] for stream in streams}, {b"data: x\n\n"})
        self.assertLess(int(self.evaluate("threading.active_count()")), 10)
        self.runner.send_frame(CANCEL, streams[0], {"message": "gone"})
        self.saw("closed")

    def test_a_generator_that_fails_or_is_cancelled_by_the_module_aborts_its_stream(self):
        for then, expected in (("1 / 0", "ZeroDivisionError"), ("asyncio.current_task().cancel() and self.go.wait()", "CancelledError")):
            kind, head, _ = self.next_frame(self.open("self.produce(1, 0, %r)" % then))
            self.assertEqual((kind, head["message"].partition(":")[0]), (ABORT, expected))

    def test_an_upload_is_read_in_chunks_and_fails_if_it_is_cut_off(self):
        for stream, last, expected in ((1, END, 200), (2, ABORT, 400)):
            number = self.runner.begin_route("PUT /upload", stream=stream)
            self.runner.next_frame(stream, (CREDIT,))
            self.runner.send_frame(PART, stream, data=b"a" * 100000)
            self.assertEqual(self.evaluate("1"), "1")
            self.runner.send_frame(PART, stream, data=b"b")
            self.runner.send_frame(last, stream)
            result = self.runner.wait_route(number)
            self.assertEqual((result["status"], result["body"] == b"a" * 100000 + b"b"), (expected, last == END))
        self.assertEqual(self.runner.route("PUT /upload", body=b"whole")["body"], b"whole")

    def test_a_blocking_read_of_an_upload_is_refused(self):
        with self.assertRaisesRegex(CallFailed, r"request.chunks\(\)"):
            self.runner.route("PUT /upload", stream=1, headers={"x": "1"})

    def test_an_async_generator_is_described_as_bytes(self):
        responses = self.runner.call("describe_routes")["routes"]["GET /generated"]["responses"]
        self.assertEqual(list(responses["200"]), ["application/octet-stream"])


class OtherModules(RunnerTest):
    def test_a_module_without_async_code_does_not_import_asyncio(self):
        runner = self.start("import atexit, mgrp, sys\natexit.register(lambda: print('asyncio' in sys.modules))\n" + HELLO)
        runner.command("hello")
        runner.call("notify", {"type": "osd_map"})
        runner.call("shutdown")
        self.assertEqual(runner.stdout(), "False\n")

    def test_config_notify_is_awaited_below_a_base_class_that_drops_its_result(self):
        dropping = MODULE.replace("    NOTIFY_TYPES =", "    def _config_notify(self):\n        self.config_notify()\n    NOTIFY_TYPES =")
        with RunnerProcess(Plugins(self).write("sample", dropping)) as runner:
            runner.initialize()
            runner.notify("options", {"set": {}})
            runner.call("notify", {"type": "osd_map"})
            self.assertEqual(runner.command("run it", code="self.seen")["stdout"], "['config', 'notify']")

    def test_a_command_is_awaited_below_the_decorators_of_cephs_object_format(self):
        path = os.path.join(os.environ.get("MGRP_CEPH_ROOTS", "/tmp"), "ceph20/usr/share/ceph/mgr/object_format.py")
        if not os.path.exists(path):
            self.skipTest("Ceph 20.2's object_format is not installed")
        if not importlib.util.find_spec("yaml"):
            self.skipTest("needs PyYAML")
        runner = self.start({"module.py": RESPONDING, "object_format.py": Path(path).read_text()})

        self.assertEqual(runner.command("refuse")["retval"], -errno.EBUSY)
        self.assertEqual(json.loads(runner.command("show", format="json")["stdout"]), {"is_cephs": True})


if __name__ == "__main__":
    unittest.main()
