"""What checkup makes of the host's reviews. test_replica.py checks it with the real ones."""

import errno
import unittest
from unittest.mock import Mock

from world import TIB, World

from checkup import output
from checkup.findings import Skip
from checkup.report import Report
from mgr_module import HostError


class ReviewTests(unittest.TestCase):
    def setUp(self):
        self.world = World()
        self.world.rbd.update(size=2)

    def test_an_accepted_fix_is_shown_with_its_effect(self):
        self.world.review_of = lambda fix: {"effect": "It moves a lot.", "bytes_moved": 3 * TIB}
        result = self.world.run("POOL_SIZE")
        self.assertEqual(3 * TIB, result.findings[0].bytes_moved)
        (item,) = output.as_findings(Report(None, [result])).to_wire()["items"]
        self.assertEqual(("ceph osd pool set rbd size 3  # moves data", "It moves a lot."), (item["fix"], item["effect"]))

    def test_a_withheld_fix_is_replaced_by_its_remedy(self):
        self.world.review_of = lambda fix: {"is_accepted": False, "effect": "No.", "remedy": "Wait.", "should_retry": True}
        result = self.world.run("POOL_SIZE")
        [finding] = result.findings
        self.assertEqual((None, "No.", "Wait.", True), (finding.fix, finding.effect, finding.advice, result.should_retry))

    def test_the_fixes_of_all_checks_are_reviewed_at_once_in_the_printed_order(self):
        self.world.osds[3].set(reweight=0.9)
        self.world.ec.update(min_size=2)
        printed = [finding["fix"] for finding in output.as_json(self.world.run_all())["findings"] if finding["fix"]]
        self.assertGreater(len(printed), 2)
        self.assertEqual([printed], self.world.reviewed)

    def test_kept_fixes_come_first_and_muted_ones_last(self):
        kept = self.world.run("POOL_SIZE")
        for osd in self.world.osds[:2]:
            osd.set(reweight=0.9)
        self.world.review_of = lambda fix: {"effect": fix.script}
        muted, shown = self.world.run("OSD_REWEIGHT", mutes={"OSD_REWEIGHT:osd.0"}, kept=[kept]).findings
        self.assertEqual([kept.findings[0].fix, shown.fix, muted.fix], self.world.reviewed[-1])
        self.assertEqual(shown.fix, shown.effect)

    def test_a_failed_review_withholds_the_fix_and_only_an_outage_is_retried(self):
        cases = [(HostError("no reply", errno.ETIMEDOUT), True), (Skip("the file has no placement"), False), (ValueError("a bug"), False)]
        for error, should_retry in cases:
            with self.subTest(str(error)):
                self.world.review_of = Mock(side_effect=error)
                result = self.world.run("POOL_SIZE")
                self.assertEqual((None, should_retry), (result.findings[0].fix, result.should_retry))
                self.assertIn(f"could not be assessed: {error}", result.findings[0].effect)
