"""What FastAPI and Flask need from the Python SDK and from the default sandbox. It needs mgrp in the PATH, or MGRP."""

import hashlib
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[2] / "plugin-sdk/python"))

from mgrp_cluster import Cluster, ClusterError  # noqa: E402

THREAD_ROUTE = """
@app.get("/thread")
def thread():
    import threading
    return str(threading.get_native_id())
"""


class FrameworkCases:
    name = ""

    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        plugin = Path(folder.name, "app_" + cls.name)
        subprocess.run([HERE / cls.name / "prepare.sh", plugin], check=True)
        with open(plugin / "module.py", "a") as file:
            file.write(THREAD_ROUTE)
        cls.cluster = Cluster(plugin)
        cls.addClassCleanup(cls.cluster.close)

    def json(self, method, path, body=None, **more):
        response = self.cluster.request(method, "/app" + path, body, **more)
        self.assertEqual(200, response.status, response.text)
        return json.loads(response.text)

    def test_it_has_the_caller(self):
        self.assertEqual({"caller": "red", "key_kind": "module"}, self.json("GET", "/whoami", caller="red", key_kind="module"))

    def test_a_plain_function_uses_the_store_across_a_reload(self):
        self.assertEqual(204, self.cluster.request("PUT", "/app/store/a", "ü".encode()).status)
        self.cluster.ceph("module reload app_" + self.name)
        self.assertEqual((200, "ü"), self.cluster.request("GET", "/app/store/a"))

    def test_its_threads_are_reused(self):
        self.assertLess(len({self.cluster.request("GET", "/app/thread").text for _ in range(40)}), 20)

    def test_a_large_file_of_a_form_goes_to_a_temporary_file(self):
        data = bytes(range(256)) * 12288
        form = (b'--b\r\nContent-Disposition: form-data; name="note"\r\n\r\nhi\r\n'
                b'--b\r\nContent-Disposition: form-data; name="file"; filename="a.bin"\r\n\r\n%s\r\n--b--\r\n' % data)
        self.assertEqual({"note": "hi", "filename": "a.bin", "length": len(data), "sha256": hashlib.sha256(data).hexdigest()},
                         self.json("POST", "/form", form, headers={"Content-Type": "multipart/form-data; boundary=b"}))

    def test_it_validates_and_its_urls_stay_below_the_mount(self):
        self.assertEqual(422, self.cluster.request("POST", "/app/items", {"name": "", "gib": 1}).status)
        created = self.cluster.request("POST", "/app/items", {"name": "a", "gib": 1})
        self.assertEqual(f"/api/v2/module/app_{self.name}/routes/app/items/7", created.headers["location"])
        self.assertEqual({"rest": "a/ü", "query": [["b", " "]]}, self.json("GET", "/echo/a%2F%C3%BC?b=%20"))

    def test_it_streams_events(self):
        with self.cluster.stream("GET", "/app/events") as events:
            self.assertEqual(["0", "1", "2"], [event.id for event in iter(events.next_event, None)])

    def test_a_failure_is_in_the_modules_log(self):
        self.assertEqual(500, self.cluster.request("GET", "/app/fail").status)
        with self.assertRaisesRegex(ClusterError, "the body has failed"):
            self.cluster.request("GET", "/app/fail-late")
        self.cluster.ceph("module reload app_" + self.name)  # The old run sends its last lines before a change can follow.
        self.cluster.request("DELETE", "/app/items/1")
        self.assertIn("RuntimeError: the handler has failed", self.cluster.ceph("module logs app_" + self.name))


class FastApi(FrameworkCases, unittest.TestCase):
    name = "fastapi"

    def test_its_openapi_document_names_the_mount(self):
        self.assertEqual([{"url": "/api/v2/module/app_fastapi/routes/app"}], self.json("GET", "/openapi.json")["servers"])


class Flask(FrameworkCases, unittest.TestCase):
    name = "flask"
