"""The runner stays small while it is idle, reports the end of serve(), and exits."""

import os
import sys
import unittest
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins  # noqa: E402
from runner_case import RunnerTest  # noqa: E402


class Leaving(RunnerTest):

    def test_shutdown_lets_serve_end_and_exits_with_zero(self):
        runner = self.start()
        self.assertEqual(runner.call("shutdown", {"deadline_ms": 5000}), {})
        self.assertEqual(runner.wait_exit(), 0)
        self.assertFalse([m for m in runner.messages if m["method"] == "serve_ended"])

    def test_shutdown_works_while_a_command_never_ends(self):
        runner = self.start()
        runner.begin("command", {"cmd": {"prefix": "spin"}})
        self.assertEqual(runner.call("shutdown", {"deadline_ms": 3000}), {})
        self.assertEqual(runner.wait_exit(), 0)

    def test_the_end_of_the_connection_is_the_end_of_a_busy_module(self):
        runner = self.start()
        runner.begin("command", {"cmd": {"prefix": "spin"}})
        runner.call("ping")
        runner.socket.shutdown(2)
        runner.wait_exit()

    def test_a_serve_that_fails_is_reported_with_its_traceback(self):
        runner = self.start('''
from mgr_module import MgrModule
class Module(MgrModule):
    def serve(self):
        raise OSError("disk gone")
''')
        error = runner.wait_message(lambda m, p: m == "serve_ended")["error"]
        self.assertEqual(error["message"], "OSError: disk gone")
        self.assertIn("in serve", error["traceback"])
        self.assertEqual(runner.call("ping"), {})

    def test_a_serve_that_returns_is_reported_without_error(self):
        runner = self.start("from mgr_module import MgrModule\nclass Module(MgrModule):\n    def serve(self):\n        pass\n")
        self.assertIsNone(runner.wait_message(lambda m, p: m == "serve_ended")["error"])

    def test_an_idle_module_is_small(self):
        # A host gives each module a cache. The first start fills it, and the compiler's freed memory would count there.
        cache = Plugins(self).write("cache", {})
        with mock.patch.dict(os.environ, MGRP_CACHE_DIR=cache):
            first = self.start()
            first.command("hello")
            first.close()
            runner = self.start()
        runner.command("hello")
        with open("/proc/%d/smaps_rollup" % runner.process.pid) as f:
            pss = next(int(line.split()[1]) for line in f if line.startswith("Pss:"))
        self.assertLess(pss, 16 * 1024)


if __name__ == "__main__":
    unittest.main()
