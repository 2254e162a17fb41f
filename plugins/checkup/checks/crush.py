"""CRUSH rules, failure domains and tunables."""

from collections import Counter, defaultdict
from typing import Dict, Iterable

from mgrp import PlacementOsd

from .. import rules
from ..cluster import Cluster
from ..findings import BEFORE_MOVING, CRITICAL, INFO, WARNING, Finding, Findings, ceph, check, count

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
    takes = {pool: rules.takes(cluster, pool) for pool in model.pools.values()}
    with_class = {take for steps in takes.values() for take in steps if take.device_class}
    claimed = {osd for take in with_class for osd in model.buckets[take.root].osds if model.osds[osd].device_class == take.device_class}
    autoscales = any(pool.get("pg_autoscale_mode") == "on" for pool in cluster.pools.values())
    for pool, steps in takes.items():
        osds = {osd for take in steps if not take.device_class for osd in model.buckets[take.root].osds}
        if osds.isdisjoint(claimed):
            continue
        weights = _weights_by_class(model.osds[osd] for osd in osds)
        mixes_media = len(weights) > 1 and len(pool.pgs) > 1
        largest = max(weights, key=weights.__getitem__)
        # The new rule must not undo the fix of DOMAIN_OSD.
        by_host = None if pool.limits else rules.change_rule(cluster, pool, domain="host", device_class=largest)
        fix = by_host or rules.change_rule(cluster, pool, device_class=largest)
        advice = f"Give each rule a device class that suits its pools and has space for them. {BEFORE_MOVING}"
        fact = f"rule {pool.rule} has no class and uses {', '.join(sorted(weights))}"
        yield Finding(WARNING if autoscales or mixes_media else INFO, pool.name, fact, fix, moves_data=True, advice=advice)


@check("CRUSH_TUNABLES", "Tunables older than 'jewel' move more data after each change.")
def crush_tunables(cluster: Cluster) -> Findings:
    # The profile's name is not used, because it becomes "unknown" when an operator only raises choose_total_tries.
    tunables = cluster.get("osd_map_crush")["tunables"]
    old = [f"{name} is {tunables[name]}" for name, value in JEWEL_TUNABLES.items() if tunables[name] != value]
    if old:
        advice = f"Almost all data can move. The minimum client release must be jewel or later. {BEFORE_MOVING}"
        yield Finding(WARNING, "cluster", ", ".join(old), ceph("osd crush tunables jewel"), moves_data=True, advice=advice)


def _weights_by_class(osds: Iterable[PlacementOsd]) -> Dict[str, float]:
    weights: Dict[str, float] = defaultdict(float)
    for osd in osds:
        if osd.device_class:
            weights[osd.device_class] += osd.crush_weight
    return weights
