"""Writes the protocol's records for the host, and the names of all members that a runner may send."""
import json
import textwrap
from dataclasses import replace
from typing import Dict, List, Tuple

from protocol_dotnet import block, source_file, summary
from protocol_records import DEFINITIONS, Member, Record, records
from spelling import CSHARP, SDK, Files, Schema, is_nullable, referenced, without_null

CONTRACT = SDK.parent / "src/MgrPlatform.Contract/Generated"
FINDINGS = SDK.parent / "src/MgrPlatform.Modules/Data/Findings/Generated"
HOST = replace(CSHARP, record="{}Data")


def write(schema: Schema, value: str, depth: int = 1) -> str:
    schema = without_null(schema)
    for keyword, method in (("items", "WriteList"), ("additionalProperties", "WriteMap")):
        if element := schema.get(keyword):
            return f"json.{method}({value}, item{depth} => {write(element, f'item{depth}', depth + 1)})"
    return f"json.WriteValue({value})"


def result_type(record: Record) -> List[str]:
    """Every property is required, so that the compiler finds the producers of a new member."""
    lines = []
    statements = []
    if record.base:
        lines += [*summary("The members that come first."), f"public required {record.base}Data {record.base} {{ get; init; }}", ""]
        statements.append(f"{record.base}.WriteMembers(json);")
    by_key = {member.key: member for member in record.members}
    for member in record.members:
        lines += [*summary(member.description), f"public required {HOST.of(member.declared)} {member.pascal} {{ get; init; }}", ""]
        pair = [f'json.WritePropertyName("{member.key}");', write(member.value, member.pascal) + ";"]
        is_omitted = is_nullable(member.declared) and not is_nullable(member.schema)
        needed = by_key.get(member.schema.get("x-present-with", ""), member if is_omitted else None)
        statements += block(f"if ({needed.pascal} is not null)", pair) if needed else pair
    lines += block("public void WriteMembers(Utf8JsonWriter json)", statements)
    return summary(record.description) + block(f"public sealed record {record.name}Data : IProtocolRecord", lines)


def result_file(record: Record) -> List[str]:
    return source_file(["System.Text.Json"], "MgrPlatform.Contract", result_type(record))


def findings_member(member: Member) -> Tuple[str, str]:
    """Its type, and the call of FindingsReader that reads it. An omitted text is empty."""
    key = f'"{member.key}"'
    if member.key == "severity":
        return ("Severity", f"Level({key})") if member.required else ("Severity?", f"OptionalLevel({key})")
    if member.record == "table":
        return "Tables.ResultTable?", f"Table({key})"
    if member.record:
        return f"{member.record}[]", f"Records({key}, {member.schema['maxItems']}, {member.record}.Read)"
    if member.choices:
        return "string", f"OptionalChoice({key}, {json.dumps(member.choices)})"
    return {
        "string": ("string", f"Line({key})"),
        "array": ("string[]", f"Lines({key})"),
        "object": ("IReadOnlyDictionary<string, string>", f"Pairs({key})"),
    }[member.value["type"]]


def findings_name(record: Record) -> str:
    """A type should not have the name of its namespace."""
    return "ResultFindings" if record.name == "Findings" else record.name


def findings_file(record: Record) -> List[str]:
    name = findings_name(record)
    lines = []
    entries = []
    for member in record.members:
        type_name, call = findings_member(member)
        # A nullable property with the name of its enum would hide the enum.
        identifier = "HeadlineSeverity" if type_name == "Severity?" else member.pascal
        lines += [*summary(member.description), f"public required {type_name} {identifier} {{ get; init; }}", ""]
        entries.append(f"{identifier} = reader.{call},")
    lines += block(f"public static {name} Read(FindingsReader reader) => new {name}", entries, ".Validate(reader);")
    statements = [f'json.Write("{member.key}", {member.pascal});' for member in record.members]
    if record.name != "Findings":  # Its output has computed members.
        lines += ["", *block("public void WriteMembers(FindingsJson json)", statements)]
    return source_file([], "MgrPlatform.Modules.Data.Findings", block(f"internal sealed partial record {name}", lines))


def add_shape(schema: Schema, name: str, shapes: Dict[str, List[str]]) -> bool:
    """Adds the member names of an object and of those inside it, by path. Returns False if it may have any members."""
    schema = without_null(schema)
    if "$ref" in schema:
        return add_shape(DEFINITIONS[referenced(schema)], name, shapes)
    if "items" in schema:
        return add_shape(schema["items"], name, shapes)
    if values := schema.get("additionalProperties"):
        if values is True or not add_shape(values, f"{name}.*", shapes):
            return False
        shapes[name] = ["*"]
    elif "properties" in schema:
        parts = [schema, *(DEFINITIONS[referenced(base)] for base in schema.get("allOf", []))]
        properties = {key: value for part in parts for key, value in part["properties"].items()}
        shapes[name] = list(properties)
        for key, value in properties.items():
            add_shape(value, f"{name}.{key}", shapes)
    return name in shapes


def shapes_file() -> List[str]:
    shapes: Dict[str, List[str]] = {}
    for name, schema in DEFINITIONS.items():
        if name.split(".")[::2] in (["runner", "params"], ["host", "result"]):
            add_shape(schema, name.split(".", 1)[1], shapes)
    entries = [line for name, keys in sorted(shapes.items())
               for line in textwrap.wrap(f'["{name}"] = {json.dumps(keys)},', 132, subsequent_indent="    ")]
    table = block("private static readonly Dictionary<string, string[]> NamesByPath = new()", entries, ";")
    return source_file([], "MgrPlatform.Contract", block("public sealed partial class MessageShape", table))


def generate() -> Files:
    return {
        **{CONTRACT / f"{record.name}Data.cs": result_file(record) for record in records("result")},
        **{FINDINGS / f"{findings_name(record)}.cs": findings_file(record) for record in records("findings")},
        CONTRACT / "MessageShape.cs": shapes_file(),
    }
