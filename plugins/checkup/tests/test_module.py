"""The module in `mgrp run` and in a manager with simulated OSDs."""

import gzip
import json
import os
import pty
import re
import subprocess
import tempfile
import unittest
from contextlib import suppress

from support import MGRP, PLUGIN, ROOT, eventually, full_tier, ids, needs_mgrp

from mgrp_cluster import Cluster, ClusterError

SAMPLES = ROOT / "tests/assets/snapshots"


@needs_mgrp
class FileTests(unittest.TestCase):
    def check(self, file, *arguments):
        run = subprocess.run([MGRP, "run", "--from", file, "checkup", *arguments, "-f", "json"], capture_output=True, text=True)
        self.assertEqual(0, run.returncode, run.stderr)
        self.assertNotIn("the check failed", run.stdout)
        return json.loads(run.stdout)

    def test_a_snapshot_has_options_sizes_and_managers(self):
        report = self.check(SAMPLES / "format-1.snapshot", "--mute", "MON_COUNT:cluster,POOL_SIZE")
        self.assertEqual(["findings", "skipped", "not_applicable", "health"], list(report))
        self.assertFalse(ids(report["skipped"]) & {"MGR_STANDBY", "BALANCER_OFF", "SCRUB_INTERVAL", "LOSS_FULL"})
        self.assertFalse(ids(report["findings"]) & {"MON_COUNT", "POOL_SIZE"})

    def test_a_report_lacks_them_but_has_the_oldest_epoch(self):
        text = gzip.decompress((SAMPLES / "report.json.gz").read_bytes()).decode()
        with tempfile.NamedTemporaryFile("w") as file:
            file.write(re.sub(r'("osdmap": \{\s*"epoch":) \d+', r"\1 5000", text))
            file.flush()
            report = self.check(file.name)
        self.assertLessEqual({"MGR_STANDBY", "BALANCER_OFF", "SCRUB_INTERVAL", "LOSS_FULL"}, ids(report["skipped"]))
        self.assertIn("OSD_MAPS_KEPT", ids(report["findings"]))

    @full_tier
    def test_a_terminal_gets_wrapped_text_with_color_unless_that_is_turned_off(self):
        for term, no_color, has_color in (("xterm", "", True), ("xterm", "1", False), ("dumb", "", False)):
            reader, terminal = pty.openpty()
            self.addCleanup(os.close, reader)
            command = [MGRP, "run", "--from", SAMPLES / "format-1.snapshot", "checkup", "--fail-on", "info"]
            environment = {**os.environ, "TERM": term, "NO_COLOR": no_color, "COLUMNS": "80"}
            with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=terminal, stderr=subprocess.DEVNULL, env=environment) as run:
                os.close(terminal)
                text = b""
                with suppress(OSError):  # A terminal reports its end with EIO.
                    while chunk := os.read(reader, 65536):
                        text += chunk
            plain, colors = re.subn(r"\x1b\[[0-9;]+m", "", text.decode())
            self.assertEqual((125, has_color), (run.returncode, colors > 0))
            self.assertEqual([], [line for line in plain.splitlines() if len(line) > 80 and not line.startswith("    ceph ")])


@full_tier
class ManagerTests(unittest.TestCase):
    def setUp(self):
        self.cluster = Cluster(PLUGIN, osds=24, pgs=1024)
        self.addCleanup(self.cluster.close)

    def published(self):
        health = self.cluster.json("health")["checks"].get("CHECKUP_FINDINGS")
        return self.cluster.metric("findings", check="POOL_MIN_SIZE", severity="critical"), health and health["summary"]["count"]

    def test_the_schedule_publishes_results_that_survive_a_failover_and_a_reload(self):
        cluster = self.cluster
        # The only risk of this cluster is real, as test_the_predicted_loss_of_one_osd_comes_true shows.
        serious = [finding for finding in cluster.json("checkup")["findings"] if finding["severity"] != "info"]
        self.assertEqual({("LOSS_FULL", "osd")}, {(finding["id"], finding["subject"].partition(".")[0]) for finding in serious})
        cluster.ceph("checkup mute LOSS_FULL")
        cluster.ceph("osd pool set rbd min_size 1")
        cluster.ceph("osd pool set fsdata min_size 1")
        cluster.advance("23h")
        self.assertEqual((0, None), self.published())
        cluster.advance("1h")
        self.assertEqual((2, None), self.published())
        cluster.ceph("config set mgr mgr/checkup/health_check true")
        self.assertEqual((2, 2), self.published())
        cluster.ceph("checkup mute POOL_MIN_SIZE rbd")
        self.assertEqual((1, 1), self.published())

        for restart in (cluster.failover, lambda: cluster.ceph("module reload checkup")):
            restart()
            eventually(self.published, lambda seen: seen == (1, 1))
            eventually(lambda: cluster.metric("skipped", check="LOSS_FULL") == 0)
            self.assertEqual(1, cluster.json("checkup summary")[0]["critical"])
        self.assertIsNone(cluster.metric("findings", check="MON_COUNT", severity="warning"))  # It does not apply to a replica.

        cluster.ceph("checkup unmute POOL_MIN_SIZE rbd")
        for finding in cluster.json("checkup POOL_MIN_SIZE")["findings"]:
            cluster.ceph(finding["fix"].removeprefix("ceph "))
        cluster.ceph("checkup")
        self.assertEqual((0, None), self.published())
        self.assertRaisesRegex(ClusterError, "no check 'TYPO'", cluster.ceph, "checkup mute TYPO")
        self.assertRaisesRegex(ClusterError, "is not muted", cluster.ceph, "checkup unmute POOL_SIZE")

    def test_the_predicted_loss_of_one_osd_comes_true(self):
        cluster = self.cluster
        finding = cluster.json("checkup LOSS_FULL")["findings"][0]
        cluster.ceph("osd set-full-ratio 0.995")
        cluster.ceph("osd set-backfillfull-ratio 0.99")
        cluster.ceph(f"osd out {finding['subject']}")
        cluster.finish_backfill()
        fullest = max(cluster.json("osd df")["nodes"], key=lambda osd: osd["utilization"])
        self.assertIn(f"fills {fullest['name']} to {fullest['utilization']:.1f}%", finding["reason"])

    def test_predicted_losses_come_true(self):
        cluster = self.cluster
        cluster.ceph("osd pool set objects min_size 6")
        cluster.ceph("osd set-nearfull-ratio 0.5")
        cluster.ceph("osd set-backfillfull-ratio 0.6")
        reasons = {finding["id"]: finding["reason"] for finding in cluster.json("checkup")["findings"] if finding["subject"] == "node-002"}
        osds = cluster.json("osd ls-tree node-002")
        for osd in osds:
            cluster.fail_osd(osd)
        inactive = sum(pgs for state, pgs in cluster.get("pg_summary")["all"].items() if "active" not in state)
        self.assertIn(f"stops {inactive} PGs of pool objects", reasons["LOSS_INACTIVE"])

        cluster.ceph("osd pool set objects min_size 5")
        cluster.ceph("osd set-backfillfull-ratio 0.94")
        cluster.ceph("osd out " + " ".join(map(str, osds)))
        cluster.finish_backfill()
        fullest = max(cluster.json("osd df")["nodes"], key=lambda osd: osd["utilization"])
        self.assertIn(f"fills {fullest['name']} to {fullest['utilization']:.1f}%", reasons["LOSS_FULL"])
