"""The module in a runner process, with the limits of its manifest. These tests need no Ceph."""

import json
import sys
import unittest
from pathlib import Path

PLUGIN = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(PLUGIN.parents[1] / "plugin-sdk/python/tests"))

from fake_host import FakeCluster, RunnerProcess  # noqa: E402

DOCUMENTS = {
    "osd_map": {"pools": [{"pool": 1, "pool_name": "rbd", "type": 1, "application_metadata": {"rbd": {}}}]},
    "fs_map": {"filesystems": []},
}


class CommandTests(unittest.TestCase):
    def test_a_caller_that_waits_for_a_refresh_delays_no_other(self):
        limits = json.loads((PLUGIN / "plugin.json").read_text())["limits"]
        with RunnerProcess(PLUGIN, cluster=FakeCluster(documents=DOCUMENTS)) as runner:
            runner.initialize(limits=limits)  # The module is not started, so its first refresh stays due.

            waiting = runner.begin("command", {"cmd": {"prefix": "volume usage", "wait": 600}})

            self.assertEqual("rbd", runner.command("volume sources")["table"]["rows"][0][0])
            self.assertFalse(runner.answered(waiting))
