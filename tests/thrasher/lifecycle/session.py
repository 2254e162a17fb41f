"""The start and the end of a program that tests modules on a dev cluster, in managers or in a sidecar."""

import argparse
import os
from pathlib import Path
from typing import Callable, Optional

from ..waiting import Failure
from . import processes
from .clusters import DevCluster
from .hosts import Hosts, Managers, Sidecar
from .runner import log


def create_parser(name: str, description: Optional[str]) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog=name, description=description)
    parser.add_argument("--host", choices=["manager", "sidecar"], default="manager", help="what runs the modules (default: manager)")
    return parser


def parse(parser: argparse.ArgumentParser) -> argparse.Namespace:
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    return arguments


def run(arguments: argparse.Namespace, test: Callable[[Hosts, argparse.Namespace], None]) -> int:
    """Returns the exit code. The test starts the hosts that it needs, and raises Failure."""
    processes.adopt_orphans()
    os.umask(0o022)
    is_sidecar = arguments.host == "sidecar"
    cluster = DevCluster(arguments.mgrp, keeps_manager=is_sidecar)
    try:
        with cluster:
            hosts = Sidecar(cluster, arguments.mgrp) if is_sidecar else Managers(cluster, arguments.mgrp)
            try:
                test(hosts, arguments)
            finally:
                hosts.daemons.close()
                processes.kill_modules()
    except Failure as failure:
        log(f"FAILED: {failure}; the logs are in {cluster.saved_logs}")
        return 1
    log("passed")
    return 0
