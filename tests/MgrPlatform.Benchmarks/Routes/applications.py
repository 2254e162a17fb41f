#!/usr/bin/python3 -B
"""The CPU time of a small GET to a mounted application, compared with the same application on its usual server behind YARP with TLS."""

import argparse
import tempfile
from pathlib import Path

from routes import KEYS, Server, add_load_options, build_peers, find_costs, list_parts
from thrasher import program
from thrasher.lifecycle import session
from thrasher.lifecycle.hosts import Hosts
from thrasher.mounting.site import FRAMEWORKS, Applications


def run(hosts: Hosts, arguments: argparse.Namespace) -> None:
    with tempfile.TemporaryDirectory(prefix="applications-") as folder, build_peers() as start_proxy:
        site = Applications(hosts, Path(folder), arguments.frameworks)
        keys = [f"key{number}:{hosts.run('auth_key_create', key_name=f'key{number}').split()[0]}" for number in range(KEYS)]
        for module in site.modules:
            with site.run_usual_server(module) as (url, pid):
                yarp, (proxy_url, _) = start_proxy(url)
                workers = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
                servers = [
                    Server(site.app_url(module), {"rest": site.pid("rest"), "manager": site.pid(site.host), "module": site.pid(module)}),
                    Server(proxy_url, {"yarp": yarp, "server": pid, **{f"worker {worker}": int(worker) for worker in workers}}),
                ]
                mounted, proxied = find_costs(servers, ("GET", "/ping", "", arguments.count), keys, arguments)
            ratio = sum(mounted.values()) / sum(proxied.values())
            print(f"{module:<16} ratio {ratio:.2f}; {list_parts(mounted)}; {list_parts(proxied)}", flush=True)


def main() -> int:
    parser = session.create_parser("applications.py", __doc__)
    parser.add_argument("--frameworks", nargs="+", choices=FRAMEWORKS, default=FRAMEWORKS)
    parser.add_argument("--count", type=int, default=8000, help="the requests of a round (default: 8000)")
    add_load_options(parser)
    return session.run(session.parse(parser), run)


if __name__ == "__main__":
    program.run_and_exit(main)
