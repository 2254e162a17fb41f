"""No process of a test run survives it."""
from pathlib import Path

from qualification import ROOT
from support import CommandTests

DAEMON = 'setsid tail -f /dev/null & echo $!'


class SuperviseTests(CommandTests):
    def supervise(self, exit_code, script):
        return self.python(exit_code, ROOT / '.ci/supervise', 'bash', '-c', script).splitlines()

    def test_a_daemon_is_killed_after_a_run_that_passes(self):
        [pid] = self.supervise(0, DAEMON)

        self.assertFalse(Path('/proc', pid).exists())

    def test_a_daemon_is_killed_after_its_test_host(self):
        pid, message = self.supervise(1, f'{DAEMON}; kill -KILL $$')

        self.assertFalse(Path('/proc', pid).exists())
        self.assertEqual('supervise: exit code -9', message)

    def test_an_interruption_ends_the_command_and_its_daemon(self):
        [pid] = self.supervise(130, f'{DAEMON}; kill -TERM $PPID; wait')

        self.assertFalse(Path('/proc', pid).exists())
