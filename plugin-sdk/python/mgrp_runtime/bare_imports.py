"""Finds out whether a plugin's own file can be what `import NAME` means.

mgrp 0.6 gave such an import the plugin's file, and mgrp 0.7 could give it the library. Modules of both have no level in their manifest.
Each works if it gets the one that has the names it uses.
"""

from __future__ import annotations

import ast
import os
import symtable
from typing import Iterable

_ANY = "*"


def can_mean_own_file(stem: str, sources: Iterable[tuple[str, str]]) -> bool:
    """`stem` is the file or package without `.py`. `sources` has the path and the text of each file of the plugin."""
    name = os.path.basename(stem)
    used: set[str] = set()
    defined = {file.partition(".")[0] for file in os.listdir(stem)} if os.path.isdir(stem) else set()
    for path, text in sources:
        text = text.lstrip("\ufeff")
        try:
            uses = _find_uses(ast.parse(text), name) if name in text else set()
            if path in (stem + ".py", os.path.join(stem, "__init__.py")):
                defined |= _find_definitions(text, path)
        except (SyntaxError, ValueError):
            continue  # The import of that file reports it.
        if uses and path == stem + ".py":
            return False  # The file wraps the library.
        used |= uses
    missing = {member for member in used - defined - {_ANY} if not member.startswith("__")}
    return bool(used) and (_ANY in defined or not missing)


def _find_definitions(text: str, path: str) -> set[str]:
    symbols = symtable.symtable(text, path, "exec").get_symbols()
    names = {symbol.get_name() for symbol in symbols if symbol.is_assigned() or symbol.is_imported() or symbol.is_declared_global()}
    has_star = any(isinstance(node, ast.alias) and node.name == _ANY for node in ast.walk(ast.parse(text)))
    return {_ANY} if has_star or "__getattr__" in names else names


def _find_uses(tree: ast.AST, name: str) -> set[str]:
    """The members that a file takes from a bare import of `name`."""
    uses: set[str] = set()
    variables: set[str] = set()
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            for alias in node.names:
                top, *inner = alias.name.split(".")
                if top == name:
                    uses.update(inner[:1])
                    variables.update([] if inner and alias.asname else [alias.asname or top])
        elif isinstance(node, ast.ImportFrom) and node.level == 0:
            top, *inner = (node.module or "").split(".")
            if top == name:
                uses.update(inner[:1] or [alias.name for alias in node.names])
        elif isinstance(node, ast.Call) and _imports_dynamically(node, name):
            uses.add(_ANY)
    for node in ast.walk(tree):
        if isinstance(node, ast.Name) and node.id in variables:
            uses.add(_ANY)
        elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Load) and getattr(node.value, "id", None) in variables:
            uses.add(node.attr)
    return uses


def _imports_dynamically(call: ast.Call, name: str) -> bool:
    function = getattr(call.func, "attr", None) or getattr(call.func, "id", None)
    return function in ("import_module", "__import__") and any(getattr(first, "value", None) == name for first in call.args[:1])
