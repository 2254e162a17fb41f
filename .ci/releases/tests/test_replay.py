"""The mgrp in the variable MGRP runs the stored packages and source code of each release as that release did."""
import os
import shutil
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from releases import REPACK, STORED, folders, replay


@unittest.skipUnless(os.environ.get('MGRP'), 'set MGRP to the mgrp to test')
@unittest.skipUnless(shutil.which('curl') and shutil.which('jq'), 'needs curl and jq')
class ReplayTests(unittest.TestCase):
    def test_every_release_gets_its_recorded_output(self) -> None:
        mgrp = Path(os.environ['MGRP'])
        parts = [part for release in folders() for part in (release, release / REPACK)]
        with ThreadPoolExecutor(max_workers=2) as pool:
            runs = {str(part.relative_to(STORED)): pool.submit(replay.differences, mgrp, part) for part in parts}

        self.assertIn('0.6.0', runs)
        for version, run in runs.items():
            with self.subTest(version):
                if differences := run.result():
                    self.fail('\n'.join([f'{len(differences)} steps differ between {version} (-) and this build (+):', *differences]))
