"""Runs a step after its prerequisites, and records the result."""
import shlex
import time
from pathlib import Path
from typing import Optional, Sequence, TextIO

from . import checkout, process, skips, trx
from .context import Context
from .installer import Installer, find_missing
from .journal import Journal, Result
from .step import Step

INSTALL_MINUTES = 30
SHOWN_LINES = 15


class Runner:
    def __init__(self, context: Context, journal: Journal, installer: Optional[Installer]) -> None:
        self.context = context
        self.journal = journal
        self.installer = installer
        self.outcomes: dict[str, bool] = {}

    def ensure(self, step: Step, label: str = '[prepare]', again: bool = False) -> bool:
        """Returns whether the step has passed. It runs at most once in a run."""
        if step.name in self.outcomes:
            return self.outcomes[step.name]
        if step.is_resumable and not again and self.journal.has_passed(step.name):
            print(f'{label} {step.name}: passed earlier', flush=True)
            self.outcomes[step.name] = True
            return True

        blocker = next((other for other in step.after if not self.ensure(other)), None)
        print(f'{label} {step.name}', flush=True)
        self.attempt(step, blocker)
        self.outcomes[step.name] = self.journal.has_passed(step.name)
        return self.outcomes[step.name]

    def attempt(self, step: Step, blocker: Optional[Step]) -> None:
        number = len(self.journal.attempts(step.name)) + 1
        name = f'logs/{step.name.replace("/", "-")}.{number}.log'
        path = self.context.folder / name
        started = time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())
        clock = time.monotonic()
        with path.open('w', encoding='utf-8') as log:
            failure = f'{blocker.name} did not pass' if blocker else self.execute(step, log)
        seconds = round(time.monotonic() - clock)
        if checkout.revision(self.context.root) != self.context.revision:
            raise SystemExit(f"qualify: the checkout changed during {step.name}, so its result was not recorded; see 'git status'")

        lines = path.read_text(encoding='utf-8', errors='replace').splitlines()
        declared = [line.removeprefix(skips.DECLARED) for line in lines if line.startswith(skips.DECLARED)]
        self.journal.add(Result(step.name, self.context.revision, self.context.seed, started, seconds, name, failure, declared))
        if failure and lines:
            for line in lines[-SHOWN_LINES:]:
                print(f'    | {line}')
            print(f'    log: {path}')
        print(f'    {self.journal.describe(step.name)}', flush=True)

    def execute(self, step: Step, log: TextIO) -> str:
        if self.installer:
            self.installer.install(step.needs, lambda command: self.call(command, INSTALL_MINUTES, self.context.root, log))
        if missing := find_missing(step.needs):
            return f'missing {", ".join(missing)}'
        command = [str(word) for word in step.command]
        if step.is_xunit:
            return self.execute_xunit(command, step.minutes, log)
        return self.call(command, step.minutes, self.context.root, log)

    def execute_xunit(self, command: list[str], minutes: float, log: TextIO) -> str:
        results = Path(log.name).with_suffix('.trx')
        results.unlink(missing_ok=True)
        if failure := self.call([*command, '-trx', str(results)], minutes, Path(command[0]).parent, log):
            return failure
        totals = trx.Totals()
        totals.add(results)
        if skips.report(totals.skips, is_full_tier=True, output=log) > 0:
            return 'a skip is not declared'
        if totals.failed:
            return f'{results.name} is incomplete or has failures'
        return '' if totals.passed or totals.skips else 'no test ran'

    def call(self, command: Sequence[str], minutes: float, folder: Path, log: TextIO) -> str:
        print(f'$ {shlex.join(command)}', file=log, flush=True)
        return process.run(command, minutes, folder, self.context.environment(), log)
