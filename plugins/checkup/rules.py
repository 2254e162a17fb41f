"""Selects from what the host knows about a pool's CRUSH rule, and words the commands that give the pool another rule."""

from typing import Iterator, List, Optional, Tuple

from mgrp import PlacementPool, RuleLevel

from .cluster import Cluster
from .findings import Skip, ceph, chain


def understood_pools(cluster: Cluster) -> Iterator[PlacementPool]:
    """Raises Skip at the end if the placement model does not understand a rule."""
    pools = cluster.placement.pools.values()
    yield from (pool for pool in pools if not pool.unsupported)
    for pool in pools:
        if pool.unsupported:
            raise Skip(f"pool {pool.name}: {pool.unsupported}")


def steps(pool: PlacementPool) -> List[RuleLevel]:
    return pool.needs.levels if pool.needs else []


def levels(cluster: Cluster) -> Iterator[Tuple[PlacementPool, RuleLevel]]:
    for pool in understood_pools(cluster):
        yield from ((pool, level) for level in levels_of(pool))


def levels_of(pool: PlacementPool) -> List[RuleLevel]:
    """The failure domains. OSDs count only if the rule has no other step."""
    return [level for level in steps(pool) if level.weights and (level.type != "osd" or len(steps(pool)) == 1)]


def change_rule(cluster: Cluster, pool: PlacementPool, *, domain: str = "", device_class: Optional[str] = None) -> Optional[str]:
    """Returns None if the rule has several steps, which commands cannot create, or if the pool would not find enough buckets.

    A `device_class` of None keeps the class, and an empty one selects all classes.
    """
    if len(steps(pool)) != 1:
        return None
    [old] = steps(pool)
    device_class = old.device_class if device_class is None else device_class
    domain = domain or old.type
    if _count_domains(cluster, old.root, device_class, domain) < pool.size:
        return None

    selection = [word for word in (old.root, domain, device_class) if word]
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


def _count_domains(cluster: Cluster, root: str, device_class: str, domain: str) -> int:
    members = set(cluster.placement.buckets[root].osds)
    osds = [osd for osd in cluster.osds if osd.id in members and osd.crush_weight and device_class in ("", osd.device_class)]
    return len(osds) if domain == "osd" else len({osd.location[domain] for osd in osds if domain in osd.location})
