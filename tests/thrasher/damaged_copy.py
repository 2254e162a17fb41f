"""Checks that 'osd ok-to-stop' refuses to stop a PG's primary while another replica is damaged, and allows it after the repair."""

import argparse

from . import program, release
from .admin import Refused
from .cluster import Cluster
from .topology import Topology
from .waiting import Failure, wait_until_resolved


def _refusal(cluster: Cluster, osd: int) -> str:
    try:
        cluster.admin.run(f"osd ok-to-stop {osd}")
    except Refused as error:
        return str(error)
    return ""


def _scrub_until(cluster: Cluster, command: str, pg: str, wanted: str) -> None:
    def find_problem() -> str:
        state, = (row["state"] for row in cluster.admin.query("pg ls")["pg_stats"] if row["pgid"] == pg)
        if state == wanted:
            return ""
        if "scrubbing" not in state:
            cluster.admin.run(f"pg {command} {pg}")
        return f"PG {pg} is {state}"

    wait_until_resolved(find_problem)


def main() -> int:
    parser = argparse.ArgumentParser(prog="damaged-copy", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="the Ceph release (default: 16)")
    arguments = parser.parse_args()
    mgrp = program.find_mgrp(parser, "mgrp")
    release.enter(arguments.release)
    with Cluster(Topology(hosts=(1, 1, 1), monitor_count=1, manager_count=1), mgrp) as cluster:
        cluster.admin.run("osd pool create data 1 --size 3")
        cluster.admin.run("osd pool set data min_size 2")
        (cluster.folder / "content").write_bytes(b"x" * 50_000)
        cluster.execute("rados", "-c", str(cluster.conf), "-p", "data", "put", "object", "content")
        wait_until_resolved(lambda: _refusal(cluster, 0) or _refusal(cluster, 1) or _refusal(cluster, 2))
        mapping = cluster.admin.query("osd map data object")
        primary, successor, _ = mapping["acting"]

        cluster.execute("ceph", "-c", str(cluster.conf), "--admin-daemon", f"osd.{successor}.asok", "truncobj", "data", "object", "10")
        _scrub_until(cluster, "deep-scrub", mapping["pgid"], "active+clean+inconsistent")
        refusal = _refusal(cluster, primary)
        if f"damaged copy in PG {mapping['pgid']}" not in refusal:
            raise Failure(f"osd.{successor} has a truncated copy, but the reply for osd.{primary} is: {refusal or 'ok to stop'}")
        print(refusal)

        _scrub_until(cluster, "repair", mapping["pgid"], "active+clean")
        if refusal := _refusal(cluster, primary):
            raise Failure(f"after the repair, {refusal}")
    return 0


if __name__ == "__main__":
    program.run_and_exit(main)
