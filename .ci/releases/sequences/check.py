"""Records the outcomes of the releases, and checks a build against them."""
import threading
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from .. import STORED
from . import comparison, player, results
from .steps import Outcome, Sequence

RELEASES = ('0.8.0', '0.9.0')
# The outcomes of the releases for the few seeds that CI runs.
STORED_RESULTS = STORED / 'sequences'


@dataclass
class Tally:
    """How a build compares with one release."""
    sequences: int = 0
    steps: int = 0
    compared_steps: int = 0
    accepted: Counter[str] = field(default_factory=Counter)
    failures: list[str] = field(default_factory=list)


def known_to(release: str, sequences: list[Sequence]) -> list[Sequence]:
    return [sequence for sequence in sequences if RELEASES.index(sequence.since) <= RELEASES.index(release)]


def record(mgrp: Path, sequences: list[Sequence], file: Path, jobs: int) -> dict[int, list[Outcome]]:
    """Runs the sequences that the file lacks, and adds them to it. The text of the replies goes to a log next to it."""
    present = results.read(file, sequences)
    lock = threading.Lock()

    def add(sequence: Sequence, outcomes: list[Outcome], replies: list[str]) -> None:
        with lock, open(file, 'a', encoding='utf-8') as lines, open(file.with_suffix('.log'), 'a', encoding='utf-8') as log:
            lines.write(results.render(sequence, outcomes))
            log.writelines(f'{sequence.module}: {step}\n{reply}\n\n' for step, reply in zip(sequence.steps, replies))

    if missing := [sequence for sequence in sequences if sequence.seed not in present]:
        player.play_all(mgrp, missing, jobs, add)
    return results.read(file, sequences)


def judge(outcomes: dict[int, list[Outcome]], sequences: list[Sequence], release: str, folder: Path) -> Tally:
    """Compares a build's outcomes with those that the folder has of the release."""
    known = known_to(release, sequences)
    recorded = results.read(folder / f'{release}.jsonl', known)
    tally = Tally(sequences=len(known), steps=sum(len(sequence.steps) for sequence in known))
    for sequence in known:
        if sequence.seed not in recorded:
            raise ValueError(f'{folder} has no outcomes of {release} for seed {sequence.seed}')
        result = comparison.compare(sequence, release, recorded[sequence.seed], outcomes[sequence.seed])
        tally.compared_steps += result.steps
        tally.accepted.update(accepted.difference for accepted in result.accepted)
        if result.failure:
            tally.failures.append(comparison.describe(sequence, result.failure))
    return tally
