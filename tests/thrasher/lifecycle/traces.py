"""Judges what the probes' runs have recorded: one file for each run, with a time in milliseconds and an event on each line."""

import itertools
from collections import defaultdict
from datetime import datetime
from pathlib import Path
from typing import Iterator


class Trace:
    def __init__(self, file: Path) -> None:
        self.module, self.host, _ = file.name.split(".")
        self.times: list[int] = []
        # When each acknowledged change was sent, and when it returned.
        self.changes: list[tuple[int, int]] = []
        self.steps: list[tuple[int, str, int]] = []
        sent = 0
        for stamp, event, *details in map(str.split, file.read_text().splitlines()):
            self.times.append(int(stamp))
            if event == "sending":
                sent = int(stamp)
            elif event == "changed":
                self.changes.append((sent, int(stamp)))
            elif event == "step":
                self.steps.append((int(stamp), details[0], int(details[1])))

    def __str__(self) -> str:
        return f"the run on {self.host} from {_clock(self.times[0])} to {_clock(self.times[-1])}"

    def surrounds_change_of(self, other: "Trace") -> bool:
        return bool(self.changes) and any(self.changes[0][1] < sent and done < self.changes[-1][0] for sent, done in other.changes)


def find_problems(folder: Path) -> Iterator[str]:
    traces = [Trace(file) for file in sorted(folder.iterdir()) if file.stat().st_size]
    for module, group in itertools.groupby(traces, lambda trace: trace.module):
        runs = list(group)
        for problem in itertools.chain(_find_overlaps(runs), _find_lost_steps(runs)):
            yield f"{module}: {problem}"


def _find_overlaps(runs: list[Trace]) -> Iterator[str]:
    """A replaced manager cannot know that at once, so its runs may go on. Their changes must fail."""
    for first, second in itertools.permutations(runs, 2):
        if first.host == second.host and first.times[0] <= second.times[0] < first.times[-1]:
            yield f"{first} overlaps {second}"
        elif first.surrounds_change_of(second):
            yield f"{first} changed the cluster before and after {second} did"


def _find_lost_steps(runs: list[Trace]) -> Iterator[str]:
    """An interrupted step is repeated."""
    last: dict[str, int] = defaultdict(int)
    for stamp, job, step in sorted(step for run in runs for step in run.steps):
        if step - last[job] not in (0, 1):
            yield f"the job count/{job} went from step {last[job]} to {step} at {_clock(stamp)}"
        last[job] = step


def _clock(stamp: int) -> str:
    return datetime.fromtimestamp(stamp / 1000).time().isoformat("milliseconds")
