"""A module loads code and data in the ways that a plain Python program can."""

import os
import py_compile
import sys
import unittest
import zipfile

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins, RunnerProcess  # noqa: E402

MODULE = """
import importlib.resources, os, pkgutil, subprocess, sys
from mgr_module import CLIReadCommand, MgrModule
%s

def python(*arguments):
    return subprocess.run([sys.executable, *arguments], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout.strip()

class Module(MgrModule):
    @CLIReadCommand("show")
    def show(self):
        return 0, str(%s), ""
"""

SPAWNS = """
import multiprocessing, words

def shout(end):
    return words.TEXT + end

def compute():
    with multiprocessing.get_context("spawn").Pool(1) as pool:
        return pool.apply_async(shout, "!").get(30)
"""


class StandardImports(unittest.TestCase):
    def setUp(self):
        self.plugins = Plugins(self)
        self.libraries = self.plugins.write("sample/site-packages", {"words.py": "TEXT = 'ahoy'"})

    def show(self, code, expression, name="sample", **environment):
        with RunnerProcess(self.plugins.write("sample", MODULE % (code, expression)), name=name, environment=environment) as runner:
            runner.initialize()
            reply = runner.command("show")
            return reply["stdout"] or reply["stderr"]

    def test_a_folder_without_an_init_file_has_resources(self):
        self.plugins.write("sample", {"note.txt": "found"})
        expression = "[(importlib.resources.files(__package__) / 'note.txt').read_text(), pkgutil.get_data(__package__, 'note.txt')]"
        self.assertEqual("['found', b'found']", self.show("", expression))

    def test_a_zip_file_can_be_on_the_path(self):
        with zipfile.ZipFile(os.path.join(self.plugins.root, "sample", "libs.zip"), "w") as archive:
            archive.writestr("zipped/__init__.py", "")
            archive.writestr("zipped/part.py", "TEXT = 'found'")
        code = "sys.path.insert(0, os.path.join(os.path.dirname(__file__), 'libs.zip'))\nfrom zipped import part"
        self.assertEqual("found", self.show(code, "part.TEXT"))

    def test_a_library_can_be_only_bytecode(self):
        source = os.path.join(self.libraries, "words.py")
        py_compile.compile(source, source + "c")
        os.remove(source)
        self.assertEqual("ahoy", self.show("import words", "words.TEXT"))

    def test_a_child_has_the_libraries_with_their_pth_files(self):
        self.plugins.write("sample/site-packages", {"a.pth": "import os; os.hooked = 2"})
        self.assertEqual("ahoyahoy", self.show("", "python('-c', 'import os, words; print(words.TEXT * os.hooked)')"))

    def test_a_child_runs_a_file_of_the_modules_package(self):
        self.plugins.write("sample", {"worker.py": "from .table import TEXT\nprint(TEXT)", "table.py": "TEXT = 'own'"})
        self.assertEqual("own", self.show("", "python('-m', __package__ + '.worker')", name="json"))

    def test_a_spawned_worker_runs_a_function_of_the_module(self):
        self.assertEqual("ahoy!", self.show(SPAWNS, "compute()"))
        self.plugins.write("sample", {"__init__.py": "from .module import Module"})
        self.assertEqual("ahoy!", self.show(SPAWNS, "compute()"))

    def test_a_child_keeps_the_installations_sitecustomize(self):
        folder = self.plugins.write("site", {"sitecustomize.py": "TEXT = 'site'"})
        self.assertEqual("site", self.show("", "python('-c', 'import sitecustomize; print(sitecustomize.TEXT)')", PYTHONPATH=folder))

    def test_an_installed_tool_and_another_interpreter_do_not_get_the_libraries(self):
        tools = self.plugins.write("bin", {"tool": "import importlib.util; print(importlib.util.find_spec('words'))"})
        tool, other = os.path.join(tools, "tool"), os.path.join(tools, "python")
        os.symlink(os.path.realpath(sys.executable), other)
        self.assertEqual("None", self.show("", "python(%r)" % tool, PATH=tools))
        self.assertEqual("None", self.show("", f"subprocess.check_output({[other, tool]}, text=True).strip()"))
