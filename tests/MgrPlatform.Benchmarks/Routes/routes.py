#!/usr/bin/python3 -B
"""The CPU time that a request to a module's route costs, compared with a Kestrel minimal API. Both use TLS, and wrk sends the requests.

It runs any build of mgrp, with the thrasher's clusters. The two servers take turns, so that other load affects both.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import time
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Iterator

sys.path[0] = str(Path(__file__).resolve().parents[2])
from thrasher import program  # noqa: E402
from thrasher.admin import Refused  # noqa: E402
from thrasher.lifecycle import packages, processes  # noqa: E402
from thrasher.lifecycle.clusters import DevCluster  # noqa: E402
from thrasher.lifecycle.commands import until_accepted  # noqa: E402
from thrasher.lifecycle.hosts import Hosts, Managers  # noqa: E402
from thrasher.waiting import Failure  # noqa: E402

HERE = Path(__file__).resolve().parent
KEYS = 8
REQUESTS = {"get": ("GET", "/items/7", ""), "post": ("POST", "/items", '{"name": "7", "size": 1024}'), "file": ("GET", "/file", "")}


@dataclass(frozen=True)
class Server:
    url: str
    pids: dict[str, int]


@dataclass(frozen=True)
class Cost:
    rate: float
    microseconds: dict[str, float]

    @property
    def total(self) -> float:
        return sum(self.microseconds.values())


def cpu_seconds(pid: int) -> float:
    # The kernel encodes the ID of a process's CPU clock in this way. It is more exact than the ticks in /proc.
    return time.clock_gettime(~pid << 3 | 2)


def measure(server: Server, request: str, keys: list[str], connections: int, seconds: int) -> Cost:
    method, path, body = REQUESTS[request]
    before = {name: cpu_seconds(pid) for name, pid in server.pids.items()}
    command = ["wrk", "-t1", f"-c{connections}", f"-d{seconds}", "-s", f"{HERE}/load.lua", server.url + path, "--", method, body, *keys]
    output = subprocess.run(command, capture_output=True, text=True, check=True, timeout=seconds + 60).stdout
    count, failed = map(int, output.splitlines()[-1].split())
    if failed or not count:
        raise Failure(f"{failed} of {count} requests to {server.url}{path} failed")
    return Cost(count / seconds, {name: (cpu_seconds(pid) - before[name]) * 1e6 / count for name, pid in server.pids.items()})


def compare(title: str, servers: tuple[Server, Server], request: str, keys: list[str], arguments: argparse.Namespace) -> None:
    """Prints the round with the median ratio."""
    def one_round(seconds: int) -> list[Cost]:
        return [measure(server, request, keys, arguments.connections, seconds) for server in servers]

    one_round(arguments.warm_up)
    rounds = sorted((one_round(arguments.seconds) for _ in range(arguments.rounds)), key=lambda costs: costs[0].total / costs[1].total)
    module, kestrel = rounds[len(rounds) // 2]
    parts = " + ".join(f"{name} {value:.0f}" for name, value in module.microseconds.items())
    print(f"{title:<16} {parts} µs, {module.rate:.0f}/s; Kestrel {kestrel.total:.0f} µs, {kestrel.rate:.0f}/s; "
          f"ratio {module.total / kestrel.total:.2f}", flush=True)


@contextmanager
def run_kestrel() -> Iterator[Server]:
    # Outside the repository, its build settings do not apply.
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(HERE.parent / "modules/kestrel", folder, dirs_exist_ok=True)
        subprocess.run(["dotnet", "build", "--disable-build-servers", "-v", "q", "-o", "out"], cwd=folder, check=True, timeout=600)
        with subprocess.Popen(["dotnet", "out/probe.dll"], cwd=folder, stdout=subprocess.PIPE, text=True) as process:
            try:
                assert process.stdout is not None
                yield Server(process.stdout.readline().strip(), {"kestrel": process.pid})
            finally:
                process.kill()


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


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("requests", nargs="+", choices=REQUESTS, help="a small GET, a small POST, or a reply of 1 MiB")
    parser.add_argument("--languages", nargs="+", choices=packages.ENTRIES, default=list(packages.ENTRIES))
    parser.add_argument("--connections", type=int, default=32, help="(default: 32)")
    parser.add_argument("--rounds", type=int, default=5, help="(default: 5)")
    parser.add_argument("--seconds", type=int, default=3, help="for each server in a round (default: 3)")
    parser.add_argument("--warm-up", type=int, default=8, help="seconds for each server before the first round (default: 8)")
    arguments = parser.parse_args()
    mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if not mgrp.is_file() or not shutil.which("wrk"):
        parser.error("set MGRP to the mgrp executable, and install wrk")
    processes.adopt_orphans()
    os.umask(0o022)
    with DevCluster(mgrp, False, "--osds 0") as cluster, run_kestrel() as kestrel:
        hosts = Managers(cluster, mgrp)
        try:
            url = start_rest(hosts)
            keys = [f"key{number}:{hosts.run('auth_key_create', key_name=f'key{number}').split()[0]}" for number in range(KEYS)]
            for language in arguments.languages:
                server = install(hosts, language, url)
                for request in arguments.requests:
                    compare(f"{language}, {request}", (server, kestrel), request, keys, arguments)
            checks = ", ".join(code for code in cluster.admin.query("health")["checks"] if code.startswith("MGR_MODULE"))
            print(f"health checks about modules: {checks or 'none'}; load average {os.getloadavg()[0]:.1f}")
        finally:
            hosts.daemons.close()
            processes.kill_modules()
    return 0


if __name__ == "__main__":
    program.run_and_exit(main)
