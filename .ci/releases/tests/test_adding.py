"""The parts of .ci/add-release that need no mgrp."""
import re
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from qualification import ROOT
from releases import folders, record, session, shipped, version_of
from releases.session import Step


class AddingTests(unittest.TestCase):
    def test_no_release_was_skipped_when_the_version_was_raised(self) -> None:
        version = re.findall('<Version>(.*)</Version>', (ROOT / 'Directory.Build.props').read_text())[0]
        major, minor, patch = version_of(folders()[-1])
        allowed = [f'{major}.{minor}.{patch}', f'{major}.{minor}.{patch + 1}', f'{major}.{minor + 1}.0', f'{major + 1}.0.0']

        self.assertIn(version, allowed, 'run .ci/add-release for the last release')

    def test_release_0_10_follows_release_0_9(self) -> None:
        versions = ['0.9.0', '0.10.0', '1.0.0']
        with tempfile.TemporaryDirectory() as stored, mock.patch('releases.STORED', Path(stored)):
            for version in versions:
                Path(stored, version).mkdir()

            self.assertEqual(versions, [folder.name for folder in folders()])

    def test_only_the_newest_release_has_more_than_data(self) -> None:
        *older, newest = folders()

        self.assertEqual([], [file for release in older for file in release.iterdir() if file.name in record.PROGRAM_FILES])
        self.assertEqual([], [name for name in record.PROGRAM_FILES if not (newest / name).exists()])

    def test_only_released_dotnet_members_become_shipped(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            project = Path(folder, 'Sdk')
            (project / 'Generated').mkdir(parents=True)
            files = [project / name for name in ('PublicAPI.Shipped.txt', 'PublicAPI.Unshipped.txt', 'Generated/PublicAPI.Unshipped.txt')]
            for file, members in zip(files, [{'Old'}, {'New', 'Later'}, {'Record'}]):
                shipped.write(file, members)

            shipped.ship(project.parent, {'Old', 'New', 'Record', 'OfAnotherProject'})

            self.assertEqual([{'Old', 'New', 'Record'}, {'Later'}, set()], [shipped.read(file) for file in files])

    def test_output_that_looks_like_a_command_or_a_comment_stays_output(self) -> None:
        step = Step('cat << END\ntext\nEND', output=['$ ls', '> more', '# note', '  indented'])

        self.assertEqual([step], session.parse('\n'.join(session.render(step))))

    def test_a_damaged_session_is_refused(self) -> None:
        for text, message in ('$ ls\nnot indented', 'line 2'), ('  output', 'line 1'), ('# nothing', 'no command'):
            with self.subTest(text), self.assertRaisesRegex(ValueError, message):
                session.parse(text)
