"""A strict FakeCluster refuses what a manager would refuse."""

import errno
import json
import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import test_features  # noqa: E402
from mgr_module import HostError  # noqa: E402
from mgrp import Response, call_route  # noqa: E402

CALLS = [
    (lambda module: module.get("osd_map"), {"documents": ["osd_map"]}, {"documents": ["osdmap"]}),
    (lambda module: module.get("device abc"), {"documents": ["device"]}, {"documents": ["devices"]}),
    (lambda module: module.get_counter("osd", "0", "x"), {"documents": ["counters"]}, {}),
    (lambda module: module.get_metadata("osd", "0"), {"documents": ["*"]}, {"documents": ["osd_metadata"]}),
    (lambda module: module.list_servers(), {"documents": ["servers"]}, {}),
    (lambda module: module.check_mon_command({"prefix": "osd set"}), {"commands": ["osd"]}, {"commands": ["osd sett", "osd s"]}),
    (lambda module: module.set_localized_store("bed/1", "x"), {"store": ["bed/"]}, {"store": ["beds/"]}),
    (lambda module: module.remote("weather", "rain"), {"remote": ["weather.*"]}, {"remote": ["weather.sun"]}),
    (lambda module: module.get_module_option_ex("weather", "city"), {"options": ["weather"]}, {}),
    (lambda module: module.set_health_checks({}), {"health": True}, {"health": False}),
    (lambda module: module.update_progress_event("a", "b", 0), {"progress": True}, {}),
    (lambda module: module.cluster_log("cluster", 1, "x"), {"cluster_log": True}, {}),
    (lambda module: call_route("weather", "GET", "/"), {"call_routes": True}, {}),
]


class Strict(test_features.ModuleTest):
    def call(self, call, capabilities, strict=True):
        module = self.load("", json.dumps({"capabilities": capabilities}), strict=strict,
                           commands={"osd set": (0, "", "")}, remotes={"weather.rain": lambda: 1})
        self.cluster.routes["weather GET /"] = Response()
        call(module.module)

    def test_a_call_needs_its_capability_only_in_a_strict_cluster(self):
        for call, enough, too_little in CALLS:
            with self.subTest(enough):
                self.call(call, enough)
                self.call(call, too_little, strict=False)
                self.assertEqual([], self.cluster.refused)
                self.assertRaisesRegex(RuntimeError, 'add "%s": .* to "capabilities"' % next(iter(enough)), self.call, call, too_little)
                self.assertEqual(1, len(self.cluster.refused))

    def test_a_module_of_ceph_mgr_may_do_everything_and_gets_private_documents(self):
        for manifest in (None, '{"compatibility": "ceph-mgr"}'):
            module = self.load("", manifest, strict=True, documents={"osd_map": {}}).module
            self.assertIsNot(module.get("osd_map"), module.get("osd_map"))

    def test_the_manifest_is_read_as_the_manager_reads_it(self):
        manifest = '\ufeff{ // note\r\n "description": "a // b, }", "capabilities": {"documents": ["df",], /* x */ }}'
        self.assertIsNone(self.load("", manifest, strict=True).module.get("df"))
        self.assertRaisesRegex(ValueError, "capabilities.helth: unknown", self.load, "", '{"capabilities": {"helth": true}}', strict=True)
        self.assertRaisesRegex(ValueError, "plugin.json is not JSON", self.load, "", "{", strict=True)
        quoted = '{"limits": {"metric_series": "5"}}'
        self.assertRaisesRegex(ValueError, "limits.metric_series must be a number, without quotes", self.load, "", quoted, strict=True)

    def test_arguments_are_checked_and_converted(self):
        module = self.load("""
    COMMANDS = [{"cmd": "grow name=n,type=CephInt,range=1|5 name=how,type=CephChoices,strings=fast|slow,req=false "
                        "name=pools,type=CephString,goodchars=[a-z],n=N,req=false"}]

    def handle_command(self, inbuf, cmd):
        return 0, repr((cmd["n"], cmd.get("pools"))), ""
""", strict=True)
        self.assertEqual("(3, ['a'])", module.command("grow", n="3", pools="a", format="json").stdout)
        for arguments, message in [
                ({}, "'n' (CephInt) is missing"), ({"n": 99}, "out of range"), ({"n": 1.5}, "not a whole number"),
                ({"n": 1, "how": "medium"}, "not one of fast, slow"), ({"n": 1, "pools": ["A"]}, "may contain only"),
                ({"n": 1, "pools": [1]}, "not text"), ({"n": 1, "m": 1}, "no argument 'm'")]:
            with self.subTest(arguments):
                result = module.command("grow", **arguments)
                self.assertEqual(-errno.EINVAL, result.retval)
                self.assertIn(message, result.stderr)
        self.assertIn("no such command", module.command("shrink").stderr)

    def test_options_and_stored_values_are_checked(self):
        module = self.load('    MODULE_OPTIONS = [Option("interval", type="secs", min=5, max="1h")]', '{"capabilities": {"store": ["*"]}}',
                           strict=True)
        module.set_option("interval", "1m")
        for name, value in [("interval", 4), ("interval", "2h"), ("interval", "soon"), ("intervall", 5), ("log_level", "loud")]:
            self.assertRaises(ValueError, module.set_option, name, value)
        self.assertRaisesRegex(HostError, "65536 bytes", module.module.set_store, "key", "x" * 65537)
