"""How many round trips an OSDMap needs for its PG mappings."""

import errno
import os
import sys
import unittest
from typing import Any, Dict, List, Optional

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import test_mgr_module as modules  # noqa: E402
from fake_host import FakeCluster  # noqa: E402
from mgrp_runtime import pg_mappings  # noqa: E402
from mgrp_runtime.errors import HostError  # noqa: E402

PGS = 1000
PAGE = 400
REMAPPED = {"up": [0, 1], "up_primary": 0, "acting": [1], "acting_primary": 1}


def group_of(seed: int) -> Dict[str, Any]:
    osds = [seed, seed + 1]
    return REMAPPED if seed == 700 else {"up": osds, "up_primary": seed, "acting": osds, "acting_primary": seed}


class PagingCluster(FakeCluster):
    """Has pool 1, and replies in pages as the manager does."""

    def __init__(self) -> None:
        super().__init__(documents={"osd_map": modules.OSD_MAP, "osd_map_crush": modules.CRUSH})
        self.epochs: List[int] = []
        self.is_kept = True

    def _do_get_placement(self, pool: int, draft: Any, seed: Optional[int] = None, epoch: int = 0, first: Optional[int] = None) -> Any:
        self.epochs.append(epoch)
        if not self.is_kept:
            raise HostError("the manager does not have this epoch", errno.ESTALE)
        if pool != 1:
            raise HostError("there is no such pool", errno.ENOENT)
        if first is None:
            return {"groups": [group_of(seed or 0)]}
        seeds = range(first, min(first + PAGE, PGS))
        return {"pg_num": PGS, "up": [group_of(each)["up"] for each in seeds], "others": {"700": REMAPPED} if 700 in seeds else {}}


class Mappings(modules.ModuleTest):

    def setUp(self) -> None:
        super().setUp()
        self.paging = PagingCluster()
        self.osdmap = self.bare(self.paging).get_osdmap()

    def test_asking_for_every_pg_takes_a_few_round_trips_and_asking_again_none(self) -> None:
        for _ in range(2):
            self.assertEqual([self.osdmap.pg_to_up_acting_osds(1, seed) for seed in range(PGS)], [group_of(seed) for seed in range(PGS)])
        self.assertEqual(len(self.osdmap.map_pool_pgs_up(1)), PGS)
        self.assertEqual(self.paging.epochs, [self.osdmap.get_epoch()] * (pg_mappings.SINGLE_REQUESTS + 3))

    def test_a_module_may_change_what_it_gets(self) -> None:
        self.osdmap.map_pool_pgs_up(1)["1.5"].clear()
        for seed in (5, 700):
            self.osdmap.pg_to_up_acting_osds(1, seed)["acting"].clear()
            self.assertEqual(self.osdmap.pg_to_up_acting_osds(1, seed), group_of(seed))

    def test_a_pg_that_does_not_exist_has_no_osds(self) -> None:
        self.osdmap.map_pool_pgs_up(1)
        for pool, seed in ((1, PGS), (1, -1), (9, 0)):
            self.assertEqual(self.osdmap.pg_to_up_acting_osds(pool, seed)["acting_primary"], -1)

    def test_a_changed_map_asks_again_with_the_epoch_that_it_came_from(self) -> None:
        self.osdmap.map_pool_pgs_up(1)
        self.osdmap.apply_incremental(self.osdmap.new_incremental()).map_pool_pgs_up(1)
        self.assertEqual(self.paging.epochs, [self.osdmap.get_epoch()] * 6)

    def test_an_epoch_that_is_not_kept_is_an_error(self) -> None:
        self.paging.is_kept = False
        with self.assertRaises(HostError) as raised:
            self.osdmap.pg_to_up_acting_osds(1, 0)
        self.assertEqual(raised.exception.errno, errno.ESTALE)


if __name__ == "__main__":
    unittest.main()
