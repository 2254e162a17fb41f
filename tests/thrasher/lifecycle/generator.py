"""Generates rounds of transitions from a seed, without looking at the cluster."""

import random
from collections import Counter
from dataclasses import dataclass

MODULE_KINDS = ("reload", "crash", "memory-limit")
PACKAGE_KINDS = ("upgrade", "rollback", "broken-upgrade")
PROCESS_KINDS = ("restart", "kill")
FAILOVER_KINDS = ("failover", "frozen-failover")
_FAILURES = ("crash", "memory-limit", "broken-upgrade")
# The delay of a restart doubles with each failure, and the sixth one stops the module for good.
_MAX_FAILURES = 3


@dataclass(frozen=True)
class Transition:
    """Without a module, it replaces the runs of all modules."""

    kind: str
    module: str
    delay: float

    def __str__(self) -> str:
        return f"+{self.delay:.2f} {self.kind} {self.module}".rstrip()


@dataclass(frozen=True)
class Round:
    """The transitions run concurrently. `outage` has the start and the length of a monitor outage, or is empty."""

    transitions: list[Transition]
    outage: tuple[float, ...]
    has_writer: bool

    def __str__(self) -> str:
        parts = [str(transition) for transition in self.transitions]
        if self.outage:
            parts.append(f"+{self.outage[0]:.2f} no monitor for {self.outage[1]:.1f} s")
        if self.has_writer:
            parts.append("with a writer")
        return ", ".join(parts)


class Generator:
    def __init__(self, seed: int, host_kinds: tuple[str, ...], module_kinds: dict[str, tuple[str, ...]]) -> None:
        self._chance = random.Random(seed)
        self._host_kinds = host_kinds
        self._module_kinds = module_kinds
        self._failures: Counter[str] = Counter()
        self._upgraded: set[str] = set()

    def next_round(self) -> Round:
        chance = self._chance
        transitions: list[Transition] = []
        for _ in range(chance.randint(1, 2 + len(self._module_kinds) // 2)):
            if transitions and chance.random() < 0.4:
                module = transitions[-1].module
            else:
                # The host's share shrinks with each module, because its transitions cost more.
                module = chance.choices(["", *self._module_kinds], [1.5] + [1] * len(self._module_kinds))[0]
            kind = self._choose_kind(module, transitions) if module else chance.choice(self._host_kinds)
            transitions.append(Transition(kind, module, chance.random() ** 2))
        if any(not transition.module for transition in transitions):
            self._failures = Counter(transition.module for transition in transitions if transition.kind in _FAILURES)
        outage = (chance.uniform(0, 0.5), chance.uniform(0.5, 3)) if chance.random() < 0.15 else ()
        return Round(sorted(transitions, key=lambda transition: transition.delay), outage, chance.random() < 0.5)

    def _choose_kind(self, module: str, others: list[Transition]) -> str:
        taken = {other.kind for other in others if other.module == module}
        # Two of these would undo each other's setting.
        excluded = taken & {"disable", "memory-limit"}
        if taken & set(PACKAGE_KINDS):
            excluded |= set(PACKAGE_KINDS)
        # The upgrade of a disabled module is not watched.
        if taken & {"disable", "broken-upgrade"}:
            excluded |= {"disable", "broken-upgrade"}
        if self._failures[module] >= _MAX_FAILURES:
            excluded |= set(_FAILURES)
        if module not in self._upgraded:
            excluded.add("rollback")
        kind = self._chance.choice([kind for kind in self._module_kinds[module] if kind not in excluded])
        self._failures[module] += kind in _FAILURES
        if kind == "upgrade":
            self._upgraded.add(module)
        elif kind == "rollback":
            self._upgraded.remove(module)
        return kind
