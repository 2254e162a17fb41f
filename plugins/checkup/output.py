"""The results as text, JSON, tables and a health check."""

import itertools
import textwrap
from collections import defaultdict
from datetime import datetime
from typing import Any, Dict, Iterator, List, Optional

from mgrp import Column, Table

from .cluster import Json
from .findings import CHECKS, INFO, SEVERITIES, Finding, count
from .report import Result, with_findings

MAX_SHOWN = 3
MAX_SUBJECTS = 6
WIDTH = 120


def as_json(results: List[Result]) -> Dict[str, Any]:
    return {
        "findings": [_fields(result.id, finding) for result in with_findings(results) for finding in result.findings],
        "skipped": [{"id": result.id, "reason": result.skipped} for result in results if result.skipped],
    }


def health_as_json(health: Optional[Json]) -> Optional[Json]:
    if health is None:
        return None
    checks = [
        {"id": code, "severity": entry.get("severity"), "message": entry.get("summary", {}).get("message")}
        for code, entry in health["checks"].items() if not entry.get("muted")]
    checks.sort(key=lambda entry: (entry["severity"] != "HEALTH_ERR", entry["id"]))
    return {"status": health["status"], "checks": checks}


def health_as_text(health: Optional[Json]) -> str:
    fields = health_as_json(health) or {"status": "unknown", "checks": []}
    lines = [f"Ceph health: {fields['status']}"]
    lines += (f"  {entry['id']}: {entry['message']}" if entry["message"] else f"  {entry['id']}" for entry in fields["checks"])
    return "".join(_printable(line) + "\n" for line in lines) + "\n"


def as_text(results: List[Result]) -> str:
    lines: List[str] = []
    for result in with_findings(results):
        lines += _paragraph(result, is_selected=len(results) == 1)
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
    keys = ("finding", "severity", "reason", "fix", "effect", "advice", "more", "check", "subject")
    table = Table(Column(key, title=key.capitalize()) for key in keys)
    for result in with_findings(results):
        shown = _shown(result, results)
        hidden = len(result.findings) - len(shown)
        for finding in shown:
            more = f"Select the check {result.id} to see {hidden} more." if hidden and finding is shown[-1] else ""
            heading = f"{result.id} {finding.subject}"
            reason = _reason(result.id, finding)
            remedy = [_command(finding), finding.effect or "", finding.advice or ""]
            table.add_row([heading, finding.severity, reason, *remedy, more, result.id, finding.subject])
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


def _paragraph(result: Result, is_selected: bool) -> Iterator[str]:
    """Findings that differ only in their subject share a line."""
    subjects: Dict[Finding, List[str]] = defaultdict(list)
    for finding in result.findings:
        subjects[finding._replace(subject="")].append(finding.subject)
    shown = list(subjects) if is_selected else list(subjects)[:MAX_SHOWN]
    for severity, findings in itertools.groupby(shown, lambda finding: finding.severity):
        yield f"{severity.upper()} {result.id}: {CHECKS[result.id].risk}"
        for finding in findings:
            yield from _wrap(f"{_names(subjects[finding], is_selected)}: {finding.fact}", "  ", "      ")
            if finding.fix:
                yield f"    {_command(finding)}"
            yield from _wrap(finding.effect or "", "    ", "    ")
    if hidden := len(result.findings) - sum(len(subjects[finding]) for finding in shown):
        yield f"  ... and {hidden} more; 'checkup {result.id}' lists all"
    for advice in dict.fromkeys(finding.advice for finding in shown if finding.advice):
        yield from _wrap(advice, "  ", "  ")
    yield ""


def _names(subjects: List[str], is_selected: bool) -> str:
    if is_selected or len(subjects) <= MAX_SUBJECTS:
        return ", ".join(subjects)
    return f"{', '.join(subjects[:MAX_SUBJECTS])} and {len(subjects) - MAX_SUBJECTS} more"


def _wrap(text: str, first_indent: str, indent: str) -> List[str]:
    return textwrap.wrap(text, WIDTH, initial_indent=first_indent, subsequent_indent=indent, break_on_hyphens=False, break_long_words=False)


def _fields(check_id: str, finding: Finding) -> Dict[str, Any]:
    return {
        "id": check_id, "severity": finding.severity, "subject": finding.subject, "reason": _reason(check_id, finding),
        "fix": finding.fix, "moves_data": finding.moves_data, "advice": finding.advice,
        "effect": finding.effect, "bytes_moved": finding.bytes_moved,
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
