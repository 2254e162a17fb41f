"""Faults of OSDs, disks, networks and pools."""

import json
import shutil
from typing import Any, Callable

from ..admin import Refused
from ..machines import MTU, NETWORKS
from ..waiting import wait_until_resolved
from .clients import POOL
from .fault import Cause, Place
from .site import Site


def osd_killed(site: Site, place: Place) -> Cause:
    site.kill(place.osd)
    return Cause("OSD_DOWN", [place.osd], _are_down(site, place.osd))


def osd_frozen(site: Site, place: Place) -> Cause:
    site.freeze(place.osd)
    return Cause("OSD_DOWN", [place.osd], _are_down(site, place.osd))


def host_dead(site: Site, place: Place) -> Cause:
    for network in NETWORKS:
        site.disconnect(place.host, network)
    site.kill(*place.osds)
    return Cause("OSD_DOWN", place.osds, _are_down(site, *place.osds))


def all_osds_dead(site: Site, place: Place) -> Cause:
    site.kill(*site.topology.osds)
    return Cause("OSD_SILENT OSD_DOWN", site.topology.osds, aliases=["cluster"])


def pause(site: Site, place: Place) -> Cause:
    site.set_flag("pause")
    return Cause("FLAG_PAUSE", ["pause"])


def noup(site: Site, place: Place) -> Cause:
    site.change(f"osd set-group noup {place.host}", f"osd unset-group noup {place.host}")
    site.admin.run(f"osd down {place.osd}")
    return Cause("FLAG_NOUP", [place.osd], _are_down(site, place.osd))


def nodown(site: Site, place: Place) -> Cause:
    site.change(f"osd set-group nodown {place.host}", f"osd unset-group nodown {place.host}")
    site.kill(place.osd)
    return Cause("FLAG_NODOWN", [place.osd])


def nobackfill(site: Site, place: Place) -> Cause:
    site.set_flag("nobackfill")
    move_archive(site, place.osds)
    return Cause("FLAG_RECOVERY", ["nobackfill"], lambda: "backfill" in archive_pg(site)["state"])


def osd_full(site: Site, place: Place) -> Cause:
    stored = sum(pg["stat_sum"]["num_bytes"] for pg in site.admin.query(f"pg ls-by-osd {place.osd}")["pg_stats"])
    site.set_option(place.osd, "fake_statfs_for_testing", int(stored / 0.96))
    return Cause("OSD_FULL", [place.osd], lambda: "OSD_FULL" in site.checks())


def pool_quota(site: Site, place: Place) -> Cause:
    site.change(f"osd pool set-quota {POOL} max_objects 10", f"osd pool set-quota {POOL} max_objects 0")
    return Cause("POOL_QUOTA", [POOL], lambda: "POOL_FULL" in site.checks())


def slow_disk(site: Site, place: Place) -> Cause:
    site.set_hardware(place.osd, sync_delay_ms=300)
    return Cause("SLOW_DISK SLOW_OSD", [place.osd])


def slow_host(site: Site, place: Place) -> Cause:
    for osd in place.osds:
        site.set_hardware(osd, sync_delay_ms=300)
    return Cause("SLOW_HOST", place.osds)


def hung_disk(site: Site, place: Place) -> Cause:
    site.set_hardware(place.osd, sync_delay_ms=3_600_000)
    return Cause("SLOW_DISK SLOW_OSD PEERING_BLOCKED", [place.osd], lambda: "SLOW_OPS" in site.checks())


def host_link(site: Site, place: Place) -> Cause:
    site.disconnect(place.host, "cluster")
    return Cause("NETWORK_HOST_LINK", place.osds, _are_down(site, *place.osds))


def cluster_switch(site: Site, place: Place) -> Cause:
    for host in site.machines.hosts:
        site.disconnect(host, "cluster")
    return Cause("NETWORK_PARTITION", ["cluster_network"], site.down_osds)


def mtu(site: Site, place: Place) -> Cause:
    """Heartbeats are padded to 2,000 bytes, and still pass."""
    site.machines.set_switch_mtu(place.host, 4000)
    site.undo.callback(site.machines.set_switch_mtu, place.host, MTU)
    return Cause("NETWORK_MTU", place.osds, lambda: "SLOW_OPS" in site.checks(), aliases=["network"])


def crash_loop(site: Site, place: Place) -> Cause:
    for _ in range(2):
        _crash(site, place.osd)
        site.daemons.start(place.osd)
        wait_until_resolved(lambda: f"{place.osd} is down" if place.osd in site.down_osds() else "", 60)
    _crash(site, place.osd)
    return Cause("OSD_CRASH_LOOP DAEMON_CRASH_LOOP", [place.osd])


def common_crash(site: Site, place: Place) -> Cause:
    osds = [place.osd, place.distant_osd]
    _crash(site, *osds)
    return Cause("CRASH_COMMON_SIGNATURE", osds)


def rule_changed(site: Site, place: Place) -> Cause:
    """The cluster has no racks."""
    site.change(f"osd pool set {POOL} crush_rule by-rack", f"osd pool set {POOL} crush_rule replicated_rule")
    return Cause("RULE_UNSATISFIED", ["by-rack"], change="crush_rule|by-rack")


def host_marked_out(site: Site, place: Place) -> Cause:
    osds = " ".join(place.osds)
    site.change(f"osd out {osds}", f"osd in {osds}")
    return Cause("OSD_OUT", place.osds, change="osd out|marked out")


def archive_pg(site: Site) -> Any:
    return site.admin.query("pg ls-by-pool archive")["pg_stats"][0]


def move_archive(site: Site, osds: list[str]) -> None:
    """Starts a backfill from one OSD of a host to the other."""
    pg = archive_pg(site)
    target, source = sorted(osds, key=lambda osd: int(osd.removeprefix("osd.")) in pg["up"])
    site.change(f"osd pg-upmap-items {pg['pgid']} {source} {target}", f"osd rm-pg-upmap-items {pg['pgid']}")


def post_crash(site: Site, report: dict[str, Any]) -> None:
    """Does what ceph-crash does. A manager that has just started refuses the commands of its modules."""
    def send(arguments: dict[str, str], data: bytes = b"") -> str:
        try:
            site.admin.send({**arguments, "target": "mgr"}, data)
            return ""
        except Refused as refusal:
            return str(refusal)

    wait_until_resolved(lambda: send({"prefix": "crash post"}, json.dumps(report).encode()), 60)
    site.undo.callback(wait_until_resolved, lambda: send({"prefix": "crash rm", "id": report["crash_id"]}), 60)


def _crash(site: Site, *osds: str) -> None:
    for osd in osds:
        site.daemons.abort(osd)
        site.undo.callback(site.daemons.start, osd)
    for report in list(site.cluster.folder.glob("*Z_*/meta")):
        post_crash(site, json.loads(report.read_text()))
        shutil.rmtree(report.parent)
    wait_until_resolved(lambda: ", ".join(f"{osd} is up" for osd in set(osds) - site.down_osds()), 60)


def _are_down(site: Site, *osds: str) -> Callable[[], bool]:
    return lambda: site.down_osds() >= set(osds)
