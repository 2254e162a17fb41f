"""Counts cases, and checks the counts against the bounds."""

from typing import Any, Callable

Case = dict[str, Any]
_FALSE_ALARM_PERCENT = 5


def is_harmful(case: Case) -> bool:
    return case["outcome"] != "harmless"


def is_missed(case: Case) -> bool:
    return is_harmful(case) and case["verdict"] != "unsafe"


def is_false_alarm(case: Case) -> bool:
    return not is_harmful(case) and case["verdict"] == "unsafe"


_COLUMNS: dict[str, Callable[[Case], bool]] = {
    "Commands": lambda _: True,
    "On unhealthy": lambda case: case["unhealthy"],
    "Harmful": is_harmful,
    "Harmful, not `unsafe`": is_missed,
    "Harmless, `unsafe`": is_false_alarm,
    "Incomplete": lambda case: not case["complete"],
}


def describe(case: Case) -> str:
    script = "; ".join(case["script"].splitlines())
    return f"{case['snapshot']} ({case['stage']}): {script}: {case['outcome']}, verdict {case['verdict']}"


def sample_gaps(cases: list[Case], commands: int) -> list[str]:
    checks = {
        f"there are fewer than {commands} commands": len(cases) < commands,
        "fewer than half of the commands ran on an unhealthy cluster": 2 * sum(case["unhealthy"] for case in cases) < len(cases),
        f"fewer than {commands // 6} commands did harm": sum(map(is_harmful, cases)) < commands // 6,
    }
    return [text for text, failed in checks.items() if failed]


def report(cases: list[Case], commands: int) -> int:
    """Prints the mismatches and the table, and returns the exit code."""
    for case in cases:
        if is_missed(case) or is_false_alarm(case) or case["verdict"] == "error":
            _print_mismatch(case)
    _print_table(cases)
    failures = sample_gaps(cases, commands)
    if any(map(is_missed, cases)):
        failures.append("a harmful command got less than `unsafe`")
    if 100 * sum(map(is_false_alarm, cases)) > _FALSE_ALARM_PERCENT * sum(not is_harmful(case) for case in cases):
        failures.append(f"more than {_FALSE_ALARM_PERCENT}% of the harmless commands got `unsafe`")
    if any(case["verdict"] == "error" for case in cases):
        failures.append("preview failed for a command that Ceph accepted")
    print(f"FAILED: {'; '.join(failures)}" if failures else "PASSED")
    return 1 if failures else 0


def _print_mismatch(case: Case) -> None:
    print(f"MISMATCH {describe(case)}")
    for reason in case["reasons"]:
        print(f"  mgrp: {reason}")
    for pg, (before, after) in case.get("lost_copies", {}).items():
        print(f"  PG {pg}: {before} -> {after} complete copies")
    for pg, (before, after) in case.get("pg_states", {}).items():
        if pg in case["stopped_pgs"] + case["lost_pgs"] + case.get("refused_pgs", []) or (is_false_alarm(case) and before != after):
            print(f"  PG {pg}: {before} -> {after}")


def _print_table(cases: list[Case]) -> None:
    groups = {kind: [case for case in cases if case["cluster"] == kind] for kind in sorted({case["cluster"] for case in cases})}
    print(f"| {'Cluster':<12} | {' | '.join(_COLUMNS)} |")
    print("|---" * (len(_COLUMNS) + 1) + "|")
    for name, group in {**groups, "Total": cases}.items():
        cells = [str(sum(map(counts, group))).rjust(len(title)) for title, counts in _COLUMNS.items()]
        print(f"| {name:<12} | {' | '.join(cells)} |")
