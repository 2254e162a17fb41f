"""The runner handles calls from other modules."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed  # noqa: E402
from runner_case import RunnerTest  # noqa: E402
from mgrp_runtime.read_only_methods import declaration, read_only  # noqa: E402


class Spec:
    """As Ceph's ServiceSpec, which the orchestrator's modules send each other."""

    def __new__(cls, kind: str) -> "Spec":
        return object.__new__(cls)

    def __init__(self, kind: str):
        self.kind = kind


class ReadOnly(unittest.TestCase):

    def test_an_inherited_method_keeps_its_mark_and_an_override_loses_it(self):
        class Base:
            @read_only
            def kept(self):
                return 1

            @read_only
            def replaced(self):
                return 1

        class Module(Base):
            def replaced(self):
                return 2

            @read_only
            @staticmethod
            def static():
                return 3

        self.assertEqual(declaration(Module), {"read_only_methods": ["kept", "static"]})


class Remote(RunnerTest):

    def test_plain_values_go_as_json(self):
        runner = self.start()
        self.assertEqual(runner.call("remote", {"caller": "o", "method": "add", "args": [1], "kwargs": {"b": 5}}), {"value": 6})

    def test_what_json_would_change_goes_as_a_pickle_too(self):
        runner = self.start()
        from mgrp_runtime import transfer
        answer = runner.call("remote", {"caller": "o", "method": "odd", "args": [], "kwargs": {}})
        self.assertEqual(transfer.unpack_result(answer), (1, {2: "x"}))
        self.assertEqual(answer["value"], [1, {"2": "x"}])
        packed = transfer.pack_arguments(((1, 2),), {"b": (3,)})
        self.assertEqual(transfer.unpack_result(runner.call("remote", dict(packed, caller="o", method="add"))), (1, 2, 3))

    def test_an_object_whose_making_needs_arguments_arrives(self):
        from mgrp_runtime import transfer
        self.assertEqual(transfer.unpack_result(transfer.pack_result([Spec("mon")]))[0].kind, "mon")

    def test_failures_and_missing_methods_are_errors(self):
        runner = self.start()
        with self.assertRaisesRegex(CallFailed, "ValueError: no") as caught:
            runner.call("remote", {"caller": "o", "method": "fail", "args": [], "kwargs": {}})
        self.assertIn("in fail", caught.exception.data["traceback"])
        with self.assertRaisesRegex(CallFailed, "no method 'nothing'"):
            runner.call("remote", {"caller": "o", "method": "nothing", "args": [], "kwargs": {}})

    def test_a_module_that_waits_in_a_command_can_still_be_called(self):
        runner = self.start()
        held = runner.begin("command", {"cmd": {"prefix": "hold"}})
        self.assertEqual(runner.call("remote", {"caller": "o", "method": "add", "args": [1], "kwargs": {}}), {"value": 2})
        runner.call("notify", {"type": "osd_map", "id": "release", "version": 1})
        runner.wait_answer(held)

    def test_a_remote_method_that_refuses_does_not_pass_for_a_missing_or_starting_module(self):
        runner = self.start("""
from mgr_module import MgrModule
from object_format import ErrorResponse

class Module(MgrModule):
    def refuse(self, number):
        raise ErrorResponse("no such pool", number)
""")
        for number in (-2, -11, -95):  # The caller would raise ImportError, call again, or raise NameError.
            answer = runner.wait_answer(runner.begin("remote", {"caller": "o", "method": "refuse", "args": [number], "kwargs": {}}))
            data = answer["error"]["data"]
            self.assertIn("in refuse", data.pop("traceback"))
            self.assertEqual((answer["error"]["message"], data), ("ErrorResponse: no such pool", {"errno": -22, "deliberate": True}))

    def test_a_remote_answer_over_the_limit_is_an_error(self):
        runner = self.start(limits={"message_bytes": 100000})
        with self.assertRaisesRegex(CallFailed, "the limit for one message is 100000"):
            runner.call("remote", {"caller": "o", "method": "add", "args": ["x" * 60000, "y" * 60000], "kwargs": {}})


if __name__ == "__main__":
    unittest.main()
