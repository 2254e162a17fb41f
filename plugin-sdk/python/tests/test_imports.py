"""The SDK's files import each other in one direction only."""

import ast
import graphlib
import unittest
from pathlib import Path
from typing import Dict, Set

SDK = Path(__file__).resolve().parent.parent
RUNTIME = "mgrp_runtime"


def imported_names(source: str) -> Set[str]:
    """Every name that could be a module, including imports inside functions and imports for type checkers."""
    names: Set[str] = set()
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            names.update(alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            parts = [RUNTIME if node.level else None, node.module]
            base = ".".join(part for part in parts if part)
            names.add(base)
            names.update(base + "." + alias.name for alias in node.names)
    return names


def import_graph() -> Dict[str, Set[str]]:
    files = {path.stem: path for path in [*SDK.glob("*.py"), *SDK.glob("standins/*.py")]}
    files.update({RUNTIME + "." + path.stem: path for path in SDK.glob(RUNTIME + "/*.py")})
    return {name: imported_names(path.read_text(encoding="utf-8")) & files.keys() for name, path in files.items()}


class ImportTests(unittest.TestCase):
    def test_no_file_imports_itself_through_others(self) -> None:
        graph = import_graph()

        self.assertIn("mgrp_runtime.scope", graph["mgrp_runtime.host"])
        try:
            graphlib.TopologicalSorter(graph).prepare()
        except graphlib.CycleError as error:
            self.fail("import cycle: " + " imports ".join(reversed(error.args[1])))
