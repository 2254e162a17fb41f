"""Finds the modules' processes. It looks only at descendants of this program, so it never touches another cluster's."""

import ctypes
import os
import select
import signal
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator

from ..admin import Refused
from ..waiting import Failure
from .commands import TIMEOUT

_PR_SET_CHILD_SUBREAPER = 36


@dataclass(frozen=True)
class ModuleProcess:
    pid: int
    module: str
    # These two are the same for all processes of a run.
    run: str
    host_pid: int


def adopt_orphans() -> None:
    """Keeps a process among the descendants when its parent dies."""
    if ctypes.CDLL(None).prctl(_PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0):
        raise Failure("cannot become a child subreaper")


def descendants() -> list[int]:
    """Includes this process, and no zombies."""
    children: dict[int, list[int]] = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError), open(f"/proc/{pid}/stat", "rb") as stat:
            state, parent = stat.read().rpartition(b")")[2].split()[:2]
            if state != b"Z":
                children.setdefault(int(parent), []).append(int(pid))
    found = [os.getpid()]
    for parent_pid in found:
        found += children.get(parent_pid, [])
    return found


def module_processes() -> Iterator[ModuleProcess]:
    for pid in descendants():
        with suppress(OSError):
            entries = Path(f"/proc/{pid}/environ").read_text(errors="replace").split("\0")
            environment = dict(entry.split("=", 1) for entry in entries if "=" in entry)
            if run := environment.get("MGRP_RUN"):
                yield ModuleProcess(pid, environment.get("MGRP_MODULE", ""), run, int(run.split(":")[-2]))


@contextmanager
def awaiting_exit(pid: int) -> Iterator[int]:
    """Yields a pidfd, and afterwards waits for the process to exit."""
    try:
        handle = os.pidfd_open(pid)
    except ProcessLookupError:
        raise Refused(f"process {pid} has already exited") from None
    try:
        if pid not in descendants():
            raise Refused(f"process {pid} has already exited")
        yield handle
        if not select.select([handle], [], [], TIMEOUT)[0]:
            raise Failure(f"process {pid} has not exited after {TIMEOUT} s")
    finally:
        os.close(handle)


def kill(pid: int) -> None:
    with awaiting_exit(pid) as handle, suppress(ProcessLookupError):
        signal.pidfd_send_signal(handle, signal.SIGKILL)


def kill_modules() -> None:
    for process in module_processes():
        with suppress(Refused):
            kill(process.pid)
