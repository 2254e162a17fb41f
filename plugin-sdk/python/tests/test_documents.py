"""Documents are fetched once per version, from the socket or from a file."""

import json
import os
import sys
import tempfile
import threading
import time
import unittest
import weakref
from unittest import mock

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import fake_host  # noqa: E402, F401 (finds the SDK)
from mgrp_runtime import idle_memory  # noqa: E402
from mgrp_runtime.documents import Documents  # noqa: E402


class Host:
    def __init__(self):
        self.version = 1
        self.value = {"osds": [1, 2]}
        self.path = None
        self.asked = []
        self.vanishing = 0

    def request(self, method, params):
        self.asked.append(params.get("have"))
        if params.get("have") == self.version:
            return {"version": self.version, "unchanged": True}
        if self.vanishing:
            self.vanishing -= 1
            return {"version": self.version, "path": "/no/such/file"}
        if self.path:
            return {"version": self.version, "path": self.path, "size": 1}
        return {"version": self.version, "value": json.loads(json.dumps(self.value))}


def get(documents, mutable=False):
    return documents.get("get", {"name": "osd_map"}, "osd_map", mutable)


class DocumentsTest(unittest.TestCase):

    def setUp(self):
        self.host = Host()

    def test_shared_documents_are_one_object_until_they_change(self):
        documents = Documents(self.host.request, shared=True)
        first = get(documents)
        self.assertIs(get(documents), first)
        self.host.version, self.host.value = 2, {"osds": []}
        self.assertEqual(get(documents), {"osds": []})
        self.assertEqual(self.host.asked, [None, 1, 1])

    def test_a_version_made_of_changes_leaves_the_older_one_as_it_was(self):
        documents = Documents(self.host.request, shared=True)
        self.host.value = {"epoch": 1, "osds": [{"up": 1}, {"up": 1}]}
        first = get(documents)
        asked = []

        def changed(method, params):
            asked.append(params)
            return {"version": 2, "from": 1, "changes": {"set": {"epoch": 2}, "items": {"osds": [[1, {"up": 0}], [2, {"up": 1}]]}}}

        documents._request = changed
        second = get(documents)
        self.assertEqual(asked, [{"name": "osd_map", "have": 1, "changes": True}])
        self.assertEqual(second, {"epoch": 2, "osds": [{"up": 1}, {"up": 0}, {"up": 1}]})
        self.assertEqual(first, {"epoch": 1, "osds": [{"up": 1}, {"up": 1}]})
        self.assertIs(second["osds"][0], first["osds"][0])

    def test_a_mutable_copy_is_nobody_else_s(self):
        documents = Documents(self.host.request, shared=True)
        mine = get(documents, mutable=True)
        mine["osds"].append(3)
        self.assertEqual(get(documents), {"osds": [1, 2]})
        self.assertEqual(get(documents, mutable=True), {"osds": [1, 2]})

    def test_private_documents_are_copies_each_time(self):
        documents = Documents(self.host.request, shared=False)
        for _ in range(3):
            mine = get(documents)
            self.assertEqual(mine, {"osds": [1, 2]})
            mine["osds"].clear()
        self.assertEqual(self.host.asked, [None, 1, 1])

    def test_a_large_private_document_is_cached_once_a_version_was_read_twice(self):
        documents = Documents(self.host.request, shared=False)
        with tempfile.TemporaryDirectory() as folder:
            self.host.path = os.path.join(folder, "osd_map.json")
            for version in (1, 2, 2, 2, 3, 3):
                self.host.version = version
                with open(self.host.path, "w") as file:
                    json.dump({"epoch": version}, file)
                mine = get(documents)
                self.assertEqual(mine, {"epoch": version})
                mine.clear()
        self.assertEqual(self.host.asked, [None, None, None, 2, 2, 3])

    def test_a_file_that_was_replaced_meanwhile_is_asked_for_again(self):
        documents = Documents(self.host.request, shared=True)
        self.host.vanishing = 2
        self.assertEqual(get(documents), {"osds": [1, 2]})
        self.assertEqual(self.host.asked, [None, None, None])

    def test_an_unknown_name_is_none_and_is_not_kept(self):
        self.host.version, self.host.value = 0, None
        documents = Documents(self.host.request, shared=True)
        self.assertIsNone(get(documents))
        self.assertIsNone(get(documents))
        self.assertEqual(self.host.asked, [None, None])

    def test_only_so_many_documents_are_kept(self):
        documents = Documents(self.host.request, shared=True)
        for number in range(200):
            documents.get("get", {"name": "device %d" % number}, number, False)
        self.assertEqual(len(documents._kept), 64)

    def test_a_large_map_is_read_from_its_file_and_then_costs_nothing(self):
        osds = [{"osd": n, "uuid": "%032x" % n, "up": 1, "in": 1, "weight": 1.0, "up_from": n, "state": ["exists", "up"],
                 "public_addrs": {"addrvec": [{"type": "v2", "addr": "10.0.0.%d:6800" % (n % 250), "nonce": 4711}] * 8}}
                for n in range(2600)]
        with tempfile.NamedTemporaryFile("w") as f:
            json.dump({"epoch": 1, "osds": osds}, f)
            f.flush()
            self.assertGreater(os.path.getsize(f.name), 1_500_000)
            self.host.path = f.name
            documents = Documents(self.host.request, shared=True)
            self.assertEqual(len(get(documents)["osds"]), 2600)
            best = min(_seconds(lambda: get(documents)) for _ in range(20))
        self.assertLess(best, 0.001)


class Parsed(dict):
    """Unlike a dict, it can have weak references."""


class LargeDocumentsTest(unittest.TestCase):

    def setUp(self):
        self.version = 1
        self.parsed = []
        self.alive_at_parse = []
        self.on_request = lambda: None
        self.documents = Documents(self.request, shared=True)
        patch = mock.patch("mgrp_runtime.documents.read_json", self.parse)
        patch.start()
        self.addCleanup(patch.stop)
        self.addCleanup(idle_memory.release_due, float("inf"))

    def request(self, method, params):
        self.on_request()
        if params.get("have") == self.version:
            return {"version": self.version, "unchanged": True}
        return {"version": self.version, "path": str(self.version), "size": 1 << 30}

    def parse(self, path):
        self.alive_at_parse.append(self.alive())
        value = Parsed(epoch=int(path))
        self.parsed.append(weakref.ref(value))
        return value

    def alive(self):
        return sum(value() is not None for value in self.parsed)

    def test_concurrent_readers_share_one_parse_and_do_not_hold_the_old_version(self):
        get(self.documents)
        self.version = 2
        self.on_request = threading.Barrier(8, timeout=30).wait
        results = []
        readers = [threading.Thread(target=lambda: results.append(get(self.documents))) for _ in range(8)]
        for reader in readers:
            reader.start()
        for reader in readers:
            reader.join()
        self.assertEqual(results, [{"epoch": 2}] * 8)
        self.assertEqual(self.alive_at_parse, [0, 0])

    def test_an_unused_document_is_released(self):
        get(self.documents)
        idle_memory.release_due(time.monotonic())
        self.assertEqual(self.alive(), 1)
        idle_memory.release_due(time.monotonic() + idle_memory.IDLE_SECONDS)
        self.assertEqual(self.alive(), 0)

    def test_a_release_during_a_request_leaves_the_module_s_object_intact(self):
        mine = get(self.documents)
        self.on_request = lambda: idle_memory.release_due(float("inf"))
        self.assertEqual(get(self.documents), {"epoch": 1})
        self.assertEqual(mine, {"epoch": 1})

    def test_a_mutable_copy_is_parsed_without_keeping_another(self):
        get(self.documents)
        get(self.documents, mutable=True).clear()
        self.assertEqual(self.alive(), 0)
        self.assertEqual(get(self.documents), {"epoch": 1})

    def test_a_small_document_starts_no_timer(self):
        with mock.patch.object(idle_memory, "release_later") as release_later:
            get(Documents(Host().request, shared=True))
        release_later.assert_not_called()

    def test_the_memory_of_a_burst_is_returned_without_waiting_for_an_idle_document(self):
        trimmed = threading.Event()
        get(self.documents)
        with mock.patch.object(idle_memory, "trim", trimmed.set), mock.patch.object(idle_memory, "_SOON_SECONDS", 0):
            idle_memory.note_value(2 << 20)
            self.assertTrue(trimmed.wait(idle_memory.IDLE_SECONDS / 2))
        self.assertEqual(self.alive(), 1)


def _seconds(call):
    begin = time.perf_counter()
    call()
    return time.perf_counter() - begin


if __name__ == "__main__":
    unittest.main()
