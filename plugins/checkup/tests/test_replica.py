"""On generated clusters with random mistakes, every printed fix is applied and does no harm."""

import os
import random
import shlex
import unittest

from support import PLUGIN, full_tier

from mgrp_cluster import Cluster

FIRST_SEED = int(os.environ.get("MGRP_SEED", "1"))
SEEDS = int(os.environ.get("MGRP_SEEDS", "4"))
MAX_FIXES = 40


def mistakes(rng, osds):
    osd = rng.randrange(osds)
    return [
        "ceph osd pool set rbd size 2 && ceph osd pool set rbd min_size 1",
        "ceph osd pool set fsdata min_size 1",
        "ceph osd pool set objects min_size 4",
        "ceph osd crush rule create-replicated any default host && ceph osd pool set fsdata crush_rule any",
        "ceph osd crush rule create-replicated loose default osd hdd && ceph osd pool set rbd crush_rule loose",
        f"ceph osd reweight {osd} {rng.uniform(0.5, 0.9):.2f}",
        f"ceph osd crush reweight osd.{(osd + 1) % osds} 1",
        "ceph osd crush weight-set create-compat",
        "ceph osd set-full-ratio 0.96",
        "ceph osd set noout",
    ]


def apply(cluster, script):
    words = []
    for word in [*shlex.split(script), "&&"]:
        if word == "&&":
            cluster.ceph(shlex.join(words[1:]))
            words.clear()
        else:
            words.append(word)
    cluster.finish_backfill()


def critical(findings):
    return {(finding["id"], finding["subject"]) for finding in findings if finding["severity"] == "critical"}


def overfull(cluster):
    limit = cluster.get("osd_map")["backfillfull_ratio"]
    return {osd["name"] for osd in cluster.json("osd df")["nodes"] if osd["utilization"] > 100 * limit}


def pgs_in(cluster, is_bad):
    return sum(pgs for state, pgs in cluster.get("pg_summary")["all"].items() if is_bad(state.split("+")))


@full_tier
class ReplicaTests(unittest.TestCase):
    def test_no_printed_fix_stops_io_overfills_an_osd_or_adds_a_critical_finding(self):
        for seed in range(FIRST_SEED, FIRST_SEED + SEEDS):
            rng = random.Random(seed)
            osds = rng.choice([24, 36, 48])
            with self.subTest(seed=seed), Cluster(PLUGIN, osds=osds, pgs=1024) as cluster:
                for mistake in rng.sample(mistakes(rng, osds), 5):
                    apply(cluster, mistake)
                self.assertGreater(self.apply_fixes(cluster, rng), 0)

    def test_a_third_replica_that_does_not_fit_is_withheld(self):
        with Cluster(PLUGIN, osds=24, pgs=1024) as cluster:
            apply(cluster, "ceph osd pool set rbd size 2")
            [offered] = cluster.json("checkup POOL_SIZE")["findings"]
            self.assertEqual("ceph osd pool set rbd size 3", offered["fix"])
            self.assertGreater(offered["bytes_moved"], 0)
            cluster.prompt("fill rbd 30%")
            [withheld] = cluster.json("checkup POOL_SIZE")["findings"]
            self.assertIsNone(withheld["fix"])
            self.assertRegex(withheld["effect"], r"osd\.\d+.*%")

    def apply_fixes(self, cluster, rng):
        """Checks again after each fix, as the README says. Returns the number of fixes."""
        findings = cluster.json("checkup")["findings"]
        for applied in range(MAX_FIXES):
            fixes = [finding["fix"] for finding in findings if finding["fix"]]
            if not fixes:
                return applied
            fix = rng.choice(fixes)
            known = critical(findings)
            full = overfull(cluster)
            stuck = pgs_in(cluster, lambda states: "backfill_toofull" in states)
            apply(cluster, fix)
            findings = cluster.json("checkup")["findings"]
            self.assertEqual(0, pgs_in(cluster, lambda states: "active" not in states), fix)
            self.assertLessEqual(overfull(cluster), full, fix)
            self.assertLessEqual(pgs_in(cluster, lambda states: "backfill_toofull" in states), stuck, fix)
            self.assertLessEqual(critical(findings), known, fix)
        self.fail(f"fixes are left after {MAX_FIXES} were applied: {fixes}")
