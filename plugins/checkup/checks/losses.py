"""What happens after the loss of each host and each rack."""

import math
import time
from collections import Counter, defaultdict
from typing import Dict, Iterator, List, NamedTuple, Optional, Sequence, Set

from mgrp import PlacementBucket, PlacementModel, PlacementPool

from .. import rules
from ..cluster import Cluster
from ..findings import INFO, WARNING, Finding, Findings, Skip, SkipForNow, check, count

BUCKET_TYPES = ("host", "rack")
SIMULATION_TIMEOUT_S = 240  # Below command_deadline_s in plugin.json.
MIN_BUCKETS_FOR_GRID = 200  # With fewer, it is faster to simulate each one.


class Outcome(NamedTuple):
    """The fullest OSD among those that receive data, and whether every shard has found an OSD."""

    osd: Optional[int]
    usage: float
    is_rebuilt: bool


@check("LOSS_INACTIVE", "PGs that fall below min_size after the loss of a host or rack block I/O.")
def loss_inactive(cluster: Cluster) -> Findings:
    model = cluster.placement
    for bucket_type in BUCKET_TYPES:
        bucket_of: Dict[Optional[int], str] = {osd: bucket.name for bucket in _buckets(model, bucket_type) for osd in bucket.osds}
        stopped: Dict[str, Dict[PlacementPool, int]] = defaultdict(dict)
        for pool in model.pools.values():
            for bucket, pgs in Counter(_critical_buckets(pool, bucket_of)).items():
                if not _is_confined(cluster, pool, model.buckets[bucket]):
                    stopped[bucket][pool] = pgs
        for bucket, pools in sorted(stopped.items()):
            # Many clusters record their racks, but are not meant to survive the loss of one.
            is_expected = bucket_type == "host" or any(limit.type == bucket_type for pool in pools for limit in pool.limits)
            where = f"pool {next(iter(pools)).name}" + (f" and {len(pools) - 1} more" if len(pools) > 1 else "")
            fact = f"its loss stops {count(sum(pools.values()), 'PG')} of {where}"
            advice = f"Use rules and sizes that put at most size minus min_size shards in one {bucket_type}."
            yield Finding(WARNING if is_expected else INFO, bucket, fact, moves_data=True, advice=advice)
    cluster.require_statistics()
    if degraded := sum(_shards(pg.acting) < pg.pool.size for pg in model.pgs):
        raise SkipForNow(f"shards of {count(degraded, 'PG')} are already missing, so a loss can stop more PGs than the map shows")


@check("LOSS_FULL", "Rebuilding a lost host or rack stops when an OSD reaches backfillfull.")
def loss_full(cluster: Cluster) -> Findings:
    if cluster.get("data_source")["sizes_estimated"]:
        raise Skip("the usage of each OSD is only estimated")
    cluster.require_statistics()
    simulator = _Simulator(cluster)
    for bucket_type in BUCKET_TYPES:
        for bucket in simulator.suspects(_buckets(cluster.placement, bucket_type)):
            outcome = simulator.lose([bucket])
            if outcome.usage > simulator.limit:
                # By default, the monitors do not mark a whole rack out.
                severity = WARNING if bucket_type == "host" else INFO
                fact = f"its loss fills osd.{outcome.osd} to {outcome.usage:.1%}, and the limit is {simulator.limit:.0%}"
                yield Finding(severity, bucket.name, fact, moves_data=True, advice="Even out the OSDs' usage, add OSDs, or delete data.")


class _Simulator:
    def __init__(self, cluster: Cluster) -> None:
        self.limit: float = cluster.get("osd_map")["backfillfull_ratio"]
        self._model = cluster.placement
        self._deadline = time.monotonic() + SIMULATION_TIMEOUT_S

    def suspects(self, buckets: List[PlacementBucket]) -> List[PlacementBucket]:
        """Rules out most of n buckets with 2 * sqrt(n) simulations, and returns the others with the largest first.

        The buckets form a grid, which loses a row or a column at a time. That sends the surviving OSDs what each of its buckets
        would send, and more. Every OSD outside a bucket survives the loss of either the bucket's row or its column.
        """
        if len(buckets) >= MIN_BUCKETS_FOR_GRID:
            width = math.isqrt(len(buckets))
            rows = [buckets[start:start + width] for start in range(0, len(buckets), width)]
            columns = [buckets[start::width] for start in range(width)]
            unproven: Set[PlacementBucket] = set()
            for line in rows + columns:
                if not unproven.issuperset(line) and not self._fits(line):
                    unproven.update(line)
            buckets = [bucket for bucket in buckets if bucket in unproven]
        return sorted(buckets, key=lambda bucket: -bucket.crush_weight)

    def lose(self, buckets: List[PlacementBucket]) -> Outcome:
        if time.monotonic() > self._deadline:
            raise Skip(f"not every host and rack could be simulated within {SIMULATION_TIMEOUT_S} s")
        result = self._model.what_if(out=[osd for bucket in buckets for osd in bucket.osds])
        targets = {move.target for move in result.moves}
        outcome = Outcome(None, 0.0, None not in targets)
        for osd in targets:
            if osd is None:
                continue
            used, size = result.projected[osd], self._model.osds[osd].size
            if used is None or not size:
                raise SkipForNow(f"the usage of osd.{osd} is unknown")
            if used / size > outcome.usage:
                outcome = outcome._replace(osd=osd, usage=used / size)
        return outcome

    def _fits(self, buckets: List[PlacementBucket]) -> bool:
        outcome = self.lose(buckets)
        return outcome.is_rebuilt and outcome.usage <= self.limit


def _buckets(model: PlacementModel, bucket_type: str) -> List[PlacementBucket]:
    """Leaves out a bucket that holds the whole cluster."""
    return [bucket for bucket in model.buckets.values() if bucket.type == bucket_type and 0 < len(bucket.osds) < len(model.osds)]


def _critical_buckets(pool: PlacementPool, bucket_of: Dict[Optional[int], str]) -> Iterator[str]:
    """Yields a bucket once for each PG that needs it to reach min_size."""
    for pg in pool.pgs:
        # If CRUSH finds too few OSDs, the PG keeps using an earlier one.
        osds = max(pg.mapped, pg.acting, key=_shards)
        spare = _shards(osds) - pool.min_size
        buckets = [bucket_of[osd] for osd in osds if osd in bucket_of]
        distinct = set(buckets)
        if len(buckets) - len(distinct) >= spare >= 0:
            yield from (bucket for bucket in distinct if buckets.count(bucket) > spare)


def _shards(osds: Sequence[Optional[int]]) -> int:
    return len(osds) - osds.count(None)


def _is_confined(cluster: Cluster, pool: PlacementPool, bucket: PlacementBucket) -> bool:
    """Whether the pool's roots have nothing but this bucket, so that nobody expects the pool to survive it."""
    model = cluster.placement
    inside = set(bucket.osds)
    osds = (osd for take in rules.takes(cluster, pool) for osd in model.buckets[take.root].osds)
    return all(osd in inside or not model.osds[osd].is_in for osd in osds)
