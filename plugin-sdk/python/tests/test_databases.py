"""Databases in the cluster, where there is no cluster or no library. With both: MgrPlatform.Interop.Tests, CephModulesTests."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed, FakeCluster, Plugins, RunnerProcess  # noqa: E402

# Debian's, which can load extensions of SQLite.
PYTHON = "/usr/bin/python3" if os.path.exists("/usr/bin/python3") else sys.executable
# As snap_schedule does it.
MODULE = '''
import sqlite3
from mgr_module import CLIReadCommand, MgrModule
from mgrp_runtime import databases
databases._LIBRARY = "libnowhere.so"

class Module(MgrModule):
    @CLIReadCommand("open")
    def open(self, what: str) -> tuple:
        sqlite3.connect(what, uri=True).close()
        return 0, "opened", ""
'''


class Databases(unittest.TestCase):

    def start(self, module, login):
        cluster = FakeCluster()
        cluster.rados_login = login
        self.runner = RunnerProcess(Plugins(self).write("probe", module), cluster=cluster, python=PYTHON)
        self.addCleanup(self.runner.close)
        return self.runner.initialize(documents="private", for_ceph_mgr=True)

    def test_a_module_that_opens_one_does_not_load_without_the_library_and_the_error_names_the_package(self):
        with self.assertRaisesRegex(CallFailed, "package libsqlite3-mod-ceph .*libnowhere.* 'ceph module reload probe'$"):
            self.start(MODULE + "\nURI = 'file:///p:/x.db?vfs=ceph'\n", {"name": "mgr.x", "cluster": "ceph", "conf": "", "options": {}})

    def test_without_a_cluster_it_cannot_run(self):
        declared = self.start(MODULE + "\nURI = 'file:///p:/x.db?vfs=ceph'\n", None)
        self.assertEqual(declared["can_run"], False)
        self.assertRegex(declared["can_run_reason"], "librados is not available.*fake cluster$")

    def test_databases_elsewhere_need_neither(self):
        self.start(MODULE, None)
        self.assertEqual(self.runner.command("open", what=":memory:"), {"retval": 0, "stdout": "opened", "stderr": ""})
        self.assertIn("NoClusterAccess", self.runner.command("open", what="file:///p:/x.db?vfs=ceph")["stderr"])


if __name__ == "__main__":
    unittest.main()
