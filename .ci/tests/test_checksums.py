"""The packages come from this commit, and SHA256SUMS covers every file that is qualified and published."""
import subprocess
import textwrap
from pathlib import Path
from typing import Optional

from qualification import ROOT, checkout, package_steps
from qualification.context import Context
from support import CommandTests

BUILD = '''
mkdir -p index ../tree
install /dev/null ../tree/mgrp-native
printf '#!/bin/sh\\necho "mgrp 1 (%s)"' "$0" > ../tree/mgrp
chmod +x ../tree/mgrp
tar -czf mgrp-1-linux-x64.tar.gz -C .. tree
touch index/index.json index/rest-1.mgrp
sha256sum *.tar.gz index/* > SHA256SUMS
'''


class ChecksumTests(CommandTests):
    def setUp(self) -> None:
        super().setUp()
        self.packages = self.folder / 'packages'
        self.packages.mkdir()
        self.execute(0, 'bash', '-ec', BUILD, checkout.revision()[:12])

    def execute(self, exit_code: int, *command: object, folder: Optional[Path] = None) -> str:
        run = subprocess.run(list(map(str, command)), cwd=folder or self.packages, text=True, capture_output=True, timeout=300)
        self.assertEqual(exit_code, run.returncode, run.stdout + run.stderr)
        return run.stdout

    def unpack(self, exit_code: int) -> str:
        step = package_steps.unpack(Context(ROOT, 'revision', self.folder, 1), is_release=False)
        return self.execute(exit_code, *step.command, folder=ROOT)

    def publish(self, exit_code: int) -> str:
        """Runs the last script of the release workflow, with a 'gh' that only prints its arguments."""
        script = (ROOT / '.github/workflows/release.yml').read_text().rpartition('run: |')[2]
        return self.execute(exit_code, 'bash', '-ec', 'gh() { echo "$@"; }' + textwrap.dedent(script))

    def test_a_file_without_a_checksum_is_refused(self) -> None:
        self.unpack(0)
        for name in ('mgrp_1_amd64.deb', 'index/other-1.mgrp', 'index.json', '.hidden'):
            (self.packages / name).touch()
            self.assertIn(f'\n{name}\nSHA256SUMS does not list', self.unpack(1))
            (self.packages / name).unlink()

    def test_the_campaign_refuses_packages_of_another_commit(self) -> None:
        self.execute(0, 'bash', '-ec', BUILD, '0123456789ab')

        self.assertIn('the packages are mgrp 1 (0123456789ab), but this checkout is at', self.unpack(1))

    def test_a_changed_file_is_neither_qualified_nor_published(self) -> None:
        (self.packages / 'index/index.json').write_text('changed')

        self.assertIn('index/index.json: FAILED', self.unpack(1))
        self.assertIn('index/index.json: FAILED', self.publish(1))

    def test_the_index_and_the_images_are_published_with_checksums(self) -> None:
        (self.packages / 'image.tar.gz').touch()
        files = ['image.tar.gz', 'index.json', 'mgrp-1-linux-x64.tar.gz', 'rest-1.mgrp']

        self.assertEqual([*files, 'SHA256SUMS'], self.publish(0).rpartition(' -- ')[2].split())
        self.assertEqual([f'{name}: OK' for name in files], self.execute(0, 'sha256sum', '--check', 'SHA256SUMS').splitlines())
