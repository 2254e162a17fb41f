"""The runner connects, loads a module, and reports its declarations or why it cannot load."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed, Plugins, RunnerProcess  # noqa: E402
from runner_case import RunnerTest  # noqa: E402


class Opening(RunnerTest):

    def test_hello_offers_the_protocol_and_the_token_then_forgets_the_token(self):
        runner = self.start('''
import os
from mgr_module import CLIReadCommand, MgrModule
class Module(MgrModule):
    @CLIReadCommand("token")
    def token(self):
        with open("/proc/self/environ") as f:
            return 0, repr((os.environ.get("MGRP_TOKEN"), "MGRP_MODULE" in os.environ)), ""
''')
        hello = runner.hello
        self.assertEqual(hello["method"], "hello")
        self.assertEqual(hello["params"]["token"], "secret")
        self.assertEqual(hello["params"]["protocol"], {"min": 1, "max": 1})
        self.assertEqual((hello["params"]["language"], hello["params"]["module"]), ("python", "hello"))
        self.assertEqual(hello["params"]["pid"], runner.process.pid)
        self.assertEqual(runner.command("token")["stdout"], "(None, True)")

    def test_without_its_environment_it_says_how_to_start_it(self):
        import subprocess
        from fake_host import SDK
        done = subprocess.run([sys.executable, os.path.join(SDK, "mgrp_runner.py")], env={"PATH": os.environ["PATH"]},
                              stderr=subprocess.PIPE, timeout=60)
        self.assertIn(b"mgrp ceph module attach", done.stderr)
        self.assertEqual(done.returncode, 1)

    def test_declarations_come_from_signatures_and_docstrings(self):
        self.start()
        commands = {c["cmd"]: c for c in self.declared["commands"]}
        self.assertEqual(commands["hello name=person,req=false,type=CephString"],
                         {"cmd": "hello name=person,req=false,type=CephString", "desc": "Say hello", "perm": "r", "poll": False})
        self.assertEqual(commands["put name=key,type=CephString name=value,req=false,type=CephString"]["perm"], "r")
        options = {o["name"]: o for o in self.declared["options"]}
        self.assertEqual(options["times"]["min"], 1)
        self.assertLessEqual({"log_level", "log_to_file", "log_to_cluster", "log_to_cluster_level"}, set(options))
        self.assertEqual(self.declared["notify_types"], ["osd_map", "command"])
        self.assertEqual((self.declared["can_run"], self.declared["serve"]), (True, True))

    def test_a_module_that_cannot_run_says_why(self):
        self.start('''
from mgr_module import MgrModule
class Module(MgrModule):
    def __init__(self, *a):
        raise AssertionError("constructed")
    @staticmethod
    def can_run():
        return False, "needs a moon"
''', initialize=False)
        runner = self.start('''
from mgr_module import MgrModule
class Module(MgrModule):
    @staticmethod
    def can_run():
        return False, "needs a moon"
''', initialize=False)
        declared = runner.initialize()
        self.assertEqual((declared["can_run"], declared["can_run_reason"]), (False, "needs a moon"))
        self.assertEqual(declared["serve"], False)

    def test_a_module_that_is_made_with_librados_cannot_run_without_a_cluster(self):
        runner = self.start('''
from mgr_module import MgrModule
class Module(MgrModule):
    def __init__(self, *a, **k):
        super().__init__(*a, **k)
        self.rados.conf_get("fsid")
''', initialize=False)
        declared = runner.initialize()
        self.assertEqual(declared["can_run"], False)
        self.assertRegex(declared["can_run_reason"], r"librados is not available.*hello/module\.py:6\)$")

    def test_a_syntax_error_names_file_and_line(self):
        runner = self.start("import os\n\ndef f(:\n    pass\n", initialize=False)
        with self.assertRaises(CallFailed) as caught:
            runner.initialize()
        self.assertEqual(caught.exception.data["line"], 3)
        self.assertTrue(caught.exception.data["file"].endswith("hello/module.py"))
        self.assertTrue(str(caught.exception).startswith("SyntaxError: "))
        self.assertEqual(caught.exception.data["errno"], -22)

    def test_a_failing_import_names_the_deepest_frame_in_the_plugin(self):
        runner = self.start({"module.py": "from mgr_module import MgrModule\nfrom . import helper\n",
                             "helper.py": "import json\n\njson.loads('{')\n"}, initialize=False)
        with self.assertRaises(CallFailed) as caught:
            runner.initialize()
        self.assertTrue(caught.exception.data["file"].endswith("helper.py"))
        self.assertEqual(caught.exception.data["line"], 3)
        self.assertIn("JSONDecodeError", caught.exception.data["traceback"])
        self.assertNotIn("mgrp_runtime", caught.exception.data["traceback"])

    def test_a_failure_in_a_library_or_in_code_without_a_file_names_the_modules_own_line(self):
        for call in "os.makedirs('/dev/null/a')", "exec('(')", "exec(compile('1 / 0', 'rados.pyx', 'exec'))", "library.fail()":
            with self.subTest(call):
                plugins, app = Plugins(self), f"import os, library\nos.chdir(os.path.dirname(__file__))\n{call}\n"
                folder = plugins.write("hello", {"module.py": "import app\n", "app.py": app})
                plugins.write("hello/site-packages", {"library.py": "def fail():\n    raise ValueError\n"})
                runner = RunnerProcess(folder)
                self.addCleanup(runner.close)
                with self.assertRaises(CallFailed) as caught:
                    runner.initialize()
                self.assertEqual((os.path.basename(caught.exception.data["file"]), caught.exception.data["line"]), ("app.py", 3))

    def test_a_missing_package_is_named_with_the_interpreter(self):
        runner = self.start("import no_such_package\n", initialize=False)
        with self.assertRaises(CallFailed) as caught:
            runner.initialize()
        self.assertIn("the Python package 'no_such_package' is not installed for", str(caught.exception))
        self.assertNotIn("python3-no_such_package", str(caught.exception))

    def test_a_failing_constructor_is_a_load_error(self):
        runner = self.start('''
from mgr_module import MgrModule
class Module(MgrModule):
    def __init__(self, *args):
        super().__init__(*args)
        self.limit = self.nothing
''', initialize=False)
        with self.assertRaises(CallFailed) as caught:
            runner.initialize()
        self.assertEqual(caught.exception.data["line"], 6)

    def test_a_plugin_without_a_class_is_told_what_to_write(self):
        runner = self.start("x = 1\n", initialize=False)
        with self.assertRaisesRegex(CallFailed, r"class Module\(MgrModule\)"):
            runner.initialize()

    def test_a_folder_without_code_is_told_what_is_missing(self):
        runner = self.start({"readme": "x"}, initialize=False)
        with self.assertRaisesRegex(CallFailed, "no module.py"):
            runner.initialize()

    def test_files_beside_the_module_can_be_imported_either_way(self):
        runner = self.start({"module.py": '''
import table
from .units import UNIT
from mgr_module import CLIReadCommand, MgrModule
class Module(MgrModule):
    @CLIReadCommand("x")
    def x(self):
        return 0, table.NAME + UNIT, ""
''', "table.py": "NAME = 'n'", "units.py": "UNIT = 'u'"})
        self.assertEqual(runner.command("x")["stdout"], "nu")

    def test_another_entry_and_class_can_be_named(self):
        source = "from mgr_module import MgrModule\nclass Other(MgrModule):\n    COMMANDS = [{'cmd': 'o', 'desc': '', 'perm': 'r'}]\n"
        runner = self.start({"main.py": source}, initialize=False)
        self.assertEqual(runner.initialize(entry="main.py", **{"class": "Other"})["commands"][0]["cmd"], "o")

    def test_a_module_named_like_a_standard_one_loads(self):
        runner = self.start("import json\nfrom mgr_module import MgrModule\nclass Module(MgrModule):\n    X = json.dumps(1)\n",
                            name="statistics")
        self.assertEqual(self.declared["can_run"], True)
        self.assertIsNotNone(runner)

    def test_an_edit_within_the_same_second_is_seen(self):
        plugins = Plugins(self)
        text = "from mgr_module import MgrModule\nclass Module(MgrModule):\n    COMMANDS = [{'cmd': 'v%d', 'desc': '', 'perm': 'r'}]\n"
        for version in range(1, 5):
            folder = plugins.write("quick", {"module.py": "from .code import Module\n", "code.py": text % version})
            os.utime(os.path.join(folder, "code.py"), (1e9, 1e9))
            import py_compile
            if version == 1:
                py_compile.compile(os.path.join(folder, "code.py"))
            with RunnerProcess(folder) as runner:
                self.assertEqual(runner.initialize()["commands"][0]["cmd"], "v%d" % version)


class Odd:
    """As the dashboard of 20.2 declares its clusters."""
    MODULE_OPTIONS = [{"name": "clusters", "default": []}, {"name": "typed", "type": "str", "default": {}}]


class DeclaredOptions(unittest.TestCase):

    def test_a_default_that_is_no_plain_value_is_told_as_text(self):
        from mgrp_runtime.declarations import Declarations
        self.assertEqual([option["default"] for option in Declarations(Odd, "odd").options], ["[]", "{}"])


if __name__ == "__main__":
    unittest.main()
