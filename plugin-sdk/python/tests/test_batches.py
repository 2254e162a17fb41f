"""A loop over daemons takes a number of round trips that does not depend on the number of daemons."""

import base64
import json
import os
import struct
import sys
import tempfile
import unittest
from typing import Any

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import fake_host  # noqa: E402, F401 (finds the SDK)
from mgrp_runtime.batches import Batches  # noqa: E402
from mgrp_runtime.errors import HostError  # noqa: E402
from mgrp_runtime.host import Host  # noqa: E402

OSDS = [str(osd) for osd in range(500)]
SCHEMA = {
    "osd.latency": {"type": 5, "priority": 5, "units": 1, "description": "Latency"},
    "osd.op_w": {"type": 10, "priority": 5, "units": 1, "nick": "wr", "description": "Writes"},
}


class Channel:
    """A host whose OSDs have written `writes` plus their ID times."""

    def __init__(self, table: str) -> None:
        self.table = table
        self.calls = 0
        self.writes = 100
        self.has_batches = True

    def samples(self, osd: str, path: str) -> list[list[Any]]:
        return {"osd.latency": [[2.5, 2**63, int(osd)]], "osd.op_w": [[1.5, 0], [2.5, self.writes + int(osd)]]}.get(path, [])

    def request(self, method: str, params: Any) -> Any:
        self.calls += 1
        for_all = params.get("all") and self.has_batches
        if method == "get_metadata":
            return {"daemons": {osd: {"id": osd} for osd in OSDS}} if for_all else {"metadata": {"id": params["id"]}}
        if method == "get_counter" and for_all:
            return {"daemons": {osd: self.packed(self.samples(osd, params["path"])) for osd in OSDS}}
        if method == "get_counter":
            return {"samples": self.samples(params["id"], params["path"])}
        if method == "get_perf_schema":
            return {"osd." + params["id"]: SCHEMA}
        if not self.has_batches:
            raise HostError("unknown method", 38)
        return self.write_table()

    @staticmethod
    def packed(samples: list[list[Any]]) -> str:
        fields = len(samples[0]) if samples else 2
        data = b"".join(struct.pack("=d" + "Q" * (fields - 1), *sample) for sample in samples)
        return base64.b64encode(bytes([fields]) + data).decode()

    def write_table(self) -> dict[str, str]:
        counters = [{"path": path, "nick": "", **described} for path, described in SCHEMA.items()]
        group = {"type": "osd", "ids": OSDS, "starts": [3 * int(osd) for osd in OSDS], "times": [2.5] * len(OSDS), "counters": counters}
        with open(self.table, "wb") as file:
            file.write(json.dumps([group]).encode() + b"\n")
            file.writelines(struct.pack("3Q", 2**63, int(osd), self.writes + int(osd)) for osd in OSDS)
        return {"path": self.table}


class BatchesTest(unittest.TestCase):

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.now = 0.0
        self.channel = Channel(os.path.join(folder.name, "table"))
        self.host = Host(self.channel, {"module": "status"})
        self.host.batches = Batches(self.channel.request, lambda: self.now)

    def read_samples(self) -> None:
        for osd in OSDS:
            self.assertEqual(self.host.metadata("osd", osd), {"id": osd})
            for path in ("osd.latency", "osd.op_w", "osd.unknown"):
                self.assertEqual(self.host.samples("osd", osd, path), self.channel.samples(osd, path))

    def read_latest(self) -> None:
        for osd in OSDS:
            self.assertEqual(self.host.perf_schema("osd", osd), {"osd." + osd: SCHEMA})
            self.assertEqual(self.host.latest("osd", osd, "osd.unknown"), [])
            for path in SCHEMA:
                self.assertEqual(self.host.latest("osd", osd, path), self.channel.samples(osd, path)[-1])

    def test_a_loop_like_osd_status_takes_eight_round_trips_for_each_kind_of_read(self) -> None:
        self.read_samples()
        self.assertEqual(self.channel.calls, 4 * 8)

    def test_a_loop_like_get_all_perf_counters_reads_one_table(self) -> None:
        self.read_latest()
        self.assertEqual(self.channel.calls, 7 * 4 + 1)

    def test_compact_metadata_is_expanded_into_a_copy_for_each_caller(self) -> None:
        def request(method: str, params: Any) -> Any:
            self.assertTrue(params["compact"])
            return {"daemons": {"0": {"hostname": "a", "os": "Linux"}, "1": ["0", {"hostname": "b"}], "2": ["0", {}]}}

        batches = Batches(request, lambda: self.now)
        for osd in OSDS:
            batches.texts("get_metadata", "osd", osd)
        for osd, hostname in 2 * [("0", "a"), ("1", "b"), ("2", "a")]:
            metadata = batches.texts("get_metadata", "osd", osd) or {}
            self.assertEqual(list(metadata.items()), [("hostname", hostname), ("os", "Linux")])
            metadata.clear()

    def test_polling_a_few_daemons_always_asks_the_host(self) -> None:
        for self.channel.writes in range(50):
            self.assertEqual(self.host.samples("osd", "0", "osd.op_w")[-1], [2.5, self.channel.writes])

    def test_the_next_command_sees_new_values(self) -> None:
        self.read_samples()
        self.read_latest()
        self.channel.writes += 1
        self.host.session = 8
        self.read_samples()
        self.read_latest()

    def test_a_batch_expires(self) -> None:
        self.read_samples()
        self.channel.writes += 1
        self.now += 1.3
        self.read_samples()

    def test_callers_may_change_what_they_get(self) -> None:
        self.read_samples()
        self.read_latest()
        self.host.metadata("osd", "9").clear()
        self.host.perf_schema("osd", "9")["osd.9"]["osd.op_w"].clear()
        self.read_samples()
        self.read_latest()

    def test_a_daemon_that_is_not_in_the_batch_is_asked_for(self) -> None:
        self.read_samples()
        self.assertEqual(self.host.metadata("osd", "9999"), {"id": "9999"})

    def test_a_host_without_batches_gives_the_same_results(self) -> None:
        self.channel.has_batches = False
        self.read_samples()
        self.read_latest()


if __name__ == "__main__":
    unittest.main()
