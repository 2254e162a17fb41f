"""Runs mgrp."""

import json
import subprocess
from pathlib import Path
from typing import Any

from .. import release
from ..waiting import Failure


def assess(mgrp: Path, source: list[str], script: str) -> dict[str, Any]:
    """Returns the fields of a case that come from mgrp. Without an assessment, the verdict is `error`."""
    run = _run(mgrp, ["run", *source, "preview", "-i", "-", "-f", "json"], script)
    try:
        assessment = json.loads(run.stdout)
    except json.JSONDecodeError:
        return {"verdict": "error", "complete": False, "reasons": run.stderr.splitlines()[-1:]}
    reasons = [f"{reason['code']}: {reason['text']}" for reason in assessment["reasons"]]
    return {"verdict": assessment["verdict"], "complete": assessment["complete"], "reasons": reasons}


def save_snapshot(mgrp: Path, source: list[str], file: Path) -> None:
    run = _run(mgrp, ["snapshot", *source, "-o", str(file)])
    if run.returncode:
        raise Failure(f"mgrp snapshot exited with {run.returncode}: {run.stderr}")


def _run(mgrp: Path, arguments: list[str], text: str = "") -> "subprocess.CompletedProcess[str]":
    return subprocess.run(release.on_host(str(mgrp), *arguments), input=text, capture_output=True, text=True, timeout=180)
