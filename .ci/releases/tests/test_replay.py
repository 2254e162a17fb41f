"""The mgrp in the variable MGRP runs the programs of the newest release as that release did."""
import os
import shutil
import unittest
from pathlib import Path

from releases import folders, replay


@unittest.skipUnless(os.environ.get('MGRP'), 'set MGRP to the mgrp to test')
@unittest.skipUnless(shutil.which('curl') and shutil.which('jq'), 'needs curl and jq')
class ReplayTests(unittest.TestCase):
    def test_the_newest_release_gets_its_recorded_output(self) -> None:
        newest = folders()[-1]
        if steps := replay.differences(Path(os.environ['MGRP']), newest):
            self.fail('\n'.join([f'{len(steps)} steps differ between {newest.name} (-) and this build (+):', *steps]))
