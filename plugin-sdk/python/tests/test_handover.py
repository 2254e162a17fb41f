"""What a module gets and passes on when it is stopped."""

import functools
import os
import sys
import types
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import SDK, RunnerProcess  # noqa: E402
from mgrp_runtime import handover  # noqa: E402


class Reload(unittest.TestCase):

    def test_a_module_imports_state_and_exports_it_only_for_a_reload(self):
        def stop(**params):
            with RunnerProcess(os.path.join(SDK, "conformance")) as runner:
                runner.initialize()
                runner.call("import_state", {"state": {"count": 3}})
                runner.call("start")
                return runner.call("shutdown", params)

        self.assertEqual({"state": {"imported": {"count": 3}, "reason": "reload"}}, stop(reason="reload", export_state=True))
        self.assertEqual({}, stop(reason="disable"))

    def test_only_a_parameter_named_reason_gets_the_reason(self):
        calls = []

        def decorated(function):
            return functools.wraps(function)(lambda *args, **kwargs: function(*args, **kwargs))

        for shutdown in (lambda: calls.append(None), lambda wait=True: calls.append(wait), lambda *args: calls.append(args),
                         lambda *, reason: calls.append(reason), decorated(lambda reason: calls.append(reason))):
            handover.shut_down(types.SimpleNamespace(shutdown=shutdown), "disable")
        self.assertEqual([None, True, (), "disable", "disable"], calls)


if __name__ == "__main__":
    unittest.main()
