"""The results as text, JSON, tables and a health check."""

import itertools
import textwrap
from collections import defaultdict
from datetime import datetime
from typing import Any, Dict, Iterator, List, Optional

from mgrp import Column, Table

from .findings import CHECKS, INFO, SEVERITIES, Finding, count
from .report import Result, with_findings

MAX_SHOWN = 3
WIDTH = 120


def as_json(results: List[Result]) -> Dict[str, Any]:
    return {
        "findings": [_fields(result.id, finding) for result in with_findings(results) for finding in result.findings],
        "skipped": [{"id": result.id, "reason": result.skipped} for result in results if result.skipped],
    }


def as_text(results: List[Result]) -> str:
    lines: List[str] = []
    for result in with_findings(results):
        lines += _paragraph(result, _shown(result, results))
    skipped = defaultdict(list)
    for result in results:
        if result.skipped:
            skipped[result.skipped].append(result.id)
    for reason, ids in skipped.items():
        names = "all checks" if len(ids) == len(CHECKS) else ", ".join(ids)
        lines += textwrap.wrap(f"SKIPPED {names}: {reason}", WIDTH, subsequent_indent="  ")
    totals = _totals(results)
    findings = ", ".join(f"{totals[key]} {key}" for key in (*SEVERITIES, "muted") if totals[key])
    checks = f"{totals['passed']} of {count(len(results), 'check')} passed, {totals['skipped']} skipped."
    lines.append(f"{checks} Findings: {findings}." if findings else checks)
    return "".join(_printable(line) + "\n" for line in lines)


def summary_table(results: List[Result], checked: Optional[datetime]) -> Table:
    totals = _totals(results)
    columns = [Column(key, "number", title=key.capitalize()) for key in totals]
    if all(result.is_unknown for result in results):
        totals = {"skipped": totals["skipped"]}
    return Table([*columns, Column("checked", "time", title="Checked")], [{**totals, "checked": checked}])


def findings_table(results: List[Result]) -> Table:
    table = Table(Column(key, title=key.capitalize()) for key in ("finding", "severity", "reason", "fix", "advice", "more"))
    for result in with_findings(results):
        shown = _shown(result, results)
        hidden = len(result.findings) - len(shown)
        for finding in shown:
            more = f"Select the check {result.id} to see {hidden} more." if hidden and finding is shown[-1] else ""
            heading = f"{result.id} {finding.subject}"
            table.add_row([heading, finding.severity, _reason(result.id, finding), _command(finding), finding.advice or "", more])
    return table


def health_checks(results: List[Result]) -> Dict[str, Any]:
    detail = []
    total = 0
    for result in with_findings(results):
        if serious := len(result.findings) - result.count_of(INFO):
            others = f" (and {serious - 1} more)" if serious > 1 else ""
            detail.append(f"{result.id} {_reason(result.id, result.findings[0])}{others}")
            total += serious
    if not total:
        return {}
    return {"CHECKUP_FINDINGS": {
        "severity": "warning",
        "summary": f"checkup has found {count(total, 'risk')}",
        "count": total,
        "detail": detail,
        "explanation": "The last checkup had findings with the severity warning or critical.",
        "remedy": "Run 'ceph checkup' to check again and see the fixes, or accept a finding with 'ceph checkup mute ID [SUBJECT]'.",
    }}


def _shown(result: Result, results: List[Result]) -> List[Finding]:
    """All findings are shown only if a single check was selected."""
    return result.findings if len(results) == 1 else result.findings[:MAX_SHOWN]


def _paragraph(result: Result, shown: List[Finding]) -> Iterator[str]:
    for severity, findings in itertools.groupby(shown, lambda finding: finding.severity):
        yield f"{severity.upper()} {result.id}: {CHECKS[result.id].risk}"
        for finding in findings:
            yield f"  {finding.subject}: {finding.fact}"
            if finding.fix:
                yield f"    {_command(finding)}"
    if len(shown) < len(result.findings):
        yield f"  ... and {len(result.findings) - len(shown)} more; 'checkup {result.id}' lists all"
    for advice in dict.fromkeys(finding.advice for finding in shown if finding.advice):
        yield from textwrap.wrap(advice, WIDTH, initial_indent="  ", subsequent_indent="  ", break_on_hyphens=False)
    yield ""


def _fields(check_id: str, finding: Finding) -> Dict[str, Any]:
    return {
        "id": check_id, "severity": finding.severity, "subject": finding.subject, "reason": _reason(check_id, finding),
        "fix": finding.fix, "moves_data": finding.moves_data, "advice": finding.advice,
    }


def _reason(check_id: str, finding: Finding) -> str:
    return f"{finding.subject}: {finding.fact}. {CHECKS[check_id].risk}"


def _command(finding: Finding) -> str:
    return f"{finding.fix}  # moves data" if finding.fix and finding.moves_data else finding.fix or ""


def _totals(results: List[Result]) -> Dict[str, int]:
    totals = {severity: sum(result.count_of(severity) for result in results) for severity in SEVERITIES}
    totals["muted"] = sum(result.muted for result in results)
    totals["passed"] = sum(result.has_passed for result in results)
    totals["skipped"] = sum(bool(result.skipped) for result in results)
    return totals


def _printable(line: str) -> str:
    """Names can come from somebody else's report, and must not control the terminal."""
    return "".join(character if character.isprintable() else "?" for character in line)
