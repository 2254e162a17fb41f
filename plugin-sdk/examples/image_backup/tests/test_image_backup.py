"""Run with: python3 -m unittest discover tests

A test cluster has neither images nor the module's key, so an export never gets past its first step here.
"""

import json
import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any

PLUGIN = Path(__file__).resolve().parent.parent
# `mgrp module sdk` creates .sdk in a copy of this directory. In the repository, the SDK is two levels up.
sys.path += [str(PLUGIN / ".sdk"), str(PLUGIN.parent.parent / "python")]

from mgrp_cluster import Cluster, ClusterResponse  # noqa: E402

RECORD = json.dumps({"image": "disk", "pool": "image_backups", "size": 4096})
STORE = {
    "format": 1, "encoding_check": "ü€Ж", "module": "image_backup", "store_version": 1,
    "values": {"backups/red:disk.1": RECORD, "backups/redder:disk.2": RECORD, "backups/green:disk.3": RECORD},
}


class ImageBackup(unittest.TestCase):
    """The tests share a cluster, so each one changes the backups of another team."""

    cluster: Cluster

    @classmethod
    def setUpClass(cls) -> None:
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "store.json").write_text(json.dumps(STORE))
            cls.cluster = Cluster(PLUGIN, store=Path(folder, "store.json"))
        cls.addClassCleanup(cls.cluster.close)

    def call(self, team: str, method: str, path: str, body: Any = None) -> ClusterResponse:
        return self.cluster.request(method, path, body, caller=team, key_kind="module")

    def ids(self, team: str) -> list[str]:
        return [backup["id"] for backup in json.loads(self.call(team, "GET", "/backups").text)]

    def test_a_team_reaches_only_its_own_backups(self) -> None:
        self.assertEqual(["disk.1"], self.ids("red"))
        for method, end in (("GET", ""), ("GET", "/events"), ("GET", "/data"), ("DELETE", "")):
            self.assertEqual(404, self.call("red", method, f"/backups/disk.2{end}").status)
        self.assertEqual(["disk.2"], self.ids("redder"))

    def test_only_a_key_for_the_module_is_a_team(self) -> None:
        for kind in ("full", "read_only", "module_admin"):
            self.assertEqual(403, self.cluster.request("GET", "/backups", caller="red", key_kind=kind).status)

    def test_a_name_cannot_lead_elsewhere(self) -> None:
        for name in ("", "..", "../blue/disk", "blue/disk", "disk@snap", "redder:disk.2", "disk\n", "-disk", "d" * 65):
            self.assertEqual(400, self.call("red", "POST", "/backups", {"image": name}).status, name)
        for name in ("blue%2Fdisk", "redder:disk.2", "disk%40snap"):
            self.assertEqual(400, self.call("red", "GET", f"/backups/{name}/data").status, name)
            self.assertEqual(400, self.call("red", "PUT", f"/images/{name}?size=1", b"x").status, name)
        self.assertEqual(400, self.call("red:upload", "GET", "/backups").status)

    def test_an_upload_must_declare_its_size(self) -> None:
        self.assertEqual(400, self.call("red", "PUT", "/images/new", b"x").status)

    def test_an_unfinished_export_is_not_a_backup(self) -> None:
        started = self.call("blue", "POST", "/backups", {"image": "disk"})
        path = f"/backups/{json.loads(started.text)['id']}"
        self.assertEqual(202, started.status)
        self.assertTrue(started.headers["location"].endswith(path))
        self.cluster.failover()

        with self.cluster.stream("GET", f"{path}/events", caller="blue", key_kind="module") as events:
            event = events.next_event()
        assert event
        self.assertEqual(("blocked", False), (json.loads(event.data)["status"], json.loads(event.data)["finished"]))
        self.assertEqual(409, self.call("blue", "GET", f"{path}/data").status)
        self.assertEqual(409, self.call("blue", "DELETE", path).status)
        self.assertEqual(404, self.call("red", "GET", path).status)
        self.assertEqual(["disk.1"], self.ids("red"))

    def test_a_deleted_backup_is_gone_before_its_image_is(self) -> None:
        self.assertEqual(204, self.call("green", "DELETE", "/backups/disk.3").status)
        self.assertEqual([], self.ids("green"))
        self.assertEqual(404, self.call("green", "GET", "/backups/disk.3/data").status)
