"""No process of a test run survives it."""
from pathlib import Path

from qualification import ROOT
from support import CommandTests

DAEMON = 'setsid tail -f /dev/null & echo $!'

# On a busy machine, the command runs before Popen has returned.
INTERRUPTED_START = '''
import runpy, signal, subprocess, sys

class InterruptedPopen(subprocess.Popen):
    def __init__(self, command, **options):
        super().__init__(command, **{**options, 'stdout': subprocess.DEVNULL, 'stderr': subprocess.DEVNULL})
        print(self.pid, flush=True)
        signal.raise_signal(signal.SIGTERM)

subprocess.Popen = InterruptedPopen
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name='__main__')
'''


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

    def test_an_interruption_while_the_command_is_being_started_ends_it(self):
        [pid] = self.python(130, '-c', INTERRUPTED_START, ROOT / '.ci/supervise', 'timeout', '60', 'tail', '-f', '/dev/null').splitlines()

        self.assertFalse(Path('/proc', pid).exists())
