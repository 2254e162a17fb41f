"""Reports the processes and sessions that outlive their runs."""

import time
from typing import Iterator

from . import processes
from .commands import until_accepted
from .hosts import Hosts
from .model import Subject

_GRACE_SECONDS = 15


class Leftovers:
    """A stopping or loading run looks like a leftover for a moment, so each suspect gets a grace period, during which the rounds go on."""

    def __init__(self, hosts: Hosts, subjects: dict[str, Subject]) -> None:
        self._hosts = hosts
        self._subjects = subjects
        self._reported: set[str] = set()
        self.suspects: dict[str, float] = {}

    def find_problems(self) -> Iterator[str]:
        now = time.monotonic()
        found = {*self._stray_processes(), *self._dead_sessions()} - self._reported
        self.suspects = {suspect: self.suspects.get(suspect, now) for suspect in found}
        for suspect, since in self.suspects.items():
            if now - since > _GRACE_SECONDS:
                self._reported.add(suspect)
                yield f"{suspect} is still there after {now - since:.0f} s"

    def _stray_processes(self) -> Iterator[str]:
        hosts = self._hosts.daemons.pids()
        active = until_accepted(self._hosts.active)
        listed = {module["pid"] for module in until_accepted(self._hosts.modules).values()}
        found = list(processes.module_processes())
        living = processes.descendants()
        current = {process.run for process in found if process.pid in listed}
        for process in found:
            if process.host_pid not in living:
                yield f"process {process.pid} ({process.module or 'no module'}) of an exited host"
            elif process.module in self._subjects and process.run not in current:
                runs = {other.run for other in found if (other.host_pid, other.module) == (process.host_pid, process.module)}
                may_stand_by = process.host_pid != hosts[active] and self._subjects[process.module].runs_on_standby
                if not may_stand_by or len(runs) > 1:
                    yield f"process {process.pid}, one of the runs {sorted(run.split(':')[-1] for run in runs)} of {process.module},"

    def _dead_sessions(self) -> Iterator[str]:
        sessions = {name: pid for subject in self._subjects.values() for name, pid in subject.sessions().items()}
        living = processes.descendants() if sessions else []
        return (f"{name} of the exited process {pid}" for name, pid in sessions.items() if pid not in living)
