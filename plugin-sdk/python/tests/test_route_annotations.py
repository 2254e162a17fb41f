"""Routes whose annotations bind a request and describe it for the OpenAPI document."""

import os
import sys
import unittest
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster, Plugins  # noqa: E402
from loaded_module import LoadedModule  # noqa: E402
from mgrp_runtime.routes import describe_routes  # noqa: E402

CODE = """
from __future__ import annotations
import enum, functools
from dataclasses import dataclass, field
from typing import Annotated, Literal, Optional, TypedDict
from mgr_module import MgrModule
from mgrp import Field, Request, Response, route

class Tier(enum.Enum):
    HOT = "hot"
    COLD = "cold"

@dataclass
class Share:
    name: Annotated[str, Field(pattern="[a-z]+", max_length=4)]
    tier: Tier = Tier.HOT
    parts: list[Share] = field(default_factory=list)

class Usage(TypedDict, total=False):
    ratio: float

def with_user(method):
    @functools.wraps(method)
    def wrapper(self, request, **others):
        return method(self, request, **{"user": request.caller, **others})
    return wrapper

class Module(MgrModule):
    @route("PUT", "/shares/{number}")
    def put(self, number: int, share: Share, limit: Annotated[Optional[int], Field("At most", minimum=1)] = None) -> Optional[Share]:
        self.seen = number, share.tier, limit
        return share

    @route("GET", "/usage", responses={200: Usage, 304: None})
    def usage(self, units: list[Literal["gib", "tib"]], exact: bool, request: Request) -> Response:
        return Response(json=[units, exact, request.caller])

    @route("GET", "/switch")
    def switch(self, request: Request, secrets: bool = False) -> OnlyForTypeCheckers:
        return [secrets]

    @route("GET", "/wrapped")
    @with_user
    def wrapped(self, request: Request, user: str) -> str:
        return user

    @route("GET", "/broken")
    def broken(self, when: set[int]) -> None:
        pass
"""


class Annotations(unittest.TestCase):
    def setUp(self):
        self.loaded = LoadedModule(self, FakeCluster(), Plugins(self).write("sample", CODE))

    def put(self, body, number="1", **query):
        return self.loaded.route("PUT", "/shares/{number}", body=body.encode(), params={"number": number}, query=query)

    def test_the_path_the_query_and_the_body_are_converted(self):
        response = self.put('{"name": "a", "tier": "cold", "parts": [{"name": "b"}], "other": 1}', limit=["5"])
        self.assertEqual({"name": "a", "tier": "cold", "parts": [{"name": "b", "tier": "hot", "parts": []}]}, response.json())
        number, tier, limit = self.loaded.module.seen
        self.assertEqual((1, "COLD", 5), (number, tier.name, limit))
        usage = self.loaded.route("GET", "/usage", query={"units": ["gib", "tib"], "exact": ["true"]}, caller="ada")
        self.assertEqual([["gib", "tib"], True, "ada"], usage.json())

    def test_an_invalid_value_is_refused_by_its_name(self):
        valid = '{"name": "a"}'
        for response, message in [
                (self.put(valid, number="1.5"), "number must be a whole number"),
                (self.put(valid, limit=["0"]), "limit must be at least 1"),
                (self.put(valid, limit=["1", "2"]), "limit is given more than once"),
                (self.put("{}"), "the request's body lacks 'name'"),
                (self.put("[]"), "the request's body must be an object"),
                (self.put('{"name": "a\\n"}'), "$.name must match [a-z]+"),
                (self.put('{"name": "abcde"}'), "the length of $.name must be at most 4"),
                (self.put('{"name": "a", "parts": [{"name": "b", "tier": 1}]}'), "$.parts[0].tier must be one of hot, cold"),
                (self.loaded.route("GET", "/usage", query={"units": ["gib"]}), "missing required parameter exact")]:
            self.assertEqual((400, {"error": message}), (response.status, response.json()))

    def test_a_client_sets_neither_a_plain_default_nor_the_argument_of_a_decorator(self):
        self.assertEqual([False], self.loaded.route("GET", "/switch", query={"other": ["true"]}).json())
        self.assertEqual("ada", self.loaded.route("GET", "/wrapped", caller="ada").text)
        for path, name in ("/switch", "secrets"), ("/wrapped", "user"):
            response = self.loaded.route("GET", path, query={name: ["true"]}, caller="ada")
            self.assertEqual((400, {"error": "this route does not accept the parameter " + name}), (response.status, response.json()))
        self.assertRegex(*self.loaded.declarations["notes"], "^'secrets' of the route switch keeps its default")
        self.assertRegex(*self.loaded.declarations["warnings"], r"^the route broken cannot be called: 'when' has the type set\[int\]")

    def test_a_request_does_not_inspect_the_signature(self):
        with mock.patch("inspect.signature", side_effect=AssertionError):
            self.assertEqual(200, self.put('{"name": "a"}').status)

    def test_the_description_has_parameters_statuses_and_named_schemas(self):
        described = describe_routes(type(self.loaded.module), self.loaded._handlers)
        routes, schemas = described["routes"], described["schemas"]
        self.assertEqual({
            "parameters": [
                {"name": "number", "in": "path", "required": True, "schema": {"type": "integer"}},
                {"name": "limit", "in": "query", "required": False, "schema": {"type": "integer", "minimum": 1, "description": "At most"}}],
            "body": {"required": True, "schema": {"$ref": "#/components/schemas/ShareInput"}},
            "responses": {"200": {"application/json": {"$ref": "#/components/schemas/Share"}}, "204": {}},
        }, routes["PUT /shares/{number}"])
        self.assertEqual({"200": {"application/json": {"$ref": "#/components/schemas/Usage"}}, "304": {}},
                         routes["GET /usage"]["responses"])
        self.assertEqual({"2XX": {"*/*": {}}, "default": {"*/*": {}}}, routes["GET /switch"]["responses"])
        self.assertEqual({"200": {"text/plain": {"type": "string"}}}, routes["GET /wrapped"]["responses"])
        self.assertEqual({"type": "string", "maxLength": 4, "pattern": "^(?:[a-z]+)$"}, schemas["ShareInput"]["properties"]["name"])
        self.assertEqual({"type": "string"}, schemas["Share"]["properties"]["name"])
        self.assertEqual([["name"], ["name", "tier", "parts"], None],
                         [schemas[name].get("required") for name in ("ShareInput", "Share", "Usage")])
