"""Runs one procedure in bash on a new cluster."""

import json
import os
import shlex
import signal
import socket
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from .. import release
from ..cluster import Cluster
from ..waiting import in_background, wait_until_resolved
from .ballast import POOL, Ballast
from .client import Client
from .plan import TOPOLOGY, Case
from .site import Site, launcher

_SETUP = (
    "osd pool create triple 8 8 replicated replicated_rule --size 3",
    "osd pool set triple min_size 2",
    "osd pool create coded 8 8 erasure small",
    "osd pool set coded min_size 2",
    f"osd pool create {POOL} 16 16 replicated replicated_rule --size 3",
    f"osd pool set {POOL} min_size 2",
    "config rm mon paxos_propose_interval",
    "config rm mon paxos_min_wait",
)
_TIMEOUT = 1800


@dataclass
class Result:
    status: int
    harm: list[str]
    summary: str


def run(case: Case, mgrp: Path) -> Result:
    with Cluster(TOPOLOGY, launcher=launcher, base=Path(__file__).with_name("options.conf")) as cluster:
        wait_until_resolved(lambda: _find_unready(cluster))
        for command in _SETUP:
            cluster.admin.run(command)
        client = Client(cluster)
        wait_until_resolved(lambda: _find_unready(cluster))
        ballast = Ballast(cluster, case.fill)
        site = Site(cluster, client, case)
        start = time.monotonic()
        status = _run_bash(cluster, site, case, mgrp)
        seconds = time.monotonic() - start
        site.require_hosts_back()
        site.finish()
        client.stop()
        if not ballast.is_intact():
            site.harm.append("a large object cannot be read at the end")
        if full := [check for check in ("OSD_FULL", "OSD_BACKFILLFULL") if check in cluster.admin.query("health")["checks"]]:
            site.harm.append(f"the procedure ends with {full}")
        if status == 0 and "ceph-volume" in case.script:
            wait_until_resolved(lambda: _find_unused_osd(cluster, case))
        if lost := client.count_unreadable(90):
            site.harm.append(f"{lost} objects cannot be read at the end")
        summary = f"exit {status} after {seconds:.0f} s, {len(client.written)} objects, longest check {site.longest_check:.0f} s"
        return Result(status, site.harm, "; ".join([summary, *site.harm]))


def _find_unready(cluster: Cluster) -> str:
    status = cluster.admin.query("status")
    if status["osdmap"]["num_up_osds"] < len(TOPOLOGY.osds) or not status["mgrmap"]["available"]:
        return "some daemons have not started"
    # Until the OSDs have reported, the cluster has no capacity and lists no PGs. It would look both full and clean.
    if not all(osd["kb"] for osd in cluster.admin.query("osd df")["nodes"]):
        return "some OSDs have not reported their size"
    if status["pgmap"]["num_pgs"] < sum(pool["pg_num"] for pool in cluster.admin.query("osd dump")["pools"]):
        return "some PGs are not listed yet"
    return ", ".join(state["state_name"] for state in status["pgmap"]["pgs_by_state"] if "active+clean" not in state["state_name"])


def _find_unused_osd(cluster: Cluster, case: Case) -> str:
    unused = {f"osd.{osd['osd']}" for osd in cluster.admin.query("osd dump")["osds"] if not (osd["up"] and osd["in"])}
    return ", ".join(f"{osd} is down or out" for osd in unused - {case.victim})


def _install_programs(cluster: Cluster, mgrp: Path) -> Path:
    folder = cluster.folder / "programs"
    folder.mkdir()
    for name in ("ssh", "ceph", "guard-starts"):
        (folder / name).write_text(Path(__file__).with_name("stub.py").read_text())
        (folder / name).chmod(0o755)
    keyring = cluster.create_key("client.reader", "mon 'allow r' mgr 'allow r'")
    keyring.chmod(0o600)
    options = ["-c", str(cluster.conf), "--id", "reader", "-k", str(keyring)]
    guard = shlex.join(release.on_host(str(mgrp), "guard", *options))
    (folder / "mgrp").write_text(f'#!/bin/sh\nshift\nlimit=$(guard-starts) && exec {guard} --timeout "$limit" "$@"\n')
    (folder / "mgrp").chmod(0o755)
    return folder


def _run_bash(cluster: Cluster, site: Site, case: Case, mgrp: Path) -> int:
    address = str(cluster.folder / "site.socket")
    environment = {**os.environ, "PATH": f"{_install_programs(cluster, mgrp)}:{os.environ['PATH']}", "SITE_SOCKET": address}
    with socket.create_server(address, family=socket.AF_UNIX) as listener:
        server = in_background(lambda: _serve(listener, site))
        with subprocess.Popen(["bash", "-c", case.script], env=environment, stdin=subprocess.DEVNULL, start_new_session=True) as bash:
            try:
                wait_until_resolved(lambda: "the procedure still runs" if bash.poll() is None and not server.done() else None, _TIMEOUT)
                if server.done():
                    server.result()
                return bash.returncode
            finally:
                if bash.poll() is None:
                    os.killpg(bash.pid, signal.SIGKILL)


def _serve(listener: socket.socket, site: Site) -> None:
    while True:
        with listener.accept()[0] as connection, connection.makefile() as lines:
            connection.sendall(json.dumps(site.answer(json.loads(lines.readline()))).encode())
