"""The examples of docs/module-authors/python.md, word for word."""

import os
import re
import sys
import textwrap
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins  # noqa: E402

REPOSITORY = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "..")
with open(os.path.join(REPOSITORY, "docs", "module-authors", "python.md"), encoding="utf-8") as guide:
    PAGE = guide.read()
BLOCKS = re.findall(r"```python\n(.*?)```", PAGE, re.S)
MANIFEST = re.findall(r"```json\n(.*?)```", PAGE, re.S)[0]
EXAMPLE = os.path.join(REPOSITORY, "plugin-sdk", "examples", "maintenance_window")


def block(part):
    return next(text for text in BLOCKS if part in text)


class Guide(unittest.TestCase):

    def test_the_first_module_passes_the_test_that_the_guide_gives_it(self):
        folder = Plugins(self).write("counting", {"module.py": block('"osd count"'), "plugin.json": MANIFEST})
        space = {"__name__": "guide", "__file__": os.path.join(folder, "test_counting.py")}
        exec(compile(block("CountingTest"), "python.md", "exec"), space)
        result = unittest.TestResult()
        unittest.defaultTestLoader.loadTestsFromTestCase(space["CountingTest"]).run(result)
        self.assertEqual(1, result.testsRun)
        self.assertEqual([], result.errors + result.failures)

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
