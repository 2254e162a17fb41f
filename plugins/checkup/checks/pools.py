"""The redundancy of pools."""

from ..cluster import Cluster
from ..findings import CRITICAL, WARNING, Finding, Findings, ceph, chain, check

REPLICATED = 1
THIRD_REPLICA = "A third replica needs free space and a third failure domain."


@check("POOL_SIZE", "With fewer than three replicas, one failure leaves no redundancy.")
def pool_size(cluster: Cluster) -> Findings:
    for name, pool in cluster.pools.items():
        if pool["type"] == REPLICATED and pool["size"] < 3:
            severity = CRITICAL if pool["size"] == 1 else WARNING
            fix = ceph("osd pool set", name, "size", 3)
            yield Finding(severity, name, f"size is {pool['size']}", fix, moves_data=True, advice=THIRD_REPLICA)


@check("POOL_MIN_SIZE", "An acknowledged write may exist on only one disk.")
def pool_min_size(cluster: Cluster) -> Findings:
    if cluster.get("osd_map").get("stretch_mode", {}).get("degraded_stretch_mode"):
        return  # The monitors have lowered min_size until the other site returns.
    for name, pool in cluster.pools.items():
        if pool["type"] != REPLICATED or pool["min_size"] > 1:
            continue
        fix = ceph("osd pool set", name, "min_size", 2)
        if pool["size"] > 2:
            yield Finding(CRITICAL, name, "min_size is 1", fix)
        elif pool["size"] == 2:
            # With min_size equal to size, every restart of an OSD would block I/O.
            fix = chain(ceph("osd pool set", name, "size", 3), fix)
            yield Finding(CRITICAL, name, "min_size is 1", fix, moves_data=True, advice=THIRD_REPLICA)


@check("EC_MIN_SIZE", "An erasure-coded pool with min_size k accepts writes without redundancy.")
def ec_min_size(cluster: Cluster) -> Findings:
    for pool in cluster.placement.pools.values():
        k, m = pool.data_shards, pool.size - pool.data_shards
        if pool.is_erasure and pool.min_size <= k:
            fact = f"min_size is {pool.min_size} with k={k} and m={m}"
            if m > 1:
                yield Finding(CRITICAL, pool.name, fact, ceph("osd pool set", pool.name, "min_size", k + 1))
            else:
                advice = "With m=1, a higher min_size blocks I/O after any failure. Move the data to a pool with m=2 or more."
                yield Finding(WARNING, pool.name, fact, moves_data=True, advice=advice)
