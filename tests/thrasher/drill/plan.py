"""Derives the faults, the noise and the places of all runs from a seed."""

import random
from typing import Callable, NamedTuple

from ..topology import Topology
from .fault import Fault, Place
from .faults import FAULTS
from .noise import NOISES
from .site import Site

TOPOLOGY = Topology((2, 2, 2), manager_count=1)


class Plan(NamedTuple):
    faults: list[tuple[Fault, Place]]
    noises: list[tuple[Callable[[Site, Place], None], Place]]

    @property
    def name(self) -> str:
        return "+".join(fault.name for fault, _ in self.faults) or "no-fault"


def choose_faults(chance: random.Random, incidents: int, fault_free: int) -> list[list[Fault]]:
    """No fault leads a second incident before each has led one. Half of the incidents get another fault."""
    runs: list[list[Fault]] = [[] for _ in range(fault_free)]
    deck: list[Fault] = []
    for _ in range(incidents):
        deck = deck or chance.sample(FAULTS, len(FAULTS))
        first = deck.pop()
        others = [other for other in FAULTS if other != first and not first.hides(other) and not other.hides(first)]
        runs.append([first, chance.choice(others)] if others and chance.random() < 0.5 else [first])
    chance.shuffle(runs)
    return runs


def place_faults(chance: random.Random, faults: list[Fault]) -> Plan:
    hosts = chance.sample(range(3), 3)
    osds = [chance.sample(TOPOLOGY.osds_of(host), 2) for host in hosts]
    monitors = chance.sample(TOPOLOGY.monitors, 3)
    places = [Place(f"h{host}", own, monitor, osds[-1][0]) for host, own, monitor in zip(hosts, osds, monitors)]
    noises = sorted(chance.sample(NOISES, chance.randint(1, 2)), key=NOISES.index)
    return Plan(list(zip(sorted(faults, key=FAULTS.index), places)), [(noise, chance.choice(places)) for noise in noises])
