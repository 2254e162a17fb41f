"""Writes the C# types of the replies: records for the host, which writes them, and readers for the CLI and the bundled modules."""
import json
from dataclasses import replace
from typing import List

from protocol_dotnet import block, source_file, summary
from protocol_host import result_type
from protocol_records import Member, Record
from reply_records import NOTICE, host_definitions, records, with_inherited
from spelling import CSHARP, SDK, Files, Schema, is_nullable

CONTRACT = SDK.parent / "src/MgrPlatform.Contract/Replies/Generated"
NAMESPACE = "MgrPlatform.Contract.Replies"
READER = replace(CSHARP, record="{}Reader")
GETTERS = {"string": "GetText()", "boolean": "GetBoolean()", "integer": "GetInt64()", "number": "GetDouble()", "object": "GetObject()"}


def converter(schema: Schema, name: str = "value") -> str:
    """A lambda that converts a JsonElement."""
    if "oneOf" in schema:
        body = f"RecordOrText.Read({name}, {converter(schema['oneOf'][0], 'item')})"
    elif "$ref" in schema:
        body = f"new {READER.of(schema)}({name}.GetObject())"
    elif "items" in schema:
        body = f"{name}.GetList({converter(schema['items'], 'item')})"
    elif "additionalProperties" in schema:
        body = f"{name}.GetMap({converter(schema['additionalProperties'], 'item')})"
    else:
        body = f"{name}.{GETTERS[schema['type']]}"
    return f"static {name} => {body}"


def reader_property(member: Member) -> List[str]:
    key = json.dumps(member.key)
    head = f"public {READER.of(member.declared)} {member.pascal} =>"
    value = f"json.Read({key}, {converter(member.value)});"
    if not member.required:
        head += f" json.Lacks({key}) ? {json.dumps(member.schema.get('default'))} :"
    elif is_nullable(member.schema):
        head += f" json.HasNull({key}) ? null :"
    line = f"{head} {value}"
    return [*summary(member.description), *([line] if len(line) <= 136 else [head, f"    {value}"])]


def reader_type(record: Record, members: List[Member], access: str) -> List[str]:
    lines = [line for member in members for line in ["", *reader_property(member)]]
    return summary(record.description) + block(f"{access} sealed class {record.name}Reader(JsonElement json)", lines[1:])


def generate() -> Files:
    replies = records(host_definitions())
    bases = {record.base for record in replies.values()}
    files = {}
    for name, record in replies.items():
        files[CONTRACT / f"{name}Data.cs"] = source_file(["System.Text.Json"], NAMESPACE, result_type(record), NOTICE)
        if name not in bases:
            reader = reader_type(record, with_inherited(record, replies), "public")
            files[CONTRACT / f"{name}Reader.cs"] = source_file(["System.Text.Json"], NAMESPACE, reader, NOTICE)

    # A bundled module can reference only the SDK, so it compiles its own copy.
    status = reader_type(replies["ModuleStatus"], replies["ModuleStatus"].members, "internal")
    files[SDK / "dotnet/source/ModuleStatusReader.cs"] = source_file(["System.Text.Json"], "MgrPlatform.Plugins", status, NOTICE)
    return files
