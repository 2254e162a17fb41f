"""Unchanged code is not compiled again, and an edited file never runs as it was."""

import os
import py_compile
import sys
import unittest
from pathlib import Path

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed, Plugins, RunnerProcess  # noqa: E402

MODULE = """
import os, sys
from mgr_module import CLIReadCommand, MgrModule
compiled = []
sys.addaudithook(lambda event, args: event == "compile" and compiled.append(os.path.basename(str(args[1]))))
import words

class Module(MgrModule):
    @CLIReadCommand("show")
    def show(self):
        return 0, words.TEXT + (" compiled" if "words.py" in compiled else ""), ""
"""
PLACES = ("sample", "sample/site-packages")


class Bytecode(unittest.TestCase):
    def create(self, place):
        self.plugins = Plugins(self)
        self.folder = self.plugins.write("sample", MODULE)
        self.cache = Path(self.plugins.write("cache", {}))
        self.source = Path(self.plugins.write(place, {"words.py": ""}), "words.py")
        self.edit("old")

    def edit(self, text):
        """The size and the time stay the same."""
        self.source.write_text("TEXT = %r" % text)
        os.utime(self.source, (1, 1))

    def compile(self, mode=py_compile.PycInvalidationMode.TIMESTAMP):
        compiled = py_compile.compile(str(self.source), invalidation_mode=mode)
        while os.stat(compiled).st_ctime_ns <= self.source.stat().st_ctime_ns:  # The kernel's clock has ticks of milliseconds.
            os.utime(compiled)

    def show(self, **environment):
        with RunnerProcess(self.folder, environment={"MGRP_CACHE_DIR": str(self.cache), **environment}) as runner:
            runner.initialize()
            return runner.command("show")["stdout"]

    def test_a_file_is_compiled_once_for_each_content(self):
        for place in PLACES:
            with self.subTest(place):
                self.create(place)
                self.assertEqual(["old compiled", "old"], [self.show(), self.show()])
                self.edit("new")
                self.assertEqual("new compiled", self.show())
                self.assertEqual([], list(Path(self.folder).rglob("__pycache__")))

    def test_a_library_of_the_interpreter_without_bytecode_is_compiled_once(self):
        self.create("environment/site-packages")
        path = str(self.source.parent)
        self.assertEqual(["old compiled", "old"], [self.show(PYTHONPATH=path), self.show(PYTHONPATH=path)])

    def test_bytecode_next_to_an_edited_file_is_ignored(self):
        for place in PLACES:
            for mode in (py_compile.PycInvalidationMode.TIMESTAMP, py_compile.PycInvalidationMode.UNCHECKED_HASH):
                with self.subTest(place, mode=mode):
                    self.create(place)
                    self.compile(mode)
                    self.edit("new")
                    self.assertEqual("new compiled", self.show())

    def test_a_library_uses_the_bytecode_that_pip_has_left(self):
        self.create("sample/site-packages")
        self.compile()
        self.assertEqual("old", self.show(MGRP_CACHE_DIR=""))

    def test_a_module_of_ceph_uses_its_bytecode_until_its_source_is_newer(self):
        self.create("sample")
        self.compile()
        self.assertEqual("old", self.show(MGRP_CEPH_MODULES=self.plugins.root))
        self.source.write_text("TEXT = 'new'")
        self.assertEqual("new compiled", self.show(MGRP_CEPH_MODULES=self.plugins.root))

    def test_a_damaged_entry_is_replaced(self):
        self.create("sample")
        self.show()
        for damage in (lambda data: data[:-9], lambda data: data.replace(b"old", b"odd"), lambda data: b""):
            for entry in self.cache.iterdir():
                if b"words.py" in entry.read_bytes():
                    entry.write_bytes(damage(entry.read_bytes()))
            self.assertEqual("old compiled", self.show())
        self.assertEqual("old", self.show())

    def test_a_cache_that_cannot_be_written_only_costs_time(self):
        self.create("sample")
        self.assertEqual("old compiled", self.show(MGRP_CACHE_DIR=str(self.cache / "gone")))

    def test_the_trace_of_a_syntax_error_has_no_frame_of_the_loader(self):
        self.create("sample")
        self.source.write_text("TEXT = (")
        with self.assertRaises(CallFailed) as failed:
            self.show()
        files = [line.split('"')[1] for line in failed.exception.data["traceback"].splitlines() if line.startswith("  File")]
        self.assertEqual(["module.py", "words.py"], [os.path.basename(file) for file in files])
