"""Writes the protocol's records for the Python SDK."""
import json
import re
import textwrap
from dataclasses import replace
from typing import List

from protocol_records import NOTICE, Member, Record, indent, records
from spelling import PYTHON, SDK, Files, is_nullable

READ_ONLY = replace(PYTHON, array="Sequence[{}]", dictionary="Mapping[str, {}]")
PARAMETER = replace(READ_ONLY, array="list[{}]", nullable="{} | None")

RECORDS_HEAD = '''"""The arguments and results of the placement model's calls."""
from __future__ import annotations

import base64
from typing import Any, Callable, Dict, Iterable, List, Mapping, NamedTuple, Optional, Sequence


def _without_unset(members: Dict[str, Any]) -> Dict[str, Any]:
    """A request has only the members that the caller has set."""
    return {name: value for name, value in members.items() if value is not False and value not in (None, {})}'''

FINDINGS_HEAD = '''"""A command's result as findings. The host validates and renders them."""
from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable, Literal, Mapping

    from .tables import Table'''


def docstring(*paragraphs: str) -> List[str]:
    text = re.sub(r"\bnull\b", "None", '"""' + "\n".join(paragraphs) + '"""')
    return [line for paragraph in text.split("\n") for line in textwrap.wrap(paragraph, 132) or [""]]


def read(member: Member) -> str:
    value = f'data["{member.key}"]' if member.required else f'data.get("{member.key}", {member.schema.get("default")!r})'
    if not member.record:
        return value
    converted = f"[{member.record}(item) for item in {value}]" if member.is_list else f"{member.record}({value})"
    return f"(\n    None if {value} is None else {converted})" if is_nullable(member.declared) else converted


def result_class(record: Record) -> List[str]:
    body = []
    for member in record.members:
        body += f"self.{member.key}: {PYTHON.of(member.declared)} = {read(member)}".split("\n") + docstring(member.description)
    constructor = ["def __init__(self, data: Mapping[str, Any]) -> None:", *indent(body)]
    return [f"class {record.name}:", *indent([*docstring(record.description), "", *constructor])]


def argument_class(record: Record) -> List[str]:
    body = [*docstring(record.description), ""]
    for member in record.members:
        # All instances share a default, so its type is read-only.
        optional = f"{READ_ONLY.of(member.declared)} = {member.schema.get('default')!r}"
        body += [f"{member.key}: {PYTHON.of(member.declared) if member.required else optional}", *docstring(member.description)]
    return [f"class {record.name}(NamedTuple):", *indent(body)]


def parameter(member: Member) -> str:
    type_name = PARAMETER.of(member.value)
    default = member.schema.get("default")
    if member.choices and "x-typescript" not in member.schema:
        type_name = f"Literal{json.dumps(member.choices)}"
    if member.required:
        return f"{member.key}: {type_name}"
    if member.record and member.is_list:
        return f"{member.key}: Iterable[{member.record}] = ()"
    if default in (None, [], {}):
        return f"{member.key}: {type_name} | None = None"
    return f"{member.key}: {type_name} = {'b' * (type_name == 'bytes')}{default!r}"


def signature(name: str, record: Record, result: str, *extra: str) -> List[str]:
    """The required members are positional, or else the first one is."""
    parameters = [*map(parameter, record.members), *extra]
    parameters.insert(max(1, sum(member.required for member in record.members)), "*")
    return [f"def {name}(", *indent(",\n".join(["self", *parameters]).split("\n")), f") -> {result}:"]


def entries(members: List[Member], method: str) -> List[str]:
    lines = []
    for member in members:
        value = member.key
        if member.record:
            value = f"[item.{method}() for item in {value}]" if member.is_list else f"{value}.{method}() if {value} else None"
        elif member.value.get("format") == "base64":
            value = f"base64.b64encode({value}).decode()"
        elif member.value["type"] == "object":
            value = f"dict({value}) if {value} else None"
        lines.append(f'    "{member.key}": {value},')
    return lines


def described(record: Record) -> List[str]:
    return [f"- `{member.key}`: {member.description}" for member in record.members]


def preview_class(request: Record) -> List[str]:
    """Python takes the members of the request as keyword arguments."""
    body = [
        *docstring("The typed form of `assess`.", "", *described(request)),
        "change = {", *entries(request.in_group("change"), "_asdict"), "}",
        "request = {", '    "change": _without_unset(change),', *entries(request.in_group(""), "_asdict"), "}",
        'return PreviewResult(self._call("get_assessment", request))',
    ]
    method = signature("preview", request, "PreviewResult") + indent(body)
    return ["class _PreviewCall:", *indent(["_call: Callable[[str, Any], Any]", "", *method])]


def findings_class(record: Record) -> List[str]:
    text = [record.description, "", *described(record)]
    body = ["self._members = {", *entries(record.members, "to_wire"), "}"]
    extra = []
    if record.name == "Findings":
        extra.append('stdout: str = ""')
        text.append("- `stdout`: Replaces the manager's output in the structured formats.")
        body.append("self.stdout = stdout")
    return [f"class {record.name}:", *indent([
        *docstring(*text), "",
        *signature("__init__", record, "None", *extra), *indent(body), "",
        "def to_wire(self) -> dict[str, Any]:",
        "    return {name: value for name, value in self._members.items() if value is not None}",
    ])]


def module(head: str, classes: List[List[str]]) -> List[str]:
    return [f"# {NOTICE}", head, *(line for lines in classes for line in ["", "", *lines])]


def generate() -> Files:
    classes = [result_class(record) for record in records("result")]
    classes += [preview_class(record) if record.name == "PreviewRequest" else argument_class(record) for record in records("argument")]
    return {
        SDK / "python/mgrp_runtime/records.py": module(RECORDS_HEAD, classes),
        SDK / "python/mgrp_runtime/findings.py": module(FINDINGS_HEAD, [findings_class(record) for record in records("findings")]),
    }
