"""Sends every command with each key to mgrp's daemons and to Ceph's, and fails if only one side denies it."""

import argparse
import json
from collections import Counter, defaultdict

from .. import program, release
from ..cluster import Cluster
from ..waiting import Failure
from . import requests
from .differences import INTENDED
from .keys import KEYS
from .site import OPTIONS, ROUTES, TOPOLOGY, Site

_ALLOWED = "allowed by both"
_DENIED = "denied by both"
_UNEXPECTED = "unexpected"


def _compare_request(mgrp: Site, ceph: Site, route: str, request: requests.Request) -> Counter[str]:
    counts: Counter[str] = Counter()
    unexpected = defaultdict(list)
    keys = [key for key in KEYS if key.finds_manager or not route.endswith("mgr")]
    for key, reply, control in zip(keys, mgrp.send(keys, route, request), ceph.send(keys, route, request)):
        if reply.is_denial == control.is_denial:
            counts[_DENIED if reply.is_denial else _ALLOWED] += 1
            continue
        allowed_by = "ceph" if reply.is_denial else "mgrp"
        reason = next((each.reason for each in INTENDED if each.covers(allowed_by, route, key.name, request["prefix"])), None)
        counts[f"allowed only by {allowed_by}: {reason}" if reason else _UNEXPECTED] += 1
        if not reason:
            unexpected[f"only {allowed_by} allows (mgrp {reply.code}, Ceph {control.code})"].append(key.name)
    for verdict, names in unexpected.items():
        print(f"FAILED: {verdict} {json.dumps(request)} for {' '.join(names)}", flush=True)
    return counts


def _compare_route(mgrp: Site, ceph: Site, route: str) -> Counter[str]:
    offered = mgrp.signatures(route)
    control = ceph.signatures(route)
    common = sorted(offered.keys() & control.keys())
    print(f"{route}: {len(common)} commands; {len(offered) - len(common)} more of mgrp's are not in this Ceph", flush=True)
    counts: Counter[str] = Counter()
    for prefix in common:
        for request in requests.build(control[prefix]):
            counts += _compare_request(mgrp, ceph, route, request)
    if not counts[_ALLOWED] or not counts[_DENIED]:
        raise Failure(f"the route {route} did not distinguish the keys: {counts}")
    return counts


def main() -> int:
    parser = argparse.ArgumentParser(prog="keys", description=__doc__)
    parser.add_argument("--release", type=int, choices=release.NAMES, default=16, help="the Ceph release (default: 16)")
    parser.add_argument("--route", action="append", choices=ROUTES, help="compare only this route; can be repeated")
    arguments = parser.parse_args()
    executable = program.find_mgrp(parser, "mgrp")
    release.enter(arguments.release)
    counts: Counter[str] = Counter()
    with Cluster(TOPOLOGY, executable, OPTIONS) as tested, Cluster(TOPOLOGY, None, OPTIONS) as control:
        mgrp = Site(tested, is_mgrp=True)
        ceph = Site(control, is_mgrp=False)
        for route in arguments.route or ROUTES:
            counts += _compare_route(mgrp, ceph, route)
    print(f"{len(KEYS)} keys sent {sum(counts.values())} requests to each cluster")
    for outcome, count in counts.most_common():
        print(f"{count:6} {outcome}")
    return 1 if counts[_UNEXPECTED] else 0


if __name__ == "__main__":
    program.run_and_exit(main)
