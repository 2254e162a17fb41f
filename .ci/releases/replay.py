"""Runs the stored session of a release with another mgrp."""
import difflib
from pathlib import Path
from typing import Iterator

from . import cluster, session
from .cluster import Result
from .session import Step

SESSION = 'replay.session'
ERROR_LINES = 8


def run(mgrp: Path, release: Path, steps: list[Step]) -> Iterator[tuple[Step, Result]]:
    with cluster.start(mgrp) as dev:
        dev.restore(release)
        dev.require('all_run')
        for step in steps:
            yield step, dev.run(step.command)


def describe(step: Step, result: Result) -> str:
    changes = [line for line in difflib.ndiff(step.output, result.output) if line.startswith(('-', '+'))]
    failure = [f'exit code {result.exit_code}', *result.errors.strip().splitlines()[-ERROR_LINES:]] if result.exit_code else []
    return '\n  '.join([f'$ {step.command}', *changes, *failure])


def differences(mgrp: Path, release: Path) -> list[str]:
    """Describes each step that fails, or that prints something else than it did in the release."""
    steps = session.parse((release / SESSION).read_text(encoding='utf-8'))
    return [describe(step, result) for step, result in run(mgrp, release, steps) if result.exit_code or result.output != step.output]
