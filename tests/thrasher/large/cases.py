"""Reads commands.txt, which has a case or a reason for each command of the managers."""

import errno
import re
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Iterable

HOST_FAILURE = "HOST FAILURE"
_FILE = Path(__file__).with_name("commands.txt")
_LINE = re.compile(r"(?P<command>.+?)(?: < (?P<input>\w+))?(?: => (?:(?P<outcome>E[A-Z]+|COUNT|until) )?/(?P<pattern>.*)/)?")
_RELEASE = re.compile(r"(\d+): ")
_SKIP = re.compile(r"skip (?P<prefix>.+?): .+")


@dataclass(frozen=True)
class Case:
    # The command, with a number if it is repeated.
    name: str
    command: str
    input: str
    outcome: str
    pattern: str

    def accepts(self, code: int) -> bool:
        if self.outcome == "COUNT":
            return code >= 0
        return code == (-getattr(errno, self.outcome) if self.outcome.startswith("E") else 0)


def read_cases(release: int) -> list[Case]:
    cases = []
    counts: Counter[str] = Counter()
    for line in _lines(release):
        if not _SKIP.fullmatch(line) and (match := _LINE.fullmatch(line)):
            command = match["command"]
            counts[command] += 1
            name = command if counts[command] == 1 else f"{command} #{counts[command]}"
            cases.append(Case(name, command, match["input"] or "", match["outcome"] or "", match["pattern"] or ""))
    return cases


def find_uncovered(described: Iterable[str], sent: set[str], release: int) -> list[str]:
    """Returns the commands that were not sent, and that commands.txt does not skip."""
    skipped = [match["prefix"] for line in _lines(release) if (match := _SKIP.fullmatch(line))]
    return sorted(prefix for prefix in described if prefix not in sent and not any(f"{prefix} ".startswith(f"{s} ") for s in skipped))


def _lines(release: int) -> list[str]:
    lines = (line.removeprefix(f"{release}: ") for line in _FILE.read_text().splitlines())
    return [line for line in lines if line and not line.startswith("#") and not _RELEASE.match(line)]
