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

WITHOUT_BINDINGS = """
import contextlib, typing
if typing.TYPE_CHECKING:
    import rados
with contextlib.suppress(ImportError):
    import rbd
try:
    import cephfs
except ImportError:
    cephfs = None
assert cephfs is None

def run_tool(self):
    self.cephfs = "not self.rados"
    return self.tool_exec(["rados", "lspools", self.cephfs])
"""


class Bindings(unittest.TestCase):
    def load(self, code, need, installed=(), for_ceph_mgr=False):
        """Returns the notes. With -S, no Python has Ceph's packages."""
        plugins = Plugins(self)
        plugins.write("sample/site-packages", {name + ".py": "" for name in installed})
        with RunnerProcess(plugins.write("sample", code + CLASS), flags=["-S"], environment=need and {"MGRP_BINDINGS": need}) as runner:
            return runner.initialize(for_ceph_mgr=for_ceph_mgr).get("notes", [])

    def test_a_binding_that_the_code_uses_is_required(self):
        for code, name in [("import rbd", "rbd"), ("def late():\n    from rbd import RBD", "rbd"),
                           ("def late(self):\n    return self.cephfs", "cephfs")]:
            with self.subTest(code):
                self.assertRaisesRegex(CallFailed, "package '%s' is not installed" % name, self.load, code, "required", ["rados"])

    def test_the_modules_client_needs_rados(self):
        code = "def late(module):\n    return module.rados"
        self.assertRaisesRegex(CallFailed, "package 'rados' is not installed", self.load, code, "required")
        self.assertEqual([], self.load(code, "required", ["rados"]))

    def test_a_module_that_works_without_the_bindings_loads(self):
        self.assertEqual([], self.load(WITHOUT_BINDINGS, "required"))

    def test_a_development_tool_loads_it_and_names_what_is_missing(self):
        [note] = self.load("from rbd import RBD\nimport cephfs as fs", "optional")
        self.assertIn("cannot run here, because the Python packages 'rbd', 'cephfs' are not installed", note)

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
        self.assertRegex(explain(["rados"], "/opt/python"), "^use .*/python3 .* --python")
        self.assertRegex(explain(["rados", "rbd"], "/opt/python"), "^install the system package python3-rbd and use .* --python")
        self.assertIn("too old, so use a build for /opt/python", explain(["rados"], "/opt/python", "python3.6"))
