"""A JSON file that is parsed in slices gives what json.loads gives."""

import json
import os
import random
import sys
import tempfile
import tracemalloc
import unittest
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import fake_host  # noqa: E402, F401 (finds the SDK)
from mgrp_runtime import json_files  # noqa: E402

SCALARS = [0, -12.5e+30, 1e-7, 2 ** 70, True, False, None, "", "a,b", "],[", "}", "{[", '"', "\\", '\\",', "Köln \U0001f600", "x" * 70]


def random_value(chance, depth):
    kind = chance.randrange(3) if depth else 0
    if kind == 0:
        return chance.choice(SCALARS)
    members = [random_value(chance, depth - 1) for _ in range(chance.randrange(6))]
    return members if kind == 1 else {f"{chance.choice(SCALARS)}{index}": member for index, member in enumerate(members)}


class JsonFilesTest(unittest.TestCase):

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.path = os.path.join(folder.name, "value.json")

    def write(self, text):
        with open(self.path, "w", encoding="utf-8") as file:
            file.write(text)

    def read(self, slice_length):
        with mock.patch.object(json_files, "_SLICE", slice_length):
            return json_files.read_json(self.path)

    def test_every_shape_is_read_with_slices_of_any_length(self):
        chance = random.Random(1)
        for _ in range(100):
            value = random_value(chance, 4)
            self.write(json.dumps(value, indent=chance.choice([None, 1]), ensure_ascii=chance.random() < 0.5))
            for length in (1, 2, 7, 40, 300):
                self.assertEqual(json.dumps(self.read(length)), json.dumps(value))

    def test_skipping_blocks_does_not_change_the_boundary(self):
        chance = random.Random(2)
        for _ in range(500):
            text = "".join(chance.choices("[{]},,x\u00f6", k=chance.randrange(60)))
            opened = [sum((c in "[{") - (c in "]}") for c in text[:end]) for end in range(len(text))]
            expected = max((index for index, c in enumerate(text) if c == "," and opened[index] <= 0), default=-1)
            for block in (1, 3, 16, 100):
                with mock.patch.object(json_files, "_BLOCK", block):
                    self.assertEqual(json_files._guess_boundary(text), expected, (text, block))

    def test_a_map_with_long_lists_is_parsed_once_and_without_a_call_for_each_row(self):
        rows = [{"osd": number, "state": ["exists", "up"], "addrs": {"addrvec": [{"nonce": 1}]}} for number in range(20000)]
        value = {"epoch": 1, "osds": rows, "nested": {"osd_xinfo": rows}, "pg_temp": []}
        self.write(json.dumps(value))
        calls, parsed = [], []

        def raw_decode(text, start=0):
            end = len(text)
            try:
                result, end = json.JSONDecoder().raw_decode(text, start)
                return result, end
            finally:
                parsed.append(end - start)

        self.addCleanup(sys.setprofile, sys.getprofile())
        with mock.patch.object(json_files._decoder, "raw_decode", raw_decode):
            sys.setprofile(lambda frame, event, argument: calls.append(event) if event.endswith("call") else None)
            result = self.read(1024 * 1024)
            sys.setprofile(None)
        self.assertEqual(result, value)
        self.assertLess(len(calls), 2 * len(rows))
        self.assertLess(sum(parsed), os.path.getsize(self.path) * 1.05)

    def test_text_that_is_not_json_is_refused(self):
        for text in ("", "[1,2,]", "[1,,2]", "[,1,2]", "[1, ,2]", "[1,2", "[1,2}", "[1 2]", "[1,2] 3", "[1,2],[3],4", '{"a":1,}',
                     '{"a" 1}', "{1:2}", '["abc', "[tru]", "[[1,2,],[3,4]]", '{"a":[1,2},"b":1}'):
            self.write(text)
            for length in range(1, len(text) + 2):
                with self.subTest(text=text, length=length), self.assertRaises(ValueError):
                    self.read(length)

    def test_the_text_is_not_held_and_rows_share_their_keys(self):
        self.write(json.dumps({"map": {"rows": [{"a_long_key" * 50: number} for number in range(4000)]}}))
        tracemalloc.start()
        self.addCleanup(tracemalloc.stop)
        self.assertEqual(len(self.read(32 * 1024)["map"]["rows"]), 4000)
        self.assertLess(tracemalloc.get_traced_memory()[1], os.path.getsize(self.path) * 0.75)


if __name__ == "__main__":
    unittest.main()
