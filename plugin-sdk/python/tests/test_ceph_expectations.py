"""What a module of ceph-mgr expects of a call, and what would end it, or cost an operator's settings, if it got something else."""

import errno
import json
import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster, Plugins, RunnerProcess  # noqa: E402
from mgrp_runtime.errors import HostError  # noqa: E402

CEPH = "/usr/share/ceph/mgr"
PYTHON = "/usr/bin/python3"

# What the monitors of a newer release know; the manager knows only the first.
TYPES = {"osd_memory_target_autotune": "bool", "osd_memory_target": "size", "mgr_pool": "bool", "new_ratio": "float",
         "new_name": "str"}
DEFAULTS = {"osd_memory_target_autotune": "true", "osd_memory_target": "4294967296", "mgr_pool": "true", "new_ratio": "0.050000",
            "new_name": "5"}

PROBE = '''
from mgr_module import CLICommand, MgrModule

class Module(MgrModule):
    @CLICommand("try")
    def attempt(self, what: str) -> tuple:
        try:
            return 0, repr(eval(what)), ""
        except Exception as e:
            return 0, type(e).__name__, str(e)
'''


class Probe(unittest.TestCase):
    """A module without a manifest, on Ceph's own mgr_module."""

    def setUp(self):
        if not os.path.exists(os.path.join(CEPH, "mgr_module.py")):
            self.skipTest("the manager modules of Ceph 16.2 are not installed (Debian: ceph-mgr-modules-core)")
        self.cluster = FakeCluster(ceph_options={"osd_memory_target_autotune": True, "osd_memory_target": 4294967296})
        self.stored = {}
        self.cluster.commands.update({"config get": self.config_get, "config help": self.config_help})
        self.runner = None

    def config_get(self, cmd):
        if cmd["who"].partition(".")[0] not in ("osd", "mds", "mon", "mgr"):
            return -errno.EINVAL, "", "unrecognized entity '%s'" % cmd["who"]
        if cmd["key"] not in TYPES:
            return -errno.ENOENT, "", "unrecognized key '%s'" % cmd["key"]
        return 0, self.stored.get((cmd["who"], cmd["key"]), DEFAULTS[cmd["key"]]) + "\n", ""

    def config_help(self, cmd):
        if cmd["key"] not in TYPES:
            return -errno.ENOENT, "", "configuration option '%s' not recognized" % cmd["key"]
        return 0, json.dumps({"name": cmd["key"], "type": TYPES[cmd["key"]]}), ""

    def ask(self, what):
        if self.runner is None:
            plugins = Plugins(self)
            for name in ("mgr_module.py", "mgr_util.py"):
                os.symlink(os.path.join(CEPH, name), os.path.join(plugins.root, name))
            folder = plugins.write("probe", {"__init__.py": "from .module import Module\n", "module.py": PROBE})
            self.runner = RunnerProcess(folder, cluster=self.cluster, python=PYTHON)
            self.addCleanup(self.runner.close)
            self.runner.initialize(documents="private", for_ceph_mgr=True)
        answer = self.runner.command("try", what=what)
        return answer["stdout"], answer["stderr"]

    def test_another_daemons_option_has_its_own_type(self):
        self.stored["osd.3", "osd_memory_target_autotune"] = "false"
        self.stored["osd.3", "osd_memory_target"] = "6442450944"
        self.assertEqual(self.ask("self.get_foreign_ceph_option('osd.3', 'osd_memory_target_autotune')"), ("False", ""))
        self.assertEqual(self.ask("self.get_foreign_ceph_option('osd.4', 'osd_memory_target_autotune')"), ("True", ""))
        self.assertEqual(self.ask("self.get_foreign_ceph_option('osd.3', 'osd_memory_target') + 1"), ("6442450945", ""))
        self.assertEqual(self.ask("self.get_foreign_ceph_option('mds', 'new_ratio')"), ("0.05", ""))
        self.assertEqual(self.ask("self.get_foreign_ceph_option('mds', 'new_name')"), ("'5'", ""))

    def test_an_unknown_option_or_daemon_is_a_key_error(self):
        for what in ("'mon', 'osd_memory_tarqet'", "'nobody', 'osd_memory_target'"):
            self.assertEqual(self.ask("self.get_foreign_ceph_option(%s)" % what)[0], "KeyError")

    def test_a_value_that_nobody_could_tell_is_not_taken_for_unset(self):
        self.cluster.commands["config get"] = (-errno.ETIMEDOUT, "", "no monitor answers")
        self.assertEqual(self.ask("self.get_foreign_ceph_option('osd.3', 'osd_memory_target')"),
                         ("HostError", "config get osd.3 osd_memory_target: no monitor answers"))

    def test_options_of_a_newer_release_are_known_to_the_monitors(self):
        self.assertEqual(self.ask("self.get_ceph_option('mgr_pool')"), ("True", ""))
        self.cluster.ceph_options["mgr_pool"] = "false"  # from the configuration file; the manager does not know its type
        self.assertEqual(self.ask("self.get_ceph_option('mgr_pool')"), ("False", ""))
        self.assertEqual(self.ask("self.get_ceph_option('no_such_option')"), ("KeyError", "'option not found: no_such_option'"))

    def test_options_of_a_module_that_does_not_run_are_typed_and_can_be_set(self):
        self.cluster.options["dashboard:ssl"] = "false"
        self.cluster.set_document("mgr_map", {"available_modules": [
            {"name": "dashboard", "module_options": {"ssl": {"name": "ssl", "type": "bool"}}}]})

        def refuse(**params):
            raise HostError("module 'dashboard' is not running, so its options are not known", errno.ENOENT)
        self.cluster._do_set_module_option = refuse
        self.cluster.commands["config set"] = lambda cmd: (0, "", "") if cmd["value"] == "True" else (-errno.EINVAL, "", "not a flag")
        self.assertEqual(self.ask("self.get_module_option_ex('dashboard', 'ssl')"), ("False", ""))
        self.assertEqual(self.ask("self.set_module_option_ex('dashboard', 'ssl', True)"), ("None", ""))
        self.assertEqual(self.cluster.sent[-1]["cmd"],
                         {"prefix": "config set", "who": "mgr", "name": "mgr/dashboard/ssl", "value": "True"})
        self.assertEqual(self.ask("self.set_module_option_ex('dashboard', 'ssl', 'maybe')"),
                         ("ValueError", "option ssl of module dashboard: not a flag"))

    def test_a_module_reads_and_writes_the_options_that_the_host_announces_for_it(self):
        self.cluster.set_document("mgr_map", {"available_modules": [
            {"name": "probe", "module_options": {"memory_mib": {"name": "memory_mib", "type": "uint"}}}]})
        self.cluster._do_set_module_option = lambda **params: {"value": params["value"]}
        self.assertEqual(self.ask("self.get_module_option_ex('probe', 'memory_mib', '')"), ("''", ""))
        for name, value in (("memory_mib", "512"), ("log_to_cluster", "True")):
            self.assertEqual(self.ask("self.set_module_option_ex('probe', %r, %s)" % (name, value)), ("None", ""))
            self.assertEqual(self.ask("self.get_module_option_ex('probe', %r)" % name), (value, ""))
        self.assertEqual(self.ask("self.get_module_option('unknown')")[0], "RuntimeError")

    def test_what_ceph_mgr_only_logs_does_not_end_a_module(self):
        def refuse(**params):
            raise HostError("the monitors say no", errno.EFBIG)
        for method in ("set_store", "progress_update", "progress_complete", "cluster_log", "set_uri"):
            setattr(self.cluster, "_do_" + method, refuse)
        for what in ("set_store('k', 'v')", "update_progress_event('e', 'text', 0.5, True)", "complete_progress_event('e')",
                     "set_uri('http://x/')",
                     "cluster_log('cluster', self.ClusterLogPrio.INFO, 'text')", "set_device_wear_level('disk', 0.5)"):
            with self.subTest(what):
                self.assertEqual(self.ask("self." + what), ("None", ""))
        self.assertEqual(self.runner.log_line("monitors say no")["level"], "error")
        self.assertEqual(self.ask("self.get_store('k')"), ("None", ""))

    def test_the_hosts_limits_are_not_among_a_modules_options(self) -> None:
        options = {"interval": {}, "memory_mib": {}, "processes": {}, "data_mib": {}, "command_deadline_s": {}, "sandbox": {}}
        self.cluster.set_document("mgr_map", {"available_modules": [{"name": "telemetry", "module_options": options}]})
        self.assertEqual(self.ask("list(self.get('mgr_map')['available_modules'][0]['module_options'])"), ("['interval']", ""))

    def test_a_health_check_of_unknown_severity_does_not_hide_the_others(self):
        self.ask("self.set_health_checks({'A': {'severity': 'error', 'summary': 'a'}, 'B': {'severity': 'bad', 'summary': 'b'}})")
        self.assertEqual({code: check["severity"] for code, check in self.cluster.health.items()}, {"A": "error", "B": "warning"})

    def test_programs_are_told_the_managers_configuration(self):
        self.assertEqual(self.ask("self.get_ceph_conf_path()"), ("''", ""))
        self.cluster.rados_login = {"name": "mgr.x", "cluster": "ceph", "conf": "/etc/ceph/other.conf", "options": {}}
        self.assertEqual(self.ask("self.get_ceph_conf_path()"), ("'/etc/ceph/other.conf'", ""))


RADOS = '''
class Error(Exception): pass
class ObjectNotFound(Error): pass
class Ioctx: pass

class ReadOpCtx:
    def __enter__(self):
        return self
    def __exit__(self, *error):
        pass
WriteOpCtx = ReadOpCtx

class Pool(Ioctx):
    def get_omap_keys(self, op, start, most):
        return iter(()), 0
    def operate_read_op(self, op, name):
        raise ObjectNotFound(name)
    def set_omap(self, op, keys, values):
        pass
    def operate_write_op(self, op, name):
        print("recorded", name, flush=True)
    def close(self):
        pass

class Rados:
    state = "configuring"
    def __init__(self, **how):
        pass
    def conf_set(self, name, value):
        pass
    def connect(self):
        self.state = "connected"
    def get_addrs(self):
        return "10.0.0.1:0/1"
    def open_ioctx(self, pool):
        return Pool()
    def shutdown(self):
        self.state = "shutdown"
'''


class WornDisks(unittest.TestCase):
    """`devicehealth` of 16.2.15, unmodified, in a cluster with an SSD, an NVMe and a disk."""

    SMART = {
        "ssd": {"ata_device_statistics": {"pages": [{"number": 7, "table": [{"offset": 8, "value": 3}]}]}},
        "nvme": {"nvme_smart_health_information_log": {"percentage_used": 105}},
        "disk": {"temperature": {"current": 30}},
    }

    def test_every_disk_is_recorded_and_its_wear_kept_beside_its_life_expectancy(self):
        if not os.path.exists(os.path.join(CEPH, "devicehealth")):
            self.skipTest("the manager modules of Ceph 16.2 are not installed (Debian: ceph-mgr-modules-core)")
        plugins = Plugins(self)
        for name in ("mgr_module.py", "mgr_util.py", "devicehealth"):
            os.symlink(os.path.join(CEPH, name), os.path.join(plugins.root, name))
        plugins.write("", {"rados.py": RADOS, "cephfs.py": "from mgrp_standin import stand_in\n__getattr__ = stand_in('cephfs')\n"})
        cluster = FakeCluster(ceph_options={"osd_pool_default_size": 1})
        cluster.rados_login = {"name": "mgr.x", "cluster": "ceph", "conf": "", "options": {}}
        cluster.set_document("osd_map", {"osds": [{"osd": 0, "up": 1, "in": 1}], "pools": [{"pool_name": "device_health_metrics"}]})
        cluster.set_document("mon_map", {"mons": []})
        kept = {"device/ssd": json.dumps({"life_expectancy_max": "2027-01-01"}), "device/nvme": "damaged"}
        cluster.commands.update(dict.fromkeys(("osd pool create", "osd pool application enable", "config-key set"), (0, "", "")))
        cluster.commands.update({
            "smart": (0, json.dumps(self.SMART), ""),
            "config-key get": lambda cmd: (0, kept[cmd["key"]], "") if cmd["key"] in kept else (-errno.ENOENT, "", "no such key")})
        with RunnerProcess(os.path.join(plugins.root, "devicehealth"), cluster=cluster, python=PYTHON) as runner:
            runner.initialize(documents="private", for_ceph_mgr=True)
            self.assertEqual(runner.command("device scrape-health-metrics"), {"retval": 0, "stdout": "", "stderr": ""})
            self.assertEqual(runner.stdout().split("\n"), ["recorded ssd", "recorded nvme", "recorded disk", ""])
            self.assertIn("does not contain a device record", runner.log_line("wear level of nvme")["message"])
        written = [(sent["cmd"]["key"], json.loads(sent["inbuf"])) for sent in cluster.sent
                   if sent["cmd"]["prefix"] == "config-key set"]
        self.assertEqual(written, [("device/ssd", {"life_expectancy_max": "2027-01-01", "wear_level": "0.03"})])


if __name__ == "__main__":
    unittest.main()
