"""The number of PGs. A pool counts with the pg_num that it is heading for, so a split or merge in progress raises no finding."""

import itertools
from collections import Counter, defaultdict
from typing import Dict, Iterator, List, NamedTuple, Tuple

from mgrp import PlacementPool

from ..cluster import Cluster, Json
from ..findings import BEFORE_MOVING, CRITICAL, INFO, WARNING, Finding, Findings, SkipForNow, ceph, format_bytes
from ..registry import check
from .releases import PG_LOG_GROWTH, version_with_pg_log_growth

FEW_PGS = 50
VERY_FEW_PGS = 30
MAX_PGS_AFTER_SPLIT = 200
ENOUGH_PGS = 75  # Doubling up to this gives 75 to 150, around Ceph's target of 100.
LARGE_SHARD = 0.03  # Of an OSD. With 100 equal PGs, a shard is below 1%.
SMALL_SHARD = 0.015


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
            yield _with_pg_num(cluster, Finding(WARNING, name, f"pg_num is {target}"), name, nearest)


@check("PG_TOO_FEW", "With few PGs per OSD, data and load are spread unevenly.")
def pg_too_few(cluster: Cluster) -> Findings:
    for group, pool, factor in _splits_by_count(cluster):
        finding = Finding(WARNING if group.mean < VERY_FEW_PGS else INFO, group.name, f"an average OSD has {group.mean:.0f} PGs")
        yield _with_pg_num(cluster, finding, pool, _power_of_two(factor * _target(cluster.pools[pool])))


@check("PG_TOO_LARGE", "If one shard is a large part of an OSD, a few OSDs fill up early, and no balancer can prevent it.")
def pg_too_large(cluster: Cluster) -> Findings:
    cluster.require_statistics()
    reported = {pool for _, pool, _ in _splits_by_count(cluster)}
    for name, pool in cluster.placement.pools.items():
        target = _target(cluster.pools[name])
        shard = sum(pg.shard_bytes or 0 for pg in pool.pgs) / target
        share = _share_of_osd(cluster, pool, shard)
        if share <= LARGE_SHARD or name in reported:
            continue
        fact = f"with pg_num {target}, a shard has {format_bytes(shard)}, which is {share:.1%} of an average OSD"
        finding = Finding(WARNING, name, fact, moves_data=True)
        max_factor = _max_split_factor(name, pg_counts(cluster))
        factor = 1
        while share / factor > SMALL_SHARD and 2 * factor <= max_factor:
            factor *= 2
        if cluster.pools[name].get("pg_autoscale_mode") == "on":
            yield finding._replace(advice="The autoscaler sets pg_num. Set bulk, pg_num_min or target_size_ratio on the pool.")
        elif factor == 1:
            yield finding._replace(advice="The OSDs have no room for more PGs. First lower the pg_num of pools with little data.")
        else:
            yield _with_pg_num(cluster, finding, name, _power_of_two(factor * target))


@check("PG_TOO_MANY", "An OSD at its PG limit does not activate further PGs, such as those of a failed OSD.")
def pg_too_many(cluster: Cluster) -> Findings:
    options = cluster.options
    for group in pg_counts(cluster):
        for osd_id, pools in group.pgs.items():
            limit = cluster.placement.osds[osd_id].max_pgs
            if limit is None:
                raise SkipForNow(f"the PG limit of osd.{osd_id} is unknown")
            total = sum(pools.values())
            if total > limit * 2 / 3:
                severity = CRITICAL if total >= limit and not options.problem else WARNING
                fact = f"has {total:.0f} PGs, and the {'default ' if options.problem else ''}limit is {limit}"
                advice = f"Add OSDs, or lower the pg_num of pool {max(pools, key=pools.__getitem__)}."
                yield Finding(severity, f"osd.{osd_id}", fact, moves_data=True, advice=advice)
    options.require()


def pg_counts(cluster: Cluster) -> List[GroupCounts]:
    return cluster.once("PG counts", lambda: list(_count_pgs(cluster)))


def _count_pgs(cluster: Cluster) -> Iterator[GroupCounts]:
    counts: Dict[int, Dict[str, float]] = defaultdict(dict)
    for name, pool in cluster.placement.pools.items():
        growth = _target(cluster.pools[name]) / len(pool.pgs)
        for osd_id, pgs in Counter(itertools.chain.from_iterable(pg.mapped for pg in pool.pgs)).items():
            if osd_id is not None:
                counts[osd_id][name] = pgs * growth
    for name, osds in cluster.osd_groups.items():
        if weighted := {osd.id: counts[osd.id] for osd in osds if osd.crush_weight}:
            yield GroupCounts(name, weighted)


def _with_pg_num(cluster: Cluster, finding: Finding, pool: str, pg_num: int) -> Finding:
    finding = finding._replace(fix=ceph("osd pool set", pool, "pg_num", pg_num), moves_data=True, advice=BEFORE_MOVING)
    if version := version_with_pg_log_growth(cluster):
        reason = f"On {version}, a change of pg_num can make OSDs run out of memory."
        return finding.withheld(reason, f"First upgrade to a version that fixes {PG_LOG_GROWTH}.")
    return finding


def _splits_by_count(cluster: Cluster) -> Iterator[Tuple[GroupCounts, str, int]]:
    """For each group of OSDs with too few PGs, its largest pool and the factor by which to split that."""
    groups = pg_counts(cluster)
    for group in groups:
        if not 0 < group.mean < FEW_PGS:
            continue
        cluster.require_statistics()
        pools = sorted({pool for counts in group.pgs.values() for pool in counts})
        stored = {pool: _bytes_on(cluster, pool, group) for pool in pools}
        largest = max(pools, key=stored.__getitem__)
        if not stored[largest] or cluster.pools[largest].get("pg_autoscale_mode") == "on" or largest in (".mgr", "device_health_metrics"):
            continue
        max_factor = _max_split_factor(largest, groups)
        factor = 1
        while group.mean + (factor - 1) * group.mean_of(largest) < ENOUGH_PGS and 2 * factor <= max_factor:
            factor *= 2
        if factor > 1:
            yield group, largest, factor


def _max_split_factor(pool: str, groups: List[GroupCounts]) -> float:
    """The pool may also use larger OSDs or other classes, which must not get too many PGs."""
    osds = [pools for group in groups for pools in group.pgs.values() if pool in pools]
    return 1 + min(((MAX_PGS_AFTER_SPLIT - sum(pools.values())) / pools[pool] for pools in osds), default=0)


def _share_of_osd(cluster: Cluster, pool: PlacementPool, shard_bytes: float) -> float:
    """It is 0 if every OSD of the pool has a shard of every PG, because more PGs would then change nothing."""
    osds = {osd for group in pg_counts(cluster) for osd, pools in group.pgs.items() if pool.name in pools}.union(*set(pool.allowed))
    capacity = sum(cluster.placement.osds[osd].size or 0 for osd in osds)
    return shard_bytes * len(osds) / capacity if capacity and len(osds) > pool.size else 0


def _target(pool: Json) -> int:
    return int(pool.get("pg_num_target") or pool["pg_num"])


def _power_of_two(number: int) -> int:
    """The nearest one."""
    lower = 1 << (number.bit_length() - 1)
    return lower if number < 1.5 * lower else 2 * lower


def _bytes_on(cluster: Cluster, pool: str, group: GroupCounts) -> int:
    return sum(pg.shard_bytes or 0 for pg in cluster.placement.pools[pool].pgs for osd in pg.mapped if osd in group.pgs)
