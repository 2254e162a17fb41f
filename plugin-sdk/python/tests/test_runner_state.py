"""The runner keeps a module's options and store up to date, and delivers notifications."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster  # noqa: E402
from runner_case import RunnerTest  # noqa: E402


class State(RunnerTest):

    def test_options_change_live_with_their_types_and_tell_the_module(self):
        runner = self.start()
        runner.notify("options", {"set": {"times": "2", "place": "mars"}, "removed": []})
        self.assertEqual(runner.command("hello")["stdout"], "Hello, mars Hello, mars")
        runner.call("notify", {"type": "osd_map", "id": "1", "version": 1})
        runner.notify("options", {"set": {}, "removed": ["times", "place"]})
        self.assertEqual(runner.command("hello")["stdout"], "Hello, world")
        runner.call("notify", {"type": "osd_map", "id": "2", "version": 2})
        self.assertEqual(runner.command("seen")["stdout"],
                         "[('config', 'mars'), ('osd_map', '1'), ('config', 'world'), ('osd_map', '2')]")

    def test_an_invalid_option_cannot_be_read_until_it_is_corrected(self):
        runner = self.start(options={"times": "many"})
        error = runner.command("hello")["stderr"]
        self.assertIn("/times has an invalid value; expected the type int", error)
        self.assertNotIn("many", error)
        runner.notify("options", {"set": {"times": "99"}, "removed": [], "invalid": {"times": "times is too large"}})
        self.assertIn("times is too large", runner.command("hello")["stderr"])
        runner.notify("options", {"set": {"times": "1"}, "removed": []})
        self.assertEqual(runner.command("hello")["stdout"], "Hello, world")

    def test_a_module_for_ceph_mgr_gets_the_default_of_an_option_that_does_not_fit_its_type(self):
        runner = self.start(options={"times": "many"}, for_ceph_mgr=True)
        self.assertEqual(runner.command("hello")["stdout"], "Hello, world")
        self.assertIn("not of type int", runner.log_line("times")["message"])

    def test_a_write_to_the_store_is_read_back_at_once_and_reaches_the_host(self):
        cluster = FakeCluster(store={"old": "1"})
        runner = self.start(cluster=cluster)
        self.assertEqual(runner.command("read", key="old")["stdout"], "'1'")
        self.assertEqual(runner.command("put", key="k", value="v")["stdout"], "'v'")
        self.assertEqual(cluster.store["k"], "v")
        self.assertEqual(runner.command("put", key="k")["stdout"], "None")
        runner.notify("store", {"set": {"k": "from outside"}, "removed": ["old"]})
        self.assertEqual(runner.command("read", key="k")["stdout"], "'from outside'")
        self.assertEqual(runner.command("read", key="old")["stdout"], "None")

    def test_clog_entries_arrive_as_objects(self):
        runner = self.start()
        runner.call("notify", {"type": "clog", "id": {"message": "m"}, "version": 0})
        self.assertEqual(runner.command("seen")["stdout"], "[('clog', {'message': 'm'})]")

    def test_a_denied_call_is_an_error_with_the_host_s_sentence(self):
        class Strict(FakeCluster):
            def _do_set_store(self, **params):
                from mgrp_runtime.errors import HostError
                raise HostError("add \"k\" to capabilities.store in plugin.json", 13)
        runner = self.start(cluster=Strict())
        answer = runner.command("put", key="k", value="v")
        self.assertEqual(answer["retval"], -13)
        self.assertIn("add \"k\" to capabilities.store", answer["stderr"])
        self.assertEqual(runner.command("read", key="k")["stdout"], "None")


if __name__ == "__main__":
    unittest.main()
