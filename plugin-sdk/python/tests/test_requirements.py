"""The dependencies that `mgrp module pack` takes from a pyproject.toml."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins  # noqa: E402
import mgrp_requirements  # noqa: E402

LISTED = '[project]\ndependencies = ["acme_lib>=1; os_name == \'posix\'", "MGRP_sdk"]\n'


class Requirements(unittest.TestCase):
    def read(self, text, encoding="utf-8"):
        self.folder = Plugins(self).root
        path, output = os.path.join(self.folder, "pyproject.toml"), os.path.join(self.folder, "out")
        with open(path, "w", encoding=encoding, newline="\r\n") as file:
            file.write(text)
        mgrp_requirements.main(path, output)
        with open(output, encoding="utf-8-sig") as file:
            return file.read().splitlines()

    def test_dependencies_are_listed_without_the_sdk(self):
        self.assertEqual(["acme_lib>=1; os_name == 'posix'"], self.read(LISTED, "utf-8-sig"))
        self.assertEqual([], self.read('[project.optional-dependencies]\ndev = ["pytest"]'))

    def test_a_file_that_setuptools_names_is_included(self):
        lines = self.read('[project]\ndynamic = ["dependencies"]\n[tool.setuptools.dynamic]\ndependencies = {file = "needs.txt"}')
        self.assertEqual(['-r "%s/needs.txt"' % self.folder], lines)

    def test_what_pip_would_misread_is_refused_with_advice(self):
        for text, advice in [
                ('[tool.poetry.dependencies]\npython = "^3.9"\nacme = "^1"', "poetry export"),
                (LISTED + '[tool.uv.sources]\nacme-lib = {path = "../lib"}', "uv export"),
                (LISTED + '[[tool.pdm.source]]\nname = "private"', "pdm export"),
                ('[project]\ndynamic = ["dependencies"]', "are dynamic"), ('[project]\ndependencies = "acme"', "list of strings"),
                ("[project\n", "line 1"), ("project = 1", "unexpected structure")]:
            with self.subTest(text):
                self.assertRaisesRegex(SystemExit, advice, self.read, text)
        self.assertRaisesRegex(SystemExit, "save it as UTF-8", self.read, LISTED, "utf-16")
