"""Writes the protocol's records for the JavaScript SDK: their types, and the functions that read results."""
import json
import re
from dataclasses import replace
from typing import List

from protocol_records import NOTICE, Member, Record, indent, records
from spelling import SDK, TYPESCRIPT, Files, is_nullable

READ_ONLY = replace(TYPESCRIPT, array="readonly ({})[]", dictionary="Readonly<Record<string, {}>>")


def camel(member: Member) -> str:
    return member.key[0] + member.pascal[1:]


def type_of(record: Record, member: Member) -> str:
    schema = {"result": member.declared, "argument": member.schema, "findings": member.value}[record.kind]
    choices = " | ".join(map(repr, member.choices))
    type_name = READ_ONLY.of(schema).replace("string", choices or "string")
    return member.schema.get("x-typescript", re.sub(r"\((\w+)\)", r"\1", type_name))


def interface(record: Record) -> List[str]:
    name, members = record.name, record.members
    lines = []
    if name == "Findings":  # It is a class, whose constructor takes the items and these options.
        name, members = "FindingsOptions", [member for member in members if member.key != "items"]
        lines = ["/** Replaces the manager's output in the structured formats. */", "stdout?: string;"]
    for member in members:
        key = f"readonly {camel(member)}" if record.kind == "result" else camel(member) + ("" if member.required else "?")
        lines += [f"/** {member.description} */", f"{key}: {type_of(record, member)};"]
    return ["", f"/** {record.description} */", f"export interface {name} {{", *indent(lines, 2), "}"]


def read(member: Member) -> str:
    value = f"data.{member.key}"
    default = json.dumps(member.schema.get("default"))
    if not member.record:
        return value if member.required else f"{value} ?? {default}"
    converted = f"{value}.map(read{member.record})" if member.is_list else f"read{member.record}({value})"
    return converted if member.required and not is_nullable(member.schema) else f"{value} ? {converted} : {default}"


def reader(record: Record) -> List[str]:
    return [
        "",
        f"/** @type {{(data: any) => import('../types/records.js').{record.name}}} */",
        f"const read{record.name} = (data) => ({{",
        *(f"  {camel(member)}: {read(member)}," for member in record.members),
        "});",
    ]


def generate() -> Files:
    types = [f"// {NOTICE}", "import type { FindingSeverity } from './findings.js';", "import type { Table } from './tables.js';"]
    types += [line for record in records("result", "argument", "findings") for line in interface(record)]
    code = [f"// {NOTICE}", "'use strict';", *(line for record in records("result") for line in reader(record))]
    code += ["", "module.exports = {", *(f"  read{record.name}," for record in records("result")), "};"]
    return {SDK / "javascript/types/records.d.ts": types, SDK / "javascript/lib/records.js": code}
