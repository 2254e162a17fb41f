"""Routes with the usual mistakes in their annotations."""

import dataclasses
import functools
import os
import sys
import unittest
from typing import Annotated, Literal, Optional, Union

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins, RunnerProcess  # noqa: E402
from mgrp import Field, Request  # noqa: E402
from mgrp_runtime.route_signature import RouteSignature  # noqa: E402
from mgrp_runtime.shapes import InvalidRequest, Named  # noqa: E402

MODULE = """
import dataclasses, enum
from mgr_module import MgrModule
from mgrp import route

Tier = enum.Enum("Tier", {"HOT": "hot"})
Share = dataclasses.make_dataclass("Share", ["tier"])

class Module(MgrModule):
    @route("GET", "/")
    def read(self) -> dict:
        return {"share": Share(Tier.HOT)}
"""


@dataclasses.dataclass
class Resize:
    kind: Literal["resize"]


@dataclasses.dataclass
class Move:
    kind: Literal["move"]
    pool: str


def call(method, path="/", body="", **members):
    request = Request({"method": "POST", "path": path, "body": body.encode(), **members})
    return RouteSignature(method, path, None).call(method, lambda: request)


class RouteMistakeTests(unittest.TestCase):
    def test_a_result_can_have_objects_that_its_annotation_does_not_name(self):
        with RunnerProcess(Plugins(self).write("sample", MODULE)) as runner:
            runner.initialize()
            runner.call("start")
            self.assertEqual(runner.route("GET /")["body"], b'{"share":{"tier":"hot"}}')

    def test_a_mistake_is_named(self):
        def misspelled(idd: int):
            pass

        def field_as_default(id: int = Field(minimum=1)):
            pass

        def wrong_limit(id: Annotated[Optional[str], Field(minimum=5)]):
            pass

        for method, problem in (misspelled, "{id}"), (field_as_default, "Annotated["), (wrong_limit, "minimum does not apply"):
            with self.subTest(method.__name__):
                self.assertIn(problem, RouteSignature(method, "/{id}", None).problem or "")
        self.assertEqual(RouteSignature(lambda id: None, "/{id}", None).mistaken_for_request, "id")

    def test_a_parameter_that_no_request_can_set_gets_a_warning(self):
        def unresolved(id: int, dry_run: "Annotated[bool, Field(UNKNOWN)]" = False):  # noqa: F821
            pass

        def private(id: int = 0):
            pass

        self.assertRegex(*RouteSignature(unresolved, "/{id}", None).warnings, "^the annotation of 'dry_run' cannot be evaluated")
        self.assertRegex(*RouteSignature(private, "/{id}", None).warnings, "^'id' does not get {id} of the path")

    def test_a_first_parameter_without_an_annotation_does_not_get_the_request_in_place_of_a_value(self):
        self.assertIs(False, call(lambda force=False: force))
        self.assertRaisesRegex(InvalidRequest, "pool", call, lambda pool=None: pool, query={"pool": ["rbd"]})
        self.assertRaisesRegex(InvalidRequest, "id", call, lambda id: id, "/{id}", params={"id": "1"})
        self.assertEqual({"request": ["1"]}, call(lambda request: request.query, query={"request": ["1"]}))

    def test_a_decorator_can_supply_the_placeholder_and_the_body(self):
        def method(request: Request, id: str, values: dict):
            return id, values

        wrapper = functools.wraps(method)(lambda request: method(request, request.params["id"], request.json()))
        self.assertEqual(("1", {"a": 2}), call(wrapper, "/{id}", params={"id": "1"}, body='{"a": 2}'))

    def test_a_tag_selects_the_class_whatever_else_the_body_has(self):
        def method(change: Union[Move, Resize]):
            return change

        self.assertEqual(Resize("resize"), call(method, body='{"kind": "resize", "pool": "cold", "other": 1}'))

    def test_a_member_of_the_body_can_have_the_name_of_a_parameter(self):
        def method(change: Move, pool: str = "rbd", dry_run: Annotated[bool, Field()] = False):
            return change.pool, pool

        self.assertEqual(("cold", "rbd"), call(method, body='{"kind": "move", "pool": "cold"}'))
        self.assertRaisesRegex(InvalidRequest, "dry_run", call, method, body='{"kind": "move", "pool": "cold", "dry_run": true}')

    def test_a_union_in_the_query_is_described_with_all_of_its_types(self):
        def method(days: Union[int, str, None]):
            pass

        described = RouteSignature(method, "/", None).describe("GET", Named())
        self.assertNotIn("body", described)
        self.assertCountEqual([{"type": "integer"}, {"type": "string"}], described["parameters"][0]["schema"]["anyOf"])

    @unittest.skipIf(sys.version_info < (3, 12), "needs the type statement")
    def test_an_alias_that_contains_itself_is_harmless_in_a_result_and_in_a_private_parameter(self):
        names = {}
        exec("type Tree = list[Tree] | int\ndef method(tree: Tree = 1) -> Tree: return tree", names)
        self.assertEqual(1, call(names["method"]))
        self.assertIn("200", RouteSignature(names["method"], "/", None).describe("GET", Named())["responses"])

    def test_a_placeholder_can_be_read_from_the_request(self):
        def method(request: Request, limit: Annotated[int, Field(minimum=1)]):
            pass

        signature = RouteSignature(method, "/{id}", None)
        self.assertEqual((signature.problem, signature.mistaken_for_request), (None, None))
