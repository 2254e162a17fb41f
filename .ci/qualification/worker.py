"""Runs one step in a child process, which has its own network and adopts only that step's daemons."""
import multiprocessing
import os
import resource
import shlex
import signal
import time
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Mapping, Sequence, TextIO

from . import network, process, skips, trx
from .context import Context
from .step import Step


class Worker:
    def __init__(self, step: Step, context: Context, log: Path, has_own_network: bool) -> None:
        self.step = step
        self.context = context
        self.log = log
        self.started = time.time()
        self.outcome, sender = multiprocessing.Pipe(duplex=False)
        self.process = multiprocessing.get_context('fork').Process(target=self.run, args=(sender, has_own_network))
        self.process.start()
        sender.close()

    def finish(self) -> tuple[str, int]:
        """Returns why the step failed, or an empty string, and its CPU time in seconds."""
        self.process.join()
        with self.outcome:
            if self.process.exitcode:
                return f'its worker exited with {self.process.exitcode}', 0
            try:
                failure, cpu_seconds = self.outcome.recv()
            except EOFError:
                raise KeyboardInterrupt from None
        return failure, cpu_seconds

    def run(self, sender: Connection, has_own_network: bool) -> None:
        # The parent forwards Ctrl-C. A second signal from the terminal would cut the step's cleanup short.
        os.setsid()
        process.prctl(process.PR_SET_PDEATHSIG, signal.SIGTERM)
        try:
            if has_own_network:
                network.isolate()
            with self.log.open('w', encoding='utf-8') as log:
                failure = self.execute(log)
        except KeyboardInterrupt:
            return
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        sender.send((failure, round(usage.ru_utime + usage.ru_stime)))

    def execute(self, log: TextIO) -> str:
        command = [str(word) for word in self.step.command]
        if not self.step.is_dotnet_test:
            return call(command, self.step.minutes, self.context.root, self.context.environment(), log)

        results = self.log.with_suffix('.trx')
        results.unlink(missing_ok=True)
        command += ['--logger', f'trx;LogFileName={results}']
        if failure := call(command, self.step.minutes, self.context.root, self.context.environment(), log):
            return failure
        totals = trx.Totals()
        totals.add(results)
        if skips.report(totals.skips, is_full_tier=True, output=log) > 0:
            return 'a skip is not declared'
        if totals.failed:
            return f'{results.name} is incomplete or has failures'
        return '' if totals.passed or totals.skips else 'no test ran'


def call(command: Sequence[str], minutes: float, folder: Path, environment: Mapping[str, str], log: TextIO) -> str:
    print(f'$ {shlex.join(command)}', file=log, flush=True)
    return process.run(command, minutes, folder, environment, log)
