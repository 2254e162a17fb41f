"""A bank module, its clients, and what they may observe.

A transfer changes two accounts and stores a record under its ID. An account starts at zero and may be overdrawn, so the sum is always zero.
"""

import itertools
import json
import random
import threading
import time
from collections import Counter
from functools import partial
from pathlib import Path
from typing import Any, Callable, TypeVar

from ..admin import Refused
from ..lifecycle import packages
from ..lifecycle.commands import until_accepted
from ..lifecycle.hosts import Hosts
from ..waiting import in_background

T = TypeVar("T")
_SOURCES = Path(__file__).with_name("module")
_ACCOUNTS = [f"account/{number}" for number in range(10)]
# Faster retries of so many clients would take the CPU from a manager that is starting.
_RETRY_SECONDS = 2


class Bank:
    def __init__(self, language: str, hosts: Hosts, plain_writes: bool) -> None:
        self.name = f"bank_{language}"
        self.counts: Counter[str] = Counter()
        self.problems: list[str] = []
        self._language = language
        self._hosts = hosts
        self._plain_writes = plain_writes
        self._acknowledged: dict[str, str] = {}
        self._lock = threading.Lock()
        self._stopping = threading.Event()
        self._workers: list[Any] = []

    def install(self) -> None:
        entry = packages.ENTRIES[self._language]
        manifest = {"name": self.name, "version": "1.0.0", "description": "A bank of the thrasher.", "language": self._language,
                    "entry": entry, "capabilities": {"store": ["*"]}}
        package = packages.pack(manifest, {entry: packages.code_of(self._language, self._hosts.mgrp, _SOURCES)})
        until_accepted(lambda: self._hosts.run("module install", package, grant=True))

    def start(self, clients: int, seed: int) -> None:
        for client in range(clients):
            self._in_background(self._transfer, client, random.Random(f"{seed} {self.name} {client}"))
        self._in_background(self._repeat, 0.2, lambda: self._check_sum("list"))
        self._in_background(self._repeat, 0.5, lambda: self._check_sum("read"))
        self._in_background(self._repeat, 2, self._check_export)

    def check_workers(self) -> None:
        """Raises the error of a client or reader that has given up."""
        for worker in self._workers:
            if worker.done():
                worker.result()

    def finish(self) -> None:
        self._stopping.set()
        for worker in self._workers:
            worker.result()
        stored = until_accepted(self._check_export)
        # Every client has repeated its last request until it was acknowledged.
        if unknown := stored.keys() - self._acknowledged.keys():
            self.problems.append(f"{len(unknown)} stored transfers were never acknowledged, such as {min(unknown)}")

    def _in_background(self, work: Callable[..., None], *arguments: Any) -> None:
        self._workers.append(in_background(lambda: work(*arguments)))

    def _count(self, what: str) -> None:
        with self._lock:
            self.counts[what] += 1

    def _transfer(self, client: int, choices: random.Random) -> None:
        for number in itertools.count():
            if self._stopping.is_set():
                return
            transfer, amount = f"{client}.{number}", choices.randint(1, 1000)
            source, destination = choices.sample(_ACCOUNTS, 2)
            request = partial(self._hosts.run, f"{self.name} transfer", transfer=transfer, source=source, destination=destination,
                              amount=amount, plain=self._plain_writes)
            reply = self._resend(request)
            with self._lock:
                self._acknowledged[f"transfer/{transfer}"] = f"{source} {destination} {amount}"
            self._count("transfers")
            if reply.strip() == "repeated":
                self._count("resent after they were stored")
            # Python handles one command at a time, so the readers below seldom get a turn there.
            self._resend(lambda: self._check_sum("list"))

    def _resend(self, request: Callable[[], T]) -> T:
        """Has no time limit while the faults go on, because each one can send a client back to the end of the queue."""
        while not self._stopping.is_set():
            try:
                return request()
            except Refused:
                time.sleep(_RETRY_SECONDS)
        return until_accepted(request)

    def _repeat(self, interval: float, check: Callable[[], object]) -> None:
        while not self._stopping.wait(interval):
            self._resend(check)

    def _check_sum(self, command: str) -> None:
        balances = json.loads(self._hosts.run(f"{self.name} {command}"))
        self._count("reads")
        if total := sum(map(int, balances)):
            self.problems.append(f"'{command}' returned the sum {total}")

    def _check_export(self) -> dict[str, str]:
        """Returns the stored transfers. The balances differ from their total if one was applied twice, partly, or not at all."""
        with self._lock:
            acknowledged = dict(self._acknowledged)
        values = json.loads(self._hosts.run("module export", module=self.name))["values"]
        self._count("exports")
        transfers = {key: value for key, value in values.items() if key.startswith("transfer/")}
        expected: Counter[str] = Counter()
        for record in transfers.values():
            source, destination, amount = record.split()
            expected[source] -= int(amount)
            expected[destination] += int(amount)
        balances = {account: int(values.get(account, 0)) for account in _ACCOUNTS}
        if total := sum(balances.values()):
            self.problems.append(f"an export has the sum {total}")
        elif wrong := [account for account in _ACCOUNTS if balances[account] != expected[account]]:
            self.problems.append(f"in an export, the balances of {', '.join(wrong)} do not match the transfers")
        if lost := acknowledged.items() - transfers.items():
            self.problems.append(f"an export lacks {len(lost)} acknowledged transfers, such as {min(lost)}")
        return transfers
