"""The rules by which tests/thrasher/large-cluster passes or fails. These tests need no Ceph."""
import errno
import json
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / 'tests'))

from thrasher.large import cases  # noqa: E402
from thrasher.large.comparison import Accepted, compare  # noqa: E402
from thrasher.large.differences import accepted  # noqa: E402
from thrasher.large.results import Reply, Results  # noqa: E402
from thrasher.large.verdict import find_differences, find_failures  # noqa: E402


def differing(mgrp, control, *entries, step='step'):
    """Takes the outputs as bytes or as JSON values, and returns the lines that only mgrp's has, and those that only ceph-mgr's has."""
    replies = [Reply(output=output if isinstance(output, bytes) else json.dumps(output).encode()) for output in (mgrp, control)]
    difference = compare(step, *replies, entries)
    return difference.mgrp, difference.control


def run_of(manager, **replies):
    results = Results(manager)
    for step, reply in replies.items():
        results.complete(step, reply)
    return results


SAME = ([], [])


class ComparisonTests(unittest.TestCase):
    def test_one_changed_number_is_a_difference_despite_the_accepted_ones(self):
        def df(stored):
            return {'pools': [{'name': 'rbd', 'stats': {'stored': stored, 'objects': 7}}]}

        self.assertEqual((['.pools[rbd].stats.stored = 4097'], ['.pools[rbd].stats.stored = 4096']),
                         differing(df(4097), df(4096), *accepted(real_osd=320), step='df detail -f json'))
        metrics = [b'ceph_osd_op_w{ceph_daemon="osd.1"} %d.0\nceph_health_status 0.0' % count for count in (5, 6)]
        self.assertEqual(([metrics[0].decode().splitlines()[0]], [metrics[1].decode().splitlines()[0]]),
                         differing(*metrics, *accepted(real_osd=320), step='scrape prometheus'))

    def test_times_ids_addresses_and_the_widths_of_columns_are_masked(self):
        self.assertEqual(SAME, differing(
            b'+---+\n2027-01-04T22:24:56.640123+0000  e34a68ad-af0e-4ce6-a986-ac5b737e9d59 127.0.0.1:6800/17 /tmp/thrash-ykih_d5b/x',
            b'+--+\n2027-01-05T01:02:03.000004+0000 0b7e2f6c-41aa-4c0e-9d53-7a1c2e8f3b10 127.0.0.1:21000/3 /tmp/thrash-qg9crwjd/x'))

    def test_the_order_of_lines_and_of_named_elements_does_not_matter(self):
        pgs = [{'pgid': '1.0', 'state': 'active'}, {'pgid': '1.1', 'state': 'down'}]
        for one, other in (b'a 1\nb 2', b'b 2\na 1'), (pgs, pgs[::-1]), (['a', 'b'], ['b', 'a']):
            self.assertEqual(SAME, differing(one, other))

    def test_these_are_differences(self):
        for one, other in (
            ({'up': [1, 2]}, {'up': [2, 1]}),
            ([{'id': 1, 'kb': 5}, {'id': 2, 'kb': 6}], [{'id': 1, 'kb': 6}, {'id': 2, 'kb': 5}]),
            ([{'id': 1}, {'id': 1}], [{'id': 1}]),
            (b'a\na', b'a'),
            ({'a': None}, {}),
            ({'a': []}, {}),
            ({'a': []}, {'a': {}}),
            ({'a': 1}, {'a': '1'}),
            ({'a': {'b': [{'c': 1}]}}, {'a': {'b': [{'c': True}]}}),
        ):
            with self.subTest(one=one, other=other):
                self.assertNotEqual(SAME, differing(one, other))

    def test_the_return_code_and_the_message_are_compared(self):
        for reply in Reply(code=-2), Reply(message='no'):
            self.assertTrue(compare('step', reply, Reply(), []))

    def test_an_entry_accepts_only_its_field_in_its_steps(self):
        entry = Accepted('step$', r'^\.epoch = ', 'reason')
        self.assertEqual((['.size = 1'], ['.size = 2']), differing({'epoch': 1, 'size': 1}, {'size': 2}, entry))
        self.assertNotEqual(SAME, differing({'epoch': 1}, {'epoch': 2}, entry, step='step 2'))

    def test_an_entry_with_a_group_accepts_only_that_part_of_a_line(self):
        entry = Accepted('step', r'version (\d+)', 'reason')
        self.assertEqual(SAME, differing(b'version 1: 5 pgs', b'version 2: 5 pgs', entry))
        for other in b'version 2: 6 pgs', b'':
            self.assertNotEqual(SAME, differing(b'version 1: 5 pgs', other, entry))

    def test_an_entry_with_a_tolerance_accepts_no_more_than_that(self):
        entry = Accepted('step', r'used = (\d+)', 'reason', within=10)
        self.assertEqual(SAME, differing({'used': 100}, {'used': 110}, entry))
        self.assertNotEqual(SAME, differing({'used': 100}, {'used': 111}, entry))


class VerdictTests(unittest.TestCase):
    def test_a_step_that_either_manager_fails_is_a_problem(self):
        for manager in 'mgrp', 'ceph-mgr':
            self.assertEqual([f'step, under {manager}: refused'], list(find_failures(Results(manager, failed={'step': 'refused'}), {})))

    def test_a_listed_failure_excuses_only_ceph_mgr_and_only_that_error(self):
        for manager, error, count in ('ceph-mgr', 'refused', 0), ('ceph-mgr', 'timeout', 1), ('mgrp', 'refused', 1):
            self.assertEqual(count, len(list(find_failures(Results(manager, failed={'step': error}), {'step': 'refused'}))))

    def test_an_incomplete_run_is_a_problem(self):
        self.assertEqual(1, len(list(find_failures(Results('ceph-mgr', aborted='timeout'), {}))))

    def test_a_step_that_stored_results_lack_is_a_problem(self):
        problems = find_differences(run_of('mgrp', new=None), run_of('ceph-mgr'), [])
        self.assertEqual(['ceph-mgr has not run these steps: new'], list(problems))

    def test_stored_results_are_compared_like_new_ones(self):
        with tempfile.TemporaryDirectory() as folder:
            run_of('ceph-mgr', df=Reply(output=b'5 objects'), other=None).save(Path(folder))
            control = Results.load(Path(folder, 'ceph-mgr.json'))
        for output, count in (b'5 objects', 0), (b'6 objects', 1):
            self.assertEqual(count, len(list(find_differences(run_of('mgrp', df=Reply(output=output), other=None), control, []))))


class CaseTests(unittest.TestCase):
    def test_a_command_that_is_neither_sent_nor_skipped_is_reported(self):
        described = ['pg stat', 'pg new', 'module ls', 'modules']
        self.assertEqual(['modules', 'pg new'], cases.find_uncovered(described, {'pg stat'}, 20))

    def test_a_line_has_an_input_an_error_and_a_pattern(self):
        by_command = {case.command: case for case in cases.read_cases(20)}
        self.assertEqual('crash', by_command['crash post'].input)
        for command, codes in ('osd safe-to-destroy 1', [-errno.EBUSY]), ('pg stat', [0]), ('osd reweight-by-utilization', [0, 4]):
            self.assertEqual(codes, list(filter(by_command[command].accepts, (-errno.EBUSY, 0, 4))))
        clone = by_command['fs clone status vol clone']
        self.assertEqual(('until', 'complete'), (clone.outcome, clone.pattern))

    def test_no_line_has_a_malformed_expectation(self):
        for release in 16, 20:
            self.assertEqual([], [case.name for case in cases.read_cases(release) if '=>' in case.command or '<' in case.command])

    def test_a_line_for_one_release_is_not_sent_to_the_other(self):
        for release, expected in (16, True), (20, False):
            self.assertEqual(expected, 'restful restart' in [case.command for case in cases.read_cases(release)])

    def test_a_repeated_command_has_a_name_of_its_own(self):
        names = [case.name for case in cases.read_cases(20)]
        self.assertEqual(len(names), len(set(names)))
