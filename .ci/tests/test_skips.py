"""A skip that is not declared fails, in xunit, Python and Node.js."""
import io
import shutil
import unittest

from qualification import ROOT, skips
from support import PASSED, CommandTests, skipped, trx


class ResultsTests(CommandTests):
    def results(self, exit_code: int, text: str) -> str:
        (self.folder / 'results.trx').write_text(text)
        return self.python(exit_code, ROOT / '.ci/results', self.folder, 0).splitlines()[-1]

    def test_a_failure_is_repeated_before_the_sum(self) -> None:
        message = f'<Message>expected {"x" * 5000} seen</Message>'
        (self.folder / 'results.trx').write_text(trx(f'<UnitTestResult testName="A.Fails" outcome="Failed">{message}</UnitTestResult>'))

        output = self.python(1, ROOT / '.ci/results', self.folder, 1)

        self.assertRegex(output, r'FAILED A.Fails\nexpected x+\n\[...]\nx+ seen\n0 passed, 1 failed')

    def test_a_declared_skip_passes(self) -> None:
        skip = skipped('Wire.CorpusTests.Decodes', 'set MGRP_CORPUS to a path')
        self.assertEqual('1 passed, 0 failed, 1 skipped', self.results(0, trx(PASSED, skip)))

    def test_a_declaration_covers_no_other_test_or_reason(self) -> None:
        others = [skipped('Wire.CorpusTests.Decodes', 'needs clang'), skipped('Wire.Other.Decodes', 'set MGRP_CORPUS to a path')]
        self.assertEqual('1 passed, 2 failed, 0 skipped', self.results(1, trx(PASSED, *others)))

    def test_a_truncated_file_fails(self) -> None:
        self.assertEqual('0 passed, 1 failed, 0 skipped', self.results(1, trx(PASSED)[:-5]))

    def test_a_skip_that_is_declared_for_ci_fails_in_the_full_tier(self) -> None:
        skip = skips.Skip('plugins/diagnose/tests:test', 'needs MGRP_TESTS=full')
        self.assertEqual([0, 1], [skips.report([skip], is_full_tier, io.StringIO()) for is_full_tier in (False, True)])


class SuiteTests(CommandTests):
    def suite(self, exit_code: int, language: str, *options: str) -> str:
        return self.python(exit_code, ROOT / '.ci/suite', language, self.folder, *options)

    def write_python(self, statement: str) -> None:
        (self.folder / 'test_a.py').write_text(f'import unittest\nclass A(unittest.TestCase):\n  def test(self): {statement}\n')

    def write_javascript(self, statement: str) -> None:
        (self.folder / 'a.test.js').write_text(f"require('node:test')('outer', (t) => t.test('inner', (t) => {{ {statement} }}));")

    def test_a_python_skip_fails_only_in_ci(self) -> None:
        self.write_python('self.skipTest("needs clang")')
        self.assertIn('test_a.A.test: needs clang', self.suite(1, 'python'))
        del self.environment['CI']
        self.suite(0, 'python')

    def test_a_python_file_that_cannot_be_imported_is_listed_and_fails(self) -> None:
        self.write_python('(')
        listed = self.suite(0, 'python', '--list').strip()
        self.assertIn('SyntaxError', self.suite(1, 'python', '--class', listed))

    def test_a_folder_without_tests_fails(self) -> None:
        for language in ('python', 'javascript'):
            self.assertIn('no tests were found', self.suite(1, language))

    @unittest.skipUnless(shutil.which('node'), 'needs Node.js')
    def test_a_nested_node_test_fails_the_suite_if_it_skips_or_throws(self) -> None:
        self.write_javascript("t.skip('needs clang');")
        self.assertIn('inner: needs clang', self.suite(1, 'javascript'))
        self.write_javascript("throw new Error('broken');")
        self.assertIn('broken', self.suite(1, 'javascript'))
