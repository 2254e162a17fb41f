"""What the CRUSH rule of a pool selects, and the commands that give the pool another rule."""

from collections import defaultdict
from typing import Dict, Iterator, List, NamedTuple, Optional, Tuple

from mgrp import PlacementPool

from .cluster import Cluster, Json
from .findings import Skip, ceph, chain


class Take(NamedTuple):
    """`device_class` is empty if the step takes all classes."""

    root: str
    device_class: str


class Level(NamedTuple):
    """A rule spreads `shards` over `needed` buckets of a type, with `max_shards` in each. `weights` has the usable buckets."""

    type: str
    shards: int
    max_shards: int
    needed: int
    weights: Dict[str, float]


def understood_pools(cluster: Cluster) -> Iterator[PlacementPool]:
    """Raises Skip at the end if the placement model does not understand a rule."""
    pools = cluster.placement.pools.values()
    yield from (pool for pool in pools if not pool.unsupported)
    for pool in pools:
        if pool.unsupported:
            raise Skip(f"pool {pool.name}: {pool.unsupported}")


def levels(cluster: Cluster) -> Iterator[Tuple[PlacementPool, Level]]:
    for pool in understood_pools(cluster):
        yield from ((pool, level) for level in levels_of(cluster, pool))


def levels_of(cluster: Cluster, pool: PlacementPool) -> List[Level]:
    if pool.unsupported:
        return []
    return cluster.once(f"levels of {pool.size} {pool.rule}", lambda: [level for level in _levels_of(cluster, pool) if level.weights])


def takes(cluster: Cluster, pool: PlacementPool) -> List[Take]:
    names = [step["item_name"].partition("~") for step in _steps(cluster, pool) if step["op"] == "take"]
    return [Take(root, device_class) for root, _, device_class in names]


def weights_below(cluster: Cluster, take: Take, bucket_type: str) -> Dict[str, float]:
    members = set(cluster.placement.buckets[take.root].osds)
    weights: Dict[str, float] = defaultdict(float)
    for osd in cluster.osds:
        if osd.id in members and osd.crush_weight and take.device_class in ("", osd.device_class):
            bucket = f"osd.{osd.id}" if bucket_type == "osd" else osd.location.get(bucket_type)
            if bucket:
                weights[bucket] += osd.crush_weight
    return weights


def change_rule(cluster: Cluster, pool: PlacementPool, *, domain: str = "", device_class: Optional[str] = None) -> Optional[str]:
    """Returns None if the rule has several steps, which commands cannot create, or if the pool would not find enough buckets.

    A `device_class` of None keeps the class, and an empty one selects all classes.
    """
    choices = [step for step in _steps(cluster, pool) if step["op"].startswith("choose")]
    if len(choices) != 1:
        return None
    old = takes(cluster, pool)[0]
    take = Take(old.root, old.device_class if device_class is None else device_class)
    domain = domain or choices[0]["type"]
    if len(weights_below(cluster, take, domain)) < pool.size:
        return None

    selection = [word for word in (take.root, domain, take.device_class) if word]
    name = "-".join(selection)
    if pool.is_erasure:
        k, m = pool.data_shards, pool.size - pool.data_shards
        name += f"-k{k}m{m}"
        settings = [f"crush-{key}={value}" for key, value in zip(("root", "failure-domain", "device-class"), selection)]
        profile = ceph("osd erasure-code-profile set", name, f"k={k}", f"m={m}", *settings)
        create = chain(profile, ceph("osd crush rule create-erasure", name, name))
    else:
        create = ceph("osd crush rule create-replicated", name, *selection)
    return chain(create, ceph("osd pool set", pool.name, "crush_rule", name))


def _steps(cluster: Cluster, pool: PlacementPool) -> List[Json]:
    return next((rule["steps"] for rule in cluster.get("osd_map_crush")["rules"] if rule["rule_name"] == pool.rule), [])


def _levels_of(cluster: Cluster, pool: PlacementPool) -> Iterator[Level]:
    roots = takes(cluster, pool)
    if not pool.limits and len(roots) == 1:
        yield Level("osd", pool.size, 1, pool.size, weights_below(cluster, roots[0], "osd"))
    names = {bucket["id"]: bucket["name"] for bucket in cluster.get("osd_map_crush")["buckets"]}
    for limit in pool.limits:
        # A limit across several take steps applies only to upmaps.
        if len(set(pool.allowed[limit.first:limit.first + limit.count])) > 1:
            continue
        weights: Dict[str, float] = defaultdict(float)
        for osd in cluster.osds:
            if limit.bucket_of[osd.id]:
                weights[names[limit.bucket_of[osd.id]]] += osd.crush_weight
        yield Level(limit.type, limit.count, limit.max_shards, limit.max_buckets, weights)
