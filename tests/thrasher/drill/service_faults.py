"""Faults of monitors, managers and CephFS."""

from ..waiting import bounded, in_background
from .clients import SHARED_FILE
from .fault import Cause, Place
from .site import FILE_SYSTEM, FRAGILE_MODULE, MANAGER, MDS, Site


def no_quorum(site: Site, place: Place) -> Cause:
    killed, frozen = (monitor for monitor in site.topology.monitors if monitor != place.monitor)
    site.kill(killed)
    site.freeze(frozen)
    return Cause("MON_NO_QUORUM", [killed, frozen], lambda: site.tell(place.monitor, "mon_status")["state"] in ("probing", "electing"))


def monitor_dead(site: Site, place: Place) -> Cause:
    site.kill(place.monitor)
    return Cause("MON_DOWN", [place.monitor], lambda: len(site.admin.query("quorum_status")["quorum"]) == 2)


def clock_skew(site: Site, place: Place) -> Cause:
    site.set_hardware(place.monitor, clock_offset_ms=700)
    return Cause("MON_CLOCK_SKEW", [place.monitor], lambda: "MON_CLOCK_SKEW" in site.checks())


def monitor_disk(site: Site, place: Place) -> Cause:
    site.set_hardware(place.monitor, used_percent=92)
    return Cause("MON_DISK_FULL", [place.monitor], lambda: "MON_DISK_LOW" in site.checks())


def manager_dead(site: Site, place: Place) -> Cause:
    site.daemons.kill(MANAGER)
    site.undo.callback(site.restart_manager)
    return Cause("MGR_DOWN MGR_UNRESPONSIVE", [MANAGER], aliases=["mgr"])


def module_failed(site: Site, place: Place) -> Cause:
    site.module_trigger.touch()
    site.undo.callback(site.restart_manager)
    site.undo.callback(site.module_trigger.unlink)
    return Cause("MGR_MODULE_FAILED", [FRAGILE_MODULE], lambda: "MGR_MODULE_ERROR" in site.checks())


def manager_firewall(site: Site, place: Place) -> Cause:
    """After a failover, the manager runs on a host whose firewall rejects the OSDs."""
    site.machines.set_manager_firewall(True)
    site.undo.callback(site.machines.set_manager_firewall, False)
    site.restart_manager()
    return Cause("MGR_UNREACHABLE", [MANAGER], lambda: "PG_AVAILABILITY" in site.checks())


def mds_dead(site: Site, place: Place) -> Cause:
    site.kill(MDS)
    return Cause("MDS_UNRESPONSIVE FS_NO_MDS", [MDS], lambda: not site.is_mds_active(), aliases=[FILE_SYSTEM])


def fs_failed(site: Site, place: Place) -> Cause:
    site.change(f"fs fail {FILE_SYSTEM}", f"fs set {FILE_SYSTEM} joinable true")
    return Cause("FS_NOT_JOINABLE", [FILE_SYSTEM], lambda: "MDS_ALL_DOWN" in site.checks())


def rank_damaged(site: Site, place: Place) -> Cause:
    """The MDS restarts, and cannot decode its table of inodes."""
    site.daemons.kill(MDS)
    table = site.clients.replace("fsmeta", "mds0_inotable", b"damaged")
    site.undo.callback(site.admin.run, f"mds repaired {FILE_SYSTEM}:0")
    site.undo.callback(site.clients.replace, "fsmeta", "mds0_inotable", table)
    site.daemons.start(MDS)
    return Cause("MDS_RANK_DAMAGED", [f"{FILE_SYSTEM}:0"], lambda: "MDS_DAMAGE" in site.checks())


def mds_read_only(site: Site, place: Place) -> Cause:
    site.tell(MDS, "force_readonly")
    site.undo.callback(site.restart, MDS)
    return Cause("MDS_READ_ONLY", [MDS], lambda: "MDS_READ_ONLY" in site.checks())


def client_holds_caps(site: Site, place: Place) -> Cause:
    client = site.cluster.mount(client_inject_release_failure="true")
    identifier = client.get_instance_id()
    site.undo.callback(site.tell, MDS, f"session kill {identifier}")
    site.undo.callback(bounded, "closing the faulty client", client.abort_conn)
    bounded("removing the shared file", lambda: client.unlink(SHARED_FILE))
    bounded("writing the shared file", lambda: client.write(client.open(SHARED_FILE, "w", 0o644), b"held", 0))
    in_background(site.clients.write_file)
    return Cause("MDS_CLIENT_BLOCKING", [f"client.{identifier}"], lambda: "MDS_CLIENT_LATE_RELEASE" in site.checks())
