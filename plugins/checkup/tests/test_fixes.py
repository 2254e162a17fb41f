"""What the guard makes of the host's assessments. test_replica.py checks it with the real ones."""

import errno
import unittest
from unittest.mock import Mock, patch

from world import TIB, World

from checkup import output
from checkup.findings import Skip
from mgr_module import HostError

MOVES = {"shards_moved": 256, "bytes_moved": 3 * TIB, "bytes_moved_if_held": 3 * TIB}


def reason(severity, code):
    return {"reasons": [{"severity": severity, "code": code, "text": "It is 108%."}]}


class GuardTests(unittest.TestCase):
    def setUp(self):
        self.world = World()
        self.world.rbd.update(size=2)

    def finding(self, **assessment):
        self.world.assessment_of = lambda script: {**MOVES, **assessment}
        return self.world.run("POOL_SIZE").findings[0]

    def test_the_exact_text_is_assessed_and_its_effect_is_shown(self):
        finding = self.finding()
        self.assertEqual([finding.fix], self.world.assessed)
        self.assertEqual(3 * TIB, finding.bytes_moved)
        self.assertIn(
            "size 3  # moves data\n    It moves 3.0 TiB in 256 shards. The fullest OSD is then osd.4 at 61%.\n",
            output.as_text([self.world.run("POOL_SIZE")]))

    def test_warnings_and_lost_upmaps_are_named(self):
        finding = self.finding(dropped_upmaps=7, **reason("warning", "nearfull"))
        self.assertTrue(finding.fix)
        self.assertRegex(finding.effect, "drops 7 upmaps.* It is 108%.")

    def test_a_hold_is_suggested_only_for_a_new_rule(self):
        self.assertNotIn("hold", self.finding(bytes_moved_if_held=TIB).effect)
        self.world.rbd.update(domain="osd")
        self.assertIn("With 'rebalance hold', 1.0 TiB would move.", self.world.run("DOMAIN_OSD").findings[0].effect)

    def test_a_harmful_fix_is_withheld_with_its_number(self):
        cases = [
            (reason("unsafe", "full"), "108%"),
            (reason("unsafe", "a_future_code"), "108%"),
            (reason("warning", "degraded"), "108%"),
            (reason("warning", "failure_stops_io"), "108%"),
            (reason("warning", "unknown_sizes"), "256 shards"),
            ({"bytes_moved": None}, "256 shards"),
        ]
        for assessment, expected in cases:
            with self.subTest(expected):
                finding = self.finding(**assessment)
                self.assertEqual((None, None), (finding.fix, finding.bytes_moved))
                self.assertIn(expected, finding.effect)

    def test_a_refusal_is_final_and_an_outage_is_retried(self):
        cases = [
            (HostError("too many PGs", errno.ERANGE), "would refuse it: too many PGs", False),
            (HostError("no reply", errno.ETIMEDOUT), "could not be assessed: no reply", True),
            (Skip("the file has no placement"), "could not be assessed", False),
            (ValueError("a bug"), "failed with ValueError", False),
        ]
        for error, expected, should_retry in cases:
            with self.subTest(expected):
                self.world.assessment_of = Mock(side_effect=error)
                result = self.world.run("POOL_SIZE")
                self.assertEqual((None, should_retry), (result.findings[0].fix, result.should_retry))
                self.assertIn(expected, result.findings[0].effect)

    def test_fixes_that_fit_only_one_by_one_are_offered_one_by_one(self):
        self.world.add_pool("other", size=2)
        self.world.assessment_of = lambda script: reason("unsafe", "full") if "&&" in script else MOVES
        first, second = self.world.run("POOL_SIZE").findings
        self.assertEqual(("ceph osd pool set rbd size 3", None), (first.fix, second.fix))
        self.assertIn("not together", second.effect)

    def test_a_large_cluster_gets_few_assessments_and_no_unassessed_fix(self):
        self.world.set_osds(reweight=0.9)
        with patch("checkup.fixes.PG_BUDGET", 1):
            findings = self.world.run("OSD_REWEIGHT", mutes={"OSD_REWEIGHT:osd.1"}).findings
            self.assertEqual(["osd.0", "osd.2", "osd.3"], [finding.subject for finding in findings if finding.fix])
            self.assertEqual(4, len(self.world.assessed))
            self.assertTrue(all(finding.fix for finding in self.world.run("OSD_REWEIGHT", is_selected=True).findings))

    def test_finishing_an_upgrade_needs_no_assessment(self):
        self.world.osd_map.update(require_osd_release="reef")
        self.assertTrue(self.world.run("UPGRADE_UNFINISHED").findings[0].fix)
        self.assertEqual([], self.world.assessed)

    def test_a_fix_that_cannot_be_simulated_says_so(self):
        self.world.set_option("mgr", "mgr/balancer/active", "false")
        self.assertEqual("The data that it moves cannot be simulated.", self.world.run("BALANCER_OFF").findings[0].effect)
