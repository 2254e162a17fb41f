"""Finds out which of Ceph's Python bindings a module with a manifest uses but lacks, before its first use of them fails."""

from __future__ import annotations

import contextlib
import importlib.util
import os
import re
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator
    from typing import Any

VARIABLE = "MGRP_BINDINGS"
"""It is set for a manifest with the capability `rados`: to REQUIRED, or to "optional" in the development tools and without a cluster."""

REQUIRED = "required"
NAMES = ("rados", "rbd", "cephfs")
STAND_INS = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "standins")

_MENTION = rb"import\b.*\b(rados|rbd|cephfs)\b|from +(rados|rbd|cephfs)\b|\.rados\b|self\.cephfs\b"


def are_mentioned(source: bytes) -> bool:
    return any(name.encode() in source for name in NAMES) and re.search(_MENTION, source) is not None


def find_missing(folder: str, sources: list[bytes], has_capability: bool) -> list[str]:
    """A module can have the capability only to run Ceph's tools, so its code decides which bindings it needs."""
    absent = [name for name in NAMES if not _is_installed(name)] if sources else []
    if not absent:
        return []
    import ast
    import glob
    trees = []
    for source in sources:
        with contextlib.suppress(SyntaxError):  # The module has handled the failure of that import.
            trees.append(ast.parse(source))
    used = {name for tree in trees for name in _find_imports(tree)}
    if has_capability:
        used |= _find_clients(trees)
    # In a shared process, Python's finders do not see the plugin's own files.
    own = [glob.escape(folder), glob.escape(folder) + "/site-packages"]
    return [name for name in absent if name in used
            and not any(glob.glob(f"{place}/{name}{end}") for place in own for end in (".py", ".*so", "/__init__.py"))]


def _is_installed(name: str) -> bool:
    """It is not imported, because librados costs memory and the module may never connect."""
    if name in sys.modules:
        file = getattr(sys.modules[name], "__file__", None)
    else:
        file = getattr(importlib.util.find_spec(name), "origin", None)
    return file is not None and os.path.dirname(file) != STAND_INS


def _find_imports(node: Any) -> Iterator[str]:
    """Also those in functions, but not those whose failure is handled, or that are only for a type checker."""
    import ast
    children = list(ast.iter_child_nodes(node))
    if isinstance(node, ast.Import):
        yield from (alias.name for alias in node.names)
    elif isinstance(node, ast.ImportFrom) and node.module and not node.level:
        yield node.module
    elif (isinstance(node, ast.Try) and node.handlers) or (isinstance(node, ast.If) and "TYPE_CHECKING" in ast.dump(node.test)):
        children = [child for child in children if child not in node.body]
    elif isinstance(node, ast.With) and any("suppress" in ast.dump(item) for item in node.items):
        children = []
    for child in children:
        yield from _find_imports(child)


def _find_clients(trees: list[Any]) -> set[str]:
    """The bindings behind `self.rados` and `self.cephfs`, unless the module has given these names another meaning."""
    import ast
    read, assigned = set(), set()
    for node in (node for tree in trees for node in ast.walk(tree)):
        if isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
            assigned.add(node.attr)
        elif isinstance(node, ast.Attribute) and (node.attr == "rados" or getattr(node.value, "id", None) == "self"):
            read.add(node.attr)
        elif isinstance(node, ast.FunctionDef):
            assigned.add(node.name)
    read -= assigned
    return {"rados", "cephfs"} if "cephfs" in read else read & {"rados"}
