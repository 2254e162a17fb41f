"""The daemons and their hosts."""

import errno
from collections import Counter
from typing import List, Optional

from mgrp import PlacementOsd

from ..cluster import Cluster
from ..findings import INFO, WARNING, Finding, Findings, Skip, ceph, chain, count
from ..registry import check

MIB = 1 << 20
GIB = 1 << 30
MEMORY_TARGET = "osd_memory_target"
MIN_MEMORY_TARGET = 2 * GIB
OSD_MEMORY_SHARE = 0.7  # As cephadm's autotuning gives them.
TRIM_SLACK = 500


@check("HOST_MEMORY", "OSDs whose memory targets exceed the host's memory can be killed under load.")
def host_memory(cluster: Cluster) -> Findings:
    for host, osds in cluster.osds_by("hostname", "mem_total_kb"):
        metadata = cluster.osd_metadata(osds[0])
        memory = int(metadata["mem_total_kb"]) * 1024
        osds = [osd for osd in osds if cluster.osd_metadata(osd).get("osd_objectstore") != "filestore"]
        wanted = sum(cluster.options.of_osd(osd, MEMORY_TARGET) for osd in osds)
        if wanted <= memory:
            continue
        fact = f"has {memory / GIB:.1f} GiB for {count(len(osds), 'OSD')} with targets of {wanted / GIB:.1f} GiB in total"
        if cluster.options.problem or metadata.get("pod_name"):  # Under Rook, the target follows the pod's resources.
            yield Finding(INFO, host, fact, advice=f"The targets are assumed; check them with 'ceph config show OSD {MEMORY_TARGET}'.")
        elif any(cluster.options.is_local(f"osd.{osd.id}", MEMORY_TARGET) for osd in osds):
            yield Finding(WARNING, host, fact, advice=f"Lower {MEMORY_TARGET} in the OSDs' ceph.conf or arguments, or add memory.")
        else:
            fix = _lower_targets(cluster, osds, memory)
            advice = "Smaller caches can slow the OSDs down." if fix else "Add memory, because an OSD needs at least 2 GiB."
            yield Finding(WARNING, host, fact, fix, advice=advice)
    cluster.options.require()


@check("HOST_SWAP", "An OSD that is swapped out stays up and slows down all its PGs.")
def host_swap(cluster: Cluster) -> Findings:
    for host, osds in cluster.osds_by("hostname", "mem_swap_kb"):
        if swap := int(cluster.osd_metadata(osds[0])["mem_swap_kb"]) * 1024:
            advice = "Turn swap off once the host has enough memory for its daemons. An OSD reports the change when it restarts."
            yield Finding(INFO, host, f"has {swap / GIB:.1f} GiB of swap", advice=advice)


@check("HDD_NO_FLASH", "Without a WAL or DB on flash, metadata competes with data for the HDD's seeks.")
def hdd_no_flash(cluster: Cluster) -> Findings:
    for host, osds in cluster.osds_by("hostname", "rotational", "journal_rotational"):
        # Behind some RAID controllers, an SSD claims to be rotational.
        disks = [cluster.osd_metadata(osd) for osd in osds if osd.device_class not in ("ssd", "nvme")]
        if slow := sum(disk["rotational"] == disk["journal_rotational"] == "1" for disk in disks):
            advice = "Add flash devices with 'ceph-volume lvm new-db' and 'ceph-volume lvm migrate'."
            yield Finding(INFO, host, f"has {count(slow, 'HDD OSD')} without flash", advice=advice)


@check("MON_COUNT", "A quorum needs three monitors to survive one failure, and five to survive two.")
def mon_count(cluster: Cluster) -> Findings:
    cluster.require_original()
    monitors = len(cluster.get("mon_map")["mons"])
    if not monitors:
        raise Skip("the file has no monitors")
    if monitors < 3 or monitors % 2 == 0:
        severity = WARNING if monitors < 3 and cluster.has_several_hosts else INFO
        advice = f"Run {max(3, monitors + 1)} monitors on separate hosts."
        yield Finding(severity, "cluster", f"has {count(monitors, 'monitor')}", advice=advice)


@check("MGR_STANDBY", "Without a standby on another host, one failure stops the manager.")
def mgr_standby(cluster: Cluster) -> Findings:
    cluster.require_original()
    if not cluster.has_several_hosts:
        return
    mgr_map = cluster.get("mgr_map")
    names = [mgr_map["active_name"], *(standby["name"] for standby in mgr_map["standbys"])]
    hosts = {cluster.metadata("mgr", name)["hostname"] for name in names if name}
    if len(hosts) < 2:
        fact = f"only {hosts.pop()} runs a manager" if hosts else "no manager is running"
        yield Finding(WARNING, "cluster", fact, advice="Start a manager on another host.")


@check("MDS_STANDBY", "Without enough standbys on other hosts, one failure stops the file system.")
def mds_standby(cluster: Cluster) -> Findings:
    if not cluster.has_several_hosts:
        return
    fs_map = cluster.get("fs_map")
    advice = "Start a metadata server on another host."
    for mds_map in (filesystem["mdsmap"] for filesystem in fs_map["filesystems"]):
        followers = [mds for mds in mds_map["info"].values() if mds["state"] == "up:standby-replay"]
        active = [mds for mds in mds_map["info"].values() if mds not in followers]
        if active and not followers and not fs_map["standbys"]:
            yield Finding(WARNING, mds_map["fs_name"], "has no standby", advice=advice)
            continue
        host_of = {mds["name"]: cluster.metadata("mds", mds["name"])["hostname"] for mds in active + followers + fs_map["standbys"]}
        ranks = {mds["rank"]: host_of[mds["name"]] for mds in active}
        followed = {mds["rank"] for mds in followers if host_of[mds["name"]] != ranks.get(mds["rank"])}
        for host, needed in Counter(host for rank, host in ranks.items() if rank not in followed).items():
            spare = sum(host_of[mds["name"]] != host for mds in fs_map["standbys"])
            if spare < needed:
                fact = f"{host} runs {count(needed, 'rank')}, and other hosts have {count(spare, 'standby')}"
                yield Finding(WARNING, mds_map["fs_name"], fact, advice=advice)


@check("OSD_MAPS_KEPT", "While OSD maps are not trimmed, the stores of monitors and OSDs keep growing.")
def osd_maps_kept(cluster: Cluster) -> Findings:
    cluster.require_original()
    limit = int(cluster.options.get("mon", "mon_min_osdmap_epochs")) + TRIM_SLACK
    epoch = cluster.get("osd_map")["epoch"] - limit
    if epoch > 0 and _keeps_epoch(cluster, epoch):
        advice = "Make all PGs clean, and start or purge OSDs that are down. If that does not help, restart the leading monitor."
        yield Finding(WARNING, "cluster", f"the monitors keep more than {limit} OSD maps", advice=advice)


def _keeps_epoch(cluster: Cluster, epoch: int) -> bool:
    if not cluster.is_live:
        oldest = cluster.get("data_source").get("oldest_osd_epoch")
        if oldest is None:
            raise Skip("the file does not record the oldest OSD map")
        return bool(oldest <= epoch)
    # 'report' has the exact number, but its output takes several KiB per OSD.
    reply = cluster.command("mon", "osd ls", epoch=epoch)
    if reply.retval not in (0, -errno.ENOENT):
        raise Skip(f"'osd ls' failed: {reply.stderr}")
    return reply.retval == 0


def _lower_targets(cluster: Cluster, osds: List[PlacementOsd], memory: int) -> Optional[str]:
    target = int(memory * OSD_MEMORY_SHARE / len(osds))
    if target < MIN_MEMORY_TARGET:
        return None
    sections = set()
    for osd in osds:
        follows_host = "host" in osd.location and not cluster.options.is_set(f"osd.{osd.id}", MEMORY_TARGET)
        sections.add(f"osd/host:{osd.location['host']}" if follows_host else f"osd.{osd.id}")
    return chain(*(ceph("config set", section, MEMORY_TARGET, f"{target // MIB}M") for section in sorted(sections)))
