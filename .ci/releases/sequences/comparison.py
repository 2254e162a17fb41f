"""Compares the outcomes of a sequence on two builds."""
from dataclasses import asdict, dataclass, field
from typing import Optional

from .accepted import ACCEPTED, Accepted, Case
from .steps import Outcome, Sequence


@dataclass
class Comparison:
    # The number of steps that were compared.
    steps: int = 0
    accepted: list[Accepted] = field(default_factory=list)
    # The step that differs without being accepted.
    failure: Optional[Case] = None


def compare(sequence: Sequence, release: str, old: list[Outcome], new: list[Outcome]) -> Comparison:
    """It ends when the builds have different states, because the next steps would then have different starting points."""
    comparison = Comparison()
    for index in range(len(sequence.steps)):
        comparison.steps += 1
        if old[index] == new[index]:
            continue
        case = Case(release, sequence.steps[:index + 1], [Outcome(), *new[:index]], old[index], new[index])
        accepted = next((each for each in ACCEPTED if release in each.releases and each.matches(case)), None)
        if accepted is None:
            comparison.failure = case
            break
        comparison.accepted.append(accepted)
        if case.differing - {'result'}:
            break
    return comparison


def describe(sequence: Sequence, case: Case) -> str:
    lines = [f'Seed {sequence.seed} differs from {case.release} in its step {len(case.steps)}:']
    lines += [f'  {step} -> {outcome.result}' for step, outcome in zip(case.steps, [*case.history[1:], case.new])]
    before, old, new = asdict(case.before), asdict(case.old), asdict(case.new)
    for name in sorted(case.differing):
        lines.append(f'    {name}: was {before[name]}; {case.release} has {old[name]}; this build has {new[name]}')
    return '\n'.join(lines)
