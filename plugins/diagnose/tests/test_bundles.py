"""Compares checkup and diagnose on a support bundle with a live run.

sos has its Ceph plugins only on Red Hat and Ubuntu. This test therefore runs their commands itself, with Ceph's CLI, and uses their
file names. To keep the bundles, set KEEP_BUNDLES to a directory.
"""

import json
import os
import shutil
from typing import Any, Dict, Set, Tuple

from staging import READER, IncidentTests, eventually, full_tier

SECRET = "planted-secret"
LIVE = ("-c", "ceph.conf", *READER)
PLAIN = ["report", "mgr dump", "mgr metadata", "osd crush dump", "osd metadata", "config-key dump", "config dump", "pg dump"]
AS_JSON = ["health detail", "config dump", "fs dump", "mon dump", "osd dump", "pg dump"]
# mgrp prints that it does not read a bundle's logs.
NEEDS_HISTORY = {("RECENT_CHANGE", "cluster", None)}


def findings(report: Dict[str, Any]) -> Set[Tuple[str, str, str]]:
    return {(finding["id"], finding["subject"], finding["fix"]) for finding in report["findings"]}


def skipped(report: Dict[str, Any]) -> Set[str]:
    return {check["id"] for check in report["skipped"]}


@full_tier
class BundleTests(IncidentTests):
    HOSTS = [0, 1, 2]
    CONFIGURATION = "mon_pg_stuck_threshold = 2"

    def test_a_bundle_gives_the_findings_of_a_live_run(self) -> None:
        self.damage()
        archive = self.collect()
        live = {module: self.run_module(module, *LIVE) for module in ("checkup", "diagnose")}
        (self.cluster.folder / "sosreport/sos_commands/ceph_mon/ceph_report").rename(self.cluster.folder / "report.json")
        if folder := os.environ.get("KEEP_BUNDLES"):
            shutil.copy(self.cluster.folder / archive, folder)

        # The folder now has only the separate dumps.
        for source in (archive, "sosreport"):
            for module, expected in live.items():
                with self.subTest(source=source, module=module):
                    saved = self.run_module(module, "--from", source)
                    print(f"{module} on {source}: {len(saved['findings'])} findings, skipped {saved['skipped']}")
                    self.assertTrue(findings(saved))
                    self.assertEqual(findings(saved), findings(expected) - NEEDS_HISTORY)

        from_report = self.run_module("checkup", "--from", "report.json")
        print(f"checkup skips {len(skipped(from_report))} checks on the report, and {len(skipped(live['checkup']))} on the cluster")
        self.assertLess(skipped(self.run_module("checkup", "--from", archive)), skipped(from_report) - {"LOSS_FULL"})

    def damage(self) -> None:
        """One host is down, which blocks an erasure-coded pool and degrades a replicated one."""
        self.cluster.ceph(
            "osd erasure-code-profile set small k=2 m=1",
            "osd pool create coded 4 4 erasure small",
            "osd pool set coded min_size 3",
            "config set osd osd_max_scrubs 2",
            "config set mon mon_osd_down_out_interval 0",
            f"config set client.rgw rgw_keystone_admin_password {SECRET}",
        )
        self.cluster.create_pool("data", objects=40)
        self.cluster.write("coded", 20)
        self.cluster.stop_daemon("osd.2")
        eventually(self.cluster.pgs, lambda pgs: all("undersized" in pg["state"] for pg in pgs))
        eventually(lambda: "PG_AVAILABILITY" in self.cluster.json("health")["checks"])

    def collect(self) -> str:
        """Old versions of sos also save standard error."""
        archive = f"bundle-{self.RELEASE}.tar.xz"
        outputs = [("", command) for command in PLAIN] + [("json_output/", f"{command} --format json-pretty") for command in AS_JSON]
        self.cluster.shell("mkdir -p sosreport/sos_commands/ceph_mon/json_output")
        for folder, command in outputs:
            self.cluster.shell(f"ceph {command} > sosreport/sos_commands/ceph_mon/{folder}ceph_{command.replace(' ', '_')} 2>&1")
        self.cluster.execute(["tar", "-cJf", archive, "sosreport"])
        return archive

    def run_module(self, module: str, *source: str) -> Dict[str, Any]:
        return json.loads(self.cluster.mgrp("run", *source, module, "-f", "json"))


class TentacleBundleTests(BundleTests):
    RELEASE = "20.2"
