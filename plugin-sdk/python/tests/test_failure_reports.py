"""A failure is reported even if describing it fails too."""

import os
import sys
import threading
import unittest
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed  # noqa: E402
from runner_case import RunnerTest  # noqa: E402
from mgrp_runtime.workers import Workers  # noqa: E402

MODULE = '''
import os, resource
from mgr_module import CLIReadCommand, MgrModule

class Unprintable(Exception):
    def __str__(self):
        raise MemoryError()

def leak(files=[]):
    os.environ["MGRP_SANDBOX"] = "1"
    resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64))
    while True:
        files.append(open(__file__))

class Module(MgrModule):
    def serve(self):
        self.work()

    @CLIReadCommand("work")
    def work(self):
        %s
'''


class FailureReports(RunnerTest):

    def test_serve_commands_and_remote_calls_report_a_failure_that_is_hard_to_describe(self):
        for statement, expected in (("leak()", "Too many open files"), ("raise Unprintable()", "Unprintable")):
            with self.subTest(statement):
                runner = self.start(MODULE % statement)
                self.assertIn(expected, runner.wait_message(lambda m, p: m == "serve_ended")["error"]["message"])
                self.assertIn(expected, runner.call("command", {"cmd": {"prefix": "work"}})["stderr"])
                with self.assertRaisesRegex(CallFailed, expected):
                    runner.call("remote", {"caller": "other", "method": "work"})

    def test_the_process_exits_if_the_end_of_serve_cannot_be_sent(self):
        runner = self.start("""
import threading
from mgr_module import MgrModule
from mgrp_runtime.wire import Connection
class Module(MgrModule):
    broken = threading.Event()
    def serve(self):
        self.broken.wait()
    def break_notify(self):
        Connection.notify = None
        self.broken.set()
""")
        runner.begin("remote", {"caller": "other", "method": "break_notify"})
        self.assertEqual(runner.wait_exit(), 1)

    def test_workers_recover_after_a_thread_could_not_be_started(self):
        workers, done = Workers("test"), threading.Event()
        self.addCleanup(workers.close)
        with mock.patch.object(threading.Thread, "start", side_effect=RuntimeError), self.assertRaises(RuntimeError):
            workers.submit(done.set)
        workers.submit(done.set)
        self.assertTrue(done.wait(60))


if __name__ == "__main__":
    unittest.main()
