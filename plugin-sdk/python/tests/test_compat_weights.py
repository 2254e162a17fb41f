"""The CRUSH map in the dump of an incremental, which `ceph balancer dump` prints for a crush-compat plan."""

import copy
import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import test_mgr_module as modules  # noqa: E402
from fake_host import FakeCluster  # noqa: E402


def weight_set(weights_by_bucket):
    return [{"bucket_id": bucket, "weight_set": [weights]} for bucket, weights in weights_by_bucket.items()]


def bucket(number, items):
    return {"id": number, "items": [{"id": item, "weight": weight} for item, weight in items.items()]}


class CompatWeights(modules.ModuleTest):

    def dump(self, crush, weights):
        cluster = FakeCluster(documents={"osd_map": modules.OSD_MAP, "osd_map_crush": crush})
        osdmap = self.bare(cluster).get_osdmap()
        before = copy.deepcopy(osdmap.get_crush().dump())
        change = osdmap.new_incremental()
        change.set_crush_compat_weight_set_weights(weights)
        dump = change.dump()
        self.assertEqual(osdmap.get_crush().dump(), before)
        return dump

    def test_a_new_weight_set_equals_that_of_ceph_20(self):
        osds = dict.fromkeys(range(4), 65)
        crush = {"buckets": [bucket(-1, {-3: 260}), bucket(-2, {-4: 260}), bucket(-3, osds), bucket(-4, osds)], "choose_args": {}}
        host = [0.00103759765625, 0.0009002685546875, 0.0012664794921875, 0.000732421875]

        dump = self.dump(crush, {osd: weight + 1e-6 for osd, weight in enumerate(host)})

        root = [0.003936767578125]
        self.assertEqual(dump["crush"]["choose_args"], {"-1": weight_set({-1: root, -2: root, -3: host, -4: host})})

    def test_other_buckets_and_weight_sets_keep_their_weights(self):
        tree = [bucket(-1, {-2: 1, -3: 1}), bucket(-2, {0: 1, 1: 1}), bucket(-3, {2: 1})]
        of_pool = weight_set({-3: [9]})
        crush = {"buckets": tree, "choose_args": {"-1": weight_set({-1: [5, 7], -2: [2, 3], -3: [4]}), "1": of_pool}}

        dump = self.dump(crush, {0: 1.5})

        self.assertEqual(dump["crush"]["choose_args"], {"-1": weight_set({-1: [4.5, 7], -2: [1.5, 3], -3: [4]}), "1": of_pool})

    def test_a_change_without_compat_weights_has_no_crush_map(self):
        self.assertNotIn("crush", self.dump(modules.CRUSH, {}))


if __name__ == "__main__":
    unittest.main()
