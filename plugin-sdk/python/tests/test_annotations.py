"""The forms of annotations that newer Python versions allow."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed, Plugins, RunnerProcess  # noqa: E402

MODULE = """
import enum
from typing import Annotated, Literal, Optional
from mgr_module import CLIReadCommand, MgrModule
from mgrp import Argument
%s
class Module(MgrModule):
    @CLIReadCommand("show")
    def show(%s:
        return 0, repr(value), ""
class Later(enum.Enum):
    quick = "fast"
"""

ALIASES = """
type Mode = Literal["fast", "safe"]
type Count = Annotated[int, Argument("How many")]
type Many[T] = list[T]
type Maybe = Count | None
"""


class Annotations(unittest.TestCase):
    def show(self, signature: str, value: object, definitions: str = "") -> "tuple[str, str]":
        with RunnerProcess(Plugins(self).write("sample", MODULE % (definitions, signature))) as runner:
            self.command = runner.initialize()["commands"][0]
            return self.command["cmd"], runner.command("show", value=value)["stdout"]

    @unittest.skipIf(sys.version_info < (3, 12), "needs the type statement")
    def test_an_alias_is_the_type_that_it_stands_for(self) -> None:
        for alias, plain, value in [("Mode", 'Literal["fast", "safe"]', "safe"), ("Many[Count]", "list[int]", ["1"]),
                                    ("Optional[Maybe]", "Optional[int]", "1")]:
            with self.subTest(alias):
                self.assertEqual(self.show("self, value: %s)" % plain, value), self.show("self, value: %s)" % alias, value, ALIASES))
        self.assertIn("How many", str(self.command))

    def test_the_result_and_self_may_name_a_later_class(self) -> None:
        signature = 'self: "Module", value: Annotated[int, Argument("How many")]) -> "Later"'
        for form in [signature] + [signature.replace('"Module"', "Module").replace('"Later"', "Later")] * (sys.version_info >= (3, 14)):
            with self.subTest(form):
                self.assertEqual(("show name=value,type=CephInt", "1"), self.show(form, "1"))
                self.assertIn("How many", str(self.command))

    def test_an_argument_may_name_a_later_enum(self) -> None:
        for hint in ['"Later"', 'Optional["Later"]'] + ["Later", "Later | None"] * (sys.version_info >= (3, 14)):
            with self.subTest(hint):
                declared, value = self.show("self, value: %s)" % hint, "fast")
                self.assertIn("strings=fast,type=CephChoices", declared)
                self.assertEqual("<Later.quick: 'fast'>", value)

    def test_an_argument_whose_type_is_never_defined_fails_the_load(self) -> None:
        with self.assertRaisesRegex(CallFailed, "Module.show: a type hint could not be resolved: name 'Never'"):
            self.show("self, value: %s)" % ("Never" if sys.version_info >= (3, 14) else '"Never"'), "1")

    def test_a_keyword_only_parameter_is_a_named_argument(self) -> None:
        declared = "show name=value,positional=false,req=false,type=CephInt"
        for signature in ("self, *, value: int)", 'self, *, value: int = 3, format: str = "plain", clock: type = object)'):
            with self.subTest(signature):
                self.assertEqual((declared, "1"), self.show(signature, 1))

    def test_a_keyword_only_parameter_without_a_default_must_be_given(self) -> None:
        with RunnerProcess(Plugins(self).write("sample", MODULE % ("", "self, *, value: int)"))) as runner:
            runner.initialize()
            self.assertEqual("'show' needs the argument 'value'", runner.command("show")["stderr"])
