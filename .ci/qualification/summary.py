"""The end of a run's output: everything that a plain count of passed steps would hide."""
import calendar
import time
from typing import Collection, Iterable, Iterator

from .journal import TIME_FORMAT, Journal, Result


def lines(journal: Journal, steps: Collection[str]) -> Iterator[str]:
    for step in steps:
        yield from remarks(journal, step)

    attempts = [result for result in journal.results if result.step in steps]
    cpu_seconds = sum(result.cpu_seconds for result in attempts)
    yield f'All attempts took {elapsed_seconds(attempts) / 60:.0f} minutes, and {cpu_seconds / 60:.0f} minutes of CPU time.'


def remarks(journal: Journal, step: str) -> Iterator[str]:
    attempts = journal.attempts(step)
    if failed := [attempt for attempt in attempts if attempt.failure]:
        yield f'{step}: {journal.describe(step)}'
        for attempt in failed:
            yield f'    with seed {attempt.seed}: {attempt.failure}; see {attempt.log}'
    for skip in attempts[-1].skips:
        yield f'{step}: skipped {skip}'
    for crash in attempts[-1].ceph_crashes:
        yield f"{step}: Ceph's own crash: {crash}"


def elapsed_seconds(results: Iterable[Result]) -> int:
    """The time during which at least one step ran, so without the pauses of a resumed run."""
    total = 0
    counted_until = 0
    for result in sorted(results, key=lambda result: result.started):
        start = calendar.timegm(time.strptime(result.started, TIME_FORMAT))
        end = start + result.seconds
        total += max(0, end - max(start, counted_until))
        counted_until = max(counted_until, end)
    return total
