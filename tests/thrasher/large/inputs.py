"""The data that commands take as their input."""

import json
import time
from typing import Any

_CREATED = "2022-02-11T10:58:23.177450Z"
# Nearly the largest value that the monitors store. 320 such reports are more than 16 MiB.
_CRASH_BYTES = 56_000


def orchestrator_data(osds: list[dict[str, Any]]) -> bytes:
    """Gives the mock orchestrator a daemon and a disk for each OSD. Without data, it would list this machine's processes."""
    by_host: dict[str, list[int]] = {}
    real_osd = max(osd["id"] for osd in osds)
    for osd in osds:
        # The real OSD may not have booted yet, and only then has a host name.
        by_host.setdefault("real-host" if osd["id"] == real_osd else osd["hostname"], []).append(osd["id"])
    daemons = [_daemon("osd", str(osd), host) for host, ids in by_host.items() for osd in ids]
    # With an address, the nfs module does not look the host up in DNS.
    daemons.append({**_daemon("nfs", "share.node-001", "node-001"), "ip": "127.0.0.1", "service_name": "nfs.share"})
    return json.dumps({
        "inventory": [{"name": host, "addr": "127.0.0.1", "devices": [_disk(osd) for osd in ids]} for host, ids in by_host.items()],
        "daemons": daemons,
        "services": [{"service_type": "nfs", "service_id": "share", "placement": {"count": 1}, "status": {"running": 1, "size": 1}}],
    }).encode()


def crash_report(crash_id: str) -> bytes:
    return json.dumps({
        "crash_id": crash_id,
        "timestamp": time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime()),
        "entity_name": "osd.1",
        "utsname_hostname": "node-001",
        "backtrace": ["(OSD::tick()+0x1d) [0x55d0]"],
        "notes": "x" * _CRASH_BYTES,
    }).encode()


def named(name: str) -> bytes:
    """The inputs that commands.txt refers to."""
    export = {"path": "/", "pseudo": "/applied", "access_type": "RO", "squash": "none", "fsal": {"name": "CEPH", "fs_name": "vol"}}
    return {
        "": b"",
        "crash": crash_report("single"),
        "snmp": b"snmp_community: public",
        "export": json.dumps(export).encode(),
        "ganesha": b"LOG { Default_Log_Level = WARN; }",
    }[name]


def _daemon(kind: str, identifier: str, host: str) -> dict[str, Any]:
    return {"daemon_type": kind, "daemon_id": identifier, "hostname": host, "status": 1, "status_desc": "running", "version": "16.2.15"}


def _disk(osd: int) -> dict[str, Any]:
    path = f"/dev/disk{osd}"
    details = {"path": path, "rotational": "1", "size": 8 << 40, "model": "simulated", "vendor": "simulated"}
    return {"path": path, "available": False, "created": _CREATED, "rejected_reasons": ["in use"], "lvs": [], "sys_api": details}
