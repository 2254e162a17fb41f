"""The runner handles commands, and survives invalid requests and results."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster  # noqa: E402
from runner_case import RunnerTest  # noqa: E402


class Commands(RunnerTest):

    def test_arguments_options_and_results_go_through(self):
        runner = self.start(options={"place": "moon"})
        self.assertEqual(runner.command("hello"), {"retval": 0, "stdout": "Hello, moon", "stderr": ""})
        self.assertEqual(runner.command("hello", person="Ada")["stdout"], "Hello, Ada")
        self.assertEqual(runner.command("hello", person="person=Ada")["stdout"], "Hello, Ada")

    def test_a_failure_is_answered_with_the_module_s_traceback(self):
        answer = self.start().command("boom")
        self.assertEqual((answer["retval"], answer["stdout"]), (-22, ""))
        self.assertIn("KeyError: 'kaputt'", answer["stderr"])
        self.assertTrue(answer["stderr"].startswith("Traceback"))
        self.assertIn("module.py", answer["stderr"])

    def test_wrong_results_are_answered_with_a_sentence(self):
        runner = self.start()
        for kind in ("none", "two", "text", "list"):
            answer = runner.command("wrong", kind=kind)
            self.assertEqual(answer["retval"], -22, kind)
            self.assertIn("A command must return (int, str, str)", answer["stderr"])

    def test_bytes_that_are_not_text_go_as_base64(self):
        runner = self.start()
        self.assertEqual(runner.command("wrong", kind="bytes"), {"retval": 0, "stderr": "", "stdout_base64": "/wA="})
        self.assertEqual(runner.command("wrong", kind="surrogate"), {"retval": 0, "stderr": "\\udcff", "stdout_base64": "Yf8="})

    def test_an_answer_over_the_limit_is_refused_with_both_numbers(self):
        runner = self.start(limits={"message_bytes": 1 << 20, "reply_bytes": 1000, "concurrency": 1})
        self.assertEqual(len(runner.command("big", size=900)["stdout"]), 900)
        answer = runner.command("big", size=1000)
        self.assertEqual(answer["retval"], -22)
        self.assertRegex(answer["stderr"], r"has 10\d\d bytes; the limit is 1000")

    def test_a_missing_or_wrong_argument_is_an_error_in_words(self):
        runner = self.start()
        self.assertEqual(runner.command("big"), {"retval": -22, "stdout": "", "stderr": "'big' needs the argument 'size'"})
        self.assertIn("size: invalid literal", runner.command("big", size="many")["stderr"])

    def test_the_session_of_the_command_is_what_is_authorized_asks_about(self):
        cluster = FakeCluster()
        runner = self.start(cluster=cluster)
        self.assertEqual(runner.command("allowed")["stdout"], "True")
        cluster.denied[7] = True
        self.assertEqual(runner.command("allowed")["stdout"], "False")

    def test_the_caller_comes_from_the_host_and_lasts_for_one_command(self):
        runner = self.start()
        self.assertEqual(runner.call("command", {"cmd": {"prefix": "who"}, "caller": "ada"})["stdout"], "ada")
        self.assertEqual(runner.command("who", caller="eve")["stdout"], "")

    def test_commands_run_one_at_a_time_unless_told_otherwise(self):
        runner = self.start()
        held = runner.begin("command", {"cmd": {"prefix": "hold"}})
        waiting = runner.begin("command", {"cmd": {"prefix": "hello"}})
        runner.call("ping")
        self.assertFalse(runner.answered(waiting))
        runner.call("notify", {"type": "osd_map", "id": "release", "version": 2})
        self.assertEqual(runner.wait_answer(held)["result"]["stdout"], "held")
        self.assertEqual(runner.wait_answer(waiting)["result"]["stdout"], "Hello, world")

    def test_with_more_concurrency_a_held_command_does_not_hold_the_next(self):
        runner = self.start(limits={"concurrency": 3})
        held = [runner.begin("command", {"cmd": {"prefix": "hold"}}) for _ in range(2)]
        self.assertEqual(runner.command("hello")["stdout"], "Hello, world")
        runner.call("notify", {"type": "osd_map", "id": "release", "version": 2})
        for number in held:
            self.assertEqual(runner.wait_answer(number)["result"]["stdout"], "held")

    def test_a_cancelled_command_is_not_answered_and_does_not_run(self):
        runner = self.start()
        held = runner.begin("command", {"cmd": {"prefix": "hold"}})
        waiting = runner.begin("command", {"cmd": {"prefix": "put", "key": "ran", "value": "yes"}})
        # In the other order, the second command could start before it is cancelled, because the first one may never start.
        runner.notify("cancel", {"id": waiting})
        runner.notify("cancel", {"id": held})
        runner.call("notify", {"type": "osd_map", "id": "release", "version": 2})
        self.assertEqual(runner.command("read", key="ran")["stdout"], "None")
        self.assertFalse(runner.answered(held) or runner.answered(waiting))

    def test_a_ping_is_answered_while_the_module_computes(self):
        runner = self.start()
        runner.begin("command", {"cmd": {"prefix": "spin"}})
        for _ in range(5):
            self.assertEqual(runner.call("ping", limit=5), {})

    def test_unknown_methods_and_wrong_params_have_their_json_rpc_errors(self):
        runner = self.start()
        for method, params, code in (("dance", {}, -32601), ("command", [1], -32602)):
            answer = runner.wait_answer(runner.begin(method, params))
            self.assertEqual(answer["error"]["code"], code)
        runner.notify("news", {"x": 1})
        runner.send_raw(b"this is not json\n")
        with runner._condition:
            self.assertTrue(runner._condition.wait_for(lambda: None in runner._answers, 60))
        self.assertEqual(runner._answers[None]["error"]["code"], -32700)
        self.assertEqual(runner.call("ping"), {})

    def test_messages_of_the_wrong_shape_do_not_end_the_runner(self):
        runner = self.start(initialize=False)
        answer = runner.wait_answer(runner.begin("initialize", {"path": 5}))
        self.assertEqual(answer["error"]["code"], -32602)
        runner.initialize()
        runner.notify("options", {"set": 5})
        runner.notify("store", {"removed": 7})
        self.assertEqual(runner.command("hello")["stdout"], "Hello, world")

    def test_text_that_utf_8_cannot_say_does_not_break_the_connection(self):
        cluster = FakeCluster()
        runner = self.start(cluster=cluster)
        self.assertEqual(runner.command("put", key="k", value="a\udcffb")["retval"], 0)
        self.assertEqual(cluster.store["k"], "a?b")
        self.assertEqual(runner.command("hello", person="Zoë 🦑")["stdout"], "Hello, Zoë 🦑")


if __name__ == "__main__":
    unittest.main()
