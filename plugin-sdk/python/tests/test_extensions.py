"""A library whose extension is built for another Python."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import CallFailed, Plugins, RunnerProcess  # noqa: E402

MODULE = """
from mgr_module import CLIReadCommand, MgrModule
%s
class Module(MgrModule):
    @CLIReadCommand("show")
    def show(self):
        import library
        return 0, "works", ""
"""

EXPLANATION = "_fast.cpython-38-x86_64-linux-gnu.so is built for Python 3.8 on x86_64-linux-gnu, but this host has Python 3.* again"
OPTIONAL = "try:\n    from . import _fast\nexcept ImportError:\n    "


class Extensions(unittest.TestCase):
    def start(self, library: str, imports: str = "import library") -> RunnerProcess:
        plugins = Plugins(self)
        folder = plugins.write("sample", MODULE % imports)
        plugins.write("sample/site-packages/library", {"__init__.py": library, "_fast.cpython-38-x86_64-linux-gnu.so": ""})
        return RunnerProcess(folder)

    def test_a_needed_extension_fails_the_load_with_the_reason_and_the_remedy(self) -> None:
        for library in ["from . import _fast", "from ._fast import f", "import library._fast", OPTIONAL + "raise ImportError('broken')"]:
            with self.subTest(library), self.start(library) as runner, self.assertRaisesRegex(CallFailed, EXPLANATION):
                runner.initialize()

    def test_an_import_in_a_command_is_explained_too(self) -> None:
        with self.start("from . import _fast", imports="") as runner:
            runner.initialize()
            self.assertRegex(runner.command("show")["stderr"], EXPLANATION)

    def test_a_missing_name_keeps_its_message_and_gets_a_possible_cause(self) -> None:
        cases = {"from library import Fast": "cannot import name 'Fast'", "import library; library.Fast": "has no attribute 'Fast'"}
        for imports, original in cases.items():
            expected = original + ".*; a possible cause is that the extension " + EXPLANATION
            with self.subTest(imports), self.start(OPTIONAL + "pass", imports) as runner, self.assertRaisesRegex(CallFailed, expected):
                runner.initialize()

    def test_a_name_that_another_package_lacks_gets_no_hint(self) -> None:
        with self.start(OPTIONAL + "pass", "import library; from json import Fast") as runner, self.assertRaises(CallFailed) as caught:
            runner.initialize()
        self.assertNotIn("extension", str(caught.exception))

    def test_an_optional_extension_is_not_blamed_for_another_error(self) -> None:
        with self.start(OPTIONAL + "pass\nimport absent") as runner, self.assertRaisesRegex(CallFailed, "'absent' is not installed"):
            runner.initialize()
