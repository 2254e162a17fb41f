"""The WSGI server of a mount."""

import json
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import ABORT, CANCEL, CREDIT, PART  # noqa: E402
from test_mounts import BASE, WINDOW, WSGI, MountCase  # noqa: E402


class Wsgi(MountCase):
    """wsgiref.validate checks both sides. It reports a missing `close` and doubtful values on stderr."""

    prelude = WSGI

    def start_application(self, code):
        self.start("def application(environ, start_response):" + code)

    def tearDown(self):
        self.stop()
        self.assertEqual("", self.runner.stderr())

    def test_the_environ_has_the_url_the_headers_and_the_caller(self):
        self.start_application('''
    start_response("200 OK", TEXT)
    found = {name: value for name, value in environ.items() if isinstance(value, str)}
    return [json.dumps([found, environ["mgrp.module"] is module, environ["wsgi.input"].read(9).hex()]).encode()]
''')
        headers = {"content-type": "a/b", "content-length": "1", "x-module-a-b": "1", "x-module-a_b": "2"}
        data, _, _ = self.read(self.request("POST", "/a%2F%C3%BC", "a=%20", headers, body=b"\xff"))
        self.assertEqual([{
            "REQUEST_METHOD": "POST", "SCRIPT_NAME": BASE, "PATH_INFO": "/a/\xc3\xbc", "QUERY_STRING": "a=%20",
            "REQUEST_URI": BASE + "/a%2F%C3%BC?a=%20", "SERVER_NAME": "mgr", "SERVER_PORT": "8002", "SERVER_PROTOCOL": "HTTP/1.1",
            "CONTENT_TYPE": "a/b", "CONTENT_LENGTH": "1", "HTTP_HOST": "mgr:8002", "HTTP_X_MODULE_A_B": "1",
            "REMOTE_USER": "team", "mgrp.key_kind": "module", "wsgi.url_scheme": "https"}, True, "ff"], json.loads(data))
        if sys.version_info >= (3, 10):
            self.assertEqual("False", self.runner.command("go")["stdout"], "it has imported asyncio")

    def test_a_body_of_known_length_is_one_frame_that_close_does_not_delay(self):
        self.start_application('''
    start_response("201 Created", TEXT + [("Content-Length", "2")])
    try:
        yield b""
        yield b"ok, and more than it has declared"
    finally:
        go.wait()
        note("closed")
''')
        result = self.request()
        self.assertEqual((201, b"ok", 0), (result["status"], result["body"], result["stream"]))
        self.runner.command("go")
        self.runner.log_line("closed.")

    def test_parts_are_sent_at_once_and_a_disconnect_closes_the_body(self):
        self.start_application('''
    write = start_response("200 OK", TEXT)
    write(b"written")
    def parts():
        try:
            yield b"first"
            go.wait()
            while True:
                yield b"more"
        finally:
            note("closed")
    return parts()
''')
        stream = self.request()["stream"]
        self.runner.send_frame(CREDIT, stream, {"bytes": WINDOW})
        self.assertEqual([b"written", b"first"], [self.runner.next_frame(stream, (PART,))[2] for _ in range(2)])
        self.runner.send_frame(CANCEL, stream)
        self.runner.command("go")
        self.runner.log_line("closed.")

    def test_an_error_replaces_the_head_until_that_is_sent(self):
        self.start_application('''
    start_response("200 OK", TEXT + [("ETag", "a")])
    yield environ["QUERY_STRING"].encode()
    try:
        1 / 0
    except ZeroDivisionError:
        start_response("500 Oops", TEXT + [("Content-Length", "5")], sys.exc_info())
    yield b"sorry"
''')
        result = self.request()
        self.assertEqual((500, ["content-type", "content-length"], b"sorry"), (result["status"], list(result["headers"]), result["body"]))
        data, kind, head = self.read(self.request(query="part"))
        self.assertEqual((b"part", ABORT, "ZeroDivisionError: division by zero"), (data, kind, head["message"]))

    def test_a_list_is_one_frame_and_a_mistake_is_an_error(self):
        self.start('''
def create():
    return lambda environ, start: eval(environ["QUERY_STRING"], globals(), {"start": start})
''')
        self.assertEqual(b"ok", self.request(query="start('200 OK', []) and [b'ok']")["body"])
        for code, message in [("1 / 0", "ZeroDivisionError"), ("[b'a']", "has not called start_response"),
                              ("start(200, [])", "such as '200 OK'"), ("start('200 OK', [('a', 1)])", "header 'a' must be str"),
                              ("start('200 OK', []) and start('200 OK', [])", "twice"), ("start('200 OK', []) and ['a']", "must be bytes"),
                              ("start('200 OK', [('Content-Length', '-1')])", "must be a number"),
                              ("start('200 OK', [('Content-Length', '2')]) and [b'a']", "shorter than its content-length")]:
            with self.subTest(code):
                self.assertIn(message, self.failure(self.begin(query=code)).data["traceback"])

    def test_an_upload_is_a_file_whose_read_fails_if_it_is_incomplete(self):
        self.start_application('''
    data = b"|".join(environ["wsgi.input"]) + repr(environ["wsgi.input_terminated"]).encode()
    start_response("200 OK", TEXT + [("Content-Length", str(len(data)))])
    return [data]
''')
        self.assertEqual(b"a\n|bcTrue", self.upload(b"a\nb", b"c")["body"])
        self.assertEqual(400, self.upload(b"ab", end=ABORT)["status"])

    def test_requests_overlap_and_act_for_the_request(self):
        self.start('''
together = threading.Barrier(5)
def application(environ, start_response):
    together.wait(30)
    module.mon_command({"prefix": "change"})
    transaction(lambda store: store.set_store(environ["QUERY_STRING"], "set"))
    start_response("204 No Content", [])
    return []
''')
        self.cluster._do_begin_transaction = lambda within: {"transaction": 1}
        numbers = [self.begin(query=key, within=[7]) for key in "abcde"]
        self.assertEqual([204] * 5, [self.runner.wait_route(number)["status"] for number in numbers])
        self.assertEqual(([("route", [7])] * 5, dict.fromkeys("abcde", "set")), (self.cluster.changes, self.cluster.store))
