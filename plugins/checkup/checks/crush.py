"""CRUSH rules, failure domains and tunables."""

from collections import Counter, defaultdict
from typing import Dict, Iterable, List, Optional, Set

from mgrp import PlacementOsd, PlacementPool

from .. import rules
from ..cluster import Cluster
from ..findings import BEFORE_MOVING, CRITICAL, INFO, WARNING, Finding, Findings, ceph, chain, count
from ..registry import check

WEIGHT_TOLERANCE = 1.1
JEWEL_TUNABLES = {
    "choose_local_tries": 0, "choose_local_fallback_tries": 0, "chooseleaf_descend_once": 1, "chooseleaf_vary_r": 1, "chooseleaf_stable": 1,
}


@check("DOMAIN_OSD", "With the failure domain 'osd', one host can hold several shards of a PG.")
def domain_osd(cluster: Cluster) -> Findings:
    osds = cluster.placement.osds
    for pool in rules.understood_pools(cluster):
        if pool.limits:
            continue
        for allowed, shards in Counter(pool.allowed).items():
            hosts = {osds[osd].location.get("host") or cluster.osd_metadata(osds[osd]).get("hostname") for osd in allowed}
            if shards > 1 and len(hosts) > 1:
                fix = rules.change_rule(cluster, pool, domain="host")
                add_hosts = "Add hosts until there is one for each shard, and use a rule with the failure domain 'host'."
                fact = f"rule {pool.rule} ignores the {len(hosts)} hosts"
                yield Finding(WARNING, pool.name, fact, fix, moves_data=True, advice=BEFORE_MOVING if fix else add_hosts)


@check("DOMAIN_COUNT", "Without a spare failure domain, the shards of a lost one cannot be rebuilt.")
def domain_count(cluster: Cluster) -> Findings:
    for pool, level in rules.levels(cluster):
        if len(level.weights) < level.needed:
            severity = CRITICAL
        elif len(level.weights) > level.needed or (level.max_shards > 1 and level.type != "host"):
            continue  # A stretch cluster has no spare site by design.
        else:
            severity = WARNING if pool.is_erasure and level.type == "host" else INFO
        fact = f"rule {pool.rule} needs {count(level.needed, level.type)} and has {len(level.weights)}"
        yield Finding(severity, pool.name, fact, moves_data=True, advice=f"Add {level.type}s until one is spare.")


@check("DOMAIN_WEIGHT", "A failure domain cannot use more capacity than its share of each PG.")
def domain_weight(cluster: Cluster) -> Findings:
    for pool, level in rules.levels(cluster):
        if len(pool.pgs) == 1 or len(level.weights) < level.needed:
            continue  # A pool such as .mgr does not decide how capacity is used.
        usable = level.max_shards / level.shards
        total = sum(level.weights.values())
        for bucket, weight in level.weights.items():
            if weight > total * usable * WEIGHT_TOLERANCE:
                fact = f"has {weight / total:.0%} of the weight, but can hold only {usable:.0%} of pool {pool.name}"
                yield Finding(WARNING, bucket, fact, moves_data=True, advice="Add capacity to the smaller failure domains.")


@check("RULE_OVERLAP", "Rules with and without a device class share OSDs, so the autoscaler skips their pools.")
def rule_overlap(cluster: Cluster) -> Findings:
    model = cluster.placement
    with_class = {pool: _osds_of(cluster, pool, with_class=True) for pool in model.pools.values()}
    claimed = set().union(*with_class.values())
    without_class = {pool: _osds_of(cluster, pool, with_class=False) for pool in model.pools.values()}
    overlapping = {pool: osds for pool, osds in without_class.items() if not osds.isdisjoint(claimed)}
    shared = set().union(*overlapping.values())
    rivals = [pool for pool, osds in with_class.items() if not osds.isdisjoint(shared)]
    # A new rule moves most data of its pool, even between equal disks, so the side with less data changes.
    drop_classes = _drop_classes(cluster, rivals) if _stored(rivals) < _stored(overlapping) else None
    autoscales = any(pool.get("pg_autoscale_mode") == "on" for pool in cluster.pools.values())
    for pool, osds in overlapping.items():
        weights = _weights_by_class(model.osds[osd] for osd in osds)
        mixes_media = len(weights) > 1 and len(pool.pgs) > 1
        if drop_classes:
            fix: Optional[str] = drop_classes
            advice = f"All OSDs have one class, and it moves less data to remove it from the other pools' rules. {BEFORE_MOVING}"
        else:
            fix = _change_class(cluster, pool, max(weights, key=weights.__getitem__))
            advice = f"Give each rule a device class that suits its pools. {BEFORE_MOVING}"
        fact = f"rule {pool.rule} has no class and uses {', '.join(sorted(weights))}"
        yield Finding(WARNING if autoscales or mixes_media else INFO, pool.name, fact, fix, moves_data=True, advice=advice)


@check("CRUSH_TUNABLES", "Tunables older than 'jewel' move more data after each change.")
def crush_tunables(cluster: Cluster) -> Findings:
    # The profile's name is not used, because it becomes "unknown" when an operator only raises choose_total_tries.
    tunables = cluster.get("osd_map_crush")["tunables"]
    old = [f"{name} is {tunables[name]}" for name, value in JEWEL_TUNABLES.items() if tunables[name] != value]
    if old:
        advice = f"The minimum client release must be jewel or later. {BEFORE_MOVING}"
        yield Finding(WARNING, "cluster", ", ".join(old), ceph("osd crush tunables jewel"), moves_data=True, advice=advice)


def _osds_of(cluster: Cluster, pool: PlacementPool, with_class: bool) -> Set[int]:
    """The OSDs that the pool's rule takes by a device class, or those that it takes without one."""
    model = cluster.placement
    osds: Set[int] = set()
    for step in rules.steps(pool):
        if bool(step.device_class) == with_class:
            osds.update(osd for osd in model.buckets[step.root].osds if step.device_class in ("", model.osds[osd].device_class))
    return osds


def _stored(pools: Iterable[PlacementPool]) -> int:
    return sum((pg.shard_bytes or 0) * pool.size for pool in pools for pg in pool.pgs)


def _change_class(cluster: Cluster, pool: PlacementPool, device_class: str) -> Optional[str]:
    # The new rule must not undo the fix of DOMAIN_OSD.
    by_host = None if pool.limits else rules.change_rule(cluster, pool, domain="host", device_class=device_class)
    return by_host or rules.change_rule(cluster, pool, device_class=device_class)


def _drop_classes(cluster: Cluster, pools: List[PlacementPool]) -> Optional[str]:
    """Returns None if a pool would get OSDs of another class, or if commands cannot create its rule."""
    model = cluster.placement
    roots = {step.root for pool in pools for step in rules.steps(pool)}
    if len({model.osds[osd].device_class for root in roots for osd in model.buckets[root].osds}) > 1:
        return None
    fixes = [_change_class(cluster, pool, "") for pool in pools]
    return chain(*filter(None, fixes)) if all(fixes) else None


def _weights_by_class(osds: Iterable[PlacementOsd]) -> Dict[str, float]:
    weights: Dict[str, float] = defaultdict(float)
    for osd in osds:
        if osd.device_class:
            weights[osd.device_class] += osd.crush_weight
    return weights
