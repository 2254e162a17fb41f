"""packaging/npm-packages.sh, with a fake Node.js and npm. The gate's step matrix/build uses real ones."""
import shutil
import subprocess

from qualification import ROOT
from support import CommandTests

BUILD = f'set -eu; . "{ROOT}/packaging/npm-packages.sh"; install_or_skip "the part" test -e node_modules/tool; echo built'
INSTALL = 'echo installed; mkdir -p node_modules; : > node_modules/tool'


class NpmPackagesTests(CommandTests):
    def setUp(self) -> None:
        super().setUp()
        self.programs = self.folder / 'bin'
        self.programs.mkdir()
        for name in ('bash', 'cat', 'cksum', 'flock', 'mkdir', 'rm', 'timeout'):
            (self.programs / name).symlink_to(shutil.which(name) or name)
        for name in ('package.json', 'package-lock.json'):
            (self.folder / name).write_text('{}')
        self.fake_node('v26.0.0')
        self.fake('npm', INSTALL)

    def fake(self, name: str, code: str) -> None:
        (self.programs / name).write_text(f'#!/bin/sh\n{code}\n')
        (self.programs / name).chmod(0o755)

    def fake_node(self, version: str) -> None:
        self.fake('node', f'echo {version}')

    def build(self, exit_code: int = 0, **environment: str) -> str:
        run = subprocess.run(['bash', '-c', BUILD], cwd=self.folder, env={'PATH': str(self.programs), **environment}, text=True,
                             stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=300)
        self.assertEqual(exit_code, run.returncode, run.stdout)
        return run.stdout

    def assert_skipped_until_repaired(self, reason: str) -> None:
        self.assertRegex(self.build(), rf'\ASkipping the part: {reason}.*\n\Z')
        self.assertRegex(self.build(1, MGRP_CONSOLE='required'), rf'\ACannot build the part, .*: {reason}.*\n\Z')
        self.fake_node('v27.1.0')
        self.fake('npm', INSTALL)
        self.assertEqual('installed\nbuilt\n', self.build())

    def test_a_missing_node_skips_the_part(self) -> None:
        (self.programs / 'node').unlink()
        self.assert_skipped_until_repaired('Node.js was not found')

    def test_an_old_node_skips_the_part(self) -> None:
        self.fake_node('v25.9.0')
        self.assert_skipped_until_repaired('Node.js v25.9.0 is too old. Install npm and Node.js 26 or later')

    def test_a_missing_npm_skips_the_part(self) -> None:
        (self.programs / 'npm').unlink()
        self.assert_skipped_until_repaired('npm was not found')

    def test_a_failed_installation_skips_the_part(self) -> None:
        self.fake('npm', 'mkdir -p node_modules; : > node_modules/tool; exit 1')
        self.assert_skipped_until_repaired("'npm ci' failed")

    def test_an_incomplete_installation_that_npm_calls_a_success_skips_the_part(self) -> None:
        self.fake('npm', 'mkdir -p node_modules')
        self.assert_skipped_until_repaired('the packages .* do not load')

    def test_packages_are_installed_again_only_for_another_node_or_lock_file(self) -> None:
        self.assertEqual('installed\nbuilt\n', self.build())
        self.assertEqual('built\n', self.build())
        self.fake_node('v27.1.0')
        self.assertEqual('installed\nbuilt\n', self.build())
        (self.folder / 'package-lock.json').write_text('{"changed": true}')
        self.assertEqual('installed\nbuilt\n', self.build())

    def test_a_failed_installation_outdates_the_one_before_it(self) -> None:
        self.build()
        self.fake_node('v27.1.0')
        self.fake('npm', 'rm node_modules/tool; exit 1')
        self.build()

        self.fake_node('v26.0.0')
        self.fake('npm', INSTALL)
        self.assertEqual('installed\nbuilt\n', self.build())
