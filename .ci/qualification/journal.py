"""The results of all attempts, from which a run resumes."""
import json
import os
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Callable

TIME_FORMAT = '%Y-%m-%dT%H:%M:%SZ'


@dataclass(frozen=True)
class Result:
    step: str
    commit: str
    seed: int
    started: str
    seconds: int
    log: str
    # Empty if the step passed.
    failure: str = ''
    skips: list[str] = field(default_factory=list)
    ceph_crashes: list[str] = field(default_factory=list)
    cpu_seconds: int = 0
    # Empty if they were not built yet.
    packages: str = ''
    # --again has asked for another attempt.
    is_outdated: bool = False


class Journal:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.path = folder / 'results.json'
        stored = json.loads(self.path.read_text(encoding='utf-8')) if self.path.exists() else []
        self.results = [Result(**result) for result in stored]

    def attempts(self, step: str) -> list[Result]:
        return [result for result in self.results if result.step == step]

    def has_passed(self, step: str) -> bool:
        attempts = self.attempts(step)
        return bool(attempts) and not attempts[-1].failure and not attempts[-1].is_outdated

    def describe(self, step: str) -> str:
        attempts = self.attempts(step)
        if not attempts:
            return 'not run'
        last = attempts[-1]
        if last.failure:
            return f'FAILED: {last.failure}'
        if last.is_outdated:
            return 'must run again'
        failures = sum(1 for attempt in attempts if attempt.failure)
        return f'passed in {last.seconds} s' + (f' (failed attempts: {failures})' if failures else '')

    def add(self, result: Result) -> None:
        self.results.append(result)
        self.save()

    def mark_outdated(self, is_selected: Callable[[str], bool]) -> None:
        self.results = [replace(result, is_outdated=True) if is_selected(result.step) else result for result in self.results]
        self.save()

    def save(self) -> None:
        """Replaces the file atomically, so that an interruption loses no earlier result."""
        partial = self.path.with_suffix('.partial')
        with partial.open('w', encoding='utf-8') as file:
            json.dump([asdict(each) for each in self.results], file, indent=1)
            file.flush()
            os.fsync(file.fileno())
        partial.replace(self.path)
