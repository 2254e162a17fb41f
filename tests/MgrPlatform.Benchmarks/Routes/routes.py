#!/usr/bin/python3 -B
"""The CPU time that a request to a module's route costs, compared with a Kestrel minimal API, and with YARP in front of that.

It runs any build of mgrp, with the thrasher's clusters. All servers use TLS. They take turns, so that other load affects each.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Callable, Iterator

import clients

sys.path[0] = str(Path(__file__).resolve().parents[2])
from thrasher import program  # noqa: E402
from thrasher.admin import Refused  # noqa: E402
from thrasher.lifecycle import packages, processes  # noqa: E402
from thrasher.lifecycle.clusters import DevCluster  # noqa: E402
from thrasher.lifecycle.commands import until_accepted  # noqa: E402
from thrasher.lifecycle.hosts import Hosts, Managers  # noqa: E402

HERE = Path(__file__).resolve().parent
KEYS = 8
STREAM_BYTES = 1 << 30
# The method, the path, the body, and the number of requests in a round.
Request = tuple[str, str, str, int]
REQUESTS: dict[str, Request] = {
    "get": ("GET", "/items/7", "", 8000),
    "post": ("POST", "/items", '{"name": "7", "size": 1024}', 8000),
    "file": ("GET", "/file", "", 400),
    "download": ("GET", "/stream", "", 1),
    "upload": ("PUT", "/stream", "", 1),
}


@dataclass(frozen=True)
class Server:
    url: str
    pids: dict[str, int]


def cpu_seconds(pid: int) -> float:
    # The kernel encodes the ID of a process's CPU clock in this way. It is more exact than the ticks in /proc.
    return time.clock_gettime(~pid << 3 | 2)


def measure(server: Server, send: Callable[[], None], count: int) -> dict[str, float]:
    """The microseconds for each request, by process."""
    before = {name: cpu_seconds(pid) for name, pid in server.pids.items()}
    send()
    return {name: (cpu_seconds(pid) - before[name]) * 1e6 / count for name, pid in server.pids.items()}


def find_costs(servers: list[Server], request: Request, keys: list[str], arguments: argparse.Namespace) -> list[dict[str, float]]:
    """The median round of each server."""
    method, path, body, count = request
    with ExitStack() as stack:
        def connect(server: Server) -> Callable[[], None]:
            if path == "/stream":
                return lambda: clients.transfer(method, server.url + path, keys[0], STREAM_BYTES)
            requests = stack.enter_context(clients.Requests(method, server.url + path, body, keys, arguments.connections))
            return lambda: requests.send(count)

        senders = [connect(server) for server in servers]
        warm_up = arguments.warm_up if count > 1 else 1
        rounds = [[measure(*pair, count) for pair in zip(servers, senders)] for _ in range(warm_up + arguments.rounds)][warm_up:]
    return [sorted(costs, key=lambda cost: sum(cost.values()))[len(costs) // 2] for costs in zip(*rounds)]


def list_parts(cost: dict[str, float]) -> str:
    return " + ".join(f"{name} {value:.0f}" for name, value in cost.items()) + " µs"


def compare(title: str, servers: list[Server], request: str, keys: list[str], arguments: argparse.Namespace) -> None:
    module, yarp, kestrel = find_costs(servers, REQUESTS[request], keys, arguments)
    base = sum(kestrel.values())
    ratios = f"ratio {sum(module.values()) / base:.2f}, YARP {sum(yarp.values()) / base:.2f}"
    print(f"{title:<20} {ratios}; {list_parts(module)}; Kestrel {base:.0f} µs", flush=True)


@contextmanager
def build_peers() -> Iterator[Callable[..., tuple[int, list[str]]]]:
    """Yields a function that starts Kestrel, or YARP in front of a URL. That returns a process ID, and the URLs with and without TLS."""
    # Outside the repository, its build settings do not apply.
    with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
        def start(*backend: str) -> tuple[int, list[str]]:
            command = ["dotnet", "out/probe.dll", *backend]
            process = stack.enter_context(subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True))
            stack.callback(process.kill)
            assert process.stdout is not None
            return process.pid, process.stdout.readline().split()

        shutil.copytree(HERE.parent / "modules/kestrel", folder, dirs_exist_ok=True)
        subprocess.run(["dotnet", "build", "--disable-build-servers", "-v", "q", "-o", "out"], cwd=folder, check=True, timeout=600)
        yield start


@contextmanager
def run_peers() -> Iterator[list[Server]]:
    """YARP in front of Kestrel, and Kestrel alone."""
    with build_peers() as start:
        kestrel, (url, plain_url) = start()
        yarp, (proxy_url, _) = start(plain_url)
        yield [Server(proxy_url, {"yarp": yarp, "kestrel": kestrel}), Server(url, {"kestrel": kestrel})]


def start_rest(hosts: Hosts) -> str:
    def find_url() -> str:
        if url := hosts.cluster.admin.query("mgr services").get("rest"):
            return str(url)
        raise Refused("rest has no URL yet")

    hosts.set_option("rest", "server_addr", "127.0.0.1")
    hosts.set_option("rest", "server_port", 0)
    hosts.start(hosts.names[0])
    until_accepted(lambda: hosts.enable("rest"))
    until_accepted(lambda: hosts.require_running(["rest"]))
    return "/".join(until_accepted(find_url).split("/")[:3])


def install(hosts: Hosts, language: str, rest_url: str) -> Server:
    name, entry = f"items_{language}", packages.ENTRIES[language]
    manifest = {"name": name, "version": "1.0.0", "description": "Does no work.", "language": language, "entry": entry}
    package = packages.pack(manifest, {entry: packages.code_of(language, hosts.mgrp, HERE.parent / "modules/routes")})
    until_accepted(lambda: hosts.run("module install", package, grant=True))
    until_accepted(lambda: hosts.require_running([name]))
    pids = {title: int(hosts.query("module info", module=module)["pid"]) for title, module in (("rest", "rest"), ("module", name))}
    return Server(f"{rest_url}/api/v2/module/{name}/routes", {**pids, "manager": hosts.daemons.pids()[hosts.active()]})


def add_load_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--connections", type=int, default=32, help="(default: 32)")
    parser.add_argument("--rounds", type=int, default=5, help="(default: 5)")
    parser.add_argument("--warm-up", type=int, default=5, help="rounds that do not count; streams get one (default: 5)")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("requests", nargs="+", choices=REQUESTS, help="a small GET, a small POST, a reply of 1 MiB, or a stream of 1 GiB")
    parser.add_argument("--languages", nargs="+", choices=packages.ENTRIES, default=list(packages.ENTRIES))
    add_load_options(parser)
    arguments = parser.parse_args()
    mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if not mgrp.is_file() or not shutil.which("curl"):
        parser.error("set MGRP to the mgrp executable, and install curl")
    processes.adopt_orphans()
    os.umask(0o022)
    with DevCluster(mgrp, False, "--osds 0") as cluster, run_peers() as peers:
        hosts = Managers(cluster, mgrp)
        try:
            url = start_rest(hosts)
            keys = [f"key{number}:{hosts.run('auth_key_create', key_name=f'key{number}').split()[0]}" for number in range(KEYS)]
            for language in arguments.languages:
                server = install(hosts, language, url)
                for request in arguments.requests:
                    compare(f"{language}, {request}", [server, *peers], request, keys, arguments)
            checks = ", ".join(code for code in cluster.admin.query("health")["checks"] if code.startswith("MGR_MODULE"))
            print(f"health checks about modules: {checks or 'none'}; load average {os.getloadavg()[0]:.1f}")
        finally:
            hosts.daemons.close()
            processes.kill_modules()
    return 0


if __name__ == "__main__":
    program.run_and_exit(main)
