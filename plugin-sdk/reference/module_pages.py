"""Writes the lists of IDs in docs/reference for checkup, diagnose and preview.

The IDs come from the source, and their descriptions from descriptions/*.tsv. An ID that only one of them has is an error.
"""

import re
from itertools import groupby
from pathlib import Path

from api_model import SDK
from sdk_pages import REFERENCE, wrap

DESCRIPTIONS = Path(__file__).resolve().parent / "descriptions"

CHECKUP = """[`checkup`](../../plugins/checkup/README.md) runs these checks. `mgrp checkup ID` shows all findings of one.
A *machine* is a group of OSDs that report the same `hostname`, wherever they are in the CRUSH tree."""
DIAGNOSE = """[`diagnose`](../../plugins/diagnose/README.md) reports these findings. Each heading is an analysis, which you can run
alone, as in `mgrp diagnose pgs`. [Analyses of diagnose](diagnose-analyses.md) has their methods and limits."""
PREVIEW = """Each reason for a [verdict of `preview`](../../plugins/preview/README.md#verdicts) has one of these codes.
`-f json` prints it as `code` in the list `reasons`, with each reason's `remedy`. The text output omits the remedy of
a warning if an earlier reason already advises a recovery."""


def source(folder: str, pattern: str) -> str:
    return "\n".join(path.read_text(encoding="utf-8") for path in sorted((SDK.parent / folder).rglob(pattern)))


def described(module: str, column: str, ids: set[str]) -> list[dict[str, str]]:
    path = DESCRIPTIONS / f"{module}.tsv"
    headers, *lines = [line.split("\t") for line in path.read_text(encoding="utf-8").splitlines()]
    rows = [dict(zip(headers, cells)) for cells in lines]
    listed = {row[column] for row in rows}
    if listed != ids:
        raise ValueError(f"{path} does not match the source: add {sorted(ids - listed)}, and remove {sorted(listed - ids)}")
    return rows


def table(headers: list[str], rows: list[dict[str, str]]) -> str:
    body = [[f"`{row[headers[0]]}`", *(row[header] for header in headers[1:])] for row in rows]
    return "\n".join(f"| {' | '.join(cells)} |" for cells in [headers, ["---"] * len(headers), *body])


def page(module: str, title: str, introduction: str, blocks: list[str]) -> str:
    origin = f"the source and plugin-sdk/reference/descriptions/{module}.tsv"
    notice = f"<!-- Generated from {origin} by docs/reference/generate.sh. Do not edit. -->"
    return "\n\n".join([notice, f"# {title}", wrap(introduction), *blocks]) + "\n"


def checkup() -> str:
    code = source("plugins/checkup/checks", "*.py").replace(" (list of {LIST_DATE})", "")
    risks = dict(re.findall(r'@check\(\s*"(\w+)",\s*f?"([^"]+)"', code))
    rows = [{**row, "Risk": risks[row["ID"]]} for row in described("checkup", "ID", set(risks))]
    return page("checkup", "Checks of checkup", CHECKUP, [table(["ID", "Finds", "Risk"], rows)])


def diagnose() -> str:
    # An ID is the first argument of a call that creates a finding, the first item of a chosen tuple, or a member named *Id or Code.
    pattern = r"(?:Finding\(|\bReport\(|=>\s*(?:new)?\(|\n +[?:] \(|\b(?:\w*Id|Code) =>? )([^,;]*)"
    expressions = re.findall(pattern, source("plugins/diagnose", "*.cs"))
    ids = set(re.findall(r'"([A-Z]+_[A-Z_]+)"', " ".join(expressions)))
    blocks: list[str] = []
    for analysis, rows in groupby(described("diagnose", "ID", ids), key=lambda row: row["Analysis"]):
        blocks += [f"## `{analysis}`", table(["ID", "Subject", "Cause"], list(rows))]
    return page("diagnose", "Findings of diagnose", DIAGNOSE, blocks)


def preview() -> str:
    codes = set(re.findall(r'(?:\bUnsafe\(|\bWarning\(|Code =)\s*"([a-z_]+)"', source("src/MgrPlatform.Placement", "*.cs")))
    rows = described("preview", "Code", codes)
    return page("preview", "Reason codes of preview", PREVIEW, [table(["Code", "Verdict", "Meaning"], rows)])


def pages() -> dict[str, str]:
    return {"checkup-checks.md": checkup(), "diagnose-findings.md": diagnose(), "preview-reasons.md": preview()}


if __name__ == "__main__":
    for name, text in pages().items():
        (REFERENCE / name).write_text(text, encoding="utf-8")
