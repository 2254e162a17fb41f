"""A module for ceph-mgr outside Ceph's directory: which `mgr_module` it gets, and that this has the members of Ceph's."""

import ast
import errno
import os
import shutil
import sys
import unittest
from pathlib import Path

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import SDK, CallFailed, Plugins, RunnerProcess  # noqa: E402
from test_ceph_modules import PYTHON, RELEASES, installed  # noqa: E402

PACIFIC, REEF, TENTACLE = RELEASES
ASSETS = Path(SDK, "../../tests/assets/modules")
# The runner never destroys a module, and sends commands to an MDS without the wrapper. `_cleanup` closes the handlers of Ceph's log.
NOT_NEEDED = {"__del__", "_CommandResultWrapper", "_cleanup"}

MODULE = """
from mgr_module import *
%s
class Module(MgrModule%s):
    @CLIReadCommand("show")
    def show(self):
        return 0, str(%s), ""
"""

# Each copy gets this addition, which writes the file of its base class to stderr.
REPORT = "\nimport sys, mgr_module\nprint('base:', mgr_module.__file__, file=sys.stderr, flush=True)\n"

LEDGER = """
from mgr_module import CLIReadCommand, CLIRequiresDB, MgrModule, MgrModuleRecoverDB
class Module(MgrModule):
    SCHEMA = ["CREATE TABLE Entry (name TEXT);"]

    @CLIReadCommand("count")
    @CLIRequiresDB
    @MgrModuleRecoverDB
    def count(self):
        self.set_kv("key", "value")
        with self._db_lock, self.db:
            return 0, "%d %s" % (self.db.execute("SELECT COUNT(*) FROM Entry;").fetchone()[0], self.configured), self.get_kv.__name__

    def configure_db(self, db):
        super().configure_db(db)
        self.configured = "configured"
"""

# In place of RADOS. PackagedCephModulesTests uses a real cluster.
IN_MEMORY = """
    def open_db(self):
        import sqlite3
        db = sqlite3.connect(":memory:", check_same_thread=False, isolation_level=None)
        self.configure_db(db)
        return db

    def get_ceph_option(self, key):
        return True

from mgrp_runtime.databases import Databases
Databases.need = lambda self: None
"""


def members_of(folder, name):
    """What the class and its mixin define, or assign to an instance."""
    classes = {node.name: node for node in ast.parse(Path(folder, "mgr_module.py").read_text()).body if isinstance(node, ast.ClassDef)}
    found = set()
    for node in classes[name].body + classes["MgrModuleLoggingMixin"].body:
        if isinstance(node, (ast.FunctionDef, ast.ClassDef)):
            found.add(node.name)
        if isinstance(node, ast.FunctionDef):
            found |= {part.attr for part in ast.walk(node) if isinstance(part, ast.Attribute) and isinstance(part.ctx, ast.Store)
                      and ast.unparse(part.value) in ("self", "cls")}
        elif isinstance(node, (ast.Assign, ast.AnnAssign)):
            found |= {part.id for part in ast.walk(node) if isinstance(part, ast.Name) and isinstance(part.ctx, ast.Store)}
    return found


class Case(unittest.TestCase):
    def setUp(self):
        installed(self)
        self.plugins = Plugins(self)

    def directory_of(self, release):
        """A release's modules. Its folder `libraries` has the two Python packages that they need from that release."""
        folder = Path(self.plugins.root, "releases", str(RELEASES.index(release)))
        if not folder.exists():
            (folder / "libraries").mkdir(parents=True)
            for path in Path(release).iterdir():
                (folder / path.name).symlink_to(path)
            for name in "ceph", "ceph_argparse.py":
                (folder / "libraries" / name).symlink_to(Path(release, "../../../lib/python3/dist-packages", name).resolve())
        return str(folder)

    def start(self, folder, release, for_ceph_mgr=True, release_name="pacific"):
        ceph = self.directory_of(release)
        environment = {"MGRP_CEPH_MODULES": ceph, "PYTHONPATH": ceph + "/libraries", "PYTHONDONTWRITEBYTECODE": "1"}
        runner = RunnerProcess(str(folder), python=PYTHON, environment=environment)
        self.addCleanup(runner.close)
        self.declared = runner.initialize(documents="private", for_ceph_mgr=for_ceph_mgr, release=release_name)
        return runner

    def show(self, expression, code="", bases="", release=PACIFIC, for_ceph_mgr=True):
        reply = self.start(self.plugins.write("sample", MODULE % (code, bases, expression)), release, for_ceph_mgr).command("show")
        return reply["stdout"] or reply["stderr"]


class Members(Case):
    def test_the_sdks_classes_have_the_members_of_each_release(self):
        import mgr_module
        for release in filter(os.path.exists, RELEASES):
            for name in "MgrModule", "MgrStandbyModule":
                with self.subTest(release, name=name):
                    theirs = members_of(release, name)
                    self.assertIn("get_store", theirs)
                    self.assertEqual(set(), theirs - set(dir(getattr(mgr_module, name)("sample"))) - NOT_NEEDED)

    def test_every_addition_is_left_to_a_module_that_uses_its_name(self):
        import mgr_module
        from mgrp_runtime.ceph_members import CephMember
        from mgrp_runtime.own_names import ADDED
        ours = {name: getattr(mgr_module.MgrModule, name) for name in dir(mgr_module.MgrModule) if not name.startswith(("__", "_ceph_"))}
        theirs = [members_of(release, "MgrModule") for release in filter(os.path.exists, RELEASES)]
        if os.path.exists(TENTACLE):
            self.assertEqual(set(), {name for name in ours if not isinstance(ours[name], CephMember)}.difference(ADDED, *theirs))
        self.assertEqual(set(), {name for name in ours if isinstance(ours[name], property)} - set.intersection(*theirs))

    def test_a_module_keeps_its_own_attributes_and_those_of_its_mixins(self):
        assigned = "[setattr(self, name, 1) or getattr(self, name) for name in ('data_dir', 'db', 'cephfs', '_db', '_logger')]"
        self.assertEqual("[1, 1, 1, 1, 1]", self.show(assigned))
        mixin = "class Mixin:\n    data_dir = 'own'\n    def get_kv(self): return 'kv'\n    def get_config(self): return 'config'"
        self.assertEqual("own kv config", self.show("' '.join([self.data_dir, self.get_kv(), self.get_config()])", mixin, ", Mixin"))

    def test_a_command_or_a_helper_is_not_taken_for_the_state_hand_over(self):
        for decorator, parameters, expected in ("", "", True), ("@CLIReadCommand('export')", "", False), ("", ", path", False):
            with self.subTest(decorator + parameters):
                source = MODULE % ("", "", "0") + "    %s\n    def export_state(self%s): pass\n" % (decorator, parameters)
                self.start(self.plugins.write("sample", source), PACIFIC)
                self.assertEqual(expected, self.declared["exports_state"])

    def test_a_private_helper_comes_from_ceph(self):
        self.assertEqual("('osd.op', ('ceph_daemon',), ('osd.1',))", self.show("self._perfpath_to_path_labels('osd.1', 'osd.op')"))
        self.assertEqual("[True, 'info']", self.show("[self._logger is self.log, self.MODULE_OPTION_DEFAULTS['log_to_cluster_level']]"))

    def test_a_member_that_is_not_available_fails_with_the_reason(self):
        self.assertEqual("[False, False]", self.show("[hasattr(self, 'open_db'), self.db_ready()]"))
        for expression, reason in [("self.db", "Ceph 17.2 or later"), ("self._db_lock", "Ceph 17.2 or later"),
                                   ("self.tell_quiesce_leader", "has none that defines it"), ("self._set_log_level", "use self.log")]:
            self.assertIn(reason, self.show(expression))
        self.assertIn("has an mgrp manifest", self.show("self._unit_to_str", for_ceph_mgr=False))


class Database(Case):
    def test_a_command_names_the_reason_instead_of_asking_to_wait(self):
        cases = [(PACIFIC, True, "Ceph 17.2 or later"), (PACIFIC, False, "an mgrp manifest"), (TENTACLE, True, "librados is not available")]
        for release, for_ceph_mgr, reason in cases:
            if os.path.exists(release):
                reply = self.start(self.plugins.write("ledger", LEDGER), release, for_ceph_mgr).command("count")
                self.assertEqual(-errno.ENOTSUP, reply["retval"], reply)
                self.assertIn(reason, reply["stderr"])

    def test_it_uses_the_code_of_the_installed_release(self):
        for release in filter(os.path.exists, (REEF, TENTACLE)):
            reply = self.start(self.plugins.write("ledger", LEDGER + IN_MEMORY), release).command("count")
            self.assertEqual({"retval": 0, "stdout": "0 configured", "stderr": "get_kv"}, reply)


class Imports(Case):
    def test_a_module_for_ceph_mgr_can_import_any_file_of_cephs_directory(self):
        Path(self.directory_of(PACIFIC), "web_support.py").write_text("TEXT = 'shared'")
        self.assertEqual("shared", self.show("__import__('web_support').TEXT"))
        with self.assertRaisesRegex(CallFailed, "only a module for ceph-mgr can import"):
            self.show("0", "import web_support", for_ceph_mgr=False)

    def test_cephs_directory_does_not_hide_a_file_of_the_module(self):
        self.plugins.write("sample", {"stats.py": "TEXT = 'own'"})
        self.assertEqual("own", self.show("stats.TEXT", "from . import stats as relative\nimport stats"))

    def test_a_module_can_import_orchestrator_from_any_of_its_files_and_with_a_manifest(self):
        self.plugins.write("sample/lib", {"__init__.py": "from orchestrator import OrchestratorError"})
        cases = ("from .lib import OrchestratorError", True), ("from orchestrator import OrchestratorError", False)
        for release in filter(os.path.exists, RELEASES):
            for code, for_ceph_mgr in cases:
                with self.subTest(release, code=code):
                    self.assertEqual("no", self.show("OrchestratorError('no')", code, release=release, for_ceph_mgr=for_ceph_mgr))
                    self.assertEqual(["show"], [command["cmd"] for command in self.declared["commands"]])


class Releases(Case):
    def copy(self, name, source):
        folder = Path(self.plugins.root, "copies", str(RELEASES.index(source)), name)
        if not folder.exists():
            shutil.copytree(Path(source, name), folder)
            with open(folder / "__init__.py", "a") as file:
                file.write(REPORT)
        return folder

    def has_cephs_base(self, runner):
        return not runner.stderr().rpartition("base: ")[2].startswith(SDK)

    def test_a_copy_gets_cephs_mgr_module_and_declares_what_the_original_does(self):
        for release in filter(os.path.exists, RELEASES):
            with self.subTest(release):
                self.start(Path(self.directory_of(release), "orchestrator"), release)
                original = self.declared
                self.assertTrue(self.has_cephs_base(self.start(self.copy("orchestrator", release), release)))
                self.assertEqual(original, self.declared)

    def test_a_mistake_in_a_copy_is_reported(self):
        folder = self.copy("orchestrator", PACIFIC)
        with open(folder / "module.py", "a") as file:
            file.write("misspelled\n")
        self.assertRaisesRegex(CallFailed, "NameError.*misspelled", self.start, folder, PACIFIC)

    def test_a_copy_from_another_release_runs(self):
        for source, release in (TENTACLE, PACIFIC), (PACIFIC, TENTACLE), (REEF, PACIFIC), (PACIFIC, REEF), (REEF, TENTACLE):
            if os.path.exists(source) and os.path.exists(release):
                with self.subTest(source, release=release):
                    runner = self.start(self.copy("crash", source), release)
                    self.assertEqual(TENTACLE not in (source, release), self.has_cephs_base(runner))
                    self.assertIn("0 crashes recorded", runner.command("crash stat")["stdout"])

    def test_a_copy_has_the_methods_that_only_its_own_release_has(self):
        for source, release, method in (REEF, PACIFIC, "get_unlabeled_perf_counters"), (PACIFIC, REEF, "get_all_perf_counters"):
            if os.path.exists(REEF):
                folder = self.copy("crash", source)
                with open(folder / "__init__.py", "a") as file:
                    file.write("Module.self_test = lambda self: self.%s.__name__\n" % method)
                reply = self.start(folder, release).call("remote", {"method": "self_test", "args": [], "kwargs": {}})
                self.assertIn(method, str(reply))

    def test_the_restful_of_earlier_releases_runs_on_20_2(self):
        for source in filter(os.path.exists, (PACIFIC, REEF) if os.path.exists(TENTACLE) else ()):
            with self.subTest(source):
                runner = self.start(self.copy("restful", source), TENTACLE)
                key = runner.command("restful create-key", key_name="zabbix")["stdout"]
                self.assertIn(key.strip(), runner.command("restful list-keys")["stdout"])

    def test_modules_in_the_styles_of_ceph_11_and_20_2_run_next_to_each_release(self):
        for release in filter(os.path.exists, RELEASES):
            with self.subTest(release):
                kraken, tentacle = (self.start(ASSETS / name, release) for name in ("kraken_style", "tentacle_style"))
                self.assertEqual("deep", kraken.command("kraken remember", word="deep")["stdout"])
                self.assertEqual("b", tentacle.command("tentacle keep", key="a", value="b")["stdout"])
