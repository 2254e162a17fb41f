"""The examples of docs/module-authors/python.md, word for word. ManualTests runs its first module and test."""

import os
import re
import textwrap
import unittest

REPOSITORY = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "..")
with open(os.path.join(REPOSITORY, "docs", "module-authors", "python.md"), encoding="utf-8") as guide:
    PAGE = guide.read()
BLOCKS = re.findall(r"```python\n(.*?)```", PAGE, re.S)
EXAMPLE = os.path.join(REPOSITORY, "plugin-sdk", "examples", "maintenance_window")


class Guide(unittest.TestCase):

    def test_every_other_block_is_quoted_from_the_example_whose_tests_run_it(self):
        source = ""
        for file in ("module.py", "tests/test_maintenance_window.py"):
            with open(os.path.join(EXAMPLE, file), encoding="utf-8") as text:
                source += text.read()
        self.assertGreater(len(BLOCKS), 10)
        for quoted in BLOCKS[2:]:
            self.assertTrue(any(textwrap.indent(quoted, " " * depth) in source for depth in (0, 4, 8)), quoted)


if __name__ == "__main__":
    unittest.main()
