"""Shared by the tests of .ci. Run them with '.ci/suite python .ci/tests'."""
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from qualification import ROOT

PASSED = '<UnitTestResult testName="A.Passes" outcome="Passed" />'


def skipped(test: str, reason: str) -> str:
    return f'<UnitTestResult testName="{test}" outcome="NotExecuted"><Output><StdOut>{reason}</StdOut></Output></UnitTestResult>'


def trx(*results: str) -> str:
    return f'<TestRun xmlns="http://microsoft.com/schemas/VisualStudio/TeamTest/2010"><Results>{"".join(results)}</Results></TestRun>'


class CommandTests(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix='mgrp-ci-')
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.environment = {**os.environ, 'CI': 'true', 'MGRP_TESTS': 'ci', 'PYTHONPATH': str(ROOT / '.ci')}

    def python(self, exit_code: int, *arguments: object) -> str:
        run = subprocess.run([sys.executable, *map(str, arguments)], cwd=self.folder, env=self.environment, text=True,
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=300)
        self.assertEqual(exit_code, run.returncode, run.stdout)
        return run.stdout
