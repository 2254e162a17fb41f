"""FakeCluster.from_snapshot."""

import gzip
import io
import json
import os
import sys
import tarfile

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import test_features  # noqa: E402
from fake_host import SDK, FakeCluster, Plugins  # noqa: E402
from mgr_testing import SnapshotError  # noqa: E402

SAMPLE = os.path.join(SDK, "..", "..", "tests", "assets", "snapshots", "format-1.snapshot")
ENTRIES = {"documents/df.json": b'{"pools": []}', "osdmap.bin": bytes(2000), "metadata.json": b'{"osd.3": {"hostname": "a"}}'}


def archive(entries=ENTRIES, **header):
    header = {"kind": "mgrp-snapshot", "format": 1, "ceph_version": "20.2.4", "entries": dict.fromkeys(ENTRIES, 0), **header}
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w", format=tarfile.USTAR_FORMAT) as tar:
        for name, data in {"snapshot.json": json.dumps(header).encode(), **entries}.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(data)
            tar.addfile(entry, io.BytesIO(data))
    return buffer.getvalue()


class Snapshots(test_features.ModuleTest):
    def setUp(self):
        self.path = os.path.join(Plugins(self).root, "test.snapshot")
        self.addCleanup(setattr, sys, "path", list(sys.path))
        self.addCleanup(setattr, sys, "path_hooks", list(sys.path_hooks))

    def read(self, data, **arguments):
        with open(self.path, "wb") as file:
            file.write(data)
        return FakeCluster.from_snapshot(self.path, **arguments)

    def test_a_module_sees_the_stored_sample(self):
        module = FakeCluster.from_snapshot(SAMPLE).load(self.write("")).module
        osds = [str(osd["osd"]) for osd in module.get("osd_map")["osds"]]
        self.assertGreater(len(osds), 2)
        self.assertIn("status", json.loads(module.get("health")["json"]))
        host = module.get_metadata("osd", osds[0])["hostname"]
        self.assertIn(("osd", osds[0]), [(service["type"], service["id"]) for service in module.get_server(host)["services"]])

    def test_arguments_override_the_snapshot(self):
        module = self.read(gzip.compress(archive()), documents={"osd_map": {"epoch": 9}}).load(self.write("")).module
        self.assertEqual(({"pools": []}, {"epoch": 9}, "tentacle"), (module.get("df"), module.get("osd_map"), module.release_name))

    def test_any_other_file_is_refused_with_the_reason(self):
        huge = tarfile.TarInfo("documents/df.json")
        huge.size = 257 << 20
        for data, reason in [
                (b"", "not a snapshot"), (b"hello", "not a snapshot"), (gzip.compress(b"x" * 600), "not a snapshot"),
                (b"version https://git-lfs.github.com/spec/v1\n", "Git LFS pointer"), (archive(), "decompressed"), (b"PK\3\4", "zip"),
                (gzip.compress(archive(kind="other")), "not a snapshot"), (gzip.compress(archive(format=2)), "has format 2"),
                (gzip.compress(archive({})), "is truncated"), (gzip.compress(archive({})[:1024] + huge.tobuf()), "is too large"),
                (gzip.compress(archive({**ENTRIES, "metadata.json": b"[]"})), "damaged")]:
            with self.subTest(reason):
                self.assertRaisesRegex(SnapshotError, reason, self.read, data)

    def test_every_truncation_is_refused(self):
        whole = gzip.compress(archive())
        for length in range(len(whole)):
            self.assertRaises(SnapshotError, self.read, whole[:length])
