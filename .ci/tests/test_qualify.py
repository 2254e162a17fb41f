"""The command line of .ci/qualify and .ci/campaign, with small tables in a temporary repository."""
import fcntl
import json
import os
import shutil
import unittest
from pathlib import Path

from qualification import ROOT, checkout, network
from support import PASSED, CommandTests, skipped, trx

PROGRAM = '''
import os, pathlib, sys
from qualification import cli
from qualification.needs import NEEDS, Need
from qualification.step import Group, Step, Uses

root = pathlib.Path.cwd()
NEEDS['tool'] = [Need((f'{root}/tool',), commands=(('touch', 'tool'),))]
NEEDS['hidden'] = [Need(('mgrp-hidden-tool',), commands=(('true',),))]

def step(name, script='', minutes=5, **options):
    return Step(name, ['/bin/sh', '-c', f'cd {root}; echo {name} >> ran; {script}'], minutes, **options)

sys.exit(cli.main(root, lambda context: [ROWS], FIXED))
'''

# Opening the FIFO waits until the other step holds the port too.
SERVER = '''
import socket, sys
with socket.create_server(('127.0.0.1', 3300)), socket.create_connection(('127.0.0.1', 3300)):
    open('meeting', sys.argv[1]).close()
'''


@unittest.skipUnless(shutil.which('git'), 'needs git')
class QualifyTests(CommandTests):
    def setUp(self) -> None:
        super().setUp()
        (self.folder / '.gitignore').write_text('*\n!source\n')
        checkout.git(self.folder, 'init', '-q')
        self.commit()

    def commit(self) -> None:
        identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com']
        checkout.git(self.folder, *identity, 'commit', '-q', '--allow-empty', '--no-gpg-sign', '-m', 'Test')

    def qualify(self, exit_code: int, rows: str, *options: str, fixed_seed=None) -> str:
        return self.python(exit_code, '-c', PROGRAM.replace('ROWS', rows).replace('FIXED', str(fixed_seed)), *options)

    def read(self, name: str = 'ran') -> list[str]:
        return (self.folder / name).read_text().split()

    def test_an_interrupted_run_resumes_with_the_interrupted_step(self) -> None:
        self.qualify(130, "step('a'), step('b', 'kill $PPID; exec tail -f /dev/null'), step('c')")
        output = self.qualify(0, "step('a'), step('b'), step('c')")

        self.assertEqual(['a', 'b', 'b', 'c'], self.read())
        self.assertIn('all steps: 3 passed, 0 failed', output)

    def test_an_interrupted_rerun_resumes_without_its_earlier_passes(self) -> None:
        rows = "step('a'), step('b'), step('c'), step('d')"
        self.qualify(0, rows)

        output = self.qualify(130, rows.replace("'b'", "'b', 'kill $PPID; exec tail -f /dev/null'"), '--again', 'a', 'b', 'c')
        self.qualify(0, rows)

        self.assertIn('without --again', output)
        self.assertEqual(list('abcd' + 'ab' + 'bc'), self.read())

    def test_an_empty_shard_is_reported(self) -> None:
        self.assertIn('this shard has no steps', self.qualify(1, "step('a')", '--shard', '2/2'))

    def test_a_failed_step_is_repeated_with_its_seed_and_stays_on_record(self) -> None:
        self.qualify(1, "step('a', 'exit 77'), step('b')", '--seed', '42')
        output = self.qualify(0, "step('a', 'test $MGRP_SEED = 42'), step('b')")

        commit = checkout.revision(self.folder)
        results = json.loads((self.folder / 'artifacts/qualify' / f'campaign-{commit}' / 'results.json').read_text())
        self.assertEqual([('a', 'exit code 77'), ('b', ''), ('a', '')], [(each['step'], each['failure']) for each in results])
        self.assertEqual({(commit, 42)}, {(each['commit'], each['seed']) for each in results})
        self.assertIn('failed attempts: 1', output)
        self.assertIn('with seed 42: exit code 77; see logs/a.1.log', output)
        self.assertIn('2 passed, 0 failed, 1 retried', output)

    def test_a_pass_does_not_count_for_other_sources_or_packages(self) -> None:
        self.qualify(0, "step('a')")
        self.commit()
        self.qualify(0, "step('a')")
        (self.folder / 'source').touch()
        self.qualify(0, "step('a')")
        (self.folder / 'SHA256SUMS').touch()
        self.qualify(0, "step('a')", '--packages', '.')

        self.assertEqual(['a'] * 4, self.read())

    def test_another_seed_repeats_the_tests_but_not_the_build(self) -> None:
        rows = "step('packages/build'), step('a'), step('b')"
        self.qualify(0, rows, '--seed', '1')
        self.qualify(0, rows, '--seed', '2', 'a')
        self.assertIn('b: must run again', self.qualify(0, rows, '--list'))
        self.qualify(0, rows)

        self.assertEqual(['packages/build', 'a', 'b', 'a', 'b'], self.read())

    def test_damaged_results_are_reported_and_kept(self) -> None:
        path = self.folder / f'artifacts/qualify/campaign-{checkout.revision(self.folder)}/results.json'
        path.parent.mkdir(parents=True)
        for text in ('', '{}', '[{"step": "a"}]'):
            path.write_text(text)

            self.assertRegex(self.qualify(1, "step('a')"), r'\Aqualify: .*results.json is damaged .*\n\Z')
            self.assertEqual(text, path.read_text())

    def test_a_change_to_the_sources_stops_the_run(self) -> None:
        self.assertIn('the checkout changed during a', self.qualify(1, "step('a', 'touch source')"))

    def test_a_hidden_tool_fails_only_the_step_that_needs_it(self) -> None:
        self.assertIn('a: FAILED: missing mgrp-hidden-tool', self.qualify(1, "step('a', needs=['hidden']), step('b')"))
        self.assertEqual(['b'], self.read())

    def test_a_missing_tool_is_installed_by_default(self) -> None:
        self.qualify(1, "step('a', needs=['tool'])", '--no-install')
        self.qualify(0, "step('a', needs=['tool'])")

    def test_a_failed_build_runs_once_and_fails_what_depends_on_it(self) -> None:
        rows = "build := step('build', 'false'), step('a', after=[build]), Group('g', lambda: [step('g/b')], [build]), step('c')"

        self.assertIn('a: FAILED: build did not pass', self.qualify(1, rows))
        self.assertEqual(['build', 'c'], self.read())
        self.qualify(1, rows, 'g', 'c')

    def test_an_early_step_directly_follows_its_build_unless_steps_are_named(self) -> None:
        rows = ("step('a'), Group('g', lambda: [step('g/b')], [step('tests')]), "
                "step('ci', after=[step('build')], uses=Uses.MACHINE, is_early=True)")

        self.qualify(0, rows)
        self.qualify(0, rows, 'a', 'ci', '--again')
        self.assertEqual(['build', 'ci', 'tests', 'a', 'g/b', 'a', 'ci'], self.read())

    def test_a_selection_runs_only_its_steps_and_their_builds(self) -> None:
        rows = "step('a'), Group('g', lambda: [step('g/b'), step('g/bb')], [step('build', is_resumable=False)])"

        self.assertIn('selected steps', self.qualify(0, rows, 'g/b'))
        self.qualify(0, rows, 'g/b', '--again')
        self.assertEqual(['build', 'g/b'] * 2, self.read())
        self.assertIn("there is no step 'g/typo'", self.qualify(1, rows, 'a', 'g/typo'))

    def test_a_step_that_hangs_times_out(self) -> None:
        self.assertIn('a: FAILED: timed out', self.qualify(1, "step('a', 'exec tail -f /dev/null', minutes=0.001)"))

    def test_a_daemon_does_not_outlive_its_step(self) -> None:
        self.qualify(0, "step('a', 'setsid tail -f /dev/null & echo $! > pid')")
        self.assertFalse(Path('/proc', *self.read('pid')).exists())

    def test_a_step_does_not_inherit_a_cluster_or_a_shorter_duration(self) -> None:
        self.environment.update(CEPH_CONF='ceph.conf', MGRP_CHAOS_SECONDS='1')
        self.qualify(0, "step('a', 'test $MGRP_TESTS$CEPH_CONF$MGRP_CHAOS_SECONDS = full')")

    def test_a_second_run_in_the_same_checkout_is_refused(self) -> None:
        (self.folder / 'artifacts/qualify').mkdir(parents=True)
        with (self.folder / 'artifacts/qualify/lock').open('w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertIn('another run', self.qualify(1, "step('a')"))

    def test_a_dotnet_test_step_passes_only_if_its_tests_ran(self) -> None:
        files = {'good': trx(PASSED), 'empty': trx(), 'skip': trx(PASSED, skipped('A.Skips', 'needs root')), 'cut': ''}
        for name, text in files.items():
            (self.folder / name).write_text(text)

        output = self.qualify(1, ', '.join(f"step('{name}', 'cp {name} ${{1#*=}}', is_dotnet_test=True)" for name in files))

        self.assertIn('empty: FAILED: no test ran', output)
        self.assertIn('skip: FAILED: a skip is not declared', output)
        self.assertIn('1 passed, 3 failed', output)

    def test_the_gate_keeps_its_seed_and_takes_no_result_from_the_campaign(self) -> None:
        rows = "step('a', 'echo $MGRP_SEED >> seeds')"
        self.qualify(0, rows, '--seed', '42')
        self.qualify(0, rows, fixed_seed=7)
        self.commit()
        self.qualify(0, rows, fixed_seed=7)
        self.qualify(2, rows, '--seed', '8', fixed_seed=7)

        self.assertEqual(['42', '7', '7'], self.read('seeds'))

    def test_the_gate_fails_if_a_step_passed_only_at_its_second_attempt(self) -> None:
        rows = "step('a', 'test -e tried || ! touch tried')"
        self.qualify(1, rows, fixed_seed=7)

        self.assertIn('1 passed, 0 failed, 1 retried', self.qualify(1, rows, fixed_seed=7))

    def test_building_the_packages_again_outdates_every_result(self) -> None:
        rows = "step('packages/build'), step('a')"
        self.qualify(0, rows)
        self.qualify(0, rows, '--again', 'packages')
        self.qualify(0, rows)

        self.assertEqual(['packages/build', 'a'] * 2, self.read())

    def test_only_a_clean_checkout_gets_the_final_version(self) -> None:
        (self.folder / 'packaging').mkdir()
        shutil.copy(ROOT / 'packaging/version.sh', self.folder / 'packaging')
        (self.folder / 'Directory.Build.props').write_text('<Version>1.2.3</Version>')
        rows = "step('a', 'packaging/version.sh >> versions; MGRP_RELEASE=1 packaging/version.sh >> versions')"
        self.qualify(0, rows)
        self.assertEqual(['1.2.3-dev.1', '1.2.3'], self.read('versions'))

        (self.folder / 'source').touch()
        self.assertIn('uncommitted changes', self.qualify(1, rows))

    def test_the_summary_repeats_cephs_own_crashes(self) -> None:
        (self.folder / 'output').write_text("Ceph's own crash: osd.3\n")
        self.assertIn("a: Ceph's own crash: osd.3", self.qualify(0, "step('a', 'cat output')"))

    @unittest.skipUnless(network.can_isolate(), 'needs root')
    def test_steps_run_at_the_same_time_on_the_same_port(self) -> None:
        os.mkfifo(self.folder / 'meeting')
        (self.folder / 'serve.py').write_text(SERVER)
        rows = "step('a', 'python3 serve.py r', minutes=1), step('b', 'python3 serve.py w', minutes=1)"

        self.assertIn('2 passed, 0 failed', self.qualify(0, rows, '--jobs', '2'))

    @unittest.skipUnless(network.can_isolate(), 'needs root')
    def test_a_step_that_downloads_keeps_the_machines_network(self) -> None:
        self.qualify(0, "step('a', 'readlink /proc/self/ns/net > net', uses=Uses.NETWORK)", '--jobs', '2')
        self.assertEqual([os.readlink('/proc/self/ns/net')], self.read('net'))

    @unittest.skipUnless(network.can_isolate(), 'needs root')
    def test_the_end_of_a_step_does_not_kill_the_daemon_of_another(self) -> None:
        os.mkfifo(self.folder / 'started')
        os.mkfifo(self.folder / 'ended')
        rows = """step('a', '(setsid tail -f /dev/null & echo $! > pid); echo > started; cat ended; kill -0 $(cat pid)'),
                  b := step('b', 'cat started'), step('c', 'echo > ended', after=[b])"""

        self.assertIn('3 passed, 0 failed', self.qualify(0, rows, '--jobs', '3'))

    @unittest.skipUnless(network.can_isolate(), 'needs root')
    def test_an_interruption_stops_all_running_steps(self) -> None:
        os.mkfifo(self.folder / 'started')
        rows = """step('a', 'echo $$ > pid; echo > started; exec tail -f /dev/null'),
                  step('b', f'cat started; kill {os.getpid()}; exec tail -f /dev/null')"""

        self.qualify(130, rows, '--jobs', '2')

        self.assertFalse(Path('/proc', *self.read('pid')).exists())

    @unittest.skipUnless(network.can_isolate(), 'needs root')
    def test_above_the_load_limit_steps_run_one_at_a_time(self) -> None:
        output = self.qualify(0, "step('a'), step('b')", '--jobs', '2', '--max-load', '0.5')
        self.assertLess(output.index('a: passed'), output.index('b: started'))
