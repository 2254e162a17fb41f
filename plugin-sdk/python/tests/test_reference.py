"""The generated SDK and module references in docs/reference are current and complete."""

import json
import re
import sys
import unittest
from pathlib import Path

SDK = Path(__file__).resolve().parents[2]
sys.path.append(str(SDK / "reference"))

import dotnet_api  # noqa: E402
import javascript_api  # noqa: E402
import module_pages  # noqa: E402
import python_api  # noqa: E402
import sdk_pages  # noqa: E402

# Records generate these, or they only override a member of the framework.
IMPLICIT = re.compile(r"^~?override |operator |<Clone>|\.(Equals|Deconstruct|PrintMembers|EqualityContract)\b|^#")
# The page leaves out the classes with which a host runs a module.
LEFT_OUT = re.compile(r"\.Hosting\.")


def signatures(api):
    return {found.name: " ".join(part.signature for part in [found, *found.members]) for group in api.values() for found in group}


class Reference(unittest.TestCase):

    def test_the_pages_are_up_to_date(self):
        for name, generated in {**sdk_pages.pages(), **module_pages.pages()}.items():
            stored = (sdk_pages.REFERENCE / name).read_text(encoding="utf-8")
            self.assertTrue(stored == generated, f"docs/reference/{name} is stale; run docs/reference/generate.sh")

    def test_an_id_without_a_description_and_a_description_without_an_id_are_named(self):
        with self.assertRaisesRegex(ValueError, r"add \['NEW_CHECK'\], and remove \[.*'POOL_SIZE'"):
            module_pages.described("checkup", "ID", {"NEW_CHECK"})

    def test_every_public_dotnet_member_is_found(self):
        types = signatures(dotnet_api.read())
        files = [path for folder in dotnet_api.NAMESPACES.values() for path in (SDK / "dotnet" / folder).glob("PublicAPI.*.txt")]
        files.append(SDK / "dotnet/MgrPlatform.PluginSdk/Generated/PublicAPI.Unshipped.txt")
        lines = [line for path in files for line in path.read_text(encoding="utf-8-sig").splitlines() if line]
        self.assertGreater(len(lines), 500)
        for line in lines:
            if IMPLICIT.search(line) or LEFT_OUT.search(line):
                continue
            owner, member = re.search(r"PluginSdk\.(?:Documents\.|Placement\.|Testing\.)?([\w<>]+)\.?(\w*)", line).groups()
            with self.subTest(line):
                self.assertRegex(types[owner], rf"\b{member}\b")

    def test_every_field_of_a_dotnet_document_has_its_type(self):
        types = {found.name: found for found in dotnet_api.read()[dotnet_api.DOCUMENTS]}
        shipped = "".join(path.read_text(encoding="utf-8-sig") for path in (SDK / "dotnet").glob("*.PluginSdk/**/PublicAPI.*.txt"))
        fields = re.findall(r"^MgrPlatform\.PluginSdk\.Documents\.(\w+)\.(\w+)\.init ", shipped, re.M)
        self.assertGreater(len(fields), 300)
        for owner, name in fields:
            self.assertRegex("\n".join(member.signature for member in types[owner].members), rf"(?m)^\S.* {name}$", owner)

    def test_every_field_of_the_python_placement_model_has_its_type(self):
        types = [found for found in python_api.read()["mgrp"] if found.name.startswith(("Placement", "WhatIf", "ShardMove"))]
        self.assertEqual(8, len(types))
        self.assertEqual([], [member.name for found in types for member in found.members if member.signature == member.name])

    def test_every_field_of_a_python_document_has_its_type(self):
        api = python_api.read()
        types = {found.name: found for found in api["mgrp"] + api[python_api.NESTED_TYPES]}
        schemas = json.loads((SDK / "types" / "documents.schema.json").read_text(encoding="utf-8"))["$defs"]
        self.assertGreater(len(schemas), 40)
        for name, schema in schemas.items():
            fields = dict(member.signature.split(": ") for member in types[name].members)
            self.assertEqual(set(schema["properties"]), set(fields), name)
            required = {key for key, annotation in fields.items() if not annotation.startswith("NotRequired[")}
            self.assertEqual(set(schema["required"]), required, name)

    def test_every_javascript_export_and_member_is_found(self):
        found = set(re.findall(r"\w+", " ".join(signatures(javascript_api.read()).values())))
        root = SDK / "javascript"
        for path in [root / "index.d.ts", root / "documents.d.ts", root / "testing.d.ts", *root.glob("types/*.d.ts")]:
            text = path.read_text(encoding="utf-8")
            exports = re.findall(r"^export (?:abstract )?\w+ (\w+)", text, re.M)
            members = re.findall(r"^  (?:readonly |static )?(\w+)[?:(<]", text, re.M)
            self.assertEqual(set(exports + members) - found, set(), path.name)
