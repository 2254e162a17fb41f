"""tool_exec."""

import os
import sys

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import test_features  # noqa: E402


class Tools(test_features.ModuleTest):
    def test_only_cephs_tools_get_the_managers_key_and_only_if_the_module_may_have_it(self):
        module = self.load("").module
        rados = os.path.join(self.folder, "rados")
        with open(rados, "w") as script:
            script.write('#!/bin/sh\necho "$@"')
        os.chmod(rados, 0o700)
        self.assertEqual("lspools\n", module.tool_exec([rados, "lspools"])[1])
        self.cluster.rados_login = {"name": "mgr.x", "cluster": "ceph", "conf": None, "options": {"keyring": "/k"}}
        self.assertEqual("--name mgr.x --cluster ceph --keyring=/k lspools\n", module.tool_exec([rados, "lspools"])[1])
        self.assertEqual("--id=backup ls\n", module.tool_exec([rados, "--id=backup", "ls"])[1])
        self.assertEqual("ls\n", module.tool_exec(["echo", "ls"])[1])
