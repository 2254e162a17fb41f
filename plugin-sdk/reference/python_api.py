"""Reads the Python SDK. Signatures are copied from the source, so they do not depend on the Python version."""

import ast
import re
from functools import cache
from itertools import zip_longest
from typing import Iterator, Optional, Union

from api_model import SDK, Api, Declaration, one_line

MODULES = ("mgr_module", "mgrp", "object_format", "mgr_util", "mgrp_cluster")
# The imports that belong to the API of a module without __all__.
REEXPORTS = {
    "mgr_module": """API CLICheckNonemptyFileInput CLICommand CLICommandBase CLIReadCommand CLIRequiresDB CLIWriteCommand CRUSHMap
        CephReleases Command CommandResult HandleCommandResult HostError MgrDBNotReady MonCommandFailed NoClusterAccess NotifyType
        OSDMap OSDMapIncremental Option OptionLevel PG_STATES""".split(),
}
# Members that only the SDK uses, although their names are public.
INTERNAL = re.compile(r"""
    \w+\.(to_wire|from_wire|declaration)
    | Column\.cell
    | CLICommandBase\.(KNOWN_ARGS|func|args|arg_spec)
    | (ClusterStream|Placement\w+|Rule\w+|Preview\w+|FixReview|ShardMove|WhatIfResult|Request|Transaction)\.__init__
""", re.X)
DOCUMENT_TYPES = "mgrp_runtime.document_types"
# These types have no public module, so their section has a title instead of a module's name.
NESTED_TYPES = "Types nested in documents"
MAX_VALUE_LENGTH = 100


class Source:
    def __init__(self, module: str) -> None:
        self.module = module
        text = (SDK / "python" / (module.replace(".", "/") + ".py")).read_text(encoding="utf-8")
        self.lines = text.splitlines()
        self.body = ast.parse(text).body
        self.classes = {node.name: node for node in self.body if isinstance(node, ast.ClassDef)}
        self.imports = {alias.name: "mgrp_runtime." * node.level + str(node.module)
                        for node in self.body if isinstance(node, ast.ImportFrom) for alias in node.names}

    def exports(self) -> list[str]:
        for node in self.body:
            if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "__all__":
                return list(ast.literal_eval(node.value))
        return [found.name for found in self.declarations(self.body)] + REEXPORTS.get(self.module, [])

    def find(self, name: str) -> Declaration:
        if self.imports.get(name) == DOCUMENT_TYPES:
            return document_type(name)
        if name in self.imports:
            return load(self.imports[name]).find(name)
        return {found.name: found for found in self.declarations(self.body)}[name]

    def declarations(self, body: list[ast.stmt]) -> Iterator[Declaration]:
        for node, following in zip_longest(body, body[1:]):
            if isinstance(node, ast.ClassDef):
                found = Declaration(node.name, self.class_header(node), ast.get_docstring(node) or "", self.members(node))
            elif isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)) and "overload" not in map(ast.unparse, node.decorator_list):
                found = self.function(node)
            elif isinstance(node, (ast.Assign, ast.AnnAssign)):
                found = self.variable(node, following)
            else:
                continue
            if isinstance(node, ast.FunctionDef) and node.name == "__init__":
                yield found
                yield from self.attributes(node)
            elif not found.name.startswith("_"):
                yield found

    def is_mixin(self, base: str) -> bool:
        """A module's author does not see these base classes, so their members are listed with the derived class."""
        return base.startswith("_") or base == "Helpers"

    def class_header(self, node: ast.ClassDef) -> str:
        bases = [base for base in map(ast.unparse, node.bases) if not self.is_mixin(base) and not base.startswith(("ceph_", "BasePy"))]
        return f"class {node.name}({', '.join(bases)})" if bases else f"class {node.name}"

    def members(self, node: ast.ClassDef) -> list[Declaration]:
        members = {found.name: found for found in self.declarations(node.body)}
        for base in filter(self.is_mixin, map(ast.unparse, node.bases)):
            source = load(self.imports.get(base, self.module))
            for found in source.members(source.classes[base]):
                members.setdefault(found.name, found)
        public = [found for found in members.values() if not INTERNAL.fullmatch(f"{node.name}.{found.name}")]
        return sorted(public, key=lambda found: found.name != "__init__")

    def function(self, node: Union[ast.FunctionDef, ast.AsyncFunctionDef]) -> Declaration:
        lines = self.lines[node.lineno - 1:node.body[0].lineno - 1]
        header = one_line(" ".join(line.partition("  #")[0] for line in lines))
        signature = re.sub(r"^(async )?def |(?<=\()(self|cls)\b(: [^,)]+)?(, /)?(, )?|( -> None)?:$", "", header)
        decorators = " ".join(map(ast.unparse, node.decorator_list))
        if "property" in decorators:
            signature = signature.replace("() ->", ":")
        elif decorators in ("staticmethod", "classmethod"):
            signature = f"@{decorators} {signature}"
        return Declaration(node.name, signature, ast.get_docstring(node) or "")

    def variable(self, node: Union[ast.Assign, ast.AnnAssign], following: Optional[ast.stmt]) -> Declaration:
        code = self.lines[node.lineno - 1].strip().partition("  #")[0]
        if code.startswith("self.") or node.end_lineno != node.lineno or len(code) > MAX_VALUE_LENGTH:
            code = code.removeprefix("self.").partition(" = ")[0]
        doc = ast.get_docstring(ast.Module([following], [])) if following else None
        return Declaration(re.split(r"[:=]", code)[0].strip(), code, doc or "")

    def attributes(self, constructor: ast.FunctionDef) -> Iterator[Declaration]:
        """An attribute that only stores the parameter of the same name gets that parameter's type."""
        parameters = {arg.arg: arg.annotation for arg in constructor.args.args + constructor.args.kwonlyargs}
        body = [node for node in constructor.body if self.lines[node.lineno - 1].lstrip().startswith(("self.", '"'))]
        statements = {ast.unparse(node) for node in body}
        for found in self.declarations(body):
            annotation = parameters.get(found.name)
            if annotation and f"self.{found.name} = {found.name}" in statements:
                found.signature = f"{found.name}: {ast.unparse(annotation)}"
            yield found


@cache
def load(module: str) -> Source:
    return Source(module)


def document_fields(name: str) -> Iterator[Declaration]:
    """The keys of a TypedDict. Its private bases hold the required keys, and those that are keywords of Python."""
    source = load(DOCUMENT_TYPES)
    if name not in source.classes:
        call = next(node.value for node in source.body if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == name)
        assert isinstance(call, ast.Call) and isinstance(call.args[1], ast.Dict), f"{name} is not a TypedDict"
        for literal, annotation in zip(call.args[1].keys, call.args[1].values):
            assert isinstance(literal, ast.Constant)
            yield Declaration(literal.value, f"{literal.value}: {ast.unparse(annotation)}", "")
        return
    node = source.classes[name]
    for base in filter(source.is_mixin, map(ast.unparse, node.bases)):
        yield from document_fields(base)
    are_optional = "total=False" in map(ast.unparse, node.keywords)
    for found in source.declarations(node.body):
        if are_optional:
            found.signature = f"{found.name}: NotRequired[{found.signature.partition(': ')[2]}]"
        yield found


def document_type(name: str) -> Declaration:
    doc = ast.get_docstring(load(DOCUMENT_TYPES).classes[name]) or ""
    return Declaration(name, f"class {name}(TypedDict)", doc, list(document_fields(name)))


def read() -> Api:
    api = {module: [load(module).find(name) for name in load(module).exports()] for module in MODULES}
    exported = load("mgrp").exports()
    api[NESTED_TYPES] = [document_type(name) for name in load(DOCUMENT_TYPES).classes if not name.startswith("_") and name not in exported]
    return api
