"""The keys to compare. Only their mon and mgr caps matter for commands."""

from typing import NamedTuple


class Key(NamedTuple):
    name: str
    mon: str
    mgr: str = ""
    # Without read access to the monitors, a client gets no manager map.
    finds_manager: bool = True


_MON_PROFILES = (
    "mgr", "bootstrap-osd", "bootstrap-mds", "bootstrap-mgr", "bootstrap-rgw", "bootstrap-rbd", "bootstrap-rbd-mirror", "rbd-mirror",
    "rbd-mirror-peer", "fs-client", "simple-rados-client", "simple-rados-client-with-blocklist", "role-definer",
)
_COMMON_PROFILES = ("osd", "mds", "crash", "rbd", "read-only", "read-write")

KEYS = [
    # Ceph and cephadm.
    *(Key(profile, f"profile {profile}") for profile in _MON_PROFILES),
    *(Key(profile, f"profile {profile}", f"profile {profile}") for profile in _COMMON_PROFILES),
    Key("administrator", "allow *", "allow *"),
    Key("cephfs", "allow r fsname=own"),
    Key("cephfs-mirror", "profile cephfs-mirror", "allow r"),
    Key("exporter", "allow r", "allow r"),
    Key("rgw", "allow rw"),
    Key("cephadm-rgw", "allow *", "allow rw"),
    Key("iscsi", 'profile rbd, allow command "osd blocklist", allow command "config-key get" with "key" prefix "iscsi/"',
        'allow command "service status"'),
    Key("lockbox", 'allow command "config-key get" with key="dm-crypt/osd/1/luks"', finds_manager=False),
    Key("rbd-pool", "profile rbd", "profile rbd pool=own"),
    Key("rbd-namespace", "profile rbd", "profile rbd pool=own namespace=tenant"),
    Key("rbd-reader", "profile rbd", "profile rbd-read-only pool=own"),

    # Rook and ceph-csi.
    Key("csi-rbd-node", "profile rbd", "allow rw"),
    Key("csi-rbd-provisioner", "profile rbd, allow command 'osd blocklist'", "allow rw"),
    Key("csi-cephfs-node", "allow r", "allow rw"),
    Key("csi-cephfs-provisioner", "allow r, allow command 'osd blocklist'", "allow rw"),
    Key("csi-cephfs-restricted", "allow r fsname=own", "allow rw"),
    Key("rook-health", "allow r, allow command quorum_status, allow command version", "allow command config"),

    # Tenants, mostly with several grants.
    Key("tenant", "allow rw fsname=own"),
    Key("tenant-reads-other", "allow rw fsname=own, allow r fsname=other"),
    Key("tenant-reads-all", "allow r, allow rw fsname=own"),
    Key("tenant-with-rbd", "profile rbd, allow rw fsname=own", "profile rbd pool=own, profile rbd-read-only pool=other"),
    Key("services", "allow r, allow service osd w", "allow r, allow module crash rw"),
    Key("commands", "allow r, allow command 'fs set' with fs_name=own", "allow command 'osd pool stats' with pool_name=own"),
    Key("elsewhere", "allow r, allow * network 192.0.2.0/24", "allow r, allow * network 192.0.2.0/24"),
]
