"""A module cannot change a document for its later readers, and can otherwise use it like any dictionary."""

import bisect
import copy
import heapq
import importlib.util
import json
import operator
import os
import pickle
import pprint
import random
import sys
import tempfile
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import fake_host  # noqa: E402, F401
from mgrp_runtime.documents import Documents  # noqa: E402
from mgrp_runtime.transfer import survives_json  # noqa: E402

MAP = {"epoch": 1, "flags": ["b", "a"], "osds": [{"osd": 1, "state": [3, 2, 1]}, {"osd": 0, "addr": {"port": 1}}]}
LIST_CHANGES = [
    lambda items: items.append(1), lambda items: items.extend([1]), lambda items: items.insert(0, 1), lambda items: items.pop(),
    lambda items: items.remove(items[0]), lambda items: items.clear(), lambda items: items.reverse(), lambda items: items.sort(key=id),
    lambda items: operator.setitem(items, 0, 1), lambda items: operator.delitem(items, slice(1)), lambda items: operator.iadd(items, [1]),
    lambda items: operator.imul(items, 2), random.shuffle, lambda items: heapq.heappop(items), lambda items: heapq.heapify(items),
    lambda items: bisect.insort(items, items[0]),
]
DICT_CHANGES = [
    lambda members: members.update(a=1), lambda members: members.setdefault("a"), lambda members: members.pop(next(iter(members))),
    lambda members: members.popitem(), lambda members: members.clear(), lambda members: operator.setitem(members, "a", 1),
    lambda members: operator.delitem(members, next(iter(members))), lambda members: operator.ior(members, {"a": 1}),
]


def containers(value):
    if isinstance(value, (dict, list)):
        yield value
        for member in value.values() if isinstance(value, dict) else value:
            yield from containers(member)


class ReadOnlyDocumentTests(unittest.TestCase):
    def read_versions(self, mutable=False):
        """The same content without a version, in a message, in a file and as changes."""
        with tempfile.NamedTemporaryFile("w") as file:
            json.dump(MAP, file)
            file.flush()
            changes = {"set": {"flags": MAP["flags"]}, "items": {"osds": [[0, MAP["osds"][0]]]}}
            replies = [{"version": 0, "value": MAP}, {"version": 1, "value": MAP}, {"version": 2, "path": file.name, "size": 1},
                       {"version": 3, "changes": changes}, {"version": 3, "unchanged": True}]
            documents = Documents(lambda method, params: json.loads(json.dumps(replies.pop(0))), shared=True)
            while replies:
                yield documents.get("get", {"name": "osd_map"}, "osd_map", mutable)

    def test_every_change_of_every_part_fails(self):
        for document in self.read_versions():
            for part in containers(document):
                for change in DICT_CHANGES if isinstance(part, dict) else LIST_CHANGES:
                    self.assertRaises(TypeError, change, part)
            self.assertEqual(MAP, document)

    def test_a_copy_is_plain_and_can_be_changed(self):
        document = next(self.read_versions())
        for copied in [copy.deepcopy(document), pickle.loads(pickle.dumps(document)), *self.read_versions(mutable=True)]:
            self.assertEqual(MAP, copied)
            self.assertTrue(all(type(part) is dict or type(part) is list for part in containers(copied)))
        for shallow in copy.copy(document), document.copy(), document | {}, copy.copy(document["osds"]), document["osds"][:]:
            shallow.clear()
        self.assertEqual(MAP, document)

    def test_it_is_written_like_a_plain_value(self):
        document = next(self.read_versions())
        for write in json.dumps, repr, lambda value: pprint.pformat(value, width=20), survives_json:
            self.assertEqual(write(MAP), write(document))

    @unittest.skipUnless(importlib.util.find_spec("yaml"), "needs PyYAML")
    def test_it_is_written_as_plain_yaml(self):
        import yaml
        for write in yaml.dump, yaml.safe_dump:
            self.assertEqual(write(MAP), write(next(self.read_versions())))

    def test_a_module_can_still_use_a_heap(self):
        next(self.read_versions())
        heap = [3, 1]
        heapq.heapify(heap)
        heapq.heappush(heap, 2)
        self.assertEqual([1, 2], [heapq.heappop(heap), heapq.heappop(heap)])
