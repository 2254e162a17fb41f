"""Checks that an application of each web framework behaves as a module as it does on its usual server, and within the rules of routes."""

import argparse
import tempfile
from pathlib import Path

from .. import program
from ..lifecycle import session
from ..lifecycle.hosts import Hosts
from ..waiting import Failure
from . import comparison, documents, keys, reloads
from .site import FRAMEWORKS, Applications


def _run(hosts: Hosts, arguments: argparse.Namespace) -> None:
    problems = []
    with tempfile.TemporaryDirectory(prefix="applications-") as folder:
        site = Applications(hosts, Path(folder), arguments.frameworks)
        for module in site.modules:
            problems += comparison.run(site, module) + keys.run(site, module) + documents.run(site, module)
            problems += reloads.run(site, module, arguments.reloads) if arguments.reloads else []
    if problems:
        raise Failure("\n".join(problems))


def main() -> int:
    parser = session.create_parser("applications", __doc__)
    parser.add_argument("--frameworks", nargs="+", choices=FRAMEWORKS, default=FRAMEWORKS, help="test only these")
    parser.add_argument("--reloads", type=int, default=20,
                        help=f"the reloads of each module, each with {reloads.REQUESTS_PER_RELOAD} requests or more (default: 20)")
    return session.run(session.parse(parser), _run)


if __name__ == "__main__":
    program.run_and_exit(main)
