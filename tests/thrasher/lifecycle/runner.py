"""Runs rounds of transitions, and compares the modules with their models after each."""

import random
import threading
import time
from collections import Counter
from contextlib import suppress
from functools import partial
from typing import Iterable

from ..admin import Refused
from ..waiting import in_background, wait_until_resolved
from . import processes
from .actions import Actions
from .commands import TIMEOUT, until_accepted
from .generator import Round
from .hosts import Hosts
from .leftovers import Leftovers
from .model import Setting, Subject
from .probes import Probe


def log(text: object) -> None:
    print(time.strftime("%T"), text, flush=True)


class Runner:
    def __init__(self, hosts: Hosts, subjects: list[Subject], seed: int) -> None:
        self.problems = 0
        self.transitions: Counter[str] = Counter()
        self._counts: Counter[str] = Counter()
        self._hosts = hosts
        self._subjects = {subject.name: subject for subject in subjects}
        self._chance = random.Random(seed)
        self._actions = Actions(hosts, {subject.name: subject for subject in subjects if isinstance(subject, Probe)})
        self._leftovers = Leftovers(hosts, self._subjects)

    def start(self) -> None:
        for name in self._hosts.names:
            self._hosts.start(name)
        until_accepted(lambda: self._hosts.require_running([]))
        for installation in [in_background(partial(_install, subject)) for subject in self._subjects.values()]:
            installation.result()
        self._check(self._subjects.values())

    def play(self, plan: Round) -> None:
        targets = {transition.module for transition in plan.transitions}
        subjects = [subject for name, subject in self._subjects.items() if targets & {name, ""}]
        for subject in subjects:
            self._change_some(subject.settings)
        for subject in subjects:
            self.report(subject.check_work(), f"{subject.name}: ")
            subject.start_work()
        self._counts.update(f"rounds during {work}" for subject in subjects for work in subject.running_work())
        log(plan)
        settings = [setting for subject in subjects for setting in subject.settings if plan.has_writer]
        self._chance.shuffle(settings)
        is_over = threading.Event()
        writer = in_background(partial(_change_meanwhile, settings, is_over))
        try:
            self._perform(plan)
            # The time for a new host to start or to find the monitor is not part of a module's restart.
            if "" in targets or plan.outage:
                self._settle()
            for subject in subjects:
                self.report(subject.check_latency(), f"{subject.name}: ")
            self._settle()
        finally:
            is_over.set()
        writer.result()
        self._check(subjects)

    def finish(self) -> None:
        log("waiting for the remaining work")
        self._check(self._subjects.values())
        wait_until_resolved(self._find_unfinished)
        host_pids = self._hosts.daemons.pids()
        for name in sorted(host_pids, key=until_accepted(self._hosts.active).__eq__):
            self._hosts.daemons.stop(name)
        wait_until_resolved(lambda: ", ".join(f"{process} has outlived its host" for process in processes.module_processes()
                                              if process.host_pid in host_pids.values()), TIMEOUT)

    def report(self, problems: Iterable[str], prefix: str = "") -> None:
        for problem in problems:
            self.problems += 1
            log(f"PROBLEM: {prefix}{problem}")

    def summary(self) -> str:
        counts = self._counts.copy()
        for subject in self._subjects.values():
            counts.update(subject.statistics())
        rows = [
            ("transitions", sum(self.transitions.values())),
            *((f"  {kind}", count) for kind, count in sorted(self.transitions.items())),
            *sorted(counts.items()),
            ("problems", self.problems),
        ]
        return "\n".join(f"{name:<40}{count:>6}" for name, count in rows)

    def _change_some(self, settings: list[Setting]) -> None:
        """Changing all of them would hide a host that notices only one kind of change."""
        for setting in settings:
            if self._chance.random() < 0.3:
                with suppress(Refused):
                    setting.change()

    def _perform(self, plan: Round) -> None:
        futures = [in_background(partial(self._actions.perform, transition)) for transition in plan.transitions]
        if plan.outage:
            self._actions.interrupt_monitor(*plan.outage)
            self._counts["monitor outages"] += 1
        for transition, future in zip(plan.transitions, futures):
            try:
                future.result()
                self.transitions[transition.kind] += 1
            except Refused as refusal:
                log(f"  not counted: {transition}: {refusal}")
                self._counts["refused or interrupted transitions"] += 1
        self._counts["rounds"] += 1

    def _settle(self) -> None:
        self._hosts.cluster.daemons.check()
        until_accepted(lambda: self._hosts.require_running(list(self._subjects)))

    def _check(self, subjects: Iterable[Subject]) -> None:
        for subject in subjects:
            self.report(subject.find_problems(), f"{subject.name}: ")
        self.report(self._leftovers.find_problems())

    def _find_unfinished(self) -> str:
        for subject in self._subjects.values():
            self.report(subject.check_work(), f"{subject.name}: ")
        self.report(self._leftovers.find_problems())
        work = [f"{name}: {work} has not finished" for name, subject in self._subjects.items() if (work := subject.unfinished_work())]
        return ", ".join([*work, *self._leftovers.suspects])


def _install(subject: Subject) -> None:
    subject.install()
    for setting in subject.settings:
        until_accepted(setting.change)


def _change_meanwhile(settings: list[Setting], is_over: threading.Event) -> None:
    """Changes each setting once, because a second write would repair the loss of the first."""
    for setting in settings:
        if is_over.wait(random.uniform(0, 3 / len(settings))):
            return
        with suppress(Refused):
            setting.change()
