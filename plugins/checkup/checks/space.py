"""Space that is allocated but holds no data."""

from ..cluster import Cluster
from ..findings import INFO, WARNING, Finding, Findings, Skip, count, format_bytes
from ..registry import check

AMPLIFIED = 1.2
MIN_WASTE = 1 << 30
SERIOUS_WASTE = 0.05  # Of the raw capacity.
LARGE_ALLOCATION_UNIT = 64 << 10


@check("SPACE_AMPLIFICATION", "The pool allocates much more space than its replicas or erasure code need.")
def space_amplification(cluster: Cluster) -> Findings:
    cluster.require_statistics()
    statistics = {entry["poolid"]: entry for entry in cluster.get("pool_stats")["pool_stats"]}
    capacity = sum(osd.size or 0 for osd in cluster.osds)
    for pool in cluster.placement.pools.values():
        entry = statistics.get(pool.id)
        if not entry or entry["stat_sum"]["num_bytes"] <= 0:
            continue
        needed = entry["stat_sum"]["num_bytes"] * pool.size / pool.data_shards
        allocated = entry["store_stats"]["allocated"]
        waste = allocated - needed
        if allocated > needed * AMPLIFIED and waste > MIN_WASTE:
            severity = WARNING if waste > capacity * SERIOUS_WASTE else INFO
            fact = f"allocates {format_bytes(allocated)}, which is {allocated / needed:.1f} times what its data needs"
            advice = "The usual causes are small objects in a wide erasure code, and OSDs with a large bluestore_min_alloc_size."
            yield Finding(severity, pool.name, fact, advice=advice)


@check("MIN_ALLOC_SIZE", "BlueStore rounds each shard of an object up to its allocation unit, so small objects waste space.")
def min_alloc_size(cluster: Cluster) -> Findings:
    unknown = 0
    for host, osds in cluster.osds_by("hostname", "osd_objectstore"):
        stores = [metadata for metadata in map(cluster.osd_metadata, osds) if metadata["osd_objectstore"] == "bluestore"]
        units = [int(store["bluestore_min_alloc_size"]) for store in stores if store.get("bluestore_min_alloc_size")]
        unknown += len(stores) - len(units)
        if large := [unit for unit in units if unit >= LARGE_ALLOCATION_UNIT]:
            fact = f"has {count(len(large), 'OSD')} with a bluestore_min_alloc_size of {max(large) >> 10} KiB"
            advice = "Only a recreated OSD gets the default of 4 KiB. Keep a unit that was chosen to suit a QLC SSD."
            yield Finding(INFO, host, fact, moves_data=True, advice=advice)
    if unknown:
        raise Skip(f"the metadata of {count(unknown, 'OSD')} lacks bluestore_min_alloc_size")
