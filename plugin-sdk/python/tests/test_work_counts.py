"""Counts the imports and the parsing that Ceph's modules cause."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import SDK  # noqa: E402
from mgrp_runtime.host import Host  # noqa: E402

# Like the redirection that setuptools installs from a .pth file.
REDIRECTION = """
import sys, types
removed = []
sys.modules["_distutils_hack"] = types.SimpleNamespace(remove_shim=lambda: removed.append(True))
from mgrp_runtime import ceph_libraries
ceph_libraries._COMMON = ()
ceph_libraries.os.__file__ = sys.argv[1] + "/os.py"
ceph_libraries.CephLibraries(sys.argv[1], sys.argv[1])
print(len(removed))
"""


def osd_map() -> dict[str, Any]:
    osds = [{"osd": osd, "in": 1, "public_addrs": {"addrvec": [{"addr": "10.0.0.1:6800"}]}} for osd in range(3)]
    return {"epoch": 1, "pools": [{"pool": 1, "options": {}}], "osds": osds}


class Channel:
    """A host at epoch 1 or 2, which counts the whole documents that it sends."""

    def __init__(self) -> None:
        self.epoch = 1
        self.whole_documents = 0

    def request(self, method: str, params: Any) -> Any:
        if params.get("have") == self.epoch:
            return {"version": self.epoch, "unchanged": True}
        if params.get("changes"):
            return {"version": 2, "changes": {"set": {"epoch": 2}, "items": {"osds": [[1, {"osd": 1, "in": 0}]]}}}
        self.whole_documents += 1
        return {"version": self.epoch, "value": json.loads(json.dumps(osd_map()))}


class OsdMapTests(unittest.TestCase):
    def setUp(self) -> None:
        self.channel = Channel()
        self.host = Host(self.channel, {"module": "progress", "documents": "private"})

    def test_the_map_is_parsed_once_and_then_follows_changes(self) -> None:
        first = self.host.osd_map()
        second = self.host.osd_map()
        self.channel.epoch = 2
        third = self.host.osd_map()

        self.assertEqual(self.channel.whole_documents, 1)
        self.assertIs(first["osds"][0]["public_addrs"], second["osds"][0]["public_addrs"])
        self.assertEqual([osd["in"] for osd in second["osds"]], [1, 1, 1])
        self.assertEqual([osd["in"] for osd in third["osds"]], [1, 0, 1])

    def test_changes_to_pools_and_osds_do_not_reach_the_next_map(self) -> None:
        changed = self.host.osd_map()
        changed["pools"][0]["options"]["pg_num_min"] = 8
        changed["osds"][0]["in"] = 0
        changed["osds"].pop()
        del changed["epoch"]

        self.assertEqual(self.host.osd_map(), osd_map())

    def test_the_document_stays_a_complete_copy(self) -> None:
        self.host.osd_map()
        self.host.get("osd_map")["osds"][0]["public_addrs"].clear()

        self.assertEqual(self.host.osd_map(), osd_map())
        self.assertEqual(self.host.get("osd_map"), osd_map())


class DistutilsTests(unittest.TestCase):
    def count_removals(self, library: str) -> int:
        return int(subprocess.check_output([sys.executable, "-c", REDIRECTION, library], cwd=SDK, timeout=60))

    def test_setuptools_provides_distutils_only_where_python_lacks_it(self) -> None:
        with tempfile.TemporaryDirectory() as library:
            Path(library, "distutils").mkdir()
            self.assertEqual(self.count_removals(library), 0)
            Path(library, "distutils", "util.py").touch()
            self.assertEqual(self.count_removals(library), 1)
