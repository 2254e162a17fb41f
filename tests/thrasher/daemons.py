"""Runs daemons as child processes, so that a signal never reaches a reused PID and every exit is seen."""

import os
import signal
import subprocess
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Callable, Iterator, Sequence

from .crashes import CephCrashes, Crash
from .waiting import Failure, bounded

# Returns the program and arguments that go before the command line of a daemon.
Launcher = Callable[[str], list[str]]


class Daemons:
    """Daemons are named as in `osd.1`. Every method accepts a daemon in any state, so any part of a history is valid."""

    def __init__(self, folder: Path, environment: dict[str, str], launcher: Launcher) -> None:
        self.ceph_crashes = CephCrashes()
        self._launcher = launcher
        self._folder = folder
        self._environment = environment
        self._running: dict[str, subprocess.Popen[bytes]] = {}
        self._output_offsets: dict[str, int] = {}
        self._crash_handlers: dict[str, Callable[[Failure], None]] = {}

    def supervise(self, name: str, on_crash: Callable[[Failure], None]) -> None:
        """Makes `check` report a crash of this daemon and start it again, instead of raising."""
        self._crash_handlers[name] = on_crash

    def start(self, name: str, command: Sequence[str] = ()) -> None:
        """Starts or thaws a daemon, and does not wait for it to join the cluster."""
        if name in self._running:
            self._running[name].send_signal(signal.SIGCONT)
            return
        command = command or self._ceph_command(name)
        with open(self._folder / f"{name}.out", "ab") as output:
            self._output_offsets[name] = output.tell()
            self._running[name] = subprocess.Popen(
                command, env=self._environment, cwd=self._folder, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        # The guard of real-cluster.sh reads it if this process is killed.
        (self._folder / f"{name}.child.pid").write_text(str(self._running[name].pid))

    def pids(self) -> dict[str, int]:
        return {name: process.pid for name, process in self._running.copy().items()}

    def freeze(self, name: str) -> None:
        if name in self._running:
            self._running[name].send_signal(signal.SIGSTOP)

    @contextmanager
    def frozen(self, name: str) -> Iterator[None]:
        """Enters once all threads of the daemon have stopped."""
        self.freeze(name)
        process = self._running.get(name)
        try:
            if process and process.returncode is None:
                bounded(f"freezing {name}", partial(os.waitid, os.P_PID, process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT))
            yield
        finally:
            if process:
                process.send_signal(signal.SIGCONT)

    def kill(self, name: str) -> None:
        self._end(name, signal.SIGKILL)

    def stop(self, name: str) -> None:
        """Requests an orderly shutdown. Like systemd, it kills a daemon that takes too long."""
        self._end(name, signal.SIGTERM)

    def abort(self, name: str) -> None:
        """Makes a daemon crash, so that it writes a crash report."""
        if name in self._running:
            self._running[name].send_signal(signal.SIGABRT)
            self.await_exit(name)

    def await_exit(self, name: str) -> None:
        """Waits for a daemon that the cluster has told to exit, and kills it if that takes too long."""
        if process := self._running.pop(name, None):
            _reap(process)

    def restart_exited(self) -> None:
        """Like `check`, but starts a daemon again if it exited with 0."""
        for name, process in list(self._running.items()):
            if (status := process.poll()) is not None:
                if status:
                    self._handle_crash(name, status)
                self._restart(name)

    def check(self) -> None:
        """Raises if a daemon has exited. After one of Ceph's own crashes, it restarts the daemon instead, as systemd would."""
        for name, process in list(self._running.items()):
            if (status := process.poll()) is not None:
                self._handle_crash(name, status)
                self._restart(name)

    def close(self) -> None:
        for process in self._running.values():
            process.kill()
        for process in self._running.values():
            process.wait()
        self._running.clear()

    def _ceph_command(self, name: str) -> list[str]:
        kind, identifier = name.split(".")
        command = [*self._launcher(name), f"ceph-{kind}", "-f", "-i", identifier]
        if kind != "mon":
            command += ["-k", str(self._folder / name / "keyring")]
        return command

    def _end(self, name: str, first_signal: signal.Signals) -> None:
        self.check()
        if not (process := self._running.get(name)):
            return
        process.send_signal(first_signal)
        process.send_signal(signal.SIGCONT)
        _reap(process)
        del self._running[name]
        if process.returncode in (-signal.SIGABRT, -signal.SIGSEGV):
            self._handle_crash(name, process.returncode)

    def _restart(self, name: str) -> None:
        del self._running[name]
        self.start(name)

    def _handle_crash(self, name: str, status: int) -> None:
        output = (self._folder / f"{name}.out").read_bytes()[self._output_offsets[name]:]
        crash = Crash(name, status, output.decode(errors="replace"))
        if self.ceph_crashes.accept(crash):
            return
        if name not in self._crash_handlers:
            raise crash
        self._crash_handlers[name](crash)


def _reap(process: "subprocess.Popen[bytes]") -> None:
    try:
        process.wait(15)
    except subprocess.TimeoutExpired:
        process.kill()
        process.wait()
