"""Reloads and upgrades modules that have a server, and checks that clients which do not retry lose no request."""

import argparse
from pathlib import Path
from typing import Callable, Optional

from .. import program
from ..lifecycle import session
from ..lifecycle.commands import until_accepted
from ..lifecycle.hosts import Hosts, Managers
from ..lifecycle.runner import log
from ..waiting import Failure, poll
from .client import Client
from .server import BUNDLED, NAMES, Server


def _parse_arguments() -> argparse.Namespace:
    parser = session.create_parser("reloads", __doc__)
    parser.add_argument("--count", type=int, default=50, help="the number of reloads, and of upgrades, for each module (default: 50)")
    parser.add_argument("--modules", nargs="+", choices=NAMES, default=NAMES, help="test only these modules")
    parser.add_argument("--released", type=Path, metavar="DIR", help="also switch to the bundled modules of this installation of 0.7.0")
    arguments = session.parse(parser)
    if arguments.count < 1:
        parser.error("--count must be at least 1")
    return arguments


def _await(condition: Callable[[], bool], problem: str) -> None:
    if not poll(condition, timeout=90, interval=0.02):
        raise Failure(problem)


def _await_responses(server: Server, clients: list[Client]) -> None:
    # The first may be from the previous run, and the third reuses a connection to the new one.
    wanted = {client: client.responses + 3 for client in clients}
    _await(lambda: all(client.responses >= count for client, count in wanted.items()), f"{server.name} does not respond")


def _switch(server: Server, clients: list[Client], change: Callable[[], None]) -> None:
    previous = server.process()
    change()
    _await(lambda: not previous.exists(), f"the previous run of {server.name} has not exited")
    _await_responses(server, clients)


def _count_failures(server: Server, hosts: Hosts, count: int) -> int:
    clients = [Client(server.url, server.headers, keeps_alive) for keeps_alive in (False, True)]
    _await_responses(server, clients)
    for change in [server.reload, server.upgrade] * count + [server.roll_back]:
        _switch(server, clients, change)
    # Each of these can stop a run that has only just started.
    for _ in range(3):
        server.reload()
    _switch(server, clients, server.reload)
    hosts.has_monitor = False
    hosts.cluster.stop_monitor()
    _switch(server, clients, server.reload)
    hosts.cluster.start_monitor()
    hosts.has_monitor = True
    for client in clients:
        client.stop()
        log(f"{server.name}, {'keep-alive' if client.keeps_alive else 'new'} connections: {client.responses} responses, "
            f"longest wait {client.longest_wait:.1f} s, failures: {dict(client.failures) or 'none'}")
    return sum(sum(client.failures.values()) for client in clients)


def _check_gaps(server: Server, hosts: Hosts, released: Optional[Path]) -> None:
    """These changes close the port, but the module must then get it back."""
    client = Client(server.url, server.headers, keeps_alive=False)
    if released and server.name in BUNDLED:
        folder = released / "plugins" / server.name
        _switch(server, [client], lambda: server.upgrade_to(folder))
        _switch(server, [client], server.roll_back)
        log(f"{server.name} has switched to the released version and back")
    if isinstance(hosts, Managers):
        server.reload()
        _switch(server, [client], lambda: hosts.configure("mgr fail"))
    client.stop()
    hosts.configure("mgr module disable", module=server.name)
    _await(lambda: not server.is_port_open(), f"the port of {server.name} is open although the module is disabled")


def _run(hosts: Hosts, arguments: argparse.Namespace) -> None:
    failures = 0
    for name in hosts.names:
        hosts.start(name)
    for module in arguments.modules:
        until_accepted(hosts.modules)
        server = Server(module, hosts)
        failures += _count_failures(server, hosts, arguments.count)
        _check_gaps(server, hosts, arguments.released)
    if failures:
        raise Failure(f"{failures} requests have failed")


def main() -> int:
    return session.run(_parse_arguments(), _run)


if __name__ == "__main__":
    program.run_and_exit(main)
