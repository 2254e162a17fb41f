"""Ceph's telemetry module imports `requests` only when it sends a report."""

import http.server
import json
import os
import pathlib
import sys
import threading
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed, Plugins, RunnerProcess  # noqa: E402

CHROOT_SCRIPT = pathlib.Path(__file__).resolve().parents[3] / "tests/assets/ceph/other-release.sh"
CEPH20 = os.path.join(os.environ.get("MGRP_CEPH_ROOTS", "/tmp"), "ceph20")

# It calls the module's own method for sending, because a real report needs a whole cluster.
SENDER = '''
import sys
from . import module

class Module(module.Module):
    COMMANDS = [{"cmd": "probe name=url,type=CephString", "desc": "", "perm": "r"}]

    def serve(self):
        pass

    def handle_command(self, inbuf, cmd):
        before = "urllib3" in sys.modules
        self.proxy = None
        failure = self._try_post("report", cmd["url"], {"report_id": "1"})
        return 0, repr((before, failure, "urllib3" in sys.modules)), ""
'''


class Receiver(http.server.BaseHTTPRequestHandler):
    def do_PUT(self):
        self.server.reports.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


class Telemetry(unittest.TestCase):
    def test_16_2_imports_requests_when_it_sends(self):
        self.check_sending("", [])

    def test_20_2_imports_requests_when_it_sends(self):
        if os.geteuid() != 0:
            self.skipTest("the Python of Ceph 20.2 needs root")
        self.check_sending(CEPH20, [str(CHROOT_SCRIPT), "python", CEPH20, "/usr/bin/python3"])

    def test_a_missing_library_fails_the_load(self):
        folder = Plugins(self).write("telemetry", "import requests\n")
        with RunnerProcess(folder, flags=["-S"]) as runner, self.assertRaisesRegex(CallFailed, "requests"):
            runner.initialize(documents="private", for_ceph_mgr=True)

    def check_sending(self, root, wrapper):
        installed = pathlib.Path(root + "/usr/share/ceph/mgr")
        if not (installed / "telemetry").is_dir():
            self.skipTest("%s is not installed" % installed)
        plugins = Plugins(self)
        files = {file.name: file.read_text() for file in (installed / "telemetry").glob("*.py")}
        folder = plugins.write("telemetry", dict(files, **{"__init__.py": SENDER}))
        for file in installed.glob("*.py"):
            os.symlink(file, os.path.join(plugins.root, file.name))
        server = http.server.HTTPServer(("127.0.0.1", 0), Receiver)
        server.reports = []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)

        python = "/bin/bash" if wrapper else "/usr/bin/python3"
        with RunnerProcess(folder, python=python, flags=wrapper, environment={"no_proxy": "*"}) as runner:
            runner.initialize(documents="private", for_ceph_mgr=True)
            runner.call("start")
            reply = runner.command("probe", url="http://127.0.0.1:%d/report" % server.server_port)

        self.assertEqual(reply["stdout"], "(False, None, True)", reply["stderr"])
        self.assertEqual(server.reports, [{"report_id": "1"}])
