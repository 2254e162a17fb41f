"""Mounted applications on a real manager, in the default sandbox."""

import os
import shutil
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins  # noqa: E402
from mgrp_cluster import Cluster, ClusterError  # noqa: E402

MODULE = '''
import asyncio, os, threading
from mgr_module import MgrModule
from mgrp import mount, route

cancelled = threading.Event()

async def asgi(scope, receive, send):
    module = scope["mgrp.module"]
    if scope["type"] == "lifespan":
        await receive()
        scope["state"]["stops"] = module.get_store("stops", "")
        await send({"type": "lifespan.startup.complete"})
        await receive()
        module.set_store("stops", module.get_store("stops", "") + "x")
        return await send({"type": "lifespan.shutdown.complete"})
    size, more = 0, True
    while more:
        message = await receive()
        size, more = size + len(message["body"]), message["more_body"]
    if scope["method"] == "DELETE":
        await asyncio.to_thread(module.mon_command, {"prefix": "osd set", "key": "noout"})
    text = "%s %s %d %s" % (scope["user"].identity, scope["user"].key_kind, size, scope["state"]["stops"])
    await send({"type": "http.response.start", "status": 200, "headers": [(b"content-type", b"text/plain")]})
    await send({"type": "http.response.body", "body": text.encode(), "more_body": scope["path"].endswith("/stream")})
    if (await receive())["type"] == "http.disconnect" and scope["path"].endswith("/stream"):
        cancelled.set()

def wsgi(environ, start_response):
    start_response("200 OK", [("Content-Type", "text/plain")])
    yield ("%s %s " % (environ["REMOTE_USER"], environ["mgrp.key_kind"])).encode()
    yield b"%d" % len(environ["wsgi.input"].read())

class Module(MgrModule):
    @mount("/asgi", max_body_bytes=4 << 20)
    def create_asgi(self):
        return asgi

    @mount("/wsgi", max_body_bytes=4 << 20)
    def create_wsgi(self):
        return wsgi

    @route("GET", "/cancelled/{seconds}")
    def wait_for_cancellation(self, seconds: int):
        return str(cancelled.wait(seconds))
'''
MANIFEST = '''{"name": "mounted", "version": "1.0.0", "language": "python", "sandbox": {},
               "capabilities": {"commands": ["osd set"], "store": ["stops"]}}'''


@unittest.skipUnless(os.environ.get("MGRP") or shutil.which("mgrp"), "needs mgrp in the PATH, or MGRP")
class MountsInCluster(unittest.TestCase):
    def test_both_interfaces_work_through_observe_mode_and_a_reload(self):
        with Cluster(Plugins(self).write("mounted", {"module.py": MODULE, "plugin.json": MANIFEST})) as cluster:
            self.assertEqual((200, "red read_only 0 "), cluster.request("GET", "/asgi/a", caller="red", key_kind="read_only"))
            self.assertEqual(403, cluster.request("PUT", "/wsgi", b"a", key_kind="read_only").status)
            self.assertEqual((200, "test full 3145728 "), cluster.request("PUT", "/asgi", bytes(3 << 20)))
            self.assertEqual((200, "test module 3145728"), cluster.request("PUT", "/wsgi", bytes(3 << 20), key_kind="module"))

            cluster.ceph("module mode mounted observe")
            self.assertEqual(200, cluster.request("DELETE", "/asgi").status)
            self.assertNotIn("noout", cluster.get("osd_map")["flags"])
            self.assertRegex(cluster.ceph("module actions mounted"), "route.*osd set")
            cluster.ceph("module mode mounted act")

            with cluster.stream("GET", "/asgi/stream") as stream:
                self.assertEqual(b"test full 0 ", next(iter(stream)))
                cluster.ceph("module reload mounted")
                with self.assertRaisesRegex(ClusterError, "reloaded"):
                    list(stream)
            self.assertRegex(cluster.request("POST", "/asgi").text, "^test full 0 x+$")

    def test_a_request_is_cancelled_when_its_client_leaves(self):
        with Cluster(Plugins(self).write("mounted", {"module.py": MODULE, "plugin.json": MANIFEST})) as cluster:
            with cluster.stream("GET", "/asgi/stream") as stream:
                next(iter(stream))
                self.assertEqual((200, "False"), cluster.request("GET", "/cancelled/0"))
            self.assertEqual((200, "True"), cluster.request("GET", "/cancelled/20"))

    def test_the_next_manager_starts_both_applications(self):
        with Cluster(Plugins(self).write("mounted", {"module.py": MODULE, "plugin.json": MANIFEST})) as cluster:
            with cluster.stream("GET", "/asgi/stream") as stream:
                next(iter(stream))
                cluster.failover()
                with self.assertRaises(ClusterError):
                    list(stream)
            self.assertRegex(cluster.request("POST", "/asgi", b"abc").text, "^test full 3 x*$")
            self.assertEqual((200, "test full 3"), cluster.request("PUT", "/wsgi", b"abc"))
