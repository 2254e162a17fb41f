"""Writes the protocol's records for the .NET SDK."""
import json
import re
import textwrap
from typing import Iterable, List

from protocol_records import DEFINITIONS, NOTICE, Member, Record, indent, records
from spelling import (CSHARP, DOTNET, Files, Schema, csharp_summary, is_nullable, public_api_spelling, referenced, unshipped,
                      without_null)

GETTERS = {"string": "GetString()!", "bool": "GetBoolean()", "int": "GetInt32()", "long": "GetInt64()", "double": "GetDouble()"}


def dotnet_names(type_name: str) -> str:
    return re.sub(r"\w+", lambda word: DEFINITIONS.get(word[0], {}).get("x-dotnet", word[0]), type_name)


def summary(text: str) -> List[str]:
    return textwrap.wrap(csharp_summary(text), 136, subsequent_indent="/// ")


def block(header: str, body: Iterable[str], end: str = "") -> List[str]:
    return [header, "{", *indent(body), "}" + end]


def source_file(usings: List[str], namespace: str, body: List[str], notice: str = NOTICE) -> List[str]:
    return [f"// {notice}", *(f"using {name};" for name in usings), "", f"namespace {namespace};", "", *body]


def read(schema: Schema, source: str, depth: int = 1) -> str:
    item = f"item{depth}"
    if is_nullable(schema):
        return f"{source}.IsNull() ? null : {read(without_null(schema), source, depth)}"
    if "$ref" in schema:
        return f"new {referenced(schema)}({source})"
    for keyword, method in (("items", "GetList"), ("additionalProperties", "GetMap")):
        if element := schema.get(keyword):
            return f"{source}.{method}<{CSHARP.of(element)}>(static {item} => {read(element, item, depth + 1)})"
    return f"{source}.{GETTERS[CSHARP.of(schema)]}"


def assignment(member: Member) -> List[str]:
    value = read(member.value, "value")
    if member.required and not is_nullable(member.schema):
        return [f'value = json.GetProperty("{member.key}");', f"{member.pascal} = {value};"]
    getter = "GetProperty" if member.required else "GetOptional"
    default = json.dumps(member.schema.get("default"))
    return [f'value = json.{getter}("{member.key}");', f"{member.pascal} = value.IsNull() ? {default} : {value};"]


def result_body(record: Record) -> List[str]:
    statements = ["JsonElement value;", *(line for member in record.members for line in assignment(member))]
    lines = block(f"internal {record.name}(JsonElement json)", statements)
    if "x-keeps-json" in DEFINITIONS[record.name]:
        lines = [
            *summary("Reads the untyped form, such as the output of `-f json`."),
            *block(f"public {record.name}(JsonElement json)", ["Json = json;", *statements]),
            "", *summary("The untyped form."), "public JsonElement Json { get; }",
        ]
    for member in record.members:
        lines += ["", *summary(member.description), f"public {CSHARP.of(member.declared)} {member.pascal} {{ get; }}"]
    return lines


def initializer(member: Member) -> str:
    default = member.schema.get("default")
    if default == {}:
        return f" = new {CSHARP.of(member.value).removeprefix('IReadOnly')}();"
    return "" if default in (None, 0) or member.value.get("format") == "base64" else f" = {json.dumps(default)};"


def entry(member: Member) -> str:
    value = member.pascal
    if member.record:
        value = f"new JsonArray([.. {value}.Select(static item => item.ToJson())])" if member.is_list else f"{value}?.ToJson()"
    elif member.value.get("format") == "base64":
        value = f"Convert.ToBase64String({value}.Span)"
    elif member.value["type"] in ("array", "object"):
        value = f"Hosting.ProtocolJson.From({value})"
    return f'["{member.key}"] = {value},'


def argument_body(record: Record) -> List[str]:
    lines = []
    for member in record.members:
        declaration = f"{'required ' * member.required}{dotnet_names(CSHARP.of(member.declared))} {member.pascal}"
        lines += [*summary(member.description), f"public {declaration} {{ get; init; }}{initializer(member)}", ""]
    entries = [entry(member) for member in record.in_group("")]
    for group in record.groups:
        entries += block(f'["{group}"] = new JsonObject', map(entry, record.in_group(group)), ".WithoutUnset(),")
    return lines + block("internal JsonObject ToJson() => new()", entries, ";")


def public_api(record: Record, namespace: str) -> List[str]:
    name = dotnet_names(record.name)
    members = [f"{member.pascal}.get -> {dotnet_names(public_api_spelling(namespace).of(member.declared))}" for member in record.members]
    if record.kind != "result":
        members += [f"{name}() -> void", *(f"{member.pascal}.init -> void" for member in record.members)]
    if "x-keeps-json" in DEFINITIONS[record.name]:
        members += [f"{name}(System.Text.Json.JsonElement json) -> void", "Json.get -> System.Text.Json.JsonElement"]
    return [f"{namespace}.{name}", *(f"{namespace}.{name}.{member}" for member in members)]


def generate() -> Files:
    files = {}
    api = []
    for record in records("result", "argument", "findings"):
        name = dotnet_names(record.name)
        folder = "" if record.kind == "findings" else "Placement"
        namespace = f"MgrPlatform.PluginSdk.{folder}".rstrip(".")
        is_result = record.kind == "result"
        body = block(f"public sealed class {name}", result_body(record) if is_result else argument_body(record))
        using = "System.Text.Json" if is_result else "System.Text.Json.Nodes"
        files[DOTNET / folder / f"Generated/{name}.cs"] = source_file([using], namespace, summary(record.description) + body)
        api += public_api(record, namespace)
    return {**files, DOTNET / "Generated/PublicAPI.Unshipped.txt": unshipped(api)}
