"""The runner passes on a module's log lines, printed output and thread stacks."""

import os
import sys
import time
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from runner_case import RunnerTest  # noqa: E402


class Logs(RunnerTest):

    def test_lines_are_batched_named_and_filtered_by_the_live_level(self):
        runner = self.start()
        line = runner.log_line("serving in")
        self.assertEqual((line["level"], line["message"]), ("info", "serving in mgr.hello"))
        runner.command("print")
        self.assertEqual(runner.log_line("loud")["level"], "warning")
        runner.notify("options", {"set": {"log_level": "debug"}, "removed": []})
        runner.command("print")
        self.assertEqual(runner.log_line("quiet")["level"], "debug")
        quiet = [line for m in runner.messages for line in m["params"].get("lines", ()) if line["message"] == "quiet"]
        self.assertEqual(len(quiet), 1)

    def test_print_goes_to_stdout_at_once(self):
        runner = self.start()
        runner.command("print")
        self.assertEqual(runner.stdout(), "to stdout\n")

    def test_a_flood_is_bounded_and_what_is_lost_is_counted(self):
        runner = self.start()
        runner.command("chat", count=20000)

        def counted():
            batches = [m["params"] for m in runner.messages if m["method"] == "log"]
            lines = [line for batch in batches for line in batch["lines"] if line["message"].startswith("line ")]
            return len(lines) + sum(batch["dropped"] for batch in batches)
        with runner._condition:
            self.assertTrue(runner._condition.wait_for(lambda: counted() == 20000, 60), counted())
        self.assertLess(len([m for m in runner.messages if m["method"] == "log"]), 2000)

    def test_the_signal_for_stacks_prints_every_thread(self):
        runner = self.start()
        runner.log_line("serving in")
        runner.begin("command", {"cmd": {"prefix": "spin"}})
        runner.call("ping")
        end = time.monotonic() + 60
        while "in spin" not in runner.stderr():
            self.assertLess(time.monotonic(), end)
            runner.dump_stacks()
            runner.call("ping")
        self.assertIn("in serve", runner.stderr())


if __name__ == "__main__":
    unittest.main()
