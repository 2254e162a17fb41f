"""The values of a route's result that JSON lacks."""

import datetime
import importlib.util
import os
import sys
import unittest
import uuid
from decimal import Decimal

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from mgrp import Response  # noqa: E402


def sent(value):
    return Response(json=value).to_wire()["body"].decode()


class JsonValues(unittest.TestCase):
    def test_a_number_that_is_not_finite_is_null(self):
        self.assertEqual(sent({"a": [float("nan"), float("-inf"), Decimal("NaN"), 0.5]}), '{"a":[null,null,null,0.5]}')

    def test_values_of_the_standard_library_are_converted(self):
        self.assertEqual(sent([Decimal("1.25"), Decimal(2 ** 70), datetime.date(2027, 1, 9), uuid.UUID(int=1)]),
                         '[1.25,%d,"2027-01-09","00000000-0000-0000-0000-000000000001"]' % 2 ** 70)

    def test_an_unknown_object_is_refused(self):
        self.assertRaisesRegex(TypeError, "type object", sent, [object()])

    @unittest.skipUnless(importlib.util.find_spec("numpy"), "NumPy is not installed")
    def test_values_of_numpy_are_converted(self):
        import numpy
        value = {numpy.int64(1): [numpy.int64(2 ** 62), numpy.bool_(True), numpy.float32("nan"), numpy.longdouble(0.5), numpy.eye(1)]}
        self.assertEqual(sent(value), '{"1":[%d,true,null,0.5,[[1.0]]]}' % 2 ** 62)

    @unittest.skipUnless(importlib.util.find_spec("pydantic"), "pydantic is not installed")
    def test_a_pydantic_model_is_sent_with_its_aliases(self):
        import pydantic

        class Share(pydantic.BaseModel):
            since: datetime.date = pydantic.Field(alias="createdOn")

        self.assertEqual(sent([Share(createdOn="2027-01-09")]), '[{"createdOn":"2027-01-09"}]')


if __name__ == "__main__":
    unittest.main()
