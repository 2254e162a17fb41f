"""The redundancy of pools."""

from .. import rules
from ..cluster import Cluster
from ..findings import CRITICAL, WARNING, Finding, Findings, Skip, ceph, chain
from ..registry import check

REPLICATED = 1
SECOND_REPLICA = "A second replica doubles the pool's usage. Go to size 3 only when the pool is clean, or I/O will stop."
THIRD_REPLICA = "Size 3 also sets min_size to 2."
ONLY_IF_CLEAN = "Run this only while the pool is clean, because PGs below the new min_size stop I/O."
WAIT_FOR_RECOVERY = "Let degraded pools recover and check again, because a higher size or min_size can stop their I/O now."


@check("POOL_SIZE", "With fewer than three replicas, one failure leaves no redundancy.")
def pool_size(cluster: Cluster) -> Findings:
    for name, pool in cluster.pools.items():
        if pool["type"] != REPLICATED:
            continue
        if pool["size"] == 1:
            # Setting the size resets min_size, and osd_pool_default_min_size can make that 2 even for size 2.
            fix = chain(ceph("osd pool set", name, "size", 2), ceph("osd pool set", name, "min_size", 1))
            yield Finding(CRITICAL, name, "size is 1", fix, moves_data=True, advice=SECOND_REPLICA)
        elif pool["size"] == 2:
            fix = ceph("osd pool set", name, "size", 3)
            fact = f"size is 2{_missing_domain(cluster, name)}"
            yield _if_clean(cluster, Finding(WARNING, name, fact, fix, moves_data=True, advice=THIRD_REPLICA), min_size=2)


@check("POOL_MIN_SIZE", "An acknowledged write may exist on only one disk.")
def pool_min_size(cluster: Cluster) -> Findings:
    if cluster.get("osd_map").get("stretch_mode", {}).get("degraded_stretch_mode"):
        return  # The monitors have lowered min_size until the other site returns.
    for name, pool in cluster.pools.items():
        if pool["type"] != REPLICATED or pool["min_size"] > 1:
            continue
        fix = ceph("osd pool set", name, "min_size", 2)
        if pool["size"] > 2:
            yield _if_clean(cluster, Finding(CRITICAL, name, "min_size is 1", fix), min_size=2)
        elif pool["size"] == 2:
            # With min_size equal to size, every restart of an OSD would block I/O.
            fix = chain(ceph("osd pool set", name, "size", 3), fix)
            fact = f"min_size is 1{_missing_domain(cluster, name)}"
            yield _if_clean(cluster, Finding(CRITICAL, name, fact, fix, moves_data=True, advice=THIRD_REPLICA), min_size=2)


@check("EC_MIN_SIZE", "An erasure-coded pool with min_size k accepts writes without redundancy.")
def ec_min_size(cluster: Cluster) -> Findings:
    for pool in cluster.placement.pools.values():
        k, m = pool.data_shards, pool.size - pool.data_shards
        if pool.is_erasure and pool.min_size <= k:
            fact = f"min_size is {pool.min_size} with k={k} and m={m}"
            if m > 1:
                fix = ceph("osd pool set", pool.name, "min_size", k + 1)
                yield _if_clean(cluster, Finding(CRITICAL, pool.name, fact, fix), min_size=k + 1)
            else:
                advice = "With m=1, a higher min_size blocks I/O after any failure. Move the data to a pool with m=2 or more."
                yield Finding(WARNING, pool.name, fact, moves_data=True, advice=advice)


def _missing_domain(cluster: Cluster, name: str) -> str:
    """A clause that names the failure domain which a third replica lacks, or nothing."""
    try:
        levels = rules.levels_of(cluster.placement.pools[name])
    except Skip:
        return ""
    if len(levels) == 1 and len(levels[0].weights) < 3:
        return f", and size 3 needs a third {levels[0].type}"
    return ""


def _if_clean(cluster: Cluster, finding: Finding, min_size: int) -> Finding:
    """Withholds a fix while PGs recover. Otherwise it warns, because a file or a day-old result does not show the present."""
    if _is_known_below(cluster, finding.subject, min_size):
        return finding.withheld(f"Some PGs have fewer than {min_size} complete shards.", WAIT_FOR_RECOVERY)
    return finding._replace(advice=f"{finding.advice} {ONLY_IF_CLEAN}" if finding.advice else ONLY_IF_CLEAN)


def _is_known_below(cluster: Cluster, name: str, min_size: int) -> bool:
    try:
        pool = cluster.placement.pools[name]
    except Skip:
        return False
    # The last reported acting set can still list an OSD that is down.
    up = {osd.id for osd in cluster.placement.osds.values() if osd.is_up}
    has_no_spare = pool.size == min_size
    return any(len(up.intersection(pg.acting)) < min_size or (has_no_spare and "degraded" in pg.state) for pg in pool.pgs)
