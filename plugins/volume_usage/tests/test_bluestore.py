"""Compares the module's sizes with what deletions free on BlueStore. MGRP_SEED and STEPS choose the sequence."""

import json
import os
import random
import signal
from typing import NamedTuple

from staging import ClusterTests, eventually, full_tier

SEED = int(os.environ.get("MGRP_SEED", random.randrange(1 << 30)))
STEPS = int(os.environ.get("STEPS", 65))
BLOCK = 4096


class Size(NamedTuple):
    label: str
    reported: int
    is_marked: bool
    freed: int
    # The module counts only data. A deletion also frees a block for the image's ID, and one for each object map.
    metadata: int

    @property
    def error(self):
        difference = max(self.reported - self.freed, self.freed - self.metadata - self.reported, 0)
        return difference / max(self.freed, 1)


def size_of(row, column, freed, metadata):
    is_marked = column in (row.get("upper_bound") or "").split(", ")
    return Size(f"{row['pool']}/{row.get('name', 'total')} {column}", row[column], is_marked, freed, metadata)


@full_tier
class BlueStore16Tests(ClusterTests):
    RELEASE = "16.2"
    OSDS = 2
    SETTINGS = "BLUESTORE=0 NO_MDS=1"

    @classmethod
    def populate(cls):
        print(f"MGRP_SEED={SEED}")
        cls.allocated = json.loads(cls.cluster.shell(f"python3 bluestore_sequence.py create {SEED} {STEPS}"))

    @classmethod
    def setUpClass(cls):
        super().setUpClass()

        def reported(key):
            pools = json.loads(cls.cluster.ceph("df detail -f json"))["pools"]
            return {pool["name"]: pool["stats"][key] // cls.OSDS for pool in pools if pool["name"] in cls.allocated}

        eventually(lambda: (reported("data_bytes_used"), cls.allocated), lambda pair: pair[0] == pair[1], timeout=60)
        cls.omap = reported("omap_bytes_used")
        eventually(cls.breakdown, lambda rows: all(rows[name]["stored"] and rows[name]["remainder"] is not None for name in cls.allocated))
        cls.cluster.sidecar("volume refresh")
        cls.rows = [row for row in cls.cluster.usage("--limit 0 --wait 300 --wait-for-listing") if row["kind"] == "rbd"]
        cls.totals = {row["pool"]: row for row in cls.cluster.usage("--by pool")}
        cls.pools = cls.breakdown()
        cls.freed = json.loads(cls.cluster.shell("python3 bluestore_sequence.py delete"))
        cls.sizes = list(cls.compare())

    @classmethod
    def breakdown(cls):
        return {row["pool"]: row for row in json.loads(cls.cluster.sidecar("volume breakdown --wait 300 -f json"))}

    @classmethod
    def compare(cls):
        for row in cls.rows:
            freed = cls.freed[row["pool"]][row["name"]]
            yield size_of(row, "used", freed["used"], (freed["states"] + 1) * BLOCK)
            if freed["states"] > 1:
                yield size_of(row, "in_snapshots", freed["in_snapshots"], (freed["states"] - 1) * BLOCK)
        for pool, images in cls.freed.items():
            used, in_snapshots, states = (sum(image[key] for image in images.values()) for key in ("used", "in_snapshots", "states"))
            of_images, of_snapshots = 2 * len(images) * BLOCK, (states - len(images)) * BLOCK
            yield size_of(cls.totals[pool], "used", used, of_images + of_snapshots)
            yield size_of(cls.pools[pool], "volumes", used - in_snapshots, of_images)
            if of_snapshots:
                yield size_of(cls.totals[pool], "in_snapshots", in_snapshots, of_snapshots)
                yield size_of(cls.pools[pool], "snapshots", in_snapshots, of_snapshots)

    def test_an_unmarked_size_is_within_10_percent_of_what_a_deletion_frees(self):
        unmarked = [size for size in self.sizes if not size.is_marked]

        print(f"{len(self.sizes) - len(unmarked)} of {len(self.sizes)} sizes are marked, of which "
              f"{sum(size.is_marked and size.error > 0.1 for size in self.sizes)} are more than 10% too high; "
              f"the worst error of the others is {max(size.error for size in unmarked):.1%}")
        self.assertEqual([], [size for size in unmarked if size.error > 0.1])

    def test_no_size_is_below_what_a_deletion_frees(self):
        self.assertEqual([], [size for size in self.sizes if size.reported < size.freed - size.metadata])

    def test_each_mark_has_a_cause(self):
        rows = [*self.rows, *self.totals.values(), *self.pools.values()]

        self.assertEqual([bool(row["upper_bound"]) for row in rows], ["upper bound: " in (row["remark"] or "") for row in rows])

    def test_fully_written_volumes_without_snapshots_are_not_marked(self):
        sizes = [size for size in self.sizes if "untouched" in size.label or size.label.startswith("full/")]

        self.assertEqual([False] * 6, [size.is_marked for size in sizes])

    def test_an_image_whose_deletion_must_wait_for_its_clones_is_marked(self):
        rows = [row for row in self.rows if row["used"]]

        self.assertEqual([self.freed[row["pool"]][row["name"]]["had_clones"] for row in rows],
                         ["while clones" in (row["remark"] or "") for row in rows])

    def test_a_pool_shows_what_it_allocates_for_one_replica(self):
        for pool, allocated in self.allocated.items():
            self.assertAlmostEqual(allocated + self.omap[pool], self.pools[pool]["allocated"], delta=16 * BLOCK)

    def test_a_degraded_pool_has_no_remainder(self):
        self.cluster.ceph("osd set noout")
        os.kill(int((self.cluster.folder / "osd.1.pid").read_text()), signal.SIGKILL)
        self.cluster.ceph("osd down 1")

        row = eventually(lambda: self.breakdown()["full"], lambda row: "undersized" in (row["note"] or ""), timeout=60)

        self.assertEqual([None] * 3, [row[key] for key in ("allocated", "remainder", "excess")])


class BlueStore20Tests(BlueStore16Tests):
    RELEASE = "20.2"
