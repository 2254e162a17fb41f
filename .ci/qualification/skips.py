"""Compares skipped tests with .ci/allowed-skips.txt."""
from fnmatch import fnmatchcase
from typing import Iterable, NamedTuple, TextIO

from . import ROOT

FILE = '.ci/allowed-skips.txt'
DECLARED = 'declared skip: '


class Skip(NamedTuple):
    test: str
    reason: str


def read_patterns(is_full_tier: bool) -> list[Skip]:
    patterns = []
    for number, line in enumerate((ROOT / FILE).read_text(encoding='utf-8').splitlines(), 1):
        if not line.strip() or line.startswith('#'):
            continue
        columns = [column.strip() for column in line.split('|')]
        if len(columns) != 3 or columns[0] not in ('ci', 'always'):
            raise ValueError(f'{FILE}:{number}: expected "ci | TEST | REASON" or "always | TEST | REASON"')
        if columns[0] == 'always' or not is_full_tier:
            patterns.append(Skip(columns[1], columns[2]))
    return patterns


def report(skips: Iterable[Skip], is_full_tier: bool, output: TextIO) -> int:
    """Prints each skip, and returns the number of those that are not declared."""
    patterns = read_patterns(is_full_tier)
    undeclared = 0
    for test, reason in skips:
        if any(fnmatchcase(test, pattern.test) and fnmatchcase(reason, pattern.reason) for pattern in patterns):
            print(f'{DECLARED}{test}: {reason}', file=output)
        else:
            print(f'FAILED, because {FILE} does not declare this skip: {test}: {reason}', file=output)
            undeclared += 1
    return undeclared
