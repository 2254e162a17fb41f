#!/usr/bin/python3 -B
"""What a module's store costs: transactions compared with plain writes, and each operation in a small and a large store.

It runs any build of mgrp, with the thrasher's clusters. The two sides of a ratio take turns, so that other load affects both.
The modules time their own calls. A start, an export and an import are timed from outside.
"""

import argparse
import gzip
import json
import os
import statistics
import sys
import time
import uuid
from functools import partial
from pathlib import Path
from typing import Callable, Sequence

sys.path[0] = str(Path(__file__).resolve().parents[2])
from thrasher import program  # noqa: E402
from thrasher.lifecycle import packages, processes  # noqa: E402
from thrasher.lifecycle.clusters import AnyCluster, DevCluster, MonitorCluster  # noqa: E402
from thrasher.lifecycle.commands import until_accepted  # noqa: E402
from thrasher.lifecycle.hosts import Hosts, Managers, Sidecar  # noqa: E402

SOURCES = Path(__file__).resolve().parents[1] / "modules/store"
SMALL = 1000
Measure = Callable[[], float]


def by_turns(sides: Sequence[Measure], rounds: int) -> list[float]:
    """Returns the median of each side. Each round reverses the order."""
    results: list[list[float]] = [[] for _ in sides]
    turns = list(zip(sides, results))
    for _ in range(rounds):
        for measure, values in turns:
            values.append(measure())
        turns.reverse()
    return [statistics.median(values) for values in results]


def compare(title: str, first: Measure, second: Measure, rounds: int) -> None:
    one, other = by_turns([first, second], rounds)
    print(f"{title:<48} {one * 1000:10.3f} ms {other * 1000:10.3f} ms   ratio {other / one:6.2f}", flush=True)


def timed(work: Callable[[], object]) -> float:
    began = time.perf_counter()
    work()
    return time.perf_counter() - began


class Module:
    def __init__(self, hosts: Hosts, language: str, size: int) -> None:
        self.name = f"{language}_{size}"
        self._hosts, self._size = hosts, size
        entry = packages.ENTRIES[language]
        manifest = {"name": self.name, "version": "1.0.0", "description": "Times its store.", "language": language, "entry": entry,
                    "capabilities": {"store": ["*"]}}
        package = packages.pack(manifest, {entry: packages.code_of(language, hosts.mgrp, SOURCES)})
        until_accepted(lambda: hosts.run("module install", package, grant=True))
        until_accepted(lambda: self.call("nothing"))

    def call(self, operation: str, keys: int = 0) -> float:
        return float(self._hosts.run(self.name, operation=operation, keys=keys))

    def list_after_write(self) -> float:
        self.call("write", 1)
        return self.call("list", 100)

    def first_listing(self) -> float:
        self.start()
        return self.call("list", 100)

    def start(self) -> float:
        return timed(lambda: (self._hosts.run("module reload", module=self.name), self.call("read", 1)))

    def export(self) -> float:
        return timed(lambda: self._hosts.run("module export", module=self.name))

    def import_new_values(self) -> float:
        """An import writes only the keys that differ, so every value is new."""
        values = dict.fromkeys((f"item/{number:06}" for number in range(self._size)), uuid.uuid4().hex)
        export = {"format": 1, "encoding_check": "\u00fc\u20ac\u0416", "module": self.name, "store_version": 1, "values": values}
        data = gzip.compress(json.dumps(export).encode())
        return timed(lambda: (self._hosts.run("module import", data, module=self.name), self.call("read", 1)))

    def remove(self) -> None:
        self._hosts.configure("mgr module disable", module=self.name)


def count_commits(cluster: AnyCluster, work: Measure) -> float:
    def committed() -> int:
        return int(cluster.tell("mon.a", "perf dump")["paxos"]["commit"])

    before = committed()
    work()
    return committed() - before


def writes(hosts: Hosts, arguments: argparse.Namespace) -> None:
    print("The columns are plain writes in a row, and one transaction.")
    for language in arguments.languages:
        module = Module(hosts, language, 0)
        for keys in (1, 20):
            sides = [partial(module.call, operation, keys) for operation in ("write", "transaction")]
            by_turns(sides, 3)
            compare(f"{language}, {keys} key(s)", sides[0], sides[1], arguments.rounds)
            if arguments.host == "ceph-mon":
                plain, together = by_turns([partial(count_commits, hosts.cluster, side) for side in sides], 5)
                print(f"{'  commits':<48} {plain:10.0f}    {together:10.0f}", flush=True)
        module.remove()


def growth(hosts: Hosts, arguments: argparse.Namespace) -> None:
    print(f"The columns are stores of {SMALL} and {arguments.keys} keys.")
    operations: dict[str, tuple[Callable[[Module], float], int]] = {
        "import": (Module.import_new_values, arguments.slow_rounds),
        "export": (Module.export, arguments.slow_rounds),
        "start of the module": (Module.start, arguments.slow_rounds),
        "first listing of a run": (Module.first_listing, arguments.slow_rounds),
        "1000 reads": (lambda module: module.call("read", SMALL), arguments.rounds),
        "listing of 100 keys, after a write": (Module.list_after_write, arguments.rounds),
        "write": (lambda module: module.call("write", 1), arguments.rounds),
        "transaction of 20 keys": (lambda module: module.call("transaction", 20), arguments.rounds),
    }
    for language in arguments.languages:
        small, large = Module(hosts, language, SMALL), Module(hosts, language, arguments.keys)
        for title, (measure, rounds) in operations.items():
            compare(f"{language}, {title}", partial(measure, small), partial(measure, large), rounds)
        small.remove()
        large.remove()


def sidecar_start(hosts: Hosts, arguments: argparse.Namespace) -> None:
    def restart(module: Module) -> float:
        hosts.daemons.stop("sidecar")
        return timed(lambda: (hosts.start("sidecar"), until_accepted(lambda: module.call("read", 1))))

    def with_store_of(size: int) -> float:
        module = Module(hosts, arguments.languages[0], size)
        module.import_new_values()
        seconds = restart(module)
        module.remove()
        hosts.run("module remove", module=module.name)
        hosts.run("module purge", module=module.name, yes_i_really_mean_it=True)
        return seconds

    print(f"The columns are stores of {SMALL} and {arguments.keys} keys.")
    compare("start of the sidecar", partial(with_store_of, SMALL), partial(with_store_of, arguments.keys), arguments.slow_rounds)


def main() -> int:
    benchmarks = {"writes": writes, "growth": growth, "sidecar-start": sidecar_start}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("benchmarks", nargs="+", choices=benchmarks)
    parser.add_argument("--host", choices=("manager", "sidecar", "ceph-mon"), default="manager",
                        help="a manager with mgrp's monitor (default), a sidecar, or a manager with ceph-mon")
    parser.add_argument("--languages", nargs="+", choices=packages.ENTRIES, default=list(packages.ENTRIES))
    parser.add_argument("--keys", type=int, default=100_000, help="the size of the large store (default: 100000)")
    parser.add_argument("--rounds", type=int, default=101, help="for calls of the module (default: 101)")
    parser.add_argument("--slow-rounds", type=int, default=3, help="for starts, exports and imports (default: 3)")
    arguments = parser.parse_args()
    if arguments.keys <= SMALL or min(arguments.rounds, arguments.slow_rounds) < 1:
        parser.error(f"--keys must be above {SMALL}, and the rounds at least 1")
    if "sidecar-start" in arguments.benchmarks and (arguments.host != "sidecar" or arguments.benchmarks[0] != "sidecar-start"):
        parser.error("sidecar-start needs --host sidecar, and must come first because it needs an empty store")
    mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if not mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    processes.adopt_orphans()
    os.umask(0o022)
    cluster: AnyCluster = MonitorCluster() if arguments.host == "ceph-mon" else DevCluster(mgrp, arguments.host == "sidecar", "--osds 0")
    cluster.prefers_memory = False
    with cluster:
        if arguments.host == "ceph-mon":
            # The thrasher lowers these.
            for option in ("paxos_propose_interval", "paxos_min_wait"):
                cluster.admin.run(f"config rm mon {option}")
        hosts = (Sidecar if arguments.host == "sidecar" else Managers)(cluster, mgrp)
        try:
            hosts.start(hosts.names[0])
            for name in arguments.benchmarks:
                benchmarks[name](hosts, arguments)
                print(f"load average {os.getloadavg()[0]:.1f}", flush=True)
        finally:
            hosts.daemons.close()
            processes.kill_modules()
    return 0


if __name__ == "__main__":
    program.run_and_exit(main)
