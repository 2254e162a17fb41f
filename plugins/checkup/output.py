"""The results as findings, JSON, tables and a health check."""

from collections import defaultdict
from datetime import datetime
from typing import AbstractSet, Any, Dict, Iterator, List, Optional

import mgrp
from mgrp import Column, Table

from .cluster import Json
from .findings import CRITICAL, INFO, SEVERITIES, WARNING, Finding, count
from .registry import CHECKS
from .report import Report, Result, with_findings

MAX_SHOWN = 3
MAX_SUBJECTS = 6
HEALTH_SEVERITIES = {"HEALTH_OK": "ok", "HEALTH_ERR": CRITICAL}


def as_json(results: List[Result]) -> Dict[str, Any]:
    return {
        "findings": [_fields(result.id, finding) for result in with_findings(results) for finding in result.findings],
        "skipped": [{"id": result.id, "reason": result.skipped} for result in results if result.skipped],
        "not_applicable": [{"id": result.id, "reason": result.not_applicable} for result in results if result.not_applicable],
    }


def health_as_json(health: Optional[Json]) -> Optional[Json]:
    if health is None:
        return None
    checks = [
        {"id": code, "severity": entry.get("severity"), "message": entry.get("summary", {}).get("message")}
        for code, entry in health["checks"].items() if not entry.get("muted")]
    checks.sort(key=lambda entry: (entry["severity"] != "HEALTH_ERR", entry["id"]))
    return {"status": health["status"], "checks": checks}


def as_findings(report: Report, mutes: AbstractSet[str] = frozenset(), fail_on: Optional[str] = None, stdout: str = "") -> mgrp.Findings:
    """`stdout` is the output in a structured format. With it, only a page shows the findings."""
    results = report.results
    health = health_as_json(report.health) or {"status": "unknown", "checks": []}
    gaps = _by_reason({result.id: result.skipped for result in results if result.id not in mutes})
    notes = [f"SKIPPED {line}" for line in _by_reason({result.id: result.skipped for result in results})]
    notes += [f"NOT APPLICABLE {line}" for line in _by_reason({result.id: result.not_applicable for result in results})]
    return mgrp.Findings(
        [item for result in with_findings(results) for item in _items(result, is_selected=len(results) == 1, is_plain=not stdout)],
        headline=f"Ceph health: {health['status']}",
        severity=HEALTH_SEVERITIES.get(health["status"], WARNING),
        context=[f"  {entry['id']}: {entry['message']}" if entry["message"] else f"  {entry['id']}" for entry in health["checks"]],
        sections=[mgrp.FindingsSection("Skipped checks", lines=notes)],
        summary=[_summary(results)],
        incomplete=f"Skipped {gaps[0]}" if gaps else None,
        fail_on=fail_on,
        stdout=stdout)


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
            more = _select_hint(result.id, hidden) if hidden and finding is shown[-1] else ""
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


def _items(result: Result, is_selected: bool, is_plain: bool) -> Iterator[mgrp.Finding]:
    """In plain text, findings that differ only in their subject are merged. On a page, each needs its own button to mute it."""
    subjects: Dict[Finding, List[str]] = defaultdict(list)
    for finding in result.findings:
        subjects[finding._replace(subject="") if is_plain else finding].append(finding.subject)
    shown = list(subjects) if is_selected else list(subjects)[:MAX_SHOWN]
    hidden = len(result.findings) - sum(len(subjects[finding]) for finding in shown)
    more = f"... and {hidden} more; 'checkup {result.id}' lists all" if is_plain else _select_hint(result.id, hidden)
    for finding in shown:
        yield mgrp.Finding(
            finding.severity, finding.fact,
            title=f"{result.id}: {CHECKS[result.id].risk}",
            subject=_names(subjects[finding], is_selected),
            fix=_command(finding), effect=finding.effect, advice=finding.advice,
            more=more if hidden and finding is shown[-1] else None,
            args={"check": result.id, "subject": finding.subject})


def _select_hint(check_id: str, hidden: int) -> str:
    return f"Select the check {check_id} to see {hidden} more."


def _by_reason(reasons: Dict[str, Optional[str]]) -> List[str]:
    by_reason = defaultdict(list)
    for check_id, reason in reasons.items():
        if reason:
            by_reason[reason].append(check_id)
    return [f"{'all checks' if len(ids) == len(CHECKS) else ', '.join(ids)}: {reason}" for reason, ids in by_reason.items()]


def _summary(results: List[Result]) -> str:
    totals = _totals(results)
    findings = ", ".join(f"{totals[key]} {key}" for key in (*SEVERITIES, "muted") if totals[key])
    applicable = sum(not result.not_applicable for result in results)
    checks = f"{totals['passed']} of {count(applicable, 'check')} passed, {totals['skipped']} skipped."
    return f"{checks} Findings: {findings}." if findings else checks


def _names(subjects: List[str], is_selected: bool) -> str:
    if is_selected or len(subjects) <= MAX_SUBJECTS:
        return ", ".join(subjects)
    return f"{', '.join(subjects[:MAX_SUBJECTS])} and {len(subjects) - MAX_SUBJECTS} more"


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
