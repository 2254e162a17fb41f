"""Checks with curl that the routes of each language carry large bodies in little memory, and that a cut transfer never looks complete."""

import argparse
import random
import tempfile
from pathlib import Path

from .. import program
from ..lifecycle import session
from ..lifecycle.hosts import Hosts
from ..waiting import Failure
from . import kills, large, reloads
from .site import MODULES, Site

_MIN_GIB = 1 / 16  # A smaller download could fit into the sockets' buffers, and no reload would cut it.


def _parse_arguments() -> argparse.Namespace:
    parser = session.create_parser("streams", __doc__)
    parser.add_argument("--modules", nargs="+", choices=MODULES, default=MODULES, help="test only these modules")
    parser.add_argument("--gib", type=float, default=4, help="the size of the large transfers, or 0 for none (default: 4)")
    parser.add_argument("--kills", type=int, default=200, help="the number of transfers that a kill must cut (default: 200)")
    parser.add_argument("--reloads", type=int, default=50,
                        help=f"the number of reloads, each with {reloads.REQUESTS_PER_RELOAD} ordinary requests or more (default: 50)")
    parser.add_argument("--seed", type=int, default=1, help="selects the sizes, protocols and moments of the kills (default: 1)")
    arguments = session.parse(parser)
    if arguments.gib and arguments.gib < _MIN_GIB:
        parser.error(f"--gib must be 0, or at least {_MIN_GIB}")
    return arguments


def _run(hosts: Hosts, arguments: argparse.Namespace) -> None:
    # The cluster's own folder can be in memory, which is too small for a download.
    with tempfile.TemporaryDirectory(prefix="streams-") as folder:
        site = Site(hosts, Path(folder), arguments.modules)
        problems = large.run(site, arguments.gib) if arguments.gib else []
        kills.run(site, arguments.kills, random.Random(arguments.seed))
        reloads.run(site, arguments.reloads)
    if problems:
        raise Failure("; ".join(problems))


def main() -> int:
    return session.run(_parse_arguments(), _run)


if __name__ == "__main__":
    program.run_and_exit(main)
