"""The fields of a JSON Schema, and how each language writes their types."""
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Dict, List

SDK = Path(__file__).resolve().parent.parent
DOTNET = SDK / "dotnet/MgrPlatform.PluginSdk"

Schema = Dict[str, Any]
Files = Dict[Path, List[str]]


def referenced(schema: Schema) -> str:
    return schema["$ref"].rsplit("/", 1)[1]


def without_null(schema: Schema) -> Schema:
    if {"type": "null"} in schema.get("oneOf", []):
        return next(choice for choice in schema["oneOf"] if choice != {"type": "null"})
    if isinstance(schema.get("type"), list):
        return {**schema, "type": next(kind for kind in schema["type"] if kind != "null")}
    return schema


def is_nullable(schema: Schema) -> bool:
    return without_null(schema) != schema


@dataclass(frozen=True)
class Field:
    key: str
    schema: Schema
    required: bool

    @property
    def description(self) -> str:
        return self.schema.get("description", "")

    @property
    def pascal(self) -> str:
        return "".join(word.capitalize() for word in self.key.split("_"))


@dataclass(frozen=True)
class Spelling:
    """How a language writes types. The templates take the element's type or the record's name."""
    scalars: Dict[str, str]
    array: str
    dictionary: str
    nullable: str
    record: str = "{}"
    record_or_text: str = "{} | string"

    def of(self, schema: Schema) -> str:
        if is_nullable(schema):
            return self.nullable.format(self.of(without_null(schema)).rstrip("!"))
        if "$ref" in schema:
            return self.scalars.get(referenced(schema), self.record.format(referenced(schema)))
        if schema.get("oneOf", [])[1:] == [{"type": "string"}]:
            return self.record_or_text.format(self.of(schema["oneOf"][0]))
        kind = schema.get("type", "any")
        if kind == "array":
            return self.array.format(self.of(schema["items"]))
        if kind == "object":
            values = schema.get("additionalProperties")
            return self.scalars["any"] if values is None else self.dictionary.format(self.of(values))
        return self.scalars.get(schema.get("format", ""), self.scalars[kind])


PYTHON = Spelling(
    {"string": "str", "boolean": "bool", "number": "float", "integer": "int", "any": "Any", "base64": "bytes", "table": "Table"},
    "List[{}]", "Dict[str, {}]", "Optional[{}]")
TYPESCRIPT = Spelling(
    {"string": "string", "boolean": "boolean", "number": "number", "integer": "number", "any": "unknown", "base64": "Uint8Array"},
    "{}[]", "Record<string, {}>", "{} | null")
CSHARP_NUMBERS = {"boolean": "bool", "number": "double", "integer": "long", "int32": "int", "uint64": "ulong"}
CSHARP = Spelling(
    {**CSHARP_NUMBERS, "string": "string", "any": "JsonElement", "base64": "ReadOnlyMemory<byte>", "table": "ResultTable"},
    "IReadOnlyList<{}>", "IReadOnlyDictionary<string, {}>", "{}?", record_or_text="RecordOrText<{}>")


def public_api_spelling(namespace: str) -> Spelling:
    others = {"any": "System.Text.Json.JsonElement", "base64": "System.ReadOnlyMemory<byte>", "table": "MgrPlatform.PluginSdk.ResultTable!"}
    return Spelling(
        {**CSHARP_NUMBERS, "string": "string!", **others},
        "System.Collections.Generic.IReadOnlyList<{}>!",
        "System.Collections.Generic.IReadOnlyDictionary<string!, {}>!",
        "{}?",
        namespace + ".{}!")


def unshipped(members: List[str]) -> List[str]:
    """The lines of a PublicAPI.Unshipped.txt."""
    shipped = (DOTNET / "PublicAPI.Shipped.txt").read_text(encoding="utf-8").splitlines()
    return ["#nullable enable", *sorted(set(members) - set(shipped))]


def csharp_summary(text: str) -> str:
    return "/// <summary>" + re.sub(r"`([^`]*)`", r"<c>\1</c>", text) + "</summary>"
