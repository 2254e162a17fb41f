"""The rules by which tests/thrasher/large-cluster passes or fails. These tests need no Ceph."""
import errno
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / 'tests'))

from thrasher.large import cases  # noqa: E402
from thrasher.large.results import MAX_SHARED_FAILURES, Results, find_problems  # noqa: E402


class VerdictTests(unittest.TestCase):
    def test_a_step_that_only_mgrp_fails_is_a_problem(self):
        for control in (Results(completed={'step': 0}), None):
            self.assertEqual(['step: refused'], find_problems(Results(failed={'step': 'refused'}), control))

    def test_a_step_that_ceph_mgr_fails_is_no_problem(self):
        for mgrp in (Results(failed={'step': 'refused'}), Results(completed={'step': 0})):
            self.assertEqual([], find_problems(mgrp, Results(failed={'step': 'refused'})))

    def test_many_shared_failures_are_a_problem(self):
        broken = Results(failed={f'step {number}': 'refused' for number in range(MAX_SHARED_FAILURES + 1)})
        self.assertEqual(1, len(find_problems(broken, broken)))

    def test_an_incomplete_run_of_either_manager_is_a_problem(self):
        for runs in ((Results(aborted='timeout'), Results()), (Results(), Results(aborted='timeout'))):
            self.assertEqual(1, len(find_problems(*runs)))

    def test_a_much_shorter_reply_is_a_problem_only_if_the_reply_is_large(self):
        for size, expected, count in ((400_000, 1_000_000, 1), (900_000, 1_000_000, 0), (40, 100, 0)):
            self.assertEqual(count, len(find_problems(Results(completed={'step': size}), Results(completed={'step': expected}))))


class CaseTests(unittest.TestCase):
    def test_a_command_that_is_neither_sent_nor_skipped_is_reported(self):
        described = ['pg stat', 'pg new', 'module ls', 'modules']
        self.assertEqual(['modules', 'pg new'], cases.find_uncovered(described, {'pg stat'}))

    def test_a_line_has_an_input_an_error_and_a_pattern(self):
        by_command = {case.command: case for case in cases.read_cases()}
        self.assertEqual('crash', by_command['crash post'].input)
        for command, codes in ('osd safe-to-destroy 1', [-errno.EBUSY]), ('pg stat', [0]), ('osd reweight-by-pg', [0, 4]):
            self.assertEqual(codes, list(filter(by_command[command].accepts, (-errno.EBUSY, 0, 4))))
        clone = by_command['fs clone status vol clone']
        self.assertEqual(('until', 'complete'), (clone.outcome, clone.pattern))

    def test_no_line_has_a_malformed_expectation(self):
        self.assertEqual([], [case.line for case in cases.read_cases() if '=>' in case.command or '<' in case.command])
