"""Evaluates `int | None` in an annotation's text on Python 3.9, so that a route gets the same parameters as on later versions."""

from __future__ import annotations

import ast
import typing
from typing import Any

_UNION = "__mgrp_union__"


class _Unions(ast.NodeTransformer):
    def visit_BinOp(self, node: ast.BinOp) -> ast.AST:
        self.generic_visit(node)
        if not isinstance(node.op, ast.BitOr):
            return node
        return ast.Subscript(ast.Name(_UNION, ast.Load()), ast.Tuple([node.left, node.right], ast.Load()), ast.Load())

    def visit_Call(self, node: ast.Call) -> ast.AST:
        return node  # The arguments of a Field are values.


def evaluate(annotation: Any, namespace: dict[str, Any], local: dict[str, Any]) -> Any:
    """Returns an annotation without `|` unchanged."""
    text = getattr(annotation, "__forward_arg__", annotation)
    if not isinstance(text, str) or "|" not in text:
        return annotation
    tree = ast.fix_missing_locations(_Unions().visit(ast.parse(text, mode="eval")))
    value = eval(compile(tree, "<annotation>", "eval"), namespace, {**local, _UNION: typing.Union})
    return evaluate(value, namespace, local) if isinstance(value, str) else value  # A quoted annotation that was also postponed.
