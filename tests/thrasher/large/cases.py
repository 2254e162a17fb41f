"""Reads commands.txt, which has a case or a reason for each command of the managers."""

import errno
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Iterable

_FILE = Path(__file__).with_name("commands.txt")
_LINE = re.compile(r"(?P<command>.+?)(?: < (?P<input>\w+))?(?: => (?:(?P<outcome>E[A-Z]+|COUNT|until) )?/(?P<pattern>.*)/)?")
_SKIP = re.compile(r"skip (?P<prefix>.+?): .+")


@dataclass(frozen=True)
class Case:
    line: int
    command: str
    input: str
    outcome: str
    pattern: str

    def accepts(self, code: int) -> bool:
        if self.outcome == "COUNT":
            return code >= 0
        return code == (-getattr(errno, self.outcome) if self.outcome.startswith("E") else 0)


def read_cases() -> list[Case]:
    cases = []
    for number, line in _lines():
        if not _SKIP.fullmatch(line) and (match := _LINE.fullmatch(line)):
            cases.append(Case(number, match["command"], match["input"] or "", match["outcome"] or "", match["pattern"] or ""))
    return cases


def find_uncovered(described: Iterable[str], sent: set[str]) -> list[str]:
    """Returns the commands that were not sent, and that commands.txt does not skip."""
    skipped = [match["prefix"] for _, line in _lines() if (match := _SKIP.fullmatch(line))]
    return sorted(prefix for prefix in described if prefix not in sent and not any(f"{prefix} ".startswith(f"{s} ") for s in skipped))


def _lines() -> list[tuple[int, str]]:
    return [(number, line) for number, line in enumerate(_FILE.read_text().splitlines(), 1) if line and not line.startswith("#")]
