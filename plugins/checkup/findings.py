"""What a check is written with."""

import shlex
from typing import Iterator, NamedTuple, Optional

CRITICAL, WARNING, INFO = "critical", "warning", "info"
SEVERITIES = (CRITICAL, WARNING, INFO)

BEFORE_MOVING = "First wait until all PGs are clean."


class Finding(NamedTuple):
    """`fix` is a shell command line. `advice` says what to consider before running it, or what to do if no command helps.

    `effect` says what the fix will do, or why it is withheld. fixes.py sets it, and `bytes_moved`.
    """

    severity: str
    subject: str
    fact: str
    fix: Optional[str] = None
    moves_data: bool = False
    advice: Optional[str] = None
    effect: Optional[str] = None
    bytes_moved: Optional[int] = None

    def withheld(self, reason: str, advice: Optional[str]) -> "Finding":
        return self._replace(fix=None, effect=f"The fix is withheld. {reason}", advice=advice, bytes_moved=None)


class Skip(Exception):
    """The check lacks data, so it has not passed. The findings that it has already yielded are kept."""


class SkipForNow(Skip):
    """The data is expected to arrive, so the module tries again."""


class NotApplicable(Exception):
    """The check has nothing to judge in this cluster. It has not passed, but no data is missing, so the result is complete."""


Findings = Iterator[Finding]


def ceph(prefix: str, *arguments: object) -> str:
    return shlex.join(["ceph", *prefix.split(), *map(str, arguments)])


def chain(*commands: str) -> str:
    return " && ".join(commands)


def count(number: int, noun: str) -> str:
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


def format_bytes(size: float) -> str:
    for unit in ("B", "KiB", "MiB", "GiB", "TiB"):
        if size < 1024:
            return f"{size:.0f} B" if unit == "B" else f"{size:.1f} {unit}"
        size /= 1024
    return f"{size:.1f} PiB"
