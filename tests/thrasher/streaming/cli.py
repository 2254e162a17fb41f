"""Checks with curl that the routes of each language carry large bodies in little memory, and that a cut transfer never looks complete."""

import argparse
import os
import random
import tempfile
from pathlib import Path

from .. import program
from ..lifecycle import processes
from ..lifecycle.clusters import DevCluster
from ..lifecycle.hosts import Hosts, Managers, Sidecar
from ..lifecycle.runner import log
from ..waiting import Failure
from . import kills, large, reloads
from .site import MODULES, Site

_MIN_GIB = 1 / 16  # A smaller download could fit into the sockets' buffers, and no reload would cut it.


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="streams", description=__doc__)
    parser.add_argument("--host", choices=["manager", "sidecar"], default="manager", help="what runs the modules (default: manager)")
    parser.add_argument("--modules", nargs="+", choices=MODULES, default=MODULES, help="test only these modules")
    parser.add_argument("--gib", type=float, default=4, help="the size of the large transfers, or 0 for none (default: 4)")
    parser.add_argument("--kills", type=int, default=200, help="the number of transfers that a kill must cut (default: 200)")
    parser.add_argument("--reloads", type=int, default=50,
                        help=f"the number of reloads, each with {reloads.REQUESTS_PER_RELOAD} ordinary requests or more (default: 50)")
    parser.add_argument("--seed", type=int, default=1, help="selects the sizes, protocols and moments of the kills (default: 1)")
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    if arguments.gib and arguments.gib < _MIN_GIB:
        parser.error(f"--gib must be 0, or at least {_MIN_GIB}")
    return arguments


def _run(hosts: Hosts, folder: Path, arguments: argparse.Namespace) -> None:
    try:
        site = Site(hosts, folder, arguments.modules)
        problems = large.run(site, arguments.gib) if arguments.gib else []
        kills.run(site, arguments.kills, random.Random(arguments.seed))
        reloads.run(site, arguments.reloads)
    finally:
        hosts.daemons.close()
        processes.kill_modules()
    if problems:
        raise Failure("; ".join(problems))


def main() -> int:
    arguments = _parse_arguments()
    processes.adopt_orphans()
    os.umask(0o022)
    is_sidecar = arguments.host == "sidecar"
    cluster = DevCluster(arguments.mgrp, keeps_manager=is_sidecar)
    try:
        # The cluster's own folder can be in memory, which is too small for a download.
        with cluster, tempfile.TemporaryDirectory(prefix="streams-") as folder:
            _run(Sidecar(cluster, arguments.mgrp) if is_sidecar else Managers(cluster, arguments.mgrp), Path(folder), arguments)
    except Failure as failure:
        log(f"FAILED: {failure}; the logs are in {cluster.saved_logs}")
        return 1
    log("passed")
    return 0


if __name__ == "__main__":
    program.run_and_exit(main)
