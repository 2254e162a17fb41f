"""Runs steps after their prerequisites, several at a time, and records the results."""
import time
from multiprocessing.connection import wait
from pathlib import Path
from typing import Optional, Sequence

from . import checkout, schedule, skips
from .context import Context, hash_packages
from .installer import Installer, find_missing
from .journal import TIME_FORMAT, Journal, Result
from .load import LoadLimit
from .step import Step, Uses
from .worker import Worker, call

INSTALL_MINUTES = 30
SHOWN_LINES = 15
POLL_SECONDS = 0.25
PROGRESS_SECONDS = 300
# The programs of tests/thrasher print this.
CEPH_CRASH = "Ceph's own crash: "


class Runner:
    def __init__(self, context: Context, installer: Optional[Installer], jobs: int, load: Optional[LoadLimit]) -> None:
        self.context = context
        self.journal = Journal(context.folder, context.seed)
        self.installer = installer
        self.jobs = jobs
        self.load = load
        self.outcomes: dict[str, bool] = {}
        self.workers: list[Worker] = []
        self.last_progress = time.monotonic()

    def ensure(self, step: Step) -> bool:
        """Returns whether the step has passed."""
        self.run([step])
        return self.outcomes[step.name]

    def run(self, steps: Sequence[Step]) -> None:
        """A step runs at most once, however often it is named."""
        due = [step for step in steps if self.is_due(step)]
        needed = [step for step in schedule.with_prerequisites(due) if step.name not in self.outcomes]
        waiting = [step for step in needed if step in due or self.is_due(step)]
        self.install(waiting)
        try:
            while waiting or self.workers:
                self.start_steps(waiting)
                self.collect_results()
        finally:
            for worker in self.workers:
                worker.process.terminate()
            for worker in self.workers:
                worker.process.join()

    def is_due(self, step: Step) -> bool:
        if step.name not in self.outcomes and step.is_resumable and self.journal.has_passed(step.name):
            print(f'{step.name}: passed earlier', flush=True)
            self.outcomes[step.name] = True
        return step.name not in self.outcomes

    def install(self, steps: Sequence[Step]) -> None:
        """This precedes all steps, because some of them mount an overlay on the root file system, which must not change then."""
        needs = [need for step in steps for need in step.needs]
        if not self.installer or not find_missing(needs):
            return
        path = self.context.folder / 'logs/install.log'
        print(f'Installing what the steps need; log: {path}', flush=True)
        with path.open('a', encoding='utf-8') as log:
            environment = self.context.environment()
            self.installer.install(needs, lambda command: call(command, INSTALL_MINUTES, self.context.root, environment, log))

    def has_capacity(self) -> bool:
        if len(self.workers) >= self.jobs:
            return False
        if not self.load or not self.workers:
            return True
        return self.load.allows_another(time.time() - worker.started for worker in self.workers)

    def start_steps(self, waiting: list[Step]) -> None:
        if self.load:
            self.load.sample()
        while self.has_capacity():
            step = schedule.next_step(waiting, [worker.step for worker in self.workers], self.outcomes)
            if step is None:
                return
            waiting.remove(step)
            print(f'{step.name}: started, {len(waiting)} waiting', flush=True)
            self.start(step)

    def start(self, step: Step) -> None:
        number = len(self.journal.attempts(step.name)) + 1
        log = self.context.folder / f'logs/{step.name.replace("/", "-")}.{number}.log'
        log.write_bytes(b'')
        if blocker := next((other for other in step.after if not self.outcomes[other.name]), None):
            self.record(step, log, time.time(), f'{blocker.name} did not pass')
        elif missing := find_missing(step.needs):
            self.record(step, log, time.time(), f'missing {", ".join(missing)}')
        else:
            has_own_network = self.jobs > 1 and step.uses is Uses.LOOPBACK
            self.workers.append(Worker(step, self.context, log, has_own_network))

    def collect_results(self) -> None:
        ready = wait([worker.outcome for worker in self.workers], POLL_SECONDS)
        for worker in [worker for worker in self.workers if worker.outcome in ready]:
            self.workers.remove(worker)
            self.record(worker.step, worker.log, worker.started, *worker.finish())
        if time.monotonic() - self.last_progress > PROGRESS_SECONDS:
            self.last_progress = time.monotonic()
            for worker in self.workers:
                minutes = (time.time() - worker.started) / 60
                print(f'{worker.step.name}: running for {minutes:.0f} of at most {worker.step.minutes:g} minutes', flush=True)

    def record(self, step: Step, log: Path, started: float, failure: str, cpu_seconds: int = 0) -> None:
        if checkout.revision(self.context.root) != self.context.revision:
            raise SystemExit(f"qualify: the checkout changed during {step.name}, so its result was not recorded; see 'git status'")

        lines = log.read_text(encoding='utf-8', errors='replace').splitlines()
        self.journal.add(Result(
            step=step.name,
            commit=self.context.revision,
            seed=self.context.seed,
            started=time.strftime(TIME_FORMAT, time.gmtime(started)),
            seconds=round(time.time() - started),
            log=f'logs/{log.name}',
            failure=failure,
            skips=[line.removeprefix(skips.DECLARED) for line in lines if line.startswith(skips.DECLARED)],
            ceph_crashes=[line.partition(CEPH_CRASH)[2] for line in lines if CEPH_CRASH in line],
            cpu_seconds=cpu_seconds,
            packages=hash_packages(self.context.packages),
        ))
        self.outcomes[step.name] = not failure
        print(f'{step.name}: {self.journal.describe(step.name)}', flush=True)
        if failure and lines:
            for line in lines[-SHOWN_LINES:]:
                print(f'    | {line}')
            print(f'    log: {log}', flush=True)
