"""Bodies in frames: whole ones, streamed responses and streamed requests. See plugin-sdk/protocol/frames.md."""

import hashlib
import json
import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import ABORT, CANCEL, CREDIT, END, HEADER, MESSAGE, PART, CallFailed, Plugins, RunnerProcess  # noqa: E402

KIB = 1024
WINDOW = 1024 * KIB
CONTENT = bytes(range(251)) * 2400

MODULE = '''
import dataclasses, gzip, hashlib, io, os, queue, tempfile, threading
from typing import Annotated, BinaryIO, Iterator, Optional
from mgr_module import MgrModule
from mgrp import EventStream, Field, Request, Response, ServerEvent, route

PATH = os.path.join(os.path.dirname(__file__), "content")
notes = queue.Queue()
stopping = threading.Event()

@dataclasses.dataclass
class Io:
    read: int
    close: int

def watched(file):
    """A file cannot report its own close."""
    def watch():
        while not file.closed:
            stopping.wait(0.005)
        notes.put("closed")
    threading.Thread(target=watch, daemon=True).start()
    return file

def at(position):
    file = open(PATH, "rb")
    file.read(position)
    return file

def temporary():
    file = tempfile.NamedTemporaryFile()
    file.write(b"0123456789")
    file.seek(0)
    return file

def chunks(size, count=1 << 60, error=None):
    try:
        for _ in range(count):
            yield b"x" * size
        if error:
            raise error
    finally:
        notes.put("closed")

class Module(MgrModule):
    @route("POST", "/eval")
    def evaluate(self, request: Request):
        return eval(request.headers["x-code"], dict(globals(), request=request, self=self))

    @route("PUT", "/eval", max_body_bytes=1 << 40)
    def evaluate_stream(self, request: Request):
        return self.evaluate(request)

    @route("GET", "/note")
    def note(self):
        return notes.get(timeout=30)

    @route("PUT", "/caught", max_body_bytes=1 << 40)
    def caught(self, request: Request):
        errors = []
        for _ in range(2):
            try:
                request.stream.read()
            except ConnectionAbortedError as error:
                errors.append(str(error))
        return [errors, request.cancelled.wait(30)]

    @route("GET", "/events")
    def events(self, request: Request) -> EventStream:
        def wait():
            yield "first"
            notes.put("waiting")
            request.cancelled.wait()
            notes.put("woken")
        return EventStream(wait())

    @route("POST", "/raw")
    def raw(self, data: Annotated[bytes, Field(max_length=4)]) -> Iterator[bytes]:
        return iter([data])

    @route("POST", "/io")
    def parsed(self, body: Io) -> Optional[BinaryIO]:
        return None

    @route("POST", "/flag")
    def flag(self, dry: Annotated[bool, Field()] = False) -> None:
        pass

    def shutdown(self):
        stopping.set()
'''


class StreamCase(unittest.TestCase):
    def setUp(self):
        folder = Plugins(self).write("sample", MODULE)
        self.path = os.path.join(folder, "content")
        with open(self.path, "wb") as file:
            file.write(CONTENT)
        self.runner = RunnerProcess(folder)
        self.addCleanup(self.runner.close)
        self.messages = os.path.join(self.runner.folder, "messages")
        os.mkdir(self.messages)
        self.declared = self.runner.initialize(message_dir=self.messages)
        self.runner.call("start")

    def begin(self, code, method="POST", headers=None, **more):
        return self.runner.begin_route(method + " /eval", headers={"x-code": code, **(headers or {})}, **more)

    def evaluate(self, code, **more):
        return self.runner.wait_route(self.begin(code, **more))

    def note(self):
        return self.runner.route("GET /note")["body"].decode()

    def next_frame(self, stream):
        return self.runner.next_frame(stream, (PART, END, ABORT))

    def read(self, result, **first):
        """The data, and the last frame's kind and head."""
        self.runner.send_frame(CREDIT, result["stream"], {"bytes": 1 << 30, **first})
        data = b""
        while (frame := self.next_frame(result["stream"]))[0] == PART:
            self.assertTrue(0 < len(frame[2]) <= 256 * KIB)
            data += frame[2]
        return data, frame[0], frame[1]

    def assert_silent(self):
        self.runner.call("ping")
        self.assertEqual(self.runner.frames, [])


class WholeBodyTests(StreamCase):
    def test_each_kind_of_result_has_its_type(self):
        for code, status, media, body in [
                ("{'a': 'é'}", 200, "application/json", '{"a":"é"}'.encode()),
                ("Io(1, 2)", 200, "application/json", b'{"read":1,"close":2}'),
                ("'é\\udcff'", 200, "text/plain; charset=utf-8", "é?".encode()),
                ("b'\\xff\\n'", 200, None, b"\xff\n"),
                ("None", 204, "text/plain; charset=utf-8", b""),
                ("Response(json=[], headers={'Content-Type': 'a/b'})", 200, "a/b", b"[]")]:
            result = self.evaluate(code)
            self.assertEqual((result["status"], result["headers"].get("content-type"), result["body"]), (status, media, body), code)

    def test_a_body_above_1_mib_is_a_file_unless_that_cannot_be_written(self):
        self.assertEqual(len(self.evaluate("b'x' * 1048576")["body"]), WINDOW)
        result = self.evaluate("b'x' * 1048577")
        self.assertEqual((result["body"], os.path.getsize(result["body_file"])), (b"", WINDOW + 1))

        os.unlink(result["body_file"])
        os.rmdir(self.messages)
        self.assertEqual(len(self.evaluate("b'x' * 1048577")["body"]), WINDOW + 1)
        with self.assertRaisesRegex(CallFailed, "cannot be written"):
            self.evaluate("b'x' * (17 << 20)")

    def test_frames_and_lines_can_be_split_anywhere(self):
        params = {"method": "POST", "route": "/eval", "path": "/eval", "headers": {"x-code": "request.body"}}
        head = json.dumps({"jsonrpc": "2.0", "id": 100, "method": "route", "params": params}).encode()
        frame = HEADER.pack(0xFF, MESSAGE, 0, len(head), 3) + head + b"\n\xff\n"
        ping = b'{"jsonrpc":"2.0","id":101,"method":"ping"}\n'
        for cut in range(len(frame)):
            self.runner.send_raw(ping + frame[:cut])
            self.runner.wait_answer(101)
            self.runner.send_raw(frame[cut:])
            self.assertEqual(self.runner.wait_route(100)["body"], b"\n\xff\n")
        self.assertEqual(self.evaluate("request.stream.read()", body=CONTENT)["body"], CONTENT)

    def test_an_encoded_or_partial_body_is_not_read_as_text(self):
        for headers, status in [({"content-encoding": "gzip"}, 415), ({"content-range": "bytes 2-3/4"}, 400)]:
            for code in ("request.text", "request.json()"):
                self.assertEqual(self.evaluate(code, body=b"12", headers=headers)["status"], status)
            self.assertEqual(self.runner.route("POST /io", body=b'{"read":1,"close":2}', headers=headers)["status"], status)
            self.assertEqual(self.runner.route("POST /flag", body=b"\x1f\x8b", headers=headers)["status"], status)
            self.assertEqual(self.evaluate("request.body + request.stream.read()", body=b"12", headers=headers)["body"], b"1212")
            self.assertEqual(self.read(self.runner.route("POST /raw", body=b"\xff", headers=headers))[0], b"\xff")
        self.assertEqual(self.evaluate("request.json()", body=b"12", headers={"content-encoding": "Identity"})["body"], b"12")

    def test_a_bytes_parameter_has_the_limits_of_its_field(self):
        self.assertIn(b"the length of the body must be at most 4", self.runner.route("POST /raw", body=b"12345")["body"])

    def test_the_description_has_the_media_types(self):
        routes = self.runner.call("describe_routes")["routes"]
        binary = {"type": "string", "format": "binary"}

        self.assertEqual(routes["PUT /eval"]["body"], {"required": True, "media": "application/octet-stream", "schema": binary})
        self.assertEqual(routes["POST /raw"]["body"], dict(routes["PUT /eval"]["body"], schema=dict(binary, maxLength=4)))
        self.assertEqual(routes["POST /raw"]["responses"], {"200": {"application/octet-stream": binary}})
        self.assertEqual(routes["POST /io"]["responses"], {"200": {"application/octet-stream": binary}, "204": {}})
        self.assertNotIn("media", routes["POST /io"]["body"])
        self.assertEqual(routes["GET /events"]["responses"], {"200": {"text/event-stream": {"type": "string"}}})


class StreamedResponseTests(StreamCase):
    def test_a_regular_file_is_sent_from_its_position_in_the_hosts_range(self):
        result = self.evaluate("watched(at(7))")

        self.assertEqual(result["file"], {"size": len(CONTENT) - 7, "modified_ms": os.stat(self.path).st_mtime_ns / 1e6})
        self.assertEqual(self.read(result, offset=3, length=300000)[:2], (CONTENT[10:300010], END))
        self.assertEqual(self.note(), "closed")

    def test_only_a_file_whose_size_is_certain_has_one(self):
        with open("/proc/version", "rb") as file:
            version = file.read()
        compressed = "(open(PATH, 'wb', 0).write(gzip.compress(b'abc')), gzip.open(PATH))[1]"
        for code, size, content in [("io.BytesIO(b'abc')", 3, b"abc"), ("temporary()", 10, b"0123456789"),
                                    ("open('/proc/version', 'rb')", None, version), (compressed, None, b"abc")]:
            result = self.evaluate(code)
            self.assertEqual((result.get("file", {}).get("size"), *self.read(result)[:2]), (size, content, END), code)

    def test_a_file_that_shrinks_is_aborted(self):
        result = self.evaluate("at(0)")
        os.truncate(self.path, 5)

        _, kind, head = self.read(result)
        self.assertEqual(kind, ABORT)
        self.assertIn("shorter", head["message"])

    def test_a_text_file_is_refused_and_closed(self):
        with self.assertRaisesRegex(CallFailed, "mode 'rb'"):
            self.evaluate("watched(open(PATH))")
        self.assertEqual(self.note(), "closed")

    def test_a_cancel_before_the_first_credit_closes_the_file(self):
        self.runner.send_frame(CANCEL, self.evaluate("watched(at(0))")["stream"], {"message": "HEAD"})

        self.assertEqual(self.note(), "closed")
        self.assert_silent()

    def test_a_pipe_and_a_file_at_its_end_are_refused_and_closed(self):
        for code, advice in [("open(os.pipe()[0], 'rb')", "exit status"), ("at(os.path.getsize(PATH))", "seek")]:
            with self.assertRaisesRegex(CallFailed, advice):
                self.evaluate("watched(%s)" % code)
            self.assertEqual(self.note(), "closed")
        self.assertEqual(self.read(self.evaluate("io.BytesIO()"))[:2], (b"", END))

    def test_the_writer_stays_within_its_credit_and_delays_nothing_else(self):
        for size, parts in [(1, 64), (256 * KIB, 4), (WINDOW * 3, 4)]:
            stream = self.evaluate("chunks(%d)" % size)["stream"]
            self.runner.send_frame(CREDIT, stream, {"bytes": WINDOW})
            for _ in range(parts):
                self.assertEqual(len(self.next_frame(stream)[2]), min(size, 256 * KIB))
            self.assertEqual(self.evaluate("'free'")["body"], b"free")

            self.runner.send_frame(CANCEL, stream, {"message": "gone"})
            self.assertEqual(self.note(), "closed")
            self.assert_silent()

    def test_items_are_bytes_or_text(self):
        result = self.evaluate("Response(iter(['é', b'', bytearray(b'a'), memoryview(b'b')]), status=201)")

        self.assertEqual((result["status"], *self.read(result)[:2]), (201, "éab".encode(), END))
        self.assertIn("must be bytes or str, not int", self.read(self.evaluate("iter([1])"))[2]["message"])

    def test_an_exception_is_an_abort_with_its_traceback(self):
        data, kind, head = self.read(self.evaluate("chunks(1, 2, KeyError('broke'))"))

        self.assertEqual((data, kind, head["message"]), (b"xx", ABORT, "KeyError: 'broke'"))
        self.assertIn("in chunks", head["traceback"])
        self.assert_silent()

    def test_a_stream_of_a_discarded_result_is_closed(self):
        number = self.begin("(notes.put('began'), request.cancelled.wait(30), watched(at(0)))[2]", "PUT")
        self.assertEqual(self.note(), "began")
        self.runner.notify("cancel", {"id": number})

        self.assertEqual(self.note(), "closed")
        self.assertFalse(self.runner.answered(number))

    def test_a_generator_that_returns_at_shutdown_is_aborted(self):
        stream = self.evaluate("(b'a' for _ in iter(lambda: stopping.wait(0.05), True))")["stream"]
        self.runner.send_frame(CREDIT, stream, {"bytes": WINDOW})
        self.next_frame(stream)
        self.runner.call("shutdown")

        self.assertEqual(self.runner.next_frame(stream, (END, ABORT))[:2], (ABORT, {"message": "the module is shutting down"}))

    def test_a_call_in_a_generator_has_the_trigger_route(self):
        calls = []
        self.runner.cluster.answer = lambda method, params: calls.append(params) or {"retval": 0, "stdout": "ok", "stderr": ""}

        self.assertEqual(self.read(self.evaluate("(self.mon_command({'prefix': 'x'})[1] for _ in [1])"))[0], b"ok")
        self.assertEqual([call["trigger"] for call in calls], ["route"])


class EventStreamTests(StreamCase):
    def test_text_stays_data(self):
        result = self.evaluate("EventStream(['a\\r\\nid: 1\\r b\\u2028\\n', '', ServerEvent(Io(1, 2), id=0, event='io', retry=5),"
                               " ServerEvent(None), ServerEvent(id='x')])")

        self.assertEqual(result["headers"], {"content-type": "text/event-stream"})
        self.assertEqual(self.read(result)[0].decode(), "data: a\ndata: id: 1\ndata:  b\u2028\ndata: \n\ndata: \n\n"
                         'id: 0\nevent: io\nretry: 5\ndata: {"read":1,"close":2}\n\ndata: null\n\nid: x\n\n')

    def test_an_invalid_event_is_refused(self):
        for members in ("id='a\\nb'", "event='a\\r'", "id='\\0'", "retry=-1", "retry='1'"):
            with self.assertRaisesRegex(CallFailed, "ValueError.*of a ServerEvent"):
                self.evaluate("ServerEvent('', %s)" % members)
        self.assertIn("yield ServerEvent(value)", self.read(self.evaluate("EventStream([{}])"))[2]["message"])

    def test_a_producer_that_waits_learns_of_the_cancel(self):
        stream = self.runner.route("GET /events")["stream"]
        self.runner.send_frame(CREDIT, stream, {"bytes": WINDOW})
        self.assertEqual(self.next_frame(stream)[2], b"data: first\n\n")
        self.assertEqual(self.note(), "waiting")
        self.runner.send_frame(CANCEL, stream, {"message": "gone"})

        self.assertEqual(self.note(), "woken")
        self.assert_silent()


class StreamedRequestTests(StreamCase):
    def credit(self):
        return self.runner.next_frame(1, (CREDIT,))[1]["bytes"]

    def test_an_upload_gets_credit_as_it_is_read_and_delays_nothing_else(self):
        number = self.begin("hashlib.sha256(request.stream.read()).hexdigest()", "PUT", stream=1)
        self.assertEqual(self.credit(), WINDOW)
        parts = [b"x"] * 16 + [CONTENT[:256 * KIB]] + [b"end"]
        for part in parts:
            self.runner.send_frame(PART, 1, data=part)
        self.assertEqual([self.credit(), self.credit()], [256 * KIB] * 2)
        self.assertEqual(self.evaluate("'free'")["body"], b"free")
        self.runner.send_frame(END, 1)

        self.assertEqual(self.runner.wait_route(number)["body"].decode(), hashlib.sha256(b"".join(parts)).hexdigest())
        self.assert_silent()

    def test_every_read_after_an_abort_fails(self):
        number = self.runner.begin_route("PUT /caught", stream=1)
        self.credit()
        self.runner.send_frame(PART, 1, data=b"half")
        self.runner.send_frame(ABORT, 1, {"message": "the client has left"})

        errors = ["the request's body is incomplete: the client has left"] * 2
        self.assertEqual(json.loads(self.runner.wait_route(number)["body"]), [errors, True])

    def test_an_uncaught_abort_is_not_a_failure_of_the_module(self):
        number = self.begin("request.stream.read()", "PUT", stream=1)
        self.runner.send_frame(ABORT, 1, {"message": "gone"})

        self.assertEqual(self.runner.wait_route(number)["status"], 400)

    def test_an_unread_stream_is_cancelled_without_credit(self):
        self.evaluate("None", method="PUT", stream=1)
        self.assertEqual(self.runner.next_frame(1, (CREDIT, CANCEL))[0], CANCEL)
        with self.assertRaises(CallFailed):
            self.runner.route("PUT /unknown", stream=2)
        self.assertEqual(self.runner.next_frame(2, (CREDIT, CANCEL))[0], CANCEL)

    def test_the_request_stays_readable_while_the_response_is_streamed(self):
        stream = self.evaluate("request.stream", method="PUT", stream=1)["stream"]
        self.runner.send_frame(CREDIT, stream, {"bytes": WINDOW})
        self.credit()
        self.runner.send_frame(PART, 1, data=b"echo")
        self.assertEqual(self.next_frame(stream)[2], b"echo")

        self.runner.send_frame(ABORT, 1, {"message": "gone"})
        kind, head, _ = self.next_frame(stream)
        self.assertEqual((kind, list(head)), (ABORT, ["message"]))

    def test_a_streaming_route_has_only_the_stream_also_for_a_short_body(self):
        self.assertEqual(self.evaluate("request.stream.read()", method="PUT", body=b"short")["body"], b"short")
        for code in ("request.body", "request.text", "request.json()"):
            with self.assertRaisesRegex(CallFailed, "request.stream"):
                self.evaluate(code, method="PUT", body=b"1")


class DeclarationTests(unittest.TestCase):
    def load(self, limit, parameters):
        source = ("from mgr_module import MgrModule\nfrom mgrp import Request, route\nclass Module(MgrModule):\n"
                  "    @route('PUT', '/', max_body_bytes=%s)\n    def put(%s):\n        pass\n" % (limit, parameters))
        with RunnerProcess(Plugins(self).write("sample", source)) as runner:
            return runner.initialize()["routes"][0]

    def test_a_streaming_route_that_cannot_work_fails_the_load(self):
        self.assertEqual(self.load(5, "self, request: Request, name: str")["max_body_bytes"], 5)
        for limit, parameters, problem in [
                (5, "self, request: Request, data: bytes", "'data' cannot be its body"), (5, "self, data: dict", "'data' cannot be"),
                (5, "self", "needs a parameter of the type Request"), (0, "self, request", "positive int"),
                (1e9, "self, request", "positive int")]:
            with self.assertRaisesRegex(CallFailed, problem):
                self.load(limit, parameters)
