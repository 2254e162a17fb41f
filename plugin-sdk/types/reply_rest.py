"""Writes the replies as `rest` returns them: its OpenAPI components, and the console's types."""
import json
import re
from typing import List

from protocol_records import Record, indent
from reply_records import NOTICE, records, rest_definitions
from spelling import SDK, TYPESCRIPT, Files

REST = SDK.parent / "plugins/rest"


def components() -> List[str]:
    schemas = rest_definitions()
    for definition in schemas.values():
        for schema in definition["properties"].values():
            schema.pop("x-present-with", None)
    text = json.dumps({"description": NOTICE, "components": {"schemas": schemas}}, indent=2).replace("#/$defs/", "#/components/schemas/")
    # Generated clients name a class after its component, and this one is released as "Module".
    return re.sub(r'(?<=["/])ModuleStatus"', 'Module"', text).splitlines()


def interface(record: Record) -> List[str]:
    lines = []
    for member in record.members:
        lines += [f"/** {member.description} */", f"{member.key}{'' if member.required else '?'}: {TYPESCRIPT.of(member.schema)};"]
    base = f" extends {record.base}" if record.base else ""
    return ["", f"/** {record.description} */", f"export interface {record.name}{base} {{", *indent(lines, 2), "}"]


def generate() -> Files:
    types = [f"// {NOTICE}", *(line for record in records(rest_definitions()).values() for line in interface(record))]
    return {REST / "OpenApi/Generated/replies.json": components(), REST / "frontend/src/replies.ts": types}
