"""Makes transfers in a bank module of each language through kills and failovers, and checks that each one is stored once and whole."""

import argparse
import os
import random
import time
from collections import Counter
from pathlib import Path

from .. import program
from ..lifecycle import packages, processes
from ..lifecycle.clusters import MonitorCluster
from ..lifecycle.commands import TIMEOUT, until_accepted
from ..lifecycle.hosts import Hosts, Managers, Sidecar
from ..lifecycle.runner import log
from ..waiting import Failure, wait_until_resolved
from .banks import Bank
from .faults import MANAGER_KINDS, SIDECAR_KINDS, Faults

_TRANSFERS_BETWEEN_FAULTS = 5


def _parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="transfers", description=__doc__)
    parser.add_argument("--host", choices=("manager", "sidecar"), default="manager", help="what runs the modules (default: manager)")
    parser.add_argument("--seed", type=int, default=1, help="selects the faults and transfers (default: 1)")
    parser.add_argument("--faults", type=int, metavar="COUNT", help="stop after this many (default: 50, or 20 in a sidecar)")
    parser.add_argument("--clients", type=int, default=32, metavar="COUNT", help="the clients of each bank (default: 32)")
    parser.add_argument("--languages", nargs="+", choices=packages.ENTRIES, default=list(packages.ENTRIES), help="test only these")
    parser.add_argument("--plain-writes", action="store_true", help="the control, which uses no transactions and must fail")
    arguments = parser.parse_args()
    arguments.mgrp = Path(os.environ.get("MGRP", "")).resolve()
    if not arguments.mgrp.is_file():
        parser.error("set MGRP to the mgrp executable")
    if arguments.faults is None:
        arguments.faults = 50 if arguments.host == "manager" else 20
    if min(arguments.faults, arguments.clients) < 1:
        parser.error("--faults and --clients must be at least 1")
    return arguments


def _await_transfers(hosts: Hosts, banks: list[Bank], faults: Faults) -> None:
    """Waits until a replaced manager is a standby again, and then until every bank makes transfers."""
    if isinstance(hosts, Managers):
        wait_until_resolved(lambda: "" if hosts.cluster.admin.query("mgr stat")["num_standby"] else "no manager is a standby", TIMEOUT)
    goals = {bank: bank.counts["transfers"] + _TRANSFERS_BETWEEN_FAULTS for bank in banks}

    def find_problem() -> str:
        hosts.daemons.check()
        for bank in banks:
            bank.check_workers()
        if slow := [bank.name for bank, goal in goals.items() if bank.counts["transfers"] < goal]:
            faults.retry_failed()
            return f"{', '.join(slow)} did not acknowledge {_TRANSFERS_BETWEEN_FAULTS} transfers"
        return ""

    wait_until_resolved(find_problem, TIMEOUT)


def _inject_faults(hosts: Hosts, banks: list[Bank], arguments: argparse.Namespace) -> None:
    choices = random.Random(arguments.seed)
    available = MANAGER_KINDS if arguments.host == "manager" else SIDECAR_KINDS
    kinds = [available[number % len(available)] for number in range(arguments.faults)]
    choices.shuffle(kinds)
    faults = Faults(hosts, [bank.name for bank in banks])
    hits: Counter[str] = Counter()
    _await_transfers(hosts, banks, faults)
    for number, kind in enumerate(kinds, 1):
        time.sleep(choices.random())
        unfinished = faults.inject(kind)
        hits[kind] += bool(unfinished)
        for bank in banks:
            bank.counts[f"unfinished at a {kind}"] += bank.name in unfinished
        log(f"{number}: {kind}" + (f", in a commit of {', '.join(sorted(unfinished))}" if unfinished else ""))
        _await_transfers(hosts, banks, faults)
    for bank in banks:
        bank.finish()
    wait_until_resolved(lambda: ", ".join(f"{name} has an unfinished commit" for name in faults.unfinished()), TIMEOUT)
    if arguments.host == "manager":
        log("in an unfinished commit: " + ", ".join(f"{kind} {hits[kind]} of {count}" for kind, count in sorted(Counter(kinds).items())))
        if kinds.count("kill") >= 10 and not hits["kill"] and not arguments.plain_writes:
            raise Failure("no kill hit an unfinished commit, so the run has not tested the recovery")


def _run(cluster: MonitorCluster, arguments: argparse.Namespace) -> None:
    hosts = (Managers if arguments.host == "manager" else Sidecar)(cluster, arguments.mgrp)
    banks = [Bank(language, hosts, arguments.plain_writes) for language in arguments.languages]
    try:
        for name in hosts.names:
            hosts.start(name)
        for bank in banks:
            bank.install()
        until_accepted(lambda: hosts.require_running([bank.name for bank in banks]))
        for bank in banks:
            bank.start(arguments.clients, arguments.seed)
        _inject_faults(hosts, banks, arguments)
    finally:
        hosts.daemons.close()
        processes.kill_modules()
        for bank in banks:
            log(f"{bank.name}: " + ", ".join(f"{count} {what}" for what, count in sorted((+bank.counts).items())))
            if bank.problems:
                log(f"PROBLEM: {bank.name} failed {len(bank.problems)} checks; first {bank.problems[0]}, and last {bank.problems[-1]}")
    if any(bank.problems for bank in banks):
        raise Failure("see the lines with PROBLEM")


def main() -> int:
    arguments = _parse_arguments()
    processes.adopt_orphans()
    os.umask(0o022)
    cluster = MonitorCluster()
    try:
        with cluster:
            _run(cluster, arguments)
    except Failure as failure:
        log(f"FAILED: {failure}; the logs are in {cluster.saved_logs}")
        return 1
    log("passed")
    return 0


if __name__ == "__main__":
    program.run_and_exit(main)
