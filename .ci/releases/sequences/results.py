"""The file with a build's outcomes: one JSON line for each step, with the fields that the step has changed."""
import json
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from .steps import Outcome, Sequence


def changes(before: Outcome, after: Outcome) -> dict[str, Any]:
    old = asdict(before)
    return {name: value for name, value in asdict(after).items() if value != old[name]}


def render(sequence: Sequence, outcomes: list[Outcome]) -> str:
    lines = [{'seed': sequence.seed, 'step': str(step), **changes(before, after), 'result': after.result}
             for step, before, after in zip(sequence.steps, [Outcome(), *outcomes], outcomes)]
    return ''.join(json.dumps(line) + '\n' for line in lines)


def read(file: Path, sequences: list[Sequence]) -> dict[int, list[Outcome]]:
    """The outcomes by seed, for those of the sequences that the file has."""
    lines = [json.loads(line) for line in file.read_text(encoding='utf-8').splitlines()] if file.exists() else []
    results = {}
    for sequence in sequences:
        own = [line for line in lines if line['seed'] == sequence.seed]
        if own and [line['step'] for line in own] != list(map(str, sequence.steps)):
            raise ValueError(f'{file} has other steps for seed {sequence.seed} than the generator; delete it and record it again')
        outcomes = [Outcome()]
        for line in own:
            outcomes.append(replace(outcomes[-1], **{name: value for name, value in line.items() if name not in ('seed', 'step')}))
        if own:
            results[sequence.seed] = outcomes[1:]
    return results
