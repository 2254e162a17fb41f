"""Builds requests from command descriptions. They confirm nothing, and most name an object that does not exist."""

import zlib
from typing import Any

Request = dict[str, Any]

TENANTS = ("own", "other")
# It stands for the sender's name.
CALLER = "$caller"

_BY_TYPE = {
    "CephFloat": 0.95,
    "CephOsdName": 99,
    "CephPgid": "99.0",
    "CephUUID": "3f6b1b7e-5b3d-4d55-a3f8-0c6a1ac1d0aa",
    "CephEntityAddr": "127.0.0.2:1/99",
    "CephBool": False,
}

# A command with one of these arguments is sent once for each tenant's file system or pool.
_BY_TENANT = {"fs_name": "{}", "fs1_name": "{}", "fs2_name": "{}", "role": "{}:0", "role_or_gid": "{}:0", "image_spec": "{}/absent"}

_KEYS = [{"key": key} for key in (
    "absent", f"daemon-private/{CALLER}/a", "rbd/mirror/a", "rbd/mirror/peer/a", "cephfs/mirror/peer/a", "iscsi/a", "dm-crypt/osd/1/luks")]
_OSD_OPTIONS = [{"who": "osd.99", "name": name} for name in ("absent", "osd_mclock_max_capacity_iops_hdd", "osd_max_backfills")]

_VARIANTS: dict[str, list[Request]] = {
    # The generated arguments would disturb the cluster.
    "mgr fail": [{"who": "absent"}],
    "fs volume create": [{"name": "own"}],
    "mgr set": [{"val": "false"}],
    "quorum exit": [],  # It has no harmless form. 'quorum enter' needs the same caps.

    # Caps constrain these arguments.
    **{f"config-key {subcommand}": _KEYS for subcommand in ("get", "set", "put", "exists", "rm", "del")},
    "config set": _OSD_OPTIONS,
    "config rm": _OSD_OPTIONS,
    "osd blocklist": [{}, {"blocklistop": "rm"}, {"addr": "127.0.0.2"}],
    "osd blacklist": [{}, {"blacklistop": "rm"}, {"addr": "127.0.0.2"}],
    "osd pool stats": [{"pool_name": tenant} for tenant in TENANTS],
    "auth get-or-create": [
        {"entity": "client.admin"},
        {"entity": "mds.new", "caps": ["mon", "allow profile mds", "osd", "allow rwx", "mds", "allow"]},
        {"entity": "mgr.new", "caps": ["mon", "allow profile mgr"]},
        {"entity": "client.rgw.new", "caps": ["mon", "allow rw", "osd", "allow rwx"]},
        {"entity": "client.new-rbd", "caps": ["mon", "profile rbd", "osd", "profile rbd pool=own"]},
        {"entity": "client.new-mirror", "caps": ["mon", "profile rbd-mirror", "osd", "profile rbd"]},
        {"entity": "client.new-writer", "caps": ["mon", "profile rbd", "osd", "allow *"]},
    ],
}


def prefix_of(signature: list[Any]) -> str:
    return " ".join(part for part in signature if isinstance(part, str))


def build(signature: list[Any]) -> list[Request]:
    prefix = prefix_of(signature)
    request: Request = {"prefix": prefix}
    for argument in signature:
        if isinstance(argument, dict) and str(argument.get("req")).lower() != "false":
            value = _value(prefix, argument)
            request[argument["name"]] = [value] if argument.get("n") == "N" else value
    if names := [name for name in request if name in _BY_TENANT]:
        # 'own' must end up as the default, because ceph-mon 16.2 aborts in 'mds metadata' if the default is hidden from the caller.
        return [request | {name: _BY_TENANT[name].format(tenant) for name in names} for tenant in reversed(TENANTS)]
    return [request | variant for variant in _VARIANTS.get(prefix, [{}])]


def _value(prefix: str, argument: dict[str, Any]) -> Any:
    if argument["type"] == "CephChoices":
        return argument["strings"].split("|")[0]
    if argument["type"] == "CephInt":
        return 50
    # Each command has its own name, so that it does not find what another has created.
    return _BY_TYPE.get(argument["type"], f"absent{zlib.crc32(prefix.encode())}")
