"""Counts copies in listings of the OSDs' disks."""

import json
from typing import NamedTuple

_REPLICA = ""
_DATA_SHARDS = 2


class Object(NamedTuple):
    pg: str
    name: str


# The shards of each object. An OSD can have several, if its position in an erasure-coded PG has changed.
Disk = dict[Object, set[str]]


def parse_listing(listing: str) -> Disk:
    """Reads the output of `ceph-objectstore-tool --op list`."""
    disk: Disk = {}
    for collection, entry in map(json.loads, listing.splitlines()):
        pg, _, shard = collection.partition("s")
        # An entry with a generation is an old version, kept for a rollback.
        if "generation" not in entry:
            disk.setdefault(Object(pg, entry["oid"]), set()).add(shard)
    return disk


def is_recoverable(target: Object, disks: list[Disk]) -> bool:
    shards = {shard for disk in disks for shard in disk.get(target, ())}
    return _REPLICA in shards or len(shards) >= _DATA_SHARDS


def count_complete(objects: set[Object], disks: list[Disk]) -> dict[str, int]:
    """Counts the replicas, or the different shards, that have every object of their PG."""
    def count(pg: str) -> int:
        targets = [target for target in objects if target.pg == pg]
        shards = [shard for disk in disks for shard in set.intersection(*(disk.get(target, set()) for target in targets))]
        return len(shards) if _REPLICA in shards else len(set(shards))

    return {pg: count(pg) for pg in sorted({target.pg for target in objects})}


def find_losses(before: dict[str, int], after: dict[str, int], min_sizes: dict[str, int]) -> dict[str, tuple[int, int]]:
    """Returns both counts of each PG that has lost a complete copy, and now has fewer than min_size."""
    return {pg: (before[pg], count) for pg, count in after.items() if count < min(before[pg], min_sizes[pg])}
