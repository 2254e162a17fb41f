"""The remedies for recorded placement incidents."""

import json
import os
import subprocess
import unittest

from staging import MGRP, ROOT


@unittest.skipUnless(MGRP, "MGRP does not name the executable")
class RemedyTests(unittest.TestCase):
    def diagnose(self, name, first_id, first_subject):
        module = ["--module", os.environ["DIAGNOSE"]] if "DIAGNOSE" in os.environ else []
        command = [MGRP, "run", *module, "--from", ROOT / f"tests/assets/remedies/{name}.snapshot", "diagnose", "pgs", "-f", "json"]
        findings = json.loads(subprocess.run(command, capture_output=True, check=True, timeout=120).stdout)["findings"]
        self.assertEqual((first_id, first_subject), (findings[0]["id"], findings[0]["subject"]))
        return findings

    def test_a_dead_disk_comes_before_the_neighbor_that_it_fills(self):
        dead, full, *_ = findings = self.diagnose("dead-disk-fills-neighbor", "OSD_DOWN", "osd.2")
        self.assertIn("'ceph osd in 2'", dead["advice"])
        self.assertIn("space is missing in h0", full["advice"])
        self.assertFalse([finding for finding in findings if finding["fix"] or "rebalance" in finding["advice"]])

    def test_a_destroyed_osd_is_replaced_and_not_started(self):
        advice = self.diagnose("destroyed-disk", "OSD_DOWN", "osd.0")[0]["advice"]
        self.assertIn("Replace the destroyed osd.0", advice)
        self.assertNotIn("Start", advice)

    def test_a_full_osd_gives_a_shard_to_one_that_has_room(self):
        self.assertEqual("ceph osd pg-upmap-items 4.6 0 1", self.diagnose("full-osd", "OSD_FULL", "osd.0")[0]["fix"])

    def test_the_ratio_is_raised_if_no_shard_can_move(self):
        self.assertEqual("ceph osd set-full-ratio 0.96", self.diagnose("full-host", "OSD_FULL", "osd.2,osd.3")[0]["fix"])

    def test_a_reweight_is_not_blamed_if_marking_an_osd_in_is_enough(self):
        self.assertEqual(["ceph osd in 1"], [finding["fix"] for finding in self.diagnose("reweight-and-out", "OSD_OUT", "osd.1")])

    def test_a_rule_that_lacks_osds_is_not_blamed_for_io_that_marking_in_restores(self):
        out, rule = self.diagnose("only-osd-out", "OSD_OUT", "osd.0")
        self.assertEqual(("critical", "ceph osd in 0", "warning"), (out["severity"], out["fix"], rule["severity"]))

    def test_osds_with_the_only_copies_are_not_marked_out(self):
        findings = self.diagnose("only-copies-down", "OSD_DOWN", "h0")
        self.assertEqual([None, None], [finding["fix"] for finding in findings])
        self.assertIn("its log shows why", findings[0]["advice"])

    def test_changes_that_help_only_together_are_one_command(self):
        fix = self.diagnose("dead-disk-and-norecover", "OSD_DOWN", "osd.5")[0]["fix"]
        self.assertRegex(fix, r"^(ceph osd pg-upmap-items [^&]+&& ){3}ceph osd unset norecover$")

    def test_dead_osds_are_kept_in_if_their_data_does_not_fit_elsewhere(self):
        finding = self.diagnose("rebuild-does-not-fit", "OSD_DOWN", "h1")[0]
        self.assertEqual("ceph osd add-noout 2 3 && ceph osd in 0", finding["fix"])
        self.assertNotIn("Ceph then marks", finding["effect"])

    def test_a_change_that_is_not_enough_is_named_with_what_remains_missing(self):
        advice = self.diagnose("two-hosts-full", "OSD_FULL", "osd.1,osd.4")[0]["advice"]
        self.assertRegex(advice, "^Marking osd.0 in is not enough.* missing in h2,")

    def test_an_osd_gets_its_class_back_and_the_pool_keeps_its_rule(self):
        fix = self.diagnose("wrong-class", "RULE_UNSATISFIED", "coded-ssd")[0]["fix"]
        self.assertEqual("ceph osd crush rm-device-class osd.1 && ceph osd crush set-device-class ssd osd.1", fix)

    def test_osds_return_to_the_host_that_they_left_empty(self):
        fix = self.diagnose("osds-in-other-root", "RULE_UNSATISFIED", "replicated_rule")[0]["fix"]
        self.assertEqual("ceph osd crush move osd.4 host=h0 && ceph osd crush move osd.5 host=h0", fix)

    def test_a_weight_is_restored_on_the_scale_of_the_other_osds(self):
        self.assertEqual("ceph osd crush reweight osd.0 1", self.diagnose("small-weight", "OSD_CRUSH_MISMATCH", "osd.0")[0]["fix"])
