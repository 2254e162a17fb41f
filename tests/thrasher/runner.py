"""Runs a history under the checking clients, and judges the result."""

import json
import math
import time
from collections import Counter
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from typing import Callable, ContextManager, Iterable, Optional, Sequence

from .actions import Actions
from .admin import Refused
from .cluster import Cluster
from .generator import initial_pools
from .model_test import ModelTest
from .waiting import Failure, bounded
from .workload import Workload

# The state of the cluster can make these fail. An error in any other action fails the run.
_REFUSABLE = ("ceph", "upmap", "create-pool", "recreate-pool")
_UNCOUNTED = ("sleep", "write", "await-up", "await-ranks", "await-quorum", "check-cut", "quiet", "control-crash")


@dataclass
class Step:
    action: str
    refusal: Optional[str] = None

    @property
    def verb(self) -> str:
        return self.action.split()[0]


Observer = Callable[[Step], ContextManager[object]]


class Thrasher:
    """A context manager that creates the pools and the clients. Each observer is entered before an action and left after it."""

    def __init__(self, cluster: Cluster, observers: Sequence[Observer] = (), pools: Optional[dict[str, str]] = None) -> None:
        self.cluster = cluster
        self.workload = Workload(cluster.connect())
        self.actions = Actions(cluster, self.workload, self.check)
        self.steps: list[Step] = []
        self.reached: Counter[str] = Counter()
        # Faults that fail the run, but do not end it.
        self.problems: list[str] = []
        self._observers = observers
        self._pools = initial_pools(cluster.topology) if pools is None else pools
        self._model_tests: list[ModelTest] = []

    def __enter__(self) -> "Thrasher":
        self.actions.perform(f"await-up {' '.join(self.cluster.topology.osds)}")
        for pool, arguments in self._pools.items():
            self.actions.perform(f"create-pool {pool} {arguments}")
        self.actions.perform("settle")
        return self

    def __exit__(self, error_type: Optional[type], *_: object) -> None:
        for pool in self.workload.pools:
            self.workload.forget_pool(pool)
        for test in self._model_tests:
            test.close()
        if error_type:
            with suppress(Failure):
                bounded("saving the cluster's state", self._save_state, 15)

    def start_model_tests(self) -> None:
        for pool, arguments in self._pools.items():
            if "self-snaps" in arguments:
                self._model_tests.append(ModelTest(self.cluster, pool, is_erasure_coded="erasure" in arguments))

    def run(self, history: Iterable[str], seconds: float = math.inf) -> None:
        deadline = time.monotonic() + seconds
        for action in history:
            if time.monotonic() >= deadline:
                break
            self.perform(action)

    def perform(self, action: str) -> Step:
        step = Step(action)
        self.steps.append(step)
        with ExitStack() as observers:
            for observer in self._observers:
                observers.enter_context(observer(step))
            try:
                self.actions.perform(action)
            except Refused as refusal:
                if step.verb not in _REFUSABLE:
                    raise
                step.refusal = str(refusal)
        self.check()
        for test in self._model_tests:
            test.keep_running()
        return step

    def check(self) -> None:
        """Raises Failure if a read was wrong or a daemon has crashed."""
        self.workload.check()
        self.cluster.daemons.check()

    def finish(self) -> Counter[str]:
        """Restores the cluster, runs the final checks, and returns what the run has done."""
        self.actions.perform("settle")
        for test in self._model_tests:
            test.finish()
        self.check()
        self._check_map_checksums()
        return self.workload.counts + self.reached + Counter({
            "actions": sum(step.verb not in _UNCOUNTED for step in self.steps),
            "accepted commands": sum(step.verb in _REFUSABLE and not step.refusal for step in self.steps),
            "refused actions": sum(step.refusal is not None for step in self.steps),
            "epochs": (report := self.cluster.admin.query("report"))["osdmap_last_committed"],
            "trimmed epochs": report["osdmap_first_committed"] - 1,
            "rounds of ceph_test_rados": sum(test.passed_rounds for test in self._model_tests),
        })

    def shortfalls(self, counts: Counter[str], seconds: float) -> list[str]:
        """Names what a run of this length must have done, but has not."""
        minimum = self._minimum(counts, seconds)
        return [f"{name}: {counts[name]} instead of at least {least}" for name, least in minimum.items() if counts[name] < least]

    def _minimum(self, counts: Counter[str], seconds: float) -> dict[str, int]:
        minutes = int(seconds / 60)
        return {
            "actions": 1 + minutes,
            "accepted commands": max(counts["refused actions"], minutes // 2),
            "writes": 1 + 20 * minutes,
            "trimmed epochs": minutes // 4,
        }

    def _check_map_checksums(self) -> None:
        """An OSD logs this if an incremental gives it another map than the monitors have."""
        for osd in self.cluster.topology.osds:
            with open(self.cluster.folder / f"{osd}.log", errors="replace") as log:
                if line := next((line for line in log if "with expected crc" in line), None):
                    raise Failure(f"{osd} logged: {line.strip()}")

    def _save_state(self) -> None:
        for command in ("report", "fs dump", "pg ls"):
            state = json.dumps(self.cluster.admin.query(command), indent=1)
            (self.cluster.folder / f"{command.replace(' ', '-')}.json").write_text(state)
