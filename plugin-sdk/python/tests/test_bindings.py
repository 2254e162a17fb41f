"""A module that lacks one of Ceph's Python bindings."""

import os
import sys
import unittest
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed, Plugins, RunnerProcess  # noqa: E402
from mgrp_runtime import import_hints  # noqa: E402

CLASS = """
from mgr_module import MgrModule
class Module(MgrModule):
    pass
"""


class Bindings(unittest.TestCase):
    def load(self, code, need, installed=(), for_ceph_mgr=False):
        """Returns the notes. With -S, no Python has Ceph's packages."""
        plugins = Plugins(self)
        plugins.write("sample/site-packages", {name + ".py": "" for name in installed})
        with RunnerProcess(plugins.write("sample", code + CLASS), flags=["-S"], environment=need and {"MGRP_BINDINGS": need}) as runner:
            return runner.initialize(for_ceph_mgr=for_ceph_mgr).get("notes", [])

    def test_a_module_with_the_capability_needs_rados_even_without_importing_it(self):
        self.assertRaisesRegex(CallFailed, "package 'rados' is not installed", self.load, "", "required")
        self.assertEqual([], self.load("", "required", ["rados"]))

    def test_it_needs_the_other_bindings_that_it_imports(self):
        self.assertRaisesRegex(CallFailed, "package 'rbd' is not installed", self.load, "import rbd", "required", ["rados"])

    def test_an_optional_import_fails_as_in_plain_python(self):
        code = "try:\n    import cephfs\nexcept ImportError:\n    cephfs = None\nassert cephfs is None"
        self.assertEqual([], self.load(code, "required", ["rados"]))

    def test_a_development_tool_loads_it_and_names_what_is_missing(self):
        [note] = self.load("from rbd import RBD\nimport cephfs as fs", "optional")
        self.assertIn("cannot run here, because the Python packages 'rados', 'rbd', 'cephfs' are not installed", note)

    def test_a_module_without_the_capability_keeps_the_stand_ins(self):
        [note] = self.load("import rbd", None)
        self.assertIn("package 'rbd' is not installed", note)
        self.assertEqual([], self.load("import rbd", None, for_ceph_mgr=True))

    def test_the_remedy_depends_on_the_interpreter_and_on_what_the_system_has(self):
        system = Plugins(self).write("system", {"rados.cpython-311-x86_64-linux-gnu.so": "", "python3": "", "python3.6": ""})

        def explain(names, executable, system_python="python3"):
            with mock.patch.multiple(sys, executable=executable, prefix="/usr", base_prefix="/usr"), \
                    mock.patch.multiple(import_hints, _SYSTEM_LIBRARIES=[system], _SYSTEM_PYTHON=os.path.join(system, system_python)):
                return import_hints.explain_bindings(names).partition("; ")[2]

        self.assertEqual("install the system package python3-rbd", explain(["rbd"], os.path.join(system, "python3")))
        self.assertRegex(explain(["rados"], "/opt/python"), "^start mgrp with '--python .*/python3'")
        self.assertRegex(explain(["rados", "rbd"], "/opt/python"), "^install the system package python3-rbd and start mgrp with '--python")
        self.assertIn("too old, so use a build for /opt/python", explain(["rados"], "/opt/python", "python3.6"))
