#!/usr/bin/env python3
"""What modules pay for PG statistics in a large dev cluster. It runs any build of mgrp, so that it can compare two releases.

The manager is a process of its own, because the dev cluster's process also simulates the OSDs. Its CPU time includes the reports
that it handles during a read, so use an idle machine, on which a read takes little wall time.
MGRP_CLIENT can name another mgrp that sends the commands, such as a published one that starts faster.
"""

from __future__ import annotations

import argparse
import contextlib
import json
import os
import re
import shlex
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path
from typing import Any, Callable, Iterator

MODULES = Path(__file__).resolve().parent.parent / "modules"
REPORT_SECONDS = 6  # Every OSD has reported within this time.
MAX_GENERATED_PGS = 131_072
MAX_POOL_PGS = 65_536
LANGUAGES = {"Python": "py", "Node.js": "js", "Jint": "jint", "C#": "net"}


def wait_for(what: str, is_done: Callable[[], Any]) -> None:
    deadline = time.monotonic() + 1800
    while not is_done():
        if time.monotonic() > deadline:
            sys.exit(f"timed out while waiting for {what}")
        time.sleep(2)


def cpu_seconds(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def peak_mib(pid: int) -> int:
    return int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) // 1024


class Cluster:
    def __init__(self, mgrp: str, folder: Path) -> None:
        self.mgrp, self.folder = mgrp, folder
        self.pid = 0  # Of the manager.

    def ceph(self, line: str) -> str:
        command = [os.environ.get("MGRP_CLIENT", self.mgrp), "ceph", "--dir", str(self.folder / "cluster"), *shlex.split(line)]
        return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=600).stdout

    def enable(self, name: str) -> int:
        """Returns the ID of the module's process."""
        def listed() -> Any:
            return next(module for module in json.loads(self.ceph("module ls -f json")) if module["name"] == name)

        self.ceph(f"mgr module enable {name} --force")
        wait_for(name, lambda: listed()["state"] == "running")
        return int(listed()["pid"])

    def grow_to(self, pgs: int) -> None:
        """Adds empty pools, because 'mgrp dev' generates only so many PGs. Returns when all PGs are active."""
        def is_active() -> bool:
            status = self.ceph("pg stat")
            return int(status.split()[0]) >= pgs and not re.search("unknown|creating|peering", status)

        for number in range((pgs - MAX_GENERATED_PGS) // MAX_POOL_PGS):
            self.ceph("config set global mon_max_pg_per_osd 100000")
            self.ceph(f"config set global mon_osd_max_initial_pgs {MAX_POOL_PGS}")  # Otherwise the pool grows in slow steps.
            self.ceph(f"osd pool create more{number} {MAX_POOL_PGS} --autoscale-mode off")
        wait_for("all PGs", is_active)

    def measure(self, module: int, work: Callable[[], Any]) -> tuple[float, float]:
        """Returns the CPU seconds of the module and of the manager."""
        own, manager = cpu_seconds(module), cpu_seconds(self.pid)
        work()
        return cpu_seconds(module) - own, cpu_seconds(self.pid) - manager


@contextlib.contextmanager
def run(command: list[str], output: Path) -> Iterator[subprocess.Popen[bytes]]:
    with open(output, "w") as file, subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file) as process:
        try:
            yield process
        finally:
            process.terminate()


@contextlib.contextmanager
def start(mgrp: str, plugins: Path, osds: int, pgs: int, *options: str) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(prefix="mgrp-bench-") as name, contextlib.ExitStack() as processes:
        folder = Path(name)
        command = [mgrp, "dev", "--dir", f"{name}/cluster", "--mgrs", "1", "--osds", str(osds), "--pgs", str(min(pgs, MAX_GENERATED_PGS))]
        dev = processes.enter_context(run([*command, *options], folder / "dev.log"))
        wait_for("the cluster", lambda: dev.poll() is not None or "READY" in (folder / "dev.log").read_text())
        if dev.returncode is not None:
            sys.exit(f"'mgrp dev' exited with {dev.returncode}:\n{(folder / 'dev.log').read_text()}")

        cluster = Cluster(mgrp, folder)
        (folder / "keyring").write_text(cluster.ceph("auth get-or-create mgr.y mon 'allow profile mgr' osd 'allow *' mds 'allow *'"))
        command = [mgrp, "mgr", "run", "-i", "y", "-c", f"{name}/cluster/ceph.conf", "-k", f"{name}/keyring", "--state", f"{name}/y",
                   "--address", "127.0.0.1", "--plugin-path", str(plugins), "--python", "/usr/bin/python3"]
        cluster.pid = processes.enter_context(run(command, folder / "mgr.log")).pid
        wait_for("the standby manager", lambda: json.loads(cluster.ceph("mgr stat"))["num_standby"])
        cluster.ceph("mgr fail x")
        wait_for("the failover", lambda: json.loads(cluster.ceph("mgr stat"))["available"])
        cluster.grow_to(pgs)
        yield cluster


def copy_modules(plugins: Path, built_dotnet: Path) -> None:
    sources = {"py": MODULES / "bench_py", "js": MODULES / "bench_js", "jint": MODULES / "bench_js", "net": built_dotnet}
    for suffix, source in sources.items():
        folder = Path(shutil.copytree(source, plugins / f"bench_{suffix}"))
        manifest = {**json.loads((folder / "plugin.json").read_text()), "name": folder.name, "limits": {"command_deadline_s": 300}}
        if source.name == "bench_js":
            manifest["engine"] = "jint" if suffix == "jint" else "node"
            (folder / "index.js").write_text((source / "index.js").read_text().replace("'bench js", f"'bench {suffix}"))
        (folder / "plugin.json").write_text(json.dumps(manifest))


def count_states(cluster: Cluster, pids: dict[str, int], pgs: int, rounds: range, model: bool) -> dict[str, float]:
    """The manager computes a version for its first reader only, so every language is charged with what that reader caused."""
    def count(suffix: str) -> None:
        if sum(json.loads(cluster.ceph(f"bench {suffix} states {str(model).lower()}")).values()) < pgs:
            sys.exit(f"bench_{suffix} did not count all PGs")

    samples: dict[str, list[float]] = {suffix: [] for suffix in pids}
    for number in rounds:
        cluster.ceph(f"pg scrub 1.{number:x}")  # The next read gets a new version.
        time.sleep(REPORT_SECONDS)
        costs = {suffix: cluster.measure(pid, lambda: count(suffix)) for suffix, pid in pids.items()}
        manager = next(iter(costs.values()))[1]
        for suffix, (own, _) in costs.items():
            samples[suffix].append(own + manager)
            print(f"  read {number + 1}, {suffix}: {own:.2f} + {manager:.2f} s, peak {peak_mib(pids[suffix])} MiB", flush=True)
    return {suffix: statistics.median(seconds) for suffix, seconds in samples.items()}


def fields(arguments: argparse.Namespace, plugins: Path) -> None:
    copy_modules(plugins, arguments.dotnet_module)
    with start(arguments.mgrp, plugins, arguments.osds, arguments.pgs, "--hold") as cluster:
        pids = {suffix: cluster.enable(f"bench_{suffix}") for suffix in LANGUAGES.values()}
        selected = count_states(cluster, pids, arguments.pgs, range(10), model=False)
        for title, suffix in LANGUAGES.items():
            print(f"{title}: {selected[suffix]:.2f} s per read, peak {peak_mib(pids[suffix])} MiB", flush=True)
        placement = count_states(cluster, pids, arguments.pgs, range(10, 13), model=True)
        for title, suffix in LANGUAGES.items():
            print(f"{title}: {placement[suffix]:.2f} s for the placement model, ratio {selected[suffix] / placement[suffix]:.2f}")
            cluster.ceph(f"mgr module disable bench_{suffix}")

        diagnose = cluster.enable("diagnose")
        cluster.ceph("osd pool set fsmeta deep_scrub_interval 1")
        wait_for("late scrubs", lambda: "PG_NOT_DEEP_SCRUBBED" in cluster.ceph("health detail"))
        for number in range(13, 16):
            cluster.ceph(f"pg scrub 1.{number:x}")
            time.sleep(REPORT_SECONDS)
            outputs: list[str] = []
            own, manager = cluster.measure(diagnose, lambda: outputs.append(cluster.ceph("diagnose")))
            if "SKIPPED scrubs" in outputs[0] or not re.search(r"^(WARNING|INFO) \w*SCRUB", outputs[0], re.MULTILINE):
                sys.exit(f"diagnose did not explain the late scrubs:\n{outputs[0]}")
            print(f"diagnose: {own:.1f} + {manager:.1f} s, peak {peak_mib(diagnose)} MiB", flush=True)


def scrape_once(arguments: argparse.Namespace, mgrp: str, plugins: Path) -> tuple[float, str]:
    """Returns the median CPU seconds of a scrape, and the last page."""
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    pages: list[str] = []

    def fetch() -> None:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://127.0.0.1:{port}/metrics", timeout=600) as page:
            pages.append(page.read().decode())

    with start(mgrp, plugins, arguments.osds, arguments.pgs) as cluster:
        for option in ("server_addr 127.0.0.1", f"server_port {port}", "cache false"):
            cluster.ceph(f"config set mgr mgr/prometheus/{option} --force")
        module = cluster.enable("prometheus")
        wait_for("the exporter", lambda: "prometheus" in cluster.ceph("mgr services"))
        costs = []
        for _ in range(6):
            time.sleep(REPORT_SECONDS)
            costs.append(cluster.measure(module, fetch))
        own, manager = (statistics.median(part) for part in zip(*costs[1:]))  # The first scrape includes compilation.
        print(f"{mgrp}: {own:.2f} + {manager:.2f} s, peak {peak_mib(module)} MiB, {len(pages[-1].splitlines())} lines", flush=True)
        return own + manager, pages[-1]


def scrape(arguments: argparse.Namespace, plugins: Path) -> None:
    def comparable(page: str) -> list[str]:
        """Two clusters differ in their traffic and addresses, so only the metric that comes from pg_dump keeps its labels and value."""
        return sorted(line if line.startswith(("#", "ceph_pool_objects_repaired")) else re.split("[{ ]", line)[0]
                      for line in page.splitlines())

    for source in [arguments.ceph_modules / "prometheus", arguments.ceph_modules / "orchestrator", *arguments.ceph_modules.glob("*.py")]:
        if source.is_dir():
            shutil.copytree(source, plugins / source.name)
        else:
            shutil.copy(source, plugins)
    seconds, page = scrape_once(arguments, arguments.mgrp, plugins)
    baseline, expected = scrape_once(arguments, arguments.baseline, plugins)
    print(f"ratio {seconds / baseline:.2f}")
    if "ceph_pool_objects_repaired" not in page or comparable(page) != comparable(expected):
        sys.exit(f"the pages differ: {set(comparable(page)) ^ set(comparable(expected)) or 'in the number of series'}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--mgrp", default=os.environ.get("MGRP", "mgrp"))
    commands = parser.add_subparsers(required=True)
    first = commands.add_parser("fields", help="count the PGs by state in each language, and diagnose late scrubs")
    first.add_argument("dotnet_module", type=Path, help="the build output of modules/bench_net")
    second = commands.add_parser("scrape", help="scrape Ceph's prometheus module under two builds")
    second.add_argument("baseline", help="the mgrp to compare with")
    second.add_argument("--ceph-modules", type=Path, default=Path("/usr/share/ceph/mgr"))
    for command, measure, osds, pgs in ((first, fields, 400, 262_144), (second, scrape, 2000, 65_536)):
        command.add_argument("--osds", type=int, default=osds)
        command.add_argument("--pgs", type=int, default=pgs)
        command.set_defaults(run=measure)
    arguments = parser.parse_args()
    os.umask(0o022)
    with tempfile.TemporaryDirectory(prefix="mgrp-bench-") as plugins:
        arguments.run(arguments, Path(plugins))


if __name__ == "__main__":
    main()
