"""The runner reports the mistakes that drop a command, and still loads the module."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins, RunnerProcess  # noqa: E402

MISTAKES = """\
from mgr_module import CLICommandBase, CLIReadCommand, MgrModule
Own = CLICommandBase.make_registry_subtype("Own")
class Module(MgrModule):
    commands = [{"cmd": "listed name=a,type=CephInt", "perm": "r"}]
    @CLIReadCommand
    def bare(self): pass
    CLIReadCommand("unapplied")
    @Own.Read("foreign")
    def foreign(self): pass
    @CLIReadCommand("twice")
    def first(self): pass
    @CLIReadCommand("twice")
    def second(self): pass
    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        CLIReadCommand("late")(lambda self: None)
"""

OVERRIDE = """\
from mgr_module import CLIReadCommand, MgrModule
COMMANDS = [{"cmd": "listed", "perm": "r"}]
class Base(MgrModule):
    @CLIReadCommand("show")
    def show(self): pass
class Module(Base):
    COMMANDS = COMMANDS
    commands = [{"cmd": "smartctl -a"}]
    @CLIReadCommand("show")
    def show(self): pass
"""


class LostCommands(unittest.TestCase):
    def load(self, source: str) -> "list[str]":
        with RunnerProcess(Plugins(self).write("sample", source)) as runner:
            return runner.initialize().get("lost_commands", [])

    def test_each_mistake_is_reported_with_its_cause(self) -> None:
        expected = [
            # Before Python 3.11, a decorator is called on the line of its function.
            "module.py:%d: bare is not a command" % (5 if sys.version_info >= (3, 11) else 6),
            "module.py:7: the command 'unapplied' .* put '@'",
            "module.py:8: the command 'foreign' .* add 'CLICommand = Own'",
            "module.py:16: the command 'late' .* after the import",
            "module.py:12: the command 'twice' replaces the one at module.py:10",
            "the command 'listed' in commands is lost",
        ]
        messages = self.load(MISTAKES)
        self.assertEqual(len(expected), len(messages), messages)
        for message, pattern in zip(messages, expected):
            self.assertRegex(message, pattern)

    def test_a_command_that_is_indented_into_a_method_is_reported(self) -> None:
        source = """from mgr_module import CLIReadCommand, MgrModule
class Module(MgrModule):
    @CLIReadCommand("one")
    def one(self):
        return 0, "", ""
        @CLIReadCommand("two")
        def two(self):
            return 0, "", ""
"""
        self.assertEqual(["module.py:6: two is not a command, because it is inside one; indent it less"], self.load(source))
        self.assertEqual(self.load(source), self.load(source.replace("def two", "async def two")))

    def test_an_override_and_unrelated_data_are_not_reported(self) -> None:
        self.assertEqual([], self.load(OVERRIDE))
