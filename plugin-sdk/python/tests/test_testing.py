"""mgr_testing, as the author of a module uses it."""

import functools
import os
import sys
import types
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster  # noqa: E402
from mgrp_runtime import handover  # noqa: E402


class Documents(unittest.TestCase):

    def test_a_module_may_read_a_document_again_and_sees_the_new_one(self):
        self.addCleanup(setattr, sys, "path", list(sys.path))
        self.addCleanup(setattr, sys, "path_hooks", list(sys.path_hooks))
        cluster = FakeCluster(documents={"osd_map": {"epoch": 1}})
        module = cluster.load(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "conformance")).module
        self.assertEqual(1, module.get("osd_map")["epoch"])
        self.assertIs(module.get("osd_map"), module.get("osd_map"))
        cluster.set_document("osd_map", {"epoch": 2})
        self.assertEqual(2, module.get("osd_map")["epoch"])


class Reload(unittest.TestCase):

    def test_a_module_imports_state_and_exports_it_only_for_a_reload(self):
        self.addCleanup(setattr, sys, "path", list(sys.path))
        self.addCleanup(setattr, sys, "path_hooks", list(sys.path_hooks))
        module = FakeCluster().load(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "conformance"))
        module.start({"count": 3})
        self.assertEqual({"imported": {"count": 3}, "reason": "reload"}, module.stop("reload"))
        self.assertIsNone(module.stop("disable"))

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
