"""Runs one command at a time with a time limit, and stops every process that it leaves behind."""
import contextlib
import ctypes
import os
import signal
import subprocess
import time
from pathlib import Path
from typing import Iterator, Mapping, Sequence, TextIO

PR_SET_PDEATHSIG = 1
PR_SET_CHILD_SUBREAPER = 36
CLEANUP_SECONDS = 60
INTERRUPTIONS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def prctl(option: int, value: int) -> None:
    if ctypes.CDLL(None, use_errno=True).prctl(option, value, 0, 0, 0) != 0:
        raise OSError(ctypes.get_errno(), f'prctl({option}) failed')


def run(command: Sequence[str], minutes: float, folder: Path, environment: Mapping[str, str], log: TextIO) -> str:
    """Returns why the command failed, or an empty string. The caller must have no other child process."""
    # Ceph's daemons leave their process group. This makes them children of this process instead of init.
    prctl(PR_SET_CHILD_SUBREAPER, 1)
    with deferred_interruptions() as interruptions:
        try:
            process = subprocess.Popen(
                command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        except OSError as error:
            return f'cannot start {command[0]}: {error.strerror}'

        try:
            wait(process, minutes * 60, interruptions)
            if process.returncode is None:
                return f'timed out after {minutes:g} minutes'
            return f'exit code {process.returncode}' if process.returncode else ''
        finally:
            stop(process)


@contextlib.contextmanager
def deferred_interruptions() -> Iterator[Sequence[int]]:
    """Lists the signals that would raise KeyboardInterrupt, and raises it only at the end.

    An exception in the middle of Popen or of the cleanup would leave the command running.
    """
    received: list[int] = []
    numbers = [number for number in INTERRUPTIONS if signal.getsignal(number) is signal.default_int_handler]
    for number in numbers:
        signal.signal(number, lambda each, _: received.append(each))
    try:
        yield received
    finally:
        for number in numbers:
            signal.signal(number, signal.default_int_handler)
        if received:
            raise KeyboardInterrupt


def wait(process: subprocess.Popen[bytes], seconds: float, interruptions: Sequence[int] = ()) -> None:
    """Also reaps adopted daemons, because tests wait for their PIDs to disappear."""
    deadline = time.monotonic() + seconds
    while process.returncode is None and not interruptions and time.monotonic() < deadline:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == process.pid:
            process.returncode = os.waitstatus_to_exitcode(status)
        elif pid == 0:
            time.sleep(0.02)


def stop(process: subprocess.Popen[bytes]) -> None:
    try:
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGTERM)  # Scripts unmount and delete their files in a trap.
            wait(process, CLEANUP_SECONDS)
    finally:
        kill_children()


def kill_children() -> None:
    """The PID of a child cannot be reused before it is reaped, so no other process is hit."""
    deadline = time.monotonic() + CLEANUP_SECONDS
    while children := list_children():
        if time.monotonic() > deadline:
            raise TimeoutError(f'the processes {children} did not exit after SIGKILL')
        for pid in children:
            os.kill(pid, signal.SIGKILL)
            os.waitpid(pid, os.WNOHANG)
        time.sleep(0.02)


def list_children() -> list[int]:
    children = []
    for name in filter(str.isdigit, os.listdir('/proc')):
        with contextlib.suppress(OSError):  # It has exited.
            if f'\nPPid:\t{os.getpid()}\n'.encode() in Path('/proc', name, 'status').read_bytes():
                children.append(int(name))
    return children
