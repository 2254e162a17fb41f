"""Mounted ASGI and WSGI applications, without a framework. tests/assets/applications has those of FastAPI and Flask."""

import errno
import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import ABORT, CANCEL, CREDIT, END, PART, CallFailed, FakeCluster, Plugins, RunnerProcess  # noqa: E402

BASE = "/api/v2/module/sample/routes/app"
WINDOW = 1 << 20

MODULE = '''
import functools, json, sys, threading
from mgr_module import CLIReadCommand, MgrModule, MgrStandbyModule
from mgrp import mount, transaction

go = threading.Event()

%s

class Module(MgrModule):
    @mount("/app")
    def create(self):
        global module, note
        module, note = self, lambda text: self.log.info("%%s.", text)
        note("created")
        return create()

    @CLIReadCommand("go")
    def release(self):
        go.set()
        return 0, str("asyncio" in sys.modules), ""

    def shutdown(self):
        self.log.info("shutdown.")

class StandbyModule(MgrStandbyModule):
    pass
'''

ASGI = '''
import asyncio

def start(status=200, **headers):
    pairs = [(name.replace("_", "-").encode(), str(value).encode()) for name, value in headers.items()]
    return {"type": "http.response.start", "status": status, "headers": pairs}

def body(data=b"", more=False):
    return {"type": "http.response.body", "body": data, "more_body": more}

async def wait():
    while not go.is_set():
        await asyncio.sleep(0.005)

async def lifespan(scope, receive, send):
    await receive()
    scope["state"]["pool"] = "open"
    await send({"type": "lifespan.startup.complete"})
    note((await receive())["type"])
    await send({"type": "lifespan.shutdown.complete"})

async def ok(scope, receive, send):
    await send(start())
    await send(body(b"ok"))

http = ok

async def application(scope, receive, send):
    await (ok if scope.get("method") == "PATCH" else globals()[scope["type"]])(scope, receive, send)

def create():
    return application
'''

WSGI = '''
from wsgiref.validate import validator
TEXT = [("Content-Type", "text/plain")]

def create():
    checked = validator(application)
    return lambda environ, start_response: checked(environ, start_response)
'''


class RecordingCluster(FakeCluster):
    def __init__(self):
        super().__init__(commands={"change": (0, "", "")})
        self.changes = []

    def answer(self, method, params):
        if method == "send_command":
            self.changes.append((params["trigger"], params.get("within")))
        return super().answer(method, params)


class MountCase(unittest.TestCase):
    prelude = ""
    streams = 0

    def load(self, code="", **changes):
        self.cluster = RecordingCluster()
        self.runner = RunnerProcess(Plugins(self).write("sample", MODULE % (self.prelude + code)), cluster=self.cluster)
        self.addCleanup(self.runner.close)
        return self.runner.initialize(**changes)

    def begin_start(self, code=""):
        self.load(code)
        self.runner.call("start")
        return self.runner.begin("await_mounts")

    def start(self, code=""):
        number = self.begin_start(code)
        self.runner.wait_answer(number)

    def begin(self, method="GET", path="/", query="", headers=None, **more):
        url = {"scheme": "https", "base": BASE, "path": path, "query": query}
        return self.runner.begin_route(method + " /app", mount=url, headers={"host": "mgr:8002", **(headers or {})},
                                       **{"caller": "team", "key_kind": "module", **more})

    def request(self, *arguments, **more):
        return self.runner.wait_route(self.begin(*arguments, **more))

    def failure(self, number):
        with self.assertRaises(CallFailed) as caught:
            self.runner.wait_route(number)
        return caught.exception

    def read(self, result):
        """The data, and the last frame's kind and head."""
        self.runner.send_frame(CREDIT, result["stream"], {"bytes": 1 << 30})
        data = b""
        while (frame := self.runner.next_frame(result["stream"], (PART, END, ABORT)))[0] == PART:
            data += frame[2]
        return data, frame[0], frame[1]

    def upload(self, *parts, end=END):
        stream = self.streams = self.streams + 1
        number = self.begin("PUT", stream=stream, headers={"transfer-encoding": "chunked"})
        self.assertEqual({"bytes": WINDOW}, self.runner.next_frame(stream, (CREDIT,))[1])
        for part in parts:
            self.runner.send_frame(PART, stream, data=part)
        self.runner.send_frame(end, stream)
        return self.runner.wait_route(number)

    def serve_error(self):
        return self.runner.wait_message(lambda method, params: method == "serve_ended")["error"]

    def stop(self, deadline_ms=30000):
        """Returns the whole log."""
        self.runner.call("shutdown", {"deadline_ms": deadline_ms})
        return [line["message"] for message in self.runner.messages if message["method"] == "log" for line in message["params"]["lines"]]


class Declaration(MountCase):
    prelude = WSGI

    def test_it_has_only_what_the_author_has_given(self):
        self.assertEqual([{"path": "/app", "desc": ""}], self.load()["mounts"])
        code = MODULE.replace('"/app")\n    def create(self):', '''"/", read_perm="rw", write_perm="admin", max_body_bytes=9,
           body_headers="content-range", openapi="/doc")\n    def create(self):\n        "The shop."''') % ""
        with RunnerProcess(Plugins(self).write("sample", code)) as runner:
            self.assertEqual([{"path": "/", "desc": "The shop.", "read_perm": "rw", "write_perm": "admin", "max_body_bytes": 9,
                               "body_headers": ["content-range"], "openapi": "/doc"}], runner.initialize()["mounts"])

    def test_a_decorator_without_a_path_fails_the_load(self):
        with self.assertRaisesRegex(CallFailed, r'needs a path, as in @mount\("/app"\)'):
            self.load("@mount\ndef create(): pass")

    def test_an_application_in_place_of_a_method_fails_the_load(self):
        with self.assertRaisesRegex(CallFailed, "must decorate a method that returns the application"):
            self.load("mount('/other')(type('Application', (), {'__call__': print})())")

    def test_nothing_is_created_before_the_start_or_on_a_standby(self):
        self.load()
        self.assertEqual(["shutdown."], self.stop())
        self.load(standby=True)
        self.runner.call("start")
        self.assertEqual([], self.stop())

    def test_the_interface_is_recognized_or_the_start_fails(self):
        for value, message in [("None", "create must return an ASGI or WSGI application, not NoneType"),
                               ("lambda *arguments: 0", "do not show whether"), ("lambda scope: 0", "do not show whether")]:
            with self.subTest(value):
                self.begin_start("def create(): return " + value)
                self.assertIn(message, self.serve_error()["message"])
        wrappers = '''
class Middleware:
    async def __call__(self, *arguments): await application(*arguments)
async def create(): return '''
        for value in "Middleware()", "lambda a, b, c: application(a, b, c)", "functools.partial(application)":
            with self.subTest(value):
                self.start(ASGI + wrappers + value)
                self.assertEqual(b"ok", self.request()["body"])


class LifeCycle(MountCase):
    prelude = ASGI
    SLOW_START = '''
plain = lifespan
async def lifespan(*arguments):
    await wait()
    await plain(*arguments)

async def http(scope, receive, send):
    await send(start())
    await send(body(scope["state"]["pool"].encode()))
'''

    def test_the_start_includes_the_lifespan(self):
        started = self.begin_start(self.SLOW_START)
        self.runner.log_line("created.")
        self.assertEqual(-errno.EAGAIN, self.failure(self.begin()).data["errno"])
        self.assertFalse(self.runner.answered(started))
        self.runner.command("go")
        self.runner.wait_answer(started)
        self.assertEqual(b"open", self.request()["body"])

    def test_a_failed_start_is_reported_like_one_of_serve_and_refuses_requests(self):
        fail = "async def lifespan(_, get, send):\n await get()\n await send({'type': 'lifespan.startup.failed', 'message': 'no db'})"
        for code, message in [("def create(): raise KeyError('db')", "KeyError: 'db'"),
                              (fail + "\n await get()", "RuntimeError: the application at /app has failed: no db"),
                              (fail + "\n raise OSError('refused')", "OSError: refused")]:
            with self.subTest(message):
                started = self.begin_start(code)
                self.assertEqual(message, self.serve_error()["message"])
                self.assertEqual({"errno": -errno.EAGAIN}, self.failure(self.begin()).data)
                self.assertFalse(self.runner.answered(started))

    def test_a_lifespan_that_fails_later_is_reported_too(self):
        code = "async def lifespan(_, receive, send):\n await receive()\n await send({'type': 'lifespan.startup.complete'})\n 1 / 0"
        self.begin_start(code)
        self.assertIn("ZeroDivisionError", self.serve_error()["traceback"])

    def test_an_application_may_decline_the_lifespan(self):
        for code in "lifespan = http", "del lifespan", "async def lifespan(*_): pass":
            with self.subTest(code):
                self.start(code)
                self.assertEqual(b"ok", self.request()["body"])
                self.assertEqual(["created.", "shutdown."], self.stop())

    def test_a_background_task_outlasts_its_response_and_ends_before_the_lifespan_and_the_module(self):
        self.start('''
async def http(scope, receive, send):
    await send(start())
    await send(body(b"ok"))
    await wait()
    await asyncio.sleep(0.05)
    note("task")
''')
        self.request("PATCH")
        self.assertEqual(b"ok", self.request(deadline_ms=1)["body"])
        self.runner.command("go")
        self.assertEqual(["created.", "task.", "lifespan.shutdown.", "shutdown."], self.stop())

    def test_work_that_never_ends_leaves_time_for_the_modules_shutdown(self):
        self.start('''
async def lifespan(scope, receive, send):
    await receive()
    await send({"type": "lifespan.startup.complete"})
    await wait()
async def http(scope, receive, send):
    await send(start())
    await send(body())
    await wait()
''')
        self.request()
        self.assertRegex("\n".join(self.stop(600)), r"\Acreated.\n.*while 1 requests.*\n.*/app has not stopped in time.*\nshutdown.")


class Asgi(MountCase):
    prelude = ASGI

    def start_http(self, code):
        """Returns when the application is up, so that a short deadline cannot pass before that."""
        self.start("async def http(scope, receive, send):" + code)
        self.request("PATCH")

    def test_the_scope_has_the_url_the_caller_and_a_copy_of_the_state(self):
        self.start_http('''
    user = scope.pop("user")
    scope.update(user=[user.identity, user.display_name, user.key_kind, user.is_authenticated], auth=scope["auth"].scopes,
                 module=scope.pop("mgrp.module") is module, first=await receive())
    await send(start())
    await send(body(repr(scope).encode()))
    scope["state"].clear()
''')
        self.request()
        self.assertEqual({
            "type": "http", "asgi": {"version": "3.0", "spec_version": "2.3"}, "http_version": "1.1", "method": "POST", "scheme": "https",
            "root_path": BASE, "path": BASE + "/a/ü", "raw_path": BASE.encode() + b"/a%2F%C3%BC", "query_string": b"a=%20",
            "headers": [(b"host", b"mgr:8002")], "client": None, "server": None, "state": {"pool": "open"}, "module": True,
            "user": ["team", "team", "module", True], "auth": ["authenticated", "module"],
            "first": {"type": "http.request", "body": b"\xff", "more_body": False},
        }, eval(self.request("POST", "/a%2F%C3%BC", "a=%20", body=b"\xff")["body"]))

    def test_a_body_is_one_frame_if_its_first_part_completes_it(self):
        self.start_http('''
    await send({"type": "http.response.start", "status": 201, "headers": [(b"Vary", b"a"), (b"vary", b"b"), (b"content-length", b"2")]})
    await send(body(memoryview(b"ok"), more=True))
    await send(body())
    note((await receive())["type"])
''')
        self.assertEqual({"status": 201, "headers": {"vary": "a, b", "content-length": "2"}, "body": b"ok", "stream": 0}, self.request())
        self.runner.log_line("http.disconnect.")

    def test_a_large_body_is_a_stream(self):
        self.start_http("await send(start()); await send(body(bytes(3 << 20)))")
        self.assertEqual((bytes(3 << 20), END, {}), self.read(self.request()))

    def test_the_head_and_each_part_are_sent_without_waiting_for_more_and_beyond_the_deadline(self):
        self.start_http('''
    await send(start())
    await wait()
    await asyncio.sleep(0.05)
    await send(body(b"first", more=True))
    await receive()
    note((await receive())["type"])
    await send(body(b"ignored"))
    note("went on")
''')
        stream = self.request(deadline_ms=1)["stream"]
        self.runner.send_frame(CREDIT, stream, {"bytes": WINDOW})
        self.runner.command("go")
        self.assertEqual(b"first", self.runner.next_frame(stream, (PART, END, ABORT))[2])
        self.runner.send_frame(CANCEL, stream)
        self.assertEqual(["created.", "http.disconnect.", "went on.", "lifespan.shutdown.", "shutdown."], self.stop())

    def test_an_endless_body_waits_for_credit_and_ends_after_a_disconnect(self):
        self.start_http('''
    await send(start())
    try:
        while True:
            await send(body(bytes(1 << 18), more=True))
    except OSError:
        note("closed")
''')
        stream = self.request()["stream"]
        self.runner.send_frame(CREDIT, stream, {"bytes": 1 << 18})
        self.runner.next_frame(stream, (PART,))
        self.request()
        self.assertEqual([], self.runner.frames)
        self.runner.send_frame(CANCEL, stream)
        self.runner.log_line("closed.")

    def test_cancel_is_a_disconnect_and_still_gets_a_response(self):
        self.start_http("await receive(); note('polling'); note((await receive())['type'])")
        number = self.begin()
        self.runner.log_line("polling.")
        self.runner.notify("cancel", {"id": number})
        self.runner.log_line("http.disconnect.")
        self.assertEqual(400, self.runner.wait_route(number)["status"])

    def test_a_handler_is_cancelled_at_its_deadline(self):
        self.start_http("await wait()")
        self.assertEqual({"errno": -errno.ETIMEDOUT}, self.failure(self.begin(deadline_ms=1)).data)
        self.assertIn("in wait", self.runner.log_line("cancelled at its deadline")["message"])

    def test_an_upload_arrives_in_parts_and_only_its_end_completes_it(self):
        self.start_http('''
    data, message = b"", {"more_body": True}
    while message["more_body"]:
        message = await receive()
        data += message["body"]
    await send(start())
    await send(body(data))
''')
        self.assertEqual(b"abcd", self.upload(b"ab", b"cd")["body"])
        self.assertEqual(400, self.upload(b"ab", end=ABORT)["status"])

    def test_a_failure_is_an_error_before_the_head_and_aborts_the_stream_after_it(self):
        self.start_http("\n    for step in scope['query_string'].decode().split(';'): await eval(step)")
        for steps, message in [("send(start());sys.exit(3)", "SystemExit: 3"), ("send(start())", "without completing its response"),
                               ("send(body())", "instead of 'http.response.start'"), ("send(start());send(body('a'))", "must be bytes"),
                               ("send(start(content_length=3));send(body(b'ab'))", "shorter than its content-length"),
                               ("send(start(content_length=1));send(body(b'ab'))", "longer than its content-length")]:
            with self.subTest(steps):
                self.assertIn(message, self.failure(self.begin(query=steps)).data["traceback"])
        data, kind, head = self.read(self.request(query="send(start());send(body(b'a', True));1/0"))
        self.assertEqual((b"a", ABORT, "ZeroDivisionError: division by zero"), (data, kind, head["message"]))
        self.assertEqual(500, self.request(query="send(start(500));send(body());{}['late']")["status"])
        self.assertIn("KeyError: 'late'", self.runner.log_line("the application at /app failed in a GET request")["message"])

    def test_requests_overlap_without_threads_and_act_for_the_request(self):
        self.start_http('''
    threads = threading.active_count()
    note("waiting " + scope["query_string"].decode())
    await wait()
    await asyncio.to_thread(module.mon_command, {"prefix": "change"})
    await send(start())
    await send(body(b"%d" % threads))
''')
        numbers = [self.begin(query=str(index), within=[7]) for index in range(40)]
        self.runner.log_line("waiting 39.")
        self.runner.command("go")
        self.assertLess(max(int(self.runner.wait_route(number)["body"]) for number in numbers), 10)
        self.assertEqual([("route", [7])] * 40, self.cluster.changes)

    def test_background_tasks_are_limited(self):
        self.start_http("await send(start(204)); await send(body()); await asyncio.Event().wait()")
        for number in [self.begin() for _ in range(1024)]:
            self.runner.wait_route(number)
        self.assertEqual({"errno": -errno.EAGAIN}, self.failure(self.begin()).data)
