"""A change through Ceph's dashboard waits until the manager map lists the option."""

import json
import os
import sys
import types
import unittest
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import fake_host  # noqa: E402,F401 (it adds the SDK to the path)
from mgrp_runtime import dashboard_options  # noqa: E402


class Manager:
    """It is the host and the clock. The module `alerts` has the option `port`, which the map lists from `listed_at`."""

    def __init__(self, listed_at, loaded_at=0):
        self.now, self.listed_at, self.loaded_at = 0, listed_at, loaded_at
        self.stored = {}

    def monotonic(self):
        return self.now

    def sleep(self, seconds):
        self.now += seconds

    def get(self, _):
        return {"available_modules": [{"name": "alerts", "module_options": {"port": {}} if self.now >= self.listed_at else {}}]}

    def mon_command(self, prefix, **_):
        if self.now < self.loaded_at:
            return 0, json.dumps({"state": "starting"} if prefix == "module info" else []), ""
        return 0, json.dumps({"state": "disabled"} if prefix == "module info" else [{"name": "port"}]), ""

    def put(self, config):
        manager = self

        class MgrModules:
            def set(self, module_name, config):
                listed = manager.get("mgr_map")["available_modules"][0]["module_options"]
                manager.stored.update((name, config[name]) for name in listed if name in config)

        with mock.patch.multiple(dashboard_options, current=lambda: self, time=self), \
                mock.patch.dict(sys.modules, {"dashboard.controllers.mgr_modules": types.SimpleNamespace(MgrModules=MgrModules)}):
            dashboard_options.apply()
            MgrModules().set(module_name="alerts", config=config)
        return self.stored


class Put(unittest.TestCase):

    def test_an_option_that_is_listed_late_is_stored(self):
        self.assertEqual({"port": 26}, Manager(listed_at=3).put({"port": 26}))
        self.assertEqual({"port": 26}, Manager(listed_at=3, loaded_at=2).put({"port": 26}))

    def test_an_option_that_is_never_listed_fails_the_request(self):
        with self.assertRaisesRegex(TimeoutError, "nothing was changed.*'alerts' yet: port"):
            Manager(listed_at=100).put({"port": 26})

    def test_an_undeclared_option_is_ignored_at_once_as_in_ceph_mgr(self):
        manager = Manager(listed_at=0)
        self.assertEqual(({"port": 26}, 0), (manager.put({"port": 26, "other": 1}), manager.now))
