"""Requests that the host sends before the module is free."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins, RunnerProcess  # noqa: E402

MODULE = """
from mgr_module import MgrModule
from mgrp import route

class Module(MgrModule):
    calls = 0

    @route("POST", "/count")
    def count(self):
        self.calls += 1
        return self.calls
"""


class RouteQueueTests(unittest.TestCase):
    def test_a_request_that_cannot_start_in_time_does_not_run(self):
        with RunnerProcess(Plugins(self).write("sample", MODULE)) as runner:
            runner.initialize()
            runner.call("start")

            self.assertTrue(runner.route("POST /count", start_within_ms=0)["not_started"])
            self.assertEqual(runner.route("POST /count", start_within_ms=60000)["body"], b"1")
            self.assertEqual(runner.route("POST /count")["body"], b"2")
