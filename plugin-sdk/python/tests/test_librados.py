"""A module's own client of the cluster, with a librados that only remembers what was done to it."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster, Plugins, RunnerProcess  # noqa: E402

LOGIN = {"name": "mgr.x", "cluster": "ceph", "conf": "/etc/ceph/ceph.conf", "options": {"keyring": "/k"}}
RADOS = '''
import itertools
ports = itertools.count(1)

class Rados:
    def __init__(self, **how):
        self.did, self.state, self.port = [how], "configuring", next(ports)
    def conf_set(self, name, value):
        self.did.append((name, value))
    def connect(self):
        self.state = "connected"
    def get_addrs(self):
        return "10.0.0.1:0/%d" % self.port
    def shutdown(self):
        print("closed", self.port, flush=True)
        self.state = "shutdown"
'''
MODULE = '''
from mgr_module import CLIReadCommand, MgrModule

class Module(MgrModule):
    @CLIReadCommand("open")
    def open(self):
        first, second = self.rados, self.rados
        return 0, repr((first is second, first.port, first.did)), ""

    @CLIReadCommand("close")
    def close(self):
        self.rados.shutdown()
        return 0, "", ""

    @CLIReadCommand("register")
    def register(self):
        self._ceph_register_client("10.0.0.1:0/7")             # as in 16.2
        self._ceph_register_client("sqlite", "10.0.0.1:0/8", True)  # as since 18.2
        self._ceph_register_client("sqlite", "10.0.0.1:0/9", True)
        self._ceph_unregister_client("10.0.0.1:0/7")
        self._ceph_unregister_client(None, "10.0.0.1:0/6")
        return 0, "", ""
'''


class ModulesOwnClient(unittest.TestCase):

    def start(self, login=None, files=None, **changes):
        self.cluster = FakeCluster()
        self.cluster.rados_login = login
        plugins, libraries = Plugins(self), dict(files or {})
        folder = plugins.write("probe", libraries.pop("module.py", MODULE))
        plugins.write("probe/site-packages", libraries)
        runner = RunnerProcess(folder, cluster=self.cluster)
        self.addCleanup(runner.close)
        runner.initialize(**changes)
        runner.call("start")
        return runner

    def test_it_logs_in_as_the_manager_when_first_used_and_is_named_to_the_monitors(self):
        runner = self.start(LOGIN, {"rados.py": RADOS})
        self.assertNotIn("get_rados", self.cluster.calls)
        same, port, did = eval(runner.command("open")["stdout"])
        self.assertEqual((same, port), (True, 1))
        self.assertEqual(did, [{"name": "mgr.x", "clustername": "ceph", "conffile": "/etc/ceph/ceph.conf"},
                               ("keyring", "/k"), ("admin_socket", ""), ("mon_client_log_interval", "3")])
        self.assertEqual(self.cluster.clients, [("probe", "10.0.0.1:0/1")])

    def test_a_key_that_an_old_librados_cannot_read_is_named_as_the_cause(self):
        rados = RADOS + """
class Rados(Rados):
    def conf_get(self, name):
        return dict(self.did[1:]).get(name)
    def connect(self):
        raise OSError(5, "error connecting to the cluster")
"""
        module = MODULE + """
    @CLIReadCommand("try")
    def attempt(self):
        try:
            self.rados
        except Exception as error:
            return 0, "%s: %s" % (type(error).__name__, error), ""
"""
        explained = "^NoClusterAccess: .*too old.*mgr.x.*aes256k.*Install the python3-rados"
        recent = {"mon_auth_emergency_allowed_ciphers": ""}
        for key, options, expected in ("AgD0", {}, explained), ("AQD0", {}, "^OSError"), ("AgD0", recent, "^OSError"):
            with self.subTest(key=key, options=options):
                folder = Plugins(self).write("keys", {"keyring": "[mgr.x]\n\tkey = %s\n" % key})
                login = dict(LOGIN, options=dict(options, keyring="/missing,%s/keyring" % folder))
                runner = self.start(login, {"rados.py": rados, "module.py": module})
                self.assertRegex(runner.command("try")["stdout"], expected)

    def test_a_ceph_module_gets_one_messenger_thread_unless_the_operator_has_set_a_number(self):
        for options, threads in ({}, "1"), ({"ms_async_op_threads": "3"}, "3"):
            with self.subTest(options):
                runner = self.start(dict(LOGIN, options=options), {"rados.py": RADOS}, documents="private", for_ceph_mgr=True)
                did = eval(runner.command("open")["stdout"])[2]
                self.assertEqual(dict(did[1:])["ms_async_op_threads"], threads)

    def test_only_the_threads_of_librados_get_coarse_timers(self):
        rados = RADOS + """
import ctypes, threading
def print_slack():
    print(ctypes.CDLL(None).prctl(30, 0, 0, 0, 0), flush=True)  # PR_GET_TIMERSLACK
class Rados(Rados):
    def connect(self):
        super().connect()
        thread = threading.Thread(target=print_slack)
        thread.start()
        thread.join()
    def get_addrs(self):
        print_slack()
        return super().get_addrs()
print_slack()
"""
        runner = self.start(LOGIN, {"rados.py": rados})
        runner.command("open")
        runner.call("shutdown", {"deadline_ms": 5000})
        runner.wait_exit()
        before, of_librados, after = runner.stdout().split()[:3]
        self.assertEqual((of_librados, after), ("10000000", before))

    def test_it_is_closed_at_the_modules_end(self):
        runner = self.start(LOGIN, {"rados.py": RADOS})
        runner.command("open")
        runner.call("shutdown", {"deadline_ms": 5000})
        runner.wait_exit()
        self.assertEqual(runner.stdout(), "closed 1\n")

    def test_one_that_the_module_has_closed_is_replaced(self):
        runner = self.start(LOGIN, {"rados.py": RADOS})
        runner.command("close")
        self.assertEqual(eval(runner.command("open")["stdout"])[1], 2)

    def test_one_that_nobody_could_shut_out_is_not_handed_out(self):
        runner = self.start(LOGIN, {"rados.py": RADOS})
        self.cluster._do_register_client = None
        self.assertIn("unknown method register_client", runner.command("open")["stderr"])
        runner.call("shutdown", {"deadline_ms": 5000})
        runner.wait_exit()
        self.assertEqual(runner.stdout(), "closed 1\n")

    def test_without_a_cluster_or_the_package_it_says_so(self):
        self.assertIn("NoClusterAccess: librados is not available", self.start().command("open")["stderr"])
        runner = self.start(LOGIN, {"rados.py": "from mgrp_standin import stand_in\n__getattr__ = stand_in('rados')\n"})
        self.assertIn("the Python package 'rados' is not installed", runner.command("open")["stderr"])

    def test_clients_are_registered_as_in_every_release(self):
        self.start().command("register")
        self.assertEqual(self.cluster.clients, [("sqlite", "10.0.0.1:0/9")])


if __name__ == "__main__":
    unittest.main()
