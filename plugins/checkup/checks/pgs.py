"""The number of PGs. A pool counts with the pg_num that it is heading for, so a split or merge in progress raises no finding."""

import itertools
from collections import Counter, defaultdict
from typing import Dict, Iterator, List, NamedTuple

from ..cluster import Cluster, Json
from ..findings import BEFORE_MOVING, CRITICAL, INFO, WARNING, Finding, Findings, ceph, check

FEW_PGS = 50
VERY_FEW_PGS = 30
MAX_PGS_AFTER_SPLIT = 200
ENOUGH_PGS = 75  # Doubling up to this gives 75 to 150, around Ceph's target of 100.


class GroupCounts(NamedTuple):
    """`pgs` has the number of PGs by OSD and pool name."""

    name: str
    pgs: Dict[int, Dict[str, float]]

    @property
    def mean(self) -> float:
        return sum(sum(pools.values()) for pools in self.pgs.values()) / len(self.pgs)

    def mean_of(self, pool: str) -> float:
        return sum(pools.get(pool, 0) for pools in self.pgs.values()) / len(self.pgs)


@check("PG_POWER_OF_TWO", "If pg_num is not a power of two, some PGs are twice as large as the others.")
def pg_power_of_two(cluster: Cluster) -> Findings:
    for name, pool in cluster.pools.items():
        target = _target(pool)
        nearest = _power_of_two(target)
        if target != nearest:
            fix = ceph("osd pool set", name, "pg_num", nearest)
            yield Finding(WARNING, name, f"pg_num is {target}", fix, moves_data=True, advice=BEFORE_MOVING)


@check("PG_TOO_FEW", "With few PGs per OSD, data and load are spread unevenly.")
def pg_too_few(cluster: Cluster) -> Findings:
    groups = list(pg_counts(cluster))
    for group in groups:
        if not 0 < group.mean < FEW_PGS:
            continue
        cluster.require_statistics()
        pools = sorted({pool for counts in group.pgs.values() for pool in counts})
        stored = {pool: _bytes_on(cluster, pool, group) for pool in pools}
        largest = max(pools, key=stored.__getitem__)
        pool = cluster.pools[largest]
        if not stored[largest] or pool.get("pg_autoscale_mode") == "on" or largest in (".mgr", "device_health_metrics"):
            continue
        factor = _split_factor(largest, group, groups)
        if factor > 1:
            fix = ceph("osd pool set", largest, "pg_num", _power_of_two(factor * _target(pool)))
            severity = WARNING if group.mean < VERY_FEW_PGS else INFO
            yield Finding(severity, group.name, f"an average OSD has {group.mean:.0f} PGs", fix, moves_data=True, advice=BEFORE_MOVING)


@check("PG_TOO_MANY", "An OSD at its PG limit does not activate further PGs, such as those of a failed OSD.")
def pg_too_many(cluster: Cluster) -> Findings:
    options = cluster.options
    for group in pg_counts(cluster):
        for osd_id, pools in group.pgs.items():
            osd = cluster.placement.osds[osd_id]
            limit = options.of_osd(osd, "mon_max_pg_per_osd") * options.of_osd(osd, "osd_max_pg_per_osd_hard_ratio")
            total = sum(pools.values())
            if total > limit * 2 / 3:
                severity = CRITICAL if total >= limit and not options.problem else WARNING
                fact = f"has {total:.0f} PGs, and the {'default ' if options.problem else ''}limit is {limit:.0f}"
                advice = f"Add OSDs, or lower the pg_num of pool {max(pools, key=pools.__getitem__)}."
                yield Finding(severity, f"osd.{osd_id}", fact, moves_data=True, advice=advice)
    options.require()


def pg_counts(cluster: Cluster) -> Iterator[GroupCounts]:
    counts: Dict[int, Dict[str, float]] = defaultdict(dict)
    for name, pool in cluster.placement.pools.items():
        growth = _target(cluster.pools[name]) / len(pool.pgs)
        for osd_id, pgs in Counter(itertools.chain.from_iterable(pg.mapped for pg in pool.pgs)).items():
            if osd_id is not None:
                counts[osd_id][name] = pgs * growth
    for name, osds in cluster.osd_groups.items():
        if weighted := {osd.id: counts[osd.id] for osd in osds if osd.crush_weight}:
            yield GroupCounts(name, weighted)


def _split_factor(pool: str, group: GroupCounts, groups: List[GroupCounts]) -> int:
    """The pool may also use larger OSDs or other classes, which must not get too many PGs."""
    osds = [pools for other in groups for pools in other.pgs.values() if pool in pools]
    max_factor = 1 + min((MAX_PGS_AFTER_SPLIT - sum(pools.values())) / pools[pool] for pools in osds)
    factor = 1
    while group.mean + (factor - 1) * group.mean_of(pool) < ENOUGH_PGS and 2 * factor <= max_factor:
        factor *= 2
    return factor


def _target(pool: Json) -> int:
    return int(pool.get("pg_num_target") or pool["pg_num"])


def _power_of_two(number: int) -> int:
    """The nearest one."""
    lower = 1 << (number.bit_length() - 1)
    return lower if number < 1.5 * lower else 2 * lower


def _bytes_on(cluster: Cluster, pool: str, group: GroupCounts) -> int:
    return sum(pg.shard_bytes or 0 for pg in cluster.placement.pools[pool].pgs for osd in pg.mapped if osd in group.pgs)
