"""Reads the TRX files that `dotnet test` writes."""
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

from .skips import Skip


@dataclass
class Totals:
    passed: int = 0
    failed: int = 0
    skips: list[Skip] = field(default_factory=list)
    failures: list[tuple[str, str]] = field(default_factory=list)
    """The name and message of each failed test."""
    seconds_by_class: defaultdict[str, float] = field(default_factory=lambda: defaultdict(float))

    def add(self, path: Path) -> None:
        """A missing or truncated file counts as one failure."""
        try:
            run = ElementTree.parse(path).getroot()
        except (OSError, ElementTree.ParseError):
            self.failed += 1
            return

        methods = {test.get('id'): test.find('{*}TestMethod') for test in run.iterfind('.//{*}UnitTest')}
        for result in run.iterfind('.//{*}UnitTestResult'):
            method = methods.get(result.get('testId'))
            if method is not None:
                self.seconds_by_class[method.get('className', '?')] += parse_seconds(result.get('duration', '0:0:0'))
            if result.get('outcome') == 'Passed':
                self.passed += 1
            elif result.get('outcome') == 'NotExecuted':
                reason = result.findtext('.//{*}Message') or result.findtext('.//{*}StdOut') or ''
                self.skips.append(Skip(result.get('testName', '?'), reason.strip()))
            else:
                self.failed += 1
                self.failures.append((result.get('testName', '?'), result.findtext('.//{*}Message') or ''))


def parse_seconds(duration: str) -> float:
    hours, minutes, seconds = duration.split(':')
    return int(hours) * 3600 + int(minutes) * 60 + float(seconds)
