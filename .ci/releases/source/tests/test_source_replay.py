"""The mgrp in the variable MGRP packs and runs the stored source code of each release as that release did."""
import os
import shutil
import unittest
from pathlib import Path

from releases import REPACK, folders, replay


@unittest.skipUnless(os.environ.get('MGRP'), 'set MGRP to the mgrp to test')
@unittest.skipUnless(shutil.which('curl') and shutil.which('jq'), 'needs curl and jq')
class SourceReplayTests(unittest.TestCase):
    def test_every_release_gets_its_recorded_output(self) -> None:
        self.assertEqual('0.6.0', folders()[0].name)
        if report := replay.report(Path(os.environ['MGRP']), [release / REPACK for release in folders()]):
            self.fail(report)
