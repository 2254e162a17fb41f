"""Generates signatures of routes and requests for them. A value that a client sends reaches the handler, or gets status 400.

MGRP_SEED selects other signatures.
"""

import dataclasses
import enum
import json
import os
import random
import sys
import types
import typing
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import fake_host  # noqa: E402, F401
from mgrp_runtime.handlers import Handlers  # noqa: E402
from mgrp_runtime.routes import describe_routes  # noqa: E402

SIGNATURES = 600
REQUESTS = 12
DEFAULT = "<default>"

PRELUDE = """
import enum, functools
from dataclasses import dataclass
from typing import Annotated, Any, Literal, Optional, TypedDict, Union
from mgrp import Field, Request, route

class Tier(enum.Enum):
    HOT = "hot"
    COLD = "cold"

@dataclass
class Resize:
    gib: int

@dataclass
class Move:
    gib: int
    pool: str

@dataclass
class Retier:
    gib: int
    tier: Tier

@dataclass
class Plan:
    step: Union[Resize, Move]

@dataclass
class Shrink:
    step: Resize

class Usage(TypedDict):
    gib: int

def logged(method):
    @functools.wraps(method)
    def wrapper(self, *args, **kwargs):
        return method(self, *args, **kwargs)
    return wrapper
"""


class Kind(typing.NamedTuple):
    """`valid` has what a client can send, as texts of the URL or as JSON, with the value that the handler must then get."""

    annotation: str
    valid: list
    invalid: list
    is_body: bool = False


def body(annotation, valid, invalid):
    return Kind(annotation, [(value, value) for value in valid], invalid, is_body=True)


RESIZE, MOVE = {"gib": 5}, {"gib": 5, "pool": "cold"}
KINDS = [
    Kind("bool", [(["true"], True), (["False"], False)], [[""], ["yes"], ["true", "false"]]),
    Kind("int", [(["0"], 0), (["-7"], -7), (["9007199254740993"], 9007199254740993)], [["1.5"], ["1e30"], ["9007199254740993.0"]]),
    Kind("float", [(["0.5"], 0.5), (["3"], 3)], [["nan"], ["1e999"]]),
    Kind("str", [(["a"], "a"), (["007"], "007"), ([""], "")], [["a", "b"]]),
    Kind("Tier", [(["cold"], "cold")], [["COLD"]]),
    Kind("Literal['all', 1]", [(["all"], "all"), (["1"], 1)], [["2"]]),
    Kind("Optional[int]", [(["3"], 3)], [["null"]]),
    Kind("bool | None", [(["true"], True)], [["2"]]),
    Kind("Union[int, float]", [(["90"], 90), (["0.5"], 0.5)], [["x"]]),
    Kind("Union[float, int, None]", [(["9007199254740993"], 9007199254740993)], [["x"]]),
    Kind("Union[int, Literal['all']]", [(["3"], 3), (["all"], "all")], [["none"]]),
    Kind("Union[int, str]", [(["3"], 3), (["1.0"], "1.0"), (["007"], "007")], [["a", "b"]]),
    Kind("list[int]", [(["1", "2"], [1, 2]), (["1"], [1])], [["1", "x"]]),
    Kind("Optional[list[Union[int, Tier]]]", [(["1", "hot"], [1, "hot"])], [["warm"]]),
    body("Resize", [RESIZE], [{}, [RESIZE]]),
    body("Optional[Usage]", [RESIZE], [{"gib": "5"}]),
    body("dict[str, Any] | None", [MOVE], [[1]]),
    body("list[Move]", [[MOVE]], [[RESIZE]]),
    body("Union[Resize, Move]", [RESIZE, MOVE], [{"gib": 5, "pool": 3}]),
    body("Union[Resize, Retier, Move]", [MOVE, {"gib": 5, "tier": "hot"}], [{"gib": 5, "tier": "warm"}, {**MOVE, "tier": "hot"}]),
    body("Union[Shrink, Plan]", [{"step": RESIZE}, {"step": MOVE}], [{"step": {"gib": 5, "pool": None}}]),
    body("Union[list[Resize], list[Move]]", [[RESIZE], [MOVE]], [[RESIZE, MOVE]]),
]

# Each spelling of an annotation, whether it has a Field, and whether it can be evaluated.
SPELLINGS = [("%s", False, True)] * 3 + [
    ("Annotated[%s, 'a note']", False, True),
    ("Annotated[%s, Field()]", True, True),
    ("Annotated[%s, Field('Request for Any')]", True, True),
    ("Annotated[%s, Field(HELP)]", True, True),
    ("Optional[Annotated[%s, Field()]]", True, True),
    ("Annotated[%s, Field(OnlyForTypeCheckers.HELP)]", True, False),
]


class Parameter:
    def __init__(self, name, rng, is_postponed, has_body):
        self.name = name
        self.kind = rng.choice([kind for kind in KINDS if not (has_body and kind.is_body)])
        self.has_default = rng.random() < 0.7
        spelling, self.has_field, self.is_evaluated = rng.choice(SPELLINGS)
        self.annotation = spelling % self.kind.annotation
        self.alias = ""
        if not is_postponed and (not self.is_evaluated or "|" in self.annotation):
            self.annotation = repr(self.annotation)
        elif sys.version_info >= (3, 12) and "HELP" not in spelling and "|" not in self.annotation and rng.random() < 0.3:
            self.alias, self.annotation = "type Type_%s = %s\n" % (name, self.annotation), "Type_" + name
        elif self.has_default and not self.has_field and not self.kind.is_body and rng.random() < 0.2:
            self.annotation = ""
        self.is_in_path = rng.random() < (0.05 if self.kind.is_body else 0.2)

    def __str__(self):
        return self.name + (": " + self.annotation if self.annotation else "") + (" = %r" % DEFAULT if self.has_default else "")


class Route:
    def __init__(self, rng):
        is_postponed = rng.random() < 0.5
        self.parameters = []
        for name in rng.sample(["dry_run", "keep", "which", "change"], rng.randint(1, 3)):
            self.parameters.append(Parameter(name, rng, is_postponed, any(other.kind.is_body for other in self.parameters)))
        self.parameters.sort(key=lambda parameter: parameter.has_default)
        self.takes_request = rng.random() < 0.3
        is_decorated = rng.random() < 0.25
        for parameter in self.parameters:
            parameter.is_private = not parameter.has_field and (parameter.has_default or (is_decorated and self.takes_request))
        self.path = "/r" + "".join("/{%s}" % parameter.name for parameter in self.parameters if parameter.is_in_path)
        first = [rng.choice(["request", "request: Request"])] * self.takes_request
        self.source = "%s\nclass Module:\n    HELP = 'Help'\n    @route('POST', %r)\n%s    def handle(self, %s)%s:\n%s" % (
            "".join(parameter.alias for parameter in self.parameters), self.path, "    @logged\n" * is_decorated,
            ", ".join(first + [str(parameter) for parameter in self.parameters]), rng.choice(["", " -> None", " -> 'Unknown'"]),
            "        self.seen = dict(%s)\n" % ", ".join("{0}={0}".format(parameter.name) for parameter in self.parameters))
        self.future = "from __future__ import annotations\n" * is_postponed
        # Such a route fails for every request: nothing can give one of its parameters a value.
        self.is_broken = any(not one.has_default and (one.is_private or not one.is_evaluated) for one in self.parameters)


class Call:
    """A request. `sent` has the value that each parameter must get, and `is_valid` is true if the handler must be called."""

    def __init__(self, route, rng):
        self.wire = {"method": "POST", "path": route.path, "params": {}, "query": {}, "headers": {}}
        self.sent = {}
        self.is_valid = not route.is_broken
        for parameter in route.parameters:
            self._add(parameter, route, rng)
        if rng.random() < 0.3:
            self.wire["query"]["unrelated"] = ["1"]
        absent = [parameter.name for parameter in route.parameters if parameter.name not in self.sent]
        if "body" not in self.wire and rng.random() < 0.3:
            self._add_stray_body(route, absent, rng)

    def _add(self, parameter, route, rng):
        name, kind = parameter.name, parameter.kind
        if not parameter.is_in_path and rng.random() < (0.5 if parameter.has_default else 0.05):
            self.is_valid &= parameter.has_default
            return
        value, self.sent[name] = rng.choice(kind.valid) if rng.random() < 0.85 else (rng.choice(kind.invalid), Refused)
        if kind.is_body:
            self.wire["body"] = json.dumps(value)
            if parameter.is_in_path:
                self.wire["params"][name] = "a"
                if parameter.has_default or not route.takes_request:
                    self.sent[name] = Refused
        elif parameter.is_in_path:
            self.wire["params"][name] = value[0]
            if len(value) > 1:
                self.wire["query"][name], self.sent[name] = value[1:], Refused
        else:
            self.wire["query"][name] = value
        if rng.random() < 0.05 and (kind.is_body or parameter.is_in_path):
            self.wire["query"][name], self.sent[name] = ["another value"], Refused
        if parameter.is_private or not parameter.is_evaluated:
            self.sent[name] = Refused
        self.is_valid &= self.sent[name] is not Refused

    def _add_stray_body(self, route, absent, rng):
        if any(parameter.kind.is_body or not parameter.is_evaluated for parameter in route.parameters):
            return
        name = rng.choice(absent + ["unrelated"])
        if rng.random() < 0.5:
            self.wire["body"] = json.dumps({name: True})
        else:
            self.wire.update(body="a=b&%s=true" % name, headers={"content-type": "application/x-www-form-urlencoded"})
        if name in absent and not route.takes_request:
            self.sent[name], self.is_valid = Refused, False


class Refused:
    """The handler must not be called."""


def as_json(value):
    return json.loads(json.dumps(value, default=lambda one: one.value if isinstance(one, enum.Enum) else dataclasses.asdict(one)))


class RoutePropertyTests(unittest.TestCase):
    def test_a_sent_value_reaches_the_handler_or_gets_status_400(self):
        prelude = self.load("route_prelude", PRELUDE, {})
        first = int(os.environ.get("MGRP_SEED", 0))
        statuses = []
        for seed in range(first, first + SIGNATURES):
            rng = random.Random(seed)
            route = Route(rng)
            cls = self.load("generated_route", route.future + route.source, prelude)["Module"]
            handlers = Handlers(cls)
            json.dumps(describe_routes(cls, handlers))
            for _ in range(REQUESTS):
                call = Call(route, rng)
                context = "seed %d\n%s%s\n%s" % (seed, route.future, route.source, call.wire)
                statuses.append(self.check(route, call, cls(), handlers, context))
        self.assertGreater(min(statuses.count(204), statuses.count(400)), len(statuses) / 5)

    def load(self, name, source, names):
        module = sys.modules[name] = types.ModuleType(name)
        self.addCleanup(sys.modules.pop, name, None)
        vars(module).update(names, __name__=name)
        exec(source, vars(module))
        return vars(module)

    def check(self, route, call, module, handlers, context):
        sent = dict(call.wire, body=call.wire.get("body", "").encode())
        try:
            status = handlers.call(module, "route", "POST " + route.path, sent)["status"]
        except TypeError:
            status = 500
        if not call.is_valid:
            self.assertFalse(hasattr(module, "seen"), "%s\nthe handler got %s" % (context, getattr(module, "seen", None)))
            self.assertIn(status, (400, 500) if route.is_broken else (400,), context)
            return status
        self.assertEqual(204, status, context)
        self.assertEqual({one.name: call.sent.get(one.name, DEFAULT) for one in route.parameters}, as_json(module.seen), context)
        return status
