"""FakeCluster refuses what the manager refuses. The manager's tests run the same cases."""

import json
import re
import sys
import unittest
from pathlib import Path

SDK = Path(__file__).resolve().parent.parent
sys.path.insert(0, str(SDK))

from mgr_module import HostError  # noqa: E402
from mgr_testing import FakeCluster  # noqa: E402
from mgrp_runtime.testing import cron, rules  # noqa: E402

CASES = json.loads(re.sub("<([0-9]+)>", lambda count: "x" * int(count[1]), (SDK.parent / "protocol/refusal-cases.json").read_text()))


def errno_of(call):
    try:
        FakeCluster().answer(call["method"], call["params"])
        return 0
    except HostError as error:
        return error.errno


class Refusals(unittest.TestCase):
    def test_calls(self):
        self.assertEqual([call["errno"] for call in CASES["calls"]], [errno_of(call) for call in CASES["calls"]])

    def test_tables(self):
        for case in CASES["tables"]:
            self.assertEqual(-case["errno"], rules.checked_reply(case).get("retval", 0), case)

    def test_schedules(self):
        for case in CASES["schedules"]:
            with self.subTest(case), self.assertRaises(ValueError):
                cron.Cron(case["cron"], case["timezone"])

    def test_a_strict_cluster_does_not_ignore_a_draft(self):
        cluster = FakeCluster(strict=True)
        cluster.placement = {1: [[0, 1]]}
        self.assertEqual([0, 1], cluster.answer("get_placement", {"pool": 1, "draft": {"weights": {}}})["groups"][0]["up"])
        with self.assertRaisesRegex(HostError, "changed map"):
            cluster.answer("get_placement", {"pool": 1, "draft": {"weights": {"0": 0}}})
