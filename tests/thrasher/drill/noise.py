"""Harmless states and events, which a diagnosis must not blame."""

import time
import uuid

from ..waiting import wait_until_resolved
from .fault import Place
from .osd_faults import archive_pg, move_archive, post_crash
from .site import Site


def restart(site: Site, place: Place) -> None:
    site.daemons.stop(place.osd)
    wait_until_resolved(lambda: "" if site.down_osds() else f"{place.osd} is up", 60)
    site.daemons.start(place.osd)
    wait_until_resolved(lambda: f"{place.osd} is down" if site.down_osds() else "", 60)


def noout(site: Site, place: Place) -> None:
    site.set_flag("noout")


def noscrub(site: Site, place: Place) -> None:
    site.set_flag("noscrub")
    site.set_flag("nodeep-scrub")


def host_noin(site: Site, place: Place) -> None:
    site.change(f"osd set-group noin {place.host}", f"osd unset-group noin {place.host}")


def option(site: Site, place: Place) -> None:
    site.set_option(place.osd, "osd_max_scrubs", 2)


def old_crash(site: Site, place: Place) -> None:
    stamp = time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime(time.time() - 5 * 86400))
    post_crash(site, {
        "crash_id": f"{stamp}_{uuid.uuid4()}", "timestamp": stamp, "entity_name": place.osd, "process_name": "ceph-osd",
        "utsname_hostname": place.host, "ceph_version": site.tell(place.osd, "version")["version"], "backtrace": ["abort()", "main()"],
    })


def backfill(site: Site, place: Place) -> None:
    site.set_option(f"osd.{archive_pg(site)['acting_primary']}", "osd_recovery_sleep", 0.3)
    move_archive(site, place.osds)


NOISES = [restart, noout, noscrub, host_noin, option, old_crash, backfill]
