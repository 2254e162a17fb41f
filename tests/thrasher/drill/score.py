"""Compares diagnoses with the injected causes. A finding whose harm is `none` neither names a cause nor blames anything."""

import re
from typing import Any

# One run, as trial.py returns it.
Case = dict[str, Any]
MIN_NAMED = 0.9
MAX_BLAMED = 0.05


def is_false_all_clear(case: Case) -> bool:
    """A skipped analysis does not excuse it, and neither does an unexplained health check that the noise raised."""
    unexplained = {symptom["id"] for symptom in case["diagnosis"]["unexplained"]} - {"OSDMAP_FLAGS", "OSD_FLAGS", "RECENT_CRASH"}
    return bool(case["blocked"]) and not _accusations(case) and not unexplained


def missed(case: Case) -> list[str]:
    return [cause["fault"] for cause in case["causes"] if not _is_named(case, cause)]


def wrongly_blamed(case: Case) -> list[str]:
    faulty = {part for cause in case["causes"] for part in (*cause["culprits"], *cause["aliases"])}
    return [f"{finding['id']} {finding['subject']}" for finding in _accusations(case) if not _parts(case, finding) <= faulty]


def describe(case: Case) -> str:
    causes = " + ".join(f"{cause['fault']} {','.join(cause['culprits'])}" for cause in case["causes"]) or "no fault"
    findings = "; ".join(f"{finding['id']} {finding['subject']}" for finding in _accusations(case)) or "nothing"
    problems = [*(f"MISSED {fault}" for fault in missed(case)), *(f"BLAMED {finding}" for finding in wrongly_blamed(case))]
    if is_false_all_clear(case):
        problems.append("FALSE ALL-CLEAR")
    if "error" in case["diagnosis"]:
        problems.append(f"ERROR {case['diagnosis']['error']}")
    return f"{causes} (with {', '.join(case['noise'])}; {len(case['blocked'])} blocked): {findings}: {', '.join(problems) or 'correct'}"


def report(cases: list[Case], planned: int) -> int:
    """Prints the totals, and returns the exit code."""
    incidents = [case for case in cases if case["causes"]]
    fault_free = [case for case in cases if not case["causes"]]
    all_clears = sum(map(is_false_all_clear, cases))
    named = sum(not missed(case) for case in incidents)
    blamed = sum(bool(wrongly_blamed(case)) for case in incidents)
    alarms = sum(bool(wrongly_blamed(case)) for case in fault_free)
    errors = sum("error" in case["diagnosis"] for case in cases)
    rows = [
        ("Runs staged", len(cases), planned, len(cases) >= planned),
        ("Runs without a diagnosis", errors, len(cases), not errors),
        ("Incidents with two faults", sum(len(case["causes"]) > 1 for case in incidents), len(incidents), True),
        ("All-clear while a client was blocked", all_clears, sum(bool(case["blocked"]) for case in cases), not all_clears),
        ("Incidents with every cause named", named, len(incidents), named >= MIN_NAMED * len(incidents)),
        ("Incidents with a healthy part blamed", blamed, len(incidents), blamed <= MAX_BLAMED * len(incidents)),
        ("Fault-free runs with anything blamed", alarms, len(fault_free), not alarms),
    ]
    for title, count, total, holds in rows:
        print(f"{title:38}{count:3} of {total}{'' if holds else '  FAILED'}")
    return 0 if all(holds for *_, holds in rows) else 1


def _is_named(case: Case, cause: dict[str, Any]) -> bool:
    parts = {part for finding in _accusations(case) if finding["id"] in cause["ids"] for part in _parts(case, finding)}
    changes = [line for finding in case["diagnosis"]["findings"] if finding["id"] == "RECENT_CHANGE"
               for line in (finding["reason"], *finding["evidence"])]
    has_culprits = parts >= set(cause["culprits"]) or bool(parts & set(cause["aliases"]))
    return has_culprits and bool(re.search(cause["change"], "\n".join(changes)))


def _accusations(case: Case) -> list[dict[str, Any]]:
    return [finding for finding in case["diagnosis"]["findings"] if finding["harm"] != "none"]


def _parts(case: Case, finding: dict[str, Any]) -> set[str]:
    """A host stands for all its OSDs, and an address for its monitor."""
    return {part for name in finding["subject"].split(",") for part in case["names"].get(name, [name])}
