"""Generates placement incidents."""

import random
from dataclasses import dataclass, field
from typing import Callable, Iterator

# The OSDs of each host.
LAYOUTS = {3: [[0, 1], [2, 3], [4, 5]], 4: [[0, 1], [2, 3], [4], [5]], 5: [[0, 1], [2], [3], [4], [5]]}


@dataclass
class Plan:
    name: str
    hosts: list[list[int]]
    is_coded: bool
    # Whether the operator can start or replace what is down.
    has_hardware: bool
    # The usage of the fullest OSD before the incident.
    usage: float
    stopped: list[int] = field(default_factory=list)
    commands: list[str] = field(default_factory=list)
    # These OSDs are so small that they are full.
    full: list[int] = field(default_factory=list)
    purged: list[int] = field(default_factory=list)
    # If there are any, these OSDs get the class ssd, and the pool must use no others.
    ssds: list[int] = field(default_factory=list)
    # The OSDs whose settings the commands change.
    changed: list[int] = field(default_factory=list)

    def change(self, osds: list[int], command: str) -> None:
        self.changed += osds
        self.commands += [command.format(f"osd.{osd}") for osd in osds]

    def mark_out(self, osds: list[int]) -> None:
        self.changed += osds
        self.commands.append(f"osd out {' '.join(map(str, osds))}")


def generate(chance: random.Random) -> Iterator[Plan]:
    """Goes through all faults in a random order, again and again."""
    while True:
        for fault, host_counts in chance.sample(_FAULTS, len(_FAULTS)):
            layout = LAYOUTS[chance.choice(host_counts)]
            hosts = [chance.sample(osds, len(osds)) for osds in chance.sample(layout, len(layout))]
            name = fault.__name__.strip("_").replace("_", "-")
            plan = Plan(name, hosts, chance.random() < 0.3, chance.random() < 0.5, chance.choice([0.25, 0.4, 0.7]))
            if chance.random() < 0.25:
                plan.commands.append(f"osd set {chance.choice(['nobackfill', 'norecover', 'norebalance', 'noout'])}")
            fault(plan)
            yield plan


def _dead_disk(plan: Plan) -> None:
    plan.stopped = plan.hosts[0][:1]


def _dead_disk_fills_others(plan: Plan) -> None:
    _dead_disk(plan)
    _drain_fills_others(plan)


def _destroyed_disk(plan: Plan) -> None:
    _dead_disk(plan)
    plan.commands.append(f"osd destroy-actual {plan.stopped[0]} --yes-i-really-mean-it")


def _dead_host(plan: Plan) -> None:
    plan.stopped = plan.hosts[0]


def _two_dead_hosts(plan: Plan) -> None:
    plan.stopped = plan.hosts[0] + plan.hosts[1]


def _drain_fills_others(plan: Plan) -> None:
    plan.usage = 0.83
    plan.mark_out(plan.hosts[0][:1])


def _hosts_out(plan: Plan) -> None:
    plan.mark_out([osd for host in plan.hosts[2:] for osd in host])


def _dead_host_and_host_out(plan: Plan) -> None:
    _dead_host(plan)
    plan.mark_out(plan.hosts[1])


def _reweights(plan: Plan) -> None:
    plan.change([osd for host in plan.hosts[2:] for osd in host], "osd reweight {} 0.2")


def _reweight_and_out(plan: Plan) -> None:
    plan.change(plan.hosts[0][:1], "osd reweight {} 0.6")
    plan.mark_out(plan.hosts[0][1:])


def _full_osd(plan: Plan) -> None:
    plan.full = plan.hosts[0][:1]


def _full_host(plan: Plan) -> None:
    plan.full = max(plan.hosts, key=len)


def _low_ratios(plan: Plan) -> None:
    plan.commands += ["osd set-nearfull-ratio 0.1", "osd set-backfillfull-ratio 0.15", "osd set-full-ratio 0.2"]


def _wrong_class(plan: Plan) -> None:
    plan.ssds = [host[0] for host in plan.hosts]
    plan.commands.append(f"osd crush rm-device-class {plan.ssds[0]}")
    plan.change(plan.ssds[:1], "osd crush set-device-class slow {}")


def _osds_in_other_root(plan: Plan) -> None:
    plan.change(plan.hosts[0], "osd crush set {} 1 root=other host=elsewhere")


def _detached_host(plan: Plan) -> None:
    plan.changed += plan.hosts[0]
    plan.commands.append("osd crush unlink h0")


def _small_weight(plan: Plan) -> None:
    plan.usage = 0.83
    plan.change(plan.hosts[0][:1], "osd crush reweight {} 0.1")


def _no_weight(plan: Plan) -> None:
    plan.change(plan.hosts[0], "osd crush reweight {} 0")


def _purged_hosts(plan: Plan) -> None:
    """Two hosts remain. With more than three hosts, some PGs can lose their data."""
    plan.purged = [osd for host in plan.hosts[2:] for osd in host]


# Each fault with the numbers of hosts on which it does harm.
_FAULTS: list[tuple[Callable[[Plan], None], list[int]]] = [
    (_dead_disk, [3, 4, 5]),
    (_dead_disk_fills_others, [3]),
    (_dead_disk_fills_others, [4, 5]),
    (_destroyed_disk, [3, 4, 5]),
    (_dead_host, [3, 4, 5]),
    (_two_dead_hosts, [4, 5]),
    (_drain_fills_others, [3, 4, 5]),
    (_hosts_out, [3, 4, 5]),
    (_dead_host_and_host_out, [4, 5]),
    (_reweights, [3, 4]),
    (_reweight_and_out, [3]),
    (_full_osd, [3, 4, 5]),
    (_full_host, [3, 4, 5]),
    (_low_ratios, [3, 4, 5]),
    (_wrong_class, [3]),
    (_osds_in_other_root, [3]),
    (_detached_host, [3]),
    (_small_weight, [3]),
    (_no_weight, [3]),
    (_purged_hosts, [3, 4]),
    (_purged_hosts, [5]),
]
