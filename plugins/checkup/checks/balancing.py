"""Weights, and what the balancer needs."""

from statistics import median_low
from typing import List, NamedTuple, Optional

from mgrp import PlacementOsd

from ..cluster import Cluster
from ..findings import BEFORE_MOVING, INFO, WARNING, Finding, Findings, NotApplicable, SkipForNow, ceph, chain, count
from ..registry import check
from .pgs import pg_counts

TIB = 1 << 40
WEIGHT_TOLERANCE = 1.15  # A weight in TB is 10% above the same weight in TiB.
COMPAT_WEIGHT_SET = "-1"
BEFORE_REWEIGHTING = "First wait until all PGs are clean. Skip an OSD that is being drained or filled on purpose."


class DeviceSize(NamedTuple):
    """In TiB. The weight that Ceph gives a new OSD can include its DB device."""

    data: float
    db: float

    def matches(self, weight: float) -> bool:
        return self.data / WEIGHT_TOLERANCE <= weight <= (self.data + self.db) * WEIGHT_TOLERANCE


@check("OSD_WEIGHT", "An OSD whose CRUSH weight does not match its size fills early or stays underused.")
def osd_weight(cluster: Cluster) -> Findings:
    unknown = 0
    for name, group in cluster.osd_groups.items():
        weighted = [osd for osd in group if osd.crush_weight]  # Weight 0 is how an OSD is drained.
        sizes = {osd: size for osd in weighted if (size := _size_of(cluster, osd))}
        unknown += len(weighted) - len(sizes)
        unit = 1.0
        matching = sum(size.matches(osd.crush_weight) for osd, size in sizes.items())
        if sizes and matching <= len(sizes) / 2:
            unit = median_low(osd.crush_weight / size.data for osd, size in sizes.items())  # Only the proportions matter.
        outliers = {osd: size for osd, size in sizes.items() if not size.matches(osd.crush_weight / unit)}
        if by_default := [osd for osd, size in outliers.items() if size.matches(osd.crush_weight)]:
            yield _two_units(name, by_default, unit)
            continue
        for osd, size in outliers.items():
            fact = f"has {osd.crush_weight / size.data:.2f} weight units per TiB, and other OSDs have {unit:.2f}"
            fix = ceph("osd crush reweight", f"osd.{osd.id}", f"{size.data * unit:.5f}")
            yield Finding(WARNING, f"osd.{osd.id}", fact, fix, moves_data=True, advice=BEFORE_REWEIGHTING)
    if unknown:
        raise SkipForNow(f"the size of {count(unknown, 'OSD')} is unknown")


@check("OSD_REWEIGHT", "A reweight below 1 lowers the upmap balancer's target for the OSD.")
def osd_reweight(cluster: Cluster) -> Findings:
    osd_map = cluster.get("osd_map")
    severity = WARNING if osd_map["pg_upmap_items"] else INFO
    for osd in osd_map["osds"]:
        if 0 < osd["weight"] < 1:
            fix = ceph("osd reweight", osd["osd"], "1.0")
            fact = f"the reweight is {osd['weight']:.4g}"
            yield Finding(severity, f"osd.{osd['osd']}", fact, fix, moves_data=True, advice=BEFORE_REWEIGHTING)


@check("WEIGHT_SET", "A weight set left by the crush-compat balancer still overrides the CRUSH weights.")
def weight_set(cluster: Cluster) -> Findings:
    if COMPAT_WEIGHT_SET not in cluster.get("osd_map_crush").get("choose_args", {}):
        return
    if not cluster.get("osd_map")["pg_upmap_items"]:
        cluster.options.require()  # Without upmaps, only the options show the balancer's mode.
    if cluster.options.get("mgr", "mgr/balancer/mode") != "crush-compat":
        fix = ceph("osd crush weight-set rm-compat")
        advice = f"This cannot be undone without a saved CRUSH map. {BEFORE_MOVING}"
        yield Finding(WARNING, "cluster", "a compat weight set exists", fix, moves_data=True, advice=advice)


@check("MIN_CLIENT", "The monitors refuse upmaps while clients older than luminous are allowed.")
def min_client(cluster: Cluster) -> Findings:
    release = cluster.get("osd_map").get("require_min_compat_client") or "unknown"
    if release == "unknown" or release < "luminous":  # Releases are named in alphabetical order.
        fix = ceph("osd set-require-min-compat-client luminous")
        advice = (
            "Ceph's balancer, which is on by default, then starts to move data. Once it has created upmaps, this cannot be undone. "
            "Older clients can no longer connect; 'ceph features' lists the connected ones.")
        yield Finding(WARNING, "cluster", f"require_min_compat_client is {release}", fix, moves_data=True, advice=advice)


@check("BALANCER_OFF", "Without a balancer, the fullest OSD limits the usable space early.")
def balancer_off(cluster: Cluster) -> Findings:
    if _is_balancer_on(cluster):
        return
    if "rebalance" in cluster.get("mgr_map")["modules"]:
        raise NotApplicable("the module 'rebalance' balances only while a job runs; see 'ceph rebalance status'")
    if _has_balancer(cluster):
        fix = chain(ceph("balancer mode upmap"), ceph("balancer on"))
        advice = "Leave it off if another tool manages the upmaps, or if it was turned off for maintenance."
        yield Finding(INFO, "cluster", "the balancer is off", fix, moves_data=True, advice=advice)
    else:
        advice = "Enable the module 'rebalance' and run 'ceph rebalance start --continuous', or load Ceph's modules."
        yield Finding(INFO, "cluster", "the manager has no balancer", advice=advice)


@check("BALANCER_DEVIATION", "The balancer tolerates a difference that is large for OSDs with few PGs.")
def balancer_deviation(cluster: Cluster) -> Findings:
    if not _is_balancer_on(cluster) or "upmap" not in cluster.options.get("mgr", "mgr/balancer/mode"):
        return
    option = "mgr/balancer/upmap_max_deviation"
    deviation = int(cluster.options.get("mgr", option))
    for group in pg_counts(cluster):
        if 1 < deviation < group.mean <= 10 * deviation:
            fact = f"{deviation} PGs are {deviation / group.mean:.0%} of an average OSD"
            advice = f"The balancer then moves more PGs. {BEFORE_MOVING}"
            yield Finding(INFO, group.name, fact, ceph("config set mgr", option, 1), moves_data=True, advice=advice)


def _two_units(group: str, by_default: List[PlacementOsd], unit: float) -> Finding:
    """The weights cannot tell whether the other OSDs are being weighted in, or whether the cluster uses another unit."""
    subject = f"osd.{by_default[0].id}" if len(by_default) == 1 else group
    fact = f"Ceph's default of 1 weight unit per TiB applies to {count(len(by_default), 'OSD')}, and other OSDs have {unit:.2f}"
    advice = "Finish weighting in new OSDs. If the other unit is intended, give all OSDs weights in that unit."
    return Finding(WARNING, subject, fact, moves_data=True, advice=advice)


def _has_balancer(cluster: Cluster) -> bool:
    return any(module["name"] == "balancer" for module in cluster.get("mgr_map")["available_modules"])


def _is_balancer_on(cluster: Cluster) -> bool:
    cluster.require_original()
    if not _has_balancer(cluster):
        return False
    options = cluster.options
    options.require()
    return options.is_on("mgr", "mgr/balancer/active") and options.get("mgr", "mgr/balancer/mode") != "none"


def _size_of(cluster: Cluster, osd: PlacementOsd) -> Optional[DeviceSize]:
    metadata = cluster.osd_metadata(osd)
    reported = None if cluster.get("data_source")["sizes_estimated"] else osd.size
    data = int(metadata.get("bluestore_bdev_size") or reported or 0)
    return DeviceSize(data / TIB, int(metadata.get("bluefs_db_size") or 0) / TIB) if data else None
