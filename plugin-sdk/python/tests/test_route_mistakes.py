"""Routes with the usual mistakes in their annotations."""

import os
import sys
import unittest
from typing import Annotated, Optional

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins, RunnerProcess  # noqa: E402
from mgrp import Field, Request  # noqa: E402
from mgrp_runtime.route_signature import RouteSignature  # noqa: E402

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


class RouteMistakeTests(unittest.TestCase):
    def test_a_result_can_have_objects_that_its_annotation_does_not_name(self):
        with RunnerProcess(Plugins(self).write("sample", MODULE)) as runner:
            runner.initialize()
            runner.call("start")
            self.assertEqual(runner.call("route", {"method": "GET", "route": "/", "path": "/"})["json"], {"share": {"tier": "hot"}})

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

    def test_a_placeholder_can_be_read_from_the_request(self):
        def method(request: Request, limit: Annotated[int, Field(minimum=1)]):
            pass

        signature = RouteSignature(method, "/{id}", None)
        self.assertEqual((signature.problem, signature.mistaken_for_request), (None, None))
