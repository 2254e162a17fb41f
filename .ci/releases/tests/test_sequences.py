"""The mgrp in the variable MGRP gives the stored outcomes of the releases for a few generated sequences."""
import os
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path

from qualification import ROOT
from releases.sequences import check, comparison, generator, results
from releases.sequences.accepted import ACCEPTED
from releases.sequences.steps import Outcome, Sequence, Step

# Seed 6133 exports a copy after a failed migration, which none of the first 200 seeds does.
SEEDS = [8, 13, 28, 31, 63, 112, 6133]
SEQUENCES = [generator.generate(seed) for seed in SEEDS]


def stored(release):
    return results.read(check.STORED_RESULTS / f'{release}.jsonl', SEQUENCES)


class SequenceTests(unittest.TestCase):
    @unittest.skipUnless(os.environ.get('MGRP'), 'set MGRP to the mgrp to test')
    def test_this_build_differs_from_the_releases_only_as_accepted(self) -> None:
        with tempfile.TemporaryDirectory(prefix='mgrp-sequences-') as folder:
            outcomes = check.record(Path(os.environ['MGRP']), SEQUENCES, Path(folder, 'build.jsonl'), len(SEQUENCES))

        for release in check.RELEASES:
            with self.subTest(release):
                if failures := check.judge(outcomes, SEQUENCES, release, check.STORED_RESULTS).failures:
                    self.fail('\n'.join(failures))

    def test_the_data_and_the_option_that_0_9_0_lost_are_not_accepted(self) -> None:
        lost_data, lost_option = check.judge(stored('0.9.0'), SEQUENCES, '0.8.0', check.STORED_RESULTS).failures

        self.assertIn('0.8.0 has EPERM; this build has OK', lost_data)
        self.assertIn("0.8.0 has {'count': '16', 'days': '15'}; this build has {}", lost_option)

    def test_an_accepted_difference_does_not_hide_another_one_in_the_same_step(self) -> None:
        # In these two sequences, 0.8.0 has the outcomes that correct those of 0.9.0.
        for sequence in map(generator.generate, (28, 112)):
            old, new = stored('0.9.0')[sequence.seed], stored('0.8.0')[sequence.seed]
            corrected = comparison.compare(sequence, '0.9.0', old, new)
            self.assertEqual((1, None), (len(corrected.accepted), corrected.failure))

            last = corrected.steps - 1
            for change in ({'data': {}}, {'options': {'days': '0'}}, {'version': '9'}, {'result': 'EIO'}, {'serving': 'other'}):
                with self.subTest(seed=sequence.seed, change=change):
                    faulty = [*new[:last], replace(new[last], **change)]
                    self.assertIsNotNone(comparison.compare(sequence, '0.9.0', old, faulty).failure)

    def test_an_import_may_fail_only_with_its_migration(self) -> None:
        sequence = Sequence(1, '0.9.0', [Step('import')])
        unmigrated = Outcome(is_enabled=True, store_version=2, migrating_from=1)

        for old, change, is_accepted in ((unmigrated, {}, True), (unmigrated, {'data': {'a': '1'}}, False),
                                         (replace(unmigrated, migrating_from=None), {}, False)):
            with self.subTest(old=old, change=change):
                new = replace(old, result='EINVAL', **change)
                self.assertEqual(is_accepted, comparison.compare(sequence, '0.9.0', [old], [new]).failure is None)

    def test_the_compatibility_page_shows_exactly_the_accepted_differences(self) -> None:
        page = (ROOT / 'docs/reference/compatibility.md').read_text(encoding='utf-8')
        section = page.split('## Package commands of earlier releases\n')[1].split('\n## ')[0]

        self.assertEqual([f'| {", ".join(each.releases)} | {each.difference} | {each.reason} |' for each in ACCEPTED],
                         [line for line in section.splitlines() if line.startswith('| 0.')])
