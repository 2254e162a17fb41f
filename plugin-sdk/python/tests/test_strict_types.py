"""The Python files that the manual shows, and those that `mgrp module new` generates, pass `mypy --strict`."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Iterator

SDK = Path(__file__).resolve().parents[1]
ROOT = SDK.parents[1]
TEMPLATES = ROOT / "src" / "MgrPlatform.Cli" / "Scaffold" / "Templates" / "python"
SAVED_FILE = re.compile(r"\bas\s`[^`]+\.py`:\n\n```python\n(.*?)```", re.S)
ASYNC_HOOKS = """
from mgr_module import MgrModule
class Module(MgrModule):
    async def serve(self) -> None: ...
    async def shutdown(self, reason: str = "exit") -> None: ...
    async def config_notify(self) -> None: ...
"""


def sources() -> Iterator[tuple[str, str]]:
    """Yields the origin and the code of each file."""
    for page in [*sorted(ROOT.glob("docs/start/*.md")), *sorted(ROOT.glob("docs/module-authors/*.md"))]:
        for code in SAVED_FILE.findall(page.read_text(encoding="utf-8")):
            yield page.stem, code
    yield "async_hooks", ASYNC_HOOKS
    for template in sorted(TEMPLATES.glob("*.py.sbn")):
        yield "template", template.read_text(encoding="utf-8").replace("{{name}}", "hello")


@unittest.skipUnless(shutil.which("mypy") or os.environ.get("CI") == "true", "mypy is not installed")
class StrictTypes(unittest.TestCase):

    def test_the_examples_pass(self) -> None:
        files = {f"{origin}_{number}.py": code for number, (origin, code) in enumerate(sources())}
        self.assertGreaterEqual(len(files), 9)
        with tempfile.TemporaryDirectory() as folder:
            for name, code in files.items():
                Path(folder, name).write_text(code, encoding="utf-8")
            # As in a generated pyproject.toml, the SDK supplies types and is not checked itself.
            command = ["mypy", "--strict", "--follow-imports=silent", *files]
            result = subprocess.run(command, cwd=folder, env={**os.environ, "MYPYPATH": str(SDK)}, capture_output=True, text=True)
        self.assertEqual(0, result.returncode, result.stdout + result.stderr)
