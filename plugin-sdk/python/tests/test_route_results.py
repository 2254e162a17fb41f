"""The schemas of result types that a request cannot have."""

import json
import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster, Plugins  # noqa: E402
from loaded_module import LoadedModule  # noqa: E402
from mgrp_runtime.routes import describe_routes  # noqa: E402

CODE = """
from __future__ import annotations
import datetime, enum, uuid
from dataclasses import dataclass
from typing import Generic, Optional, TypeVar
from mgr_module import MgrModule
from mgrp import route

T = TypeVar("T")
Tier = enum.Enum("Tier", {"HOT": "hot"})

@dataclass
class Page(Generic[T]):
    first: T
    items: list[T]

@dataclass
class Tagged(Page[int], Generic[T]):
    tag: T

@dataclass
class Growing(Generic[T]):
    left: Optional[Growing[list[T]]]
    right: Optional[Growing[dict[str, T]]]
%s
class Module(MgrModule):
    @route("GET", "/")
    def read(self) -> %s:
        return {Tier.HOT: 1}
"""
INTEGER, STRING = {"type": "integer"}, {"type": "string"}


class RouteResultTests(unittest.TestCase):
    def describe(self, hint, definitions=""):
        self.loaded = LoadedModule(self, FakeCluster(), Plugins(self).write("sample", CODE % (definitions, hint)))
        described = json.loads(json.dumps(describe_routes(type(self.loaded.module), self.loaded._handlers)))
        return described["routes"]["GET /"]["responses"]["200"]["application/json"], described["schemas"]

    def test_a_dictionary_has_the_type_of_its_values_with_any_key(self):
        self.assertEqual({"type": "object", "additionalProperties": INTEGER}, self.describe("dict[Tier, int]")[0])
        self.assertEqual({"hot": 1}, self.loaded.route("GET", "/").json())

    def test_a_value_is_described_as_it_is_sent(self):
        schema, _ = self.describe("list[tuple[float | uuid.UUID | datetime.date, ...]]")
        self.assertEqual([{"anyOf": [{"type": "number"}, {"type": "null"}]}, dict(STRING, format="uuid"), dict(STRING, format="date")],
                         schema["items"]["items"]["anyOf"])

    def test_a_generic_class_and_its_base_each_get_their_own_arguments(self):
        schema, schemas = self.describe("Tagged[str]")
        self.assertEqual({"$ref": "#/components/schemas/TaggedOfStr"}, schema)
        self.assertEqual({"first": INTEGER, "items": {"type": "array", "items": INTEGER}, "tag": STRING},
                         schemas["TaggedOfStr"]["properties"])

    def test_a_class_that_refers_to_ever_larger_instances_has_a_limited_description(self):
        self.assertLessEqual(len(self.describe("Growing[int]")[1]), 500)

    @unittest.skipIf(sys.version_info < (3, 12), "needs the type statement")
    def test_type_parameters_and_an_alias_that_contains_itself(self):
        _, schemas = self.describe("Box[Tree]", "type Tree = dict[int, Tree]\n@dataclass\nclass Box[V]:\n    value: V")
        self.assertEqual({"type": "object", "additionalProperties": {}}, schemas["BoxOfTree"]["properties"]["value"])
