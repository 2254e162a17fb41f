"""The results of all attempts, from which a run resumes."""
import json
import os
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import Callable, Optional

TIME_FORMAT = '%Y-%m-%dT%H:%M:%SZ'
# The prefixes of the steps whose results do not depend on the seed.
BUILDS = ('packages/build', 'build/')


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


def read_results(path: Path) -> list[Result]:
    if not path.exists():
        return []
    try:
        stored = json.loads(path.read_text(encoding='utf-8'))
        if not isinstance(stored, list):
            raise ValueError('it is not a list')
        return [Result(**result) for result in stored]
    except (ValueError, TypeError) as error:
        # Continuing without the results would hide failed attempts.
        raise SystemExit(f'qualify: {path} is damaged ({error}); delete its directory to start again') from None


class Journal:
    def __init__(self, folder: Path, seed: Optional[int] = None) -> None:
        """With a seed, a step that passed with another seed must run again."""
        self.folder = folder
        self.seed = seed
        self.path = folder / 'results.json'
        self.results = read_results(self.path)

    def attempts(self, step: str) -> list[Result]:
        return [result for result in self.results if result.step == step]

    def has_passed(self, step: str) -> bool:
        attempts = self.attempts(step)
        return bool(attempts) and not attempts[-1].failure and self.is_current(attempts[-1])

    def is_current(self, result: Result) -> bool:
        seed_matches = self.seed in (None, result.seed) or result.step.startswith(BUILDS)
        return seed_matches and not result.is_outdated

    def describe(self, step: str) -> str:
        attempts = self.attempts(step)
        if not attempts:
            return 'not run'
        last = attempts[-1]
        if last.failure:
            return f'FAILED: {last.failure}'
        if not self.is_current(last):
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
