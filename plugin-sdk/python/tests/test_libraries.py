"""What a plugin imports from outside its own files, and what it is told when that fails."""

import os
import sys
import unittest
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed, Plugins, RunnerProcess  # noqa: E402
from mgrp_runtime.import_hints import explain_missing  # noqa: E402
from mgrp_runtime.import_paths import pth_directories  # noqa: E402

MODULE = """
from mgr_module import CLIReadCommand, MgrModule
%s

def square(number):
    return number * number

class Module(MgrModule):
    @CLIReadCommand("show")
    def show(self):
        return 0, str(%s), ""
"""

WITHOUT_SHARED_REGISTRY = """
from ceph_module import BaseMgrModule
from mgrp_runtime.commands import CLICommandBase

class MgrModule(BaseMgrModule):
    def __init__(self, name, *pointers):
        super().__init__(*pointers)

    @classmethod
    def _register_commands(cls, name):
        cls.COMMANDS = cls.CLICommand.dump_cmd_list()

    def _handle_command(self, inbuf, cmd):
        return self.CLICommand.COMMANDS[cmd["prefix"]].call(self, cmd, inbuf)
"""

REFLECTS = """
import inspect
from mgr_module import API, CLICommand, MgrModule

for name, method in inspect.getmembers(MgrModule, inspect.isfunction):
    if API.expose.get(method):
        CLICommand("call " + name, API.perm.get(method))(method)

class Module(MgrModule):
    pass
"""


class Libraries(unittest.TestCase):
    def setUp(self):
        self.plugins = Plugins(self)

    def show(self, imports, expression, for_ceph_mgr=False, **environment):
        with RunnerProcess(self.plugins.write("sample", MODULE % (imports, expression)), environment=environment) as runner:
            runner.initialize(for_ceph_mgr=for_ceph_mgr)
            reply = runner.command("show")
            return reply["stdout"] or reply["stderr"]

    def test_an_own_file_does_not_hide_a_library(self):
        self.plugins.write("sample", {"email.py": "from email.mime.text import MIMEText\nTEXT = MIMEText('a').get_payload()"})
        imports = "import smtplib\nimport email\nfrom .email import TEXT"
        expression = "TEXT + email.message_from_string('b').get_payload()"
        self.assertEqual("ab", self.show(imports, expression))
        self.plugins.write("sample", {"__init__.py": "from .module import Module"})
        self.assertEqual("ab", self.show(imports, expression))

    def test_a_file_that_is_imported_only_by_its_bare_name_comes_before_a_library(self):
        self.plugins.write("sample", {"statistics.py": "TEXT = 'own'", "email.py": "raise ValueError('unused')"})
        self.assertEqual("own", self.show("import smtplib, statistics", "statistics.TEXT"))
        self.plugins.write("sample", {"__init__.py": "from .module import Module"})
        self.assertEqual("own", self.show("from statistics import TEXT", "TEXT"))

    def test_a_file_that_hides_a_library_is_named(self):
        self.plugins.write("sample", {"email.py": ""})
        with self.assertRaisesRegex(CallFailed, "the plugin's email.py hides a library"):
            self.show("import email, smtplib", "1")

    def test_each_file_loads_once(self):
        self.plugins.write("sample/lib", {"__init__.py": "", "part.py": "import module\nSTATE = object()"})
        imports = ["from lib.part import STATE as bare", "from .lib.part import STATE, module"]
        for order in (imports, imports[::-1]):
            self.assertEqual("True", self.show("\n".join(order), "bare is STATE and module.square is square"))

    def test_pth_files_add_directories_and_run_their_imports(self):
        self.plugins.write("sample/site-packages", {"a.pth": "# note\r\ninner\r\nimport hook\r\n", "hook.py": "import os; os.hooked = 2"})
        self.plugins.write("sample/site-packages/inner", {"word.py": "TEXT = 'ahoy'"})
        self.assertEqual("ahoyahoy", self.show("import os, word", "word.TEXT * os.hooked"))
        libraries = os.path.join(self.plugins.root, "sample", "site-packages")
        self.assertEqual([os.path.join(libraries, "inner")], pth_directories(libraries))  # what a shared interpreter takes

    def test_a_module_that_imports_one_of_cephs_gets_it_with_cephs_mgr_module(self):
        with open(os.path.join(os.path.dirname(__file__), "..", "mgr_module.py"), encoding="utf-8") as file:
            ceph = self.plugins.write("ceph/mgr", {"mgr_module.py": file.read() + "\nOWNER = 'ceph'"})
        self.plugins.write("ceph/mgr/conductor", {"__init__.py": "from mgr_module import OWNER", "module.py": ""})
        self.assertEqual("ceph", self.show("import conductor", "conductor.OWNER", MGRP_CEPH_MODULES=ceph))
        self.plugins.write("ceph/mgr", {"mgr_util.py": "from mgr_module import OWNER as verify_tls"})
        self.assertEqual("ceph", self.show("from mgr_util import (\n    verify_tls)", "verify_tls", for_ceph_mgr=True,
                                           MGRP_CEPH_MODULES=ceph))
        self.assertEqual("False", self.show("import mgr_module\nfrom mgr_util import bold as strong  # fine",
                                            "hasattr(mgr_module, 'OWNER')", for_ceph_mgr=True, MGRP_CEPH_MODULES=ceph))

    def write_ceph(self):
        """Like Ceph 20.2, its mgr_module has no CLIReadCommand."""
        return self.plugins.write("ceph/mgr", {"mgr_module.py": WITHOUT_SHARED_REGISTRY, "mgr_util.py": "class CephfsClient: pass"})

    def test_a_name_of_cephs_mgr_util_leaves_the_module_with_the_sdks_mgr_module(self):
        imports = "import mgr_module, mgr_util, pickle\nfrom mgr_util import CephfsClient, bold"
        facts = "[hasattr(mgr_module, 'API'), hasattr(mgr_util, 'typo'), type(pickle.loads(pickle.dumps(CephfsClient()))) is CephfsClient]"
        self.assertEqual("[True, False, True]", self.show(imports, facts, MGRP_CEPH_MODULES=self.write_ceph()))

    def test_a_module_for_ceph_mgr_gets_cephs_mgr_module_with_the_decorators_that_it_lacks(self):
        imports = "import mgr_module\nfrom mgr_util import CephfsClient"
        self.assertEqual("False", self.show(imports, "hasattr(mgr_module, 'API')", for_ceph_mgr=True, MGRP_CEPH_MODULES=self.write_ceph()))

    def test_a_failed_import_names_the_import_that_has_selected_cephs_mgr_module(self):
        with self.assertRaisesRegex(CallFailed, "'from mgr_util import CephfsClient' makes this module use Ceph's mgr_module"):
            self.show("from mgr_util import CephfsClient\nfrom mgr_module import API", "0", for_ceph_mgr=True,
                      MGRP_CEPH_MODULES=self.write_ceph())

    def test_every_exposed_method_can_be_a_command_as_in_cephs_cli_api(self):
        with RunnerProcess(self.plugins.write("sample", REFLECTS)) as runner:
            commands = {command["cmd"].split()[1]: command["perm"] for command in runner.initialize()["commands"]}
            self.assertEqual(("r", "w", None), (commands["get"], commands["set_store"], commands.get("serve")))

    def test_a_process_pool_runs_a_function_of_the_module(self):
        self.assertEqual("49", self.show("from concurrent.futures import ProcessPoolExecutor\n"
                                         "def compute():\n    with ProcessPoolExecutor(1) as pool:\n"
                                         "        return pool.submit(square, 7).result()", "compute()"))

    def test_a_refused_call_ends_its_traceback_in_the_module(self):
        lines = self.show("", "self.render_template('', {})").splitlines()
        self.assertIn("module.py", [line for line in lines if line.startswith("  File")][-1])
        self.assertNotIn("mgr_module.py", "".join(lines))

    def test_python_2_code_is_named_as_such(self):
        self.assertRaisesRegex(CallFailed, "Python 2's standard library", self.show, "import commands", "0")

    def test_no_hint_proposes_installing_an_unknown_name(self):
        for name, expected in [("orchestrator", "one of Ceph's manager modules"), ("distutils", "no longer in the standard library"),
                               ("acme_internal", "may be unrelated")]:
            hint = explain_missing(name, self.plugins.root)
            self.assertIn(expected, hint)
            self.assertNotRegex(hint, "pip|requirements|python3-")
        self.assertIn("python3-ceph-common", explain_missing("ceph", self.plugins.root))
        folder = self.plugins.write("listed", {"requirements.txt": "acme"})
        self.assertIn("pip install -t site-packages -r requirements.txt", explain_missing("acme", folder))

    def test_a_module_with_a_manifest_and_no_requirements_is_told_to_list_them(self):
        folder = self.plugins.write("unlisted", {"plugin.json": "{}"})
        self.assertRegex(explain_missing("acme", folder), "in a file requirements.txt, and run 'pip .* -r requirements.txt'.*unrelated")
        self.assertRegex(explain_missing("requests", folder), "in a file requirements.txt.*python3-requests")

    def test_a_system_package_is_not_the_whole_remedy_for_another_interpreter(self):
        with mock.patch.multiple(sys, executable="/opt/python", prefix="/opt", base_prefix="/opt"):
            self.assertRegex(explain_missing("ceph", self.plugins.root), "python3-ceph-common.* /usr/bin/python3.* /opt/python")
        with mock.patch.multiple(sys, executable="/usr/bin/python3", prefix="/usr", base_prefix="/usr"):
            self.assertRegex(explain_missing("ceph", self.plugins.root), "install the system package python3-ceph-common$")

    def test_a_second_library_also_gets_the_pip_hint(self):
        folder = self.plugins.write("listed", {"requirements.txt": "first\nsecond"})
        self.plugins.write("listed/site-packages", {"first.py": ""})
        self.assertIn("pip install -t site-packages -r requirements.txt", explain_missing("second", folder))
        self.assertIn("python3-ceph-common", explain_missing("ceph", folder))

    def test_an_import_that_can_mean_both_means_the_library(self):
        self.plugins.write("sample", {"statistics.py": "def mean(values): return 'own'"})
        imports = "import statistics as stats\nfrom .statistics import mean"
        for for_ceph_mgr in (False, True):
            self.assertEqual("2", self.show(imports, "stats.mean([2])", for_ceph_mgr))

    def test_an_import_is_found_directly_after_a_byte_order_mark(self):
        self.plugins.write("sample", {"statistics.py": "TEXT = 'own'", "first.py": "\ufeffimport statistics"})
        self.assertEqual("own", self.show("from . import first", "first.statistics.TEXT"))
        self.plugins.write("sample", {"second.py": "\ufefffrom mgr_util import CephfsClient"})
        self.assertEqual("False", self.show("import mgr_module", "hasattr(mgr_module, 'API')", for_ceph_mgr=True,
                                            MGRP_CEPH_MODULES=self.write_ceph()))
