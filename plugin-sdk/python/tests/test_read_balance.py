"""The scores and plans of the read balancer."""

import copy
import json
import os
import random
import sys
import unittest
from collections import Counter
from typing import Any

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import test_mgr_module as modules  # noqa: E402
from fake_host import FakeCluster  # noqa: E402
from mgrp_runtime import read_balance  # noqa: E402


def groups_of(lists: "list[list[int]]") -> "list[dict[str, Any]]":
    return [{"up": osds, "acting": osds, "up_primary": osds[0], "acting_primary": osds[0]} for osds in lists]


class Maps(modules.ModuleTest):

    def osdmap(self, release: str = "tentacle", **pool: Any) -> Any:
        document = copy.deepcopy(modules.OSD_MAP)
        document["pools"][0].update(size=2, **pool)
        cluster = FakeCluster(documents={"osd_map": document, "osd_map_crush": modules.CRUSH}, release=release)
        cluster.placement = {1: [[0, 1]] * 7 + [[1, 0]]}
        return self.bare(cluster).get_osdmap()

    def test_a_score_is_reckoned_only_for_who_asks(self) -> None:
        plain, coded = self.osdmap().dump()["pools"]
        self.assertEqual(("read_balance" in plain, "read_balance" in coded), (True, False))
        self.assertEqual(json.loads(json.dumps(plain)), copy.deepcopy(plain))
        self.assertNotIn("get_placement", self.cluster.calls)

        # What 20.2.4 says of such a pool: tests/assets/vectors/releases/golden_20.2.4_osd_dump_e64.json.
        self.assertEqual(plain["read_balance"], {
            "score_type": "Fair distribution", "score_acting": 1.75, "score_stable": 1.75, "optimal_score": 1, "raw_score_acting": 1.75,
            "raw_score_stable": 1.75, "primary_affinity_weighted": 1, "average_primary_affinity": 1,
            "average_primary_affinity_weighted": 1})

    def test_there_is_none_before_reef(self) -> None:
        self.assertIsNone(self.osdmap("pacific").dump()["pools"][0].get("read_balance"))

    def test_a_pool_with_a_read_ratio_is_left_alone(self) -> None:
        osdmap = self.osdmap(options={"read_ratio": 70})
        self.assertNotIn("read_balance", osdmap.dump()["pools"][0])
        self.assertEqual(osdmap.balance_primaries(1, osdmap.new_incremental()), 0)

    def test_a_plan_brings_the_score_to_one(self) -> None:
        osdmap = self.osdmap()
        change = osdmap.new_incremental()

        self.assertEqual(osdmap.balance_primaries(1, change), 3)

        self.assertEqual(change.dump()["new_pg_upmap_primaries"], [{"pgid": "1.%d" % seed, "primary_osd": 1} for seed in range(3)])
        planned = osdmap.apply_incremental(change)
        self.assertEqual(planned.dump()["pools"][0]["read_balance"]["score_acting"], 1)
        self.assertEqual(planned.balance_primaries(1, planned.new_incremental()), 0)


class Plans(unittest.TestCase):

    def test_primaries_follow_the_share_of_copies_and_stay_among_them(self) -> None:
        for seed in range(20):
            chance = random.Random(seed)
            groups = groups_of([chance.sample(range(12), 3) for _ in range(256)])
            moving = set(chance.sample(range(256), 10))

            plan = read_balance.plan(groups, {0: 0.0}, moving)

            self.assertTrue(all(osd in groups[number]["up"] and osd != 0 and number not in moving for number, osd in plan.items()))
            led = Counter(plan.get(number, group["up_primary"]) for number, group in enumerate(groups))
            copies = Counter(osd for group in groups for osd in group["up"] if osd != 0)
            for osd, count in copies.items():
                self.assertLess(abs(led[osd] - 256 * count / sum(copies.values())), 2, (seed, osd))

    def test_without_affinities_there_is_an_error_and_no_plan(self) -> None:
        groups, none = groups_of([[0, 1], [0, 1]]), {0: 0.0, 1: 0.0}
        self.assertIn("error_message", read_balance.score({"pool": 1, "size": 2}, groups, {0: 0.5, 1: 0.5}, none))
        self.assertEqual(read_balance.plan(groups, none, ()), {})
