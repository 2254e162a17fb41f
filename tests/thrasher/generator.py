"""Turns a seed into an endless history. It never looks at the cluster, so a seed gives the same actions everywhere."""

import random
from typing import Callable, Iterator

from .recovery import FLAGS
from .topology import Topology

History = Iterator[str]

# Enough for a trim even with the default paxos_service_trim_min of 250, which mgrp before 0.6.0 always used.
_LONG_BURST = 290
_MAX_OPEN_FAULTS = 3


def initial_pools(topology: Topology) -> dict[str, str]:
    """The arguments of `create-pool`. With size 2, min_size is 1, so a single OSD can hold the only copy of a write."""
    if topology.stretch:
        return {"wide": "self-snaps 4 4 replicated stretch", "second": "pool-snaps 4 4 replicated stretch"}
    return {
        "wide": "self-snaps 4 4 replicated replicated_rule --size 3",
        "pair": "pool-snaps 4 4 replicated fast --size 2",
        "coded": "self-snaps 4 4 erasure small",
    }


class Generator:
    def __init__(self, seed: int, topology: Topology) -> None:
        self._random = random.Random(seed)
        self._topology = topology
        self._pools = initial_pools(topology)
        self._repairs: list[str] = []
        self._has_scratch_pool = False
        self._map_changes: dict[Callable[[], History], float] = {
            self._mark_out: 5, self._reweight: 4, self._set_flag: 5, self._upmap: 5, self._split_or_merge: 4,
            self._churn_pools: 4, self._change_redundancy: 0 if topology.stretch else 5,
        }
        self._events: dict[Callable[[], History], float] = {
            **self._map_changes, self._fail_osd: 9, self._restart_osd: 4, self._fail_host: 3, self._burst: 3,
            self._fail_monitor: 4, self._interrupt_monitors: 2, self._fail_manager: 3, self._scrub: 1,
            self._repair: 18, self._outage: 3, self._replace_osd: 1,
        }

    def __iter__(self) -> History:
        while True:
            yield from self._pick(self._events)
            # Without a limit, nearly all PGs would soon be inactive, and no write would be at risk.
            if len(self._repairs) > _MAX_OPEN_FAULTS:
                yield from self._repair()
            if self._chance(0.6):
                yield f"sleep {self._random.uniform(0.2, 2):.1f}"

    def _pick(self, weights: dict[Callable[[], History], float]) -> History:
        return self._random.choices(list(weights), list(weights.values()))[0]()

    def _chance(self, probability: float) -> bool:
        return self._random.random() < probability

    def _one_of(self, *choices: str) -> str:
        return self._random.choice(choices)

    def _osd(self) -> str:
        return self._one_of(*self._topology.osds)

    def _fault(self, action: str, repair: str) -> History:
        if repair not in self._repairs:
            self._repairs.append(repair)
        yield action

    def _repair(self) -> History:
        if self._repairs:
            yield self._repairs.pop(self._random.randrange(len(self._repairs)))

    def _repair_all(self, prefix: str) -> History:
        for repair in [repair for repair in self._repairs if repair.startswith(prefix)]:
            self._repairs.remove(repair)
            yield repair

    def _fail_osd(self) -> History:
        osd = self._osd()
        yield from self._fault(f"{self._one_of('kill', 'stop', 'freeze')} {osd}", f"start {osd}")

    def _restart_osd(self) -> History:
        osd = self._osd()
        yield f"{self._one_of('kill', 'stop', 'ceph osd down')} {osd}"
        yield f"start {osd}"

    def _fail_host(self) -> History:
        osds = " ".join(self._topology.osds_of(self._random.randrange(len(self._topology.hosts))))
        yield from self._fault(f"{self._one_of('kill', 'stop', 'freeze')} {osds}", f"start {osds}")

    def _outage(self) -> History:
        """A set of OSDs fails in two waves and returns in two waves, so that copies of different ages meet."""
        everyone = self._topology.osds
        victims = self._random.choice([everyone, everyone, self._topology.fast_osds, self._random.sample(everyone, 3)])
        waves = self._two_waves(victims)
        yield from self._repair_all("ceph osd unset")
        for wave in waves:
            yield "write 5"
            yield f"kill {wave}"
            yield f"ceph osd down {wave}"
        if self._chance(0.3):
            yield from self._pick(self._map_changes)
        if self._chance(0.3):
            yield from self._interrupt_monitors()
        if self._chance(0.8):
            yield f"epochs {_LONG_BURST}"
            yield "sleep 2"
        for wave in waves if self._chance(0.6) else self._two_waves(victims):
            yield f"start {wave}"
            yield f"await-up {wave}"
            yield "write 5"

    def _two_waves(self, osds: list[str]) -> list[str]:
        shuffled = self._random.sample(osds, len(osds))
        cut = self._random.randrange(1, len(osds))
        return [" ".join(sorted(wave)) for wave in (shuffled[:cut], shuffled[cut:])]

    def _replace_osd(self) -> History:
        self._repairs.clear()
        yield f"replace {self._osd()} {self._one_of('destroy', 'purge')}"

    def _mark_out(self) -> History:
        osd = self._osd()
        yield from self._fault(f"ceph osd out {osd}", f"ceph osd in {osd}")

    def _reweight(self) -> History:
        command = f"ceph osd {self._one_of('reweight', 'crush reweight', 'primary-affinity')} {self._osd()}"
        yield from self._fault(f"{command} {self._random.random():.1f}", f"{command} 1")

    def _set_flag(self) -> History:
        flag = self._one_of(*FLAGS)
        yield from self._fault(f"ceph osd set {flag}", f"ceph osd unset {flag}")

    def _upmap(self) -> History:
        yield f"upmap {self._one_of(*self._pools)} w{self._random.randrange(8)} {self._osd()}"

    def _split_or_merge(self) -> History:
        yield f"ceph osd pool set {self._one_of(*self._pools)} pg_num {self._random.randint(3, 7)}"

    def _change_redundancy(self) -> History:
        pool = self._one_of("wide", "pair")
        yield "ceph osd pool set " + self._one_of(
            f"{pool} size {self._random.randint(2, 3)}",
            f"{pool} min_size {self._random.randint(1, 2)}",
            f"{pool} crush_rule {self._one_of('replicated_rule', 'by-osd', 'fast')}",
            f"coded min_size {self._random.randint(2, 3)}")

    def _churn_pools(self) -> History:
        if self._has_scratch_pool and self._chance(0.5):
            self._has_scratch_pool = False
            yield "remove-pool scratch"
            return
        verb = "recreate-pool" if self._has_scratch_pool else "create-pool"
        self._has_scratch_pool = True
        yield f"{verb} scratch {self._one_of(*self._pools.values())}"

    def _burst(self) -> History:
        yield f"epochs {_LONG_BURST if self._chance(0.15) else self._random.randint(10, 50)}"

    def _scrub(self) -> History:
        yield from self._repair_all("start mgr.")
        yield f"ceph osd deep-scrub {self._osd()}"

    def _fail_monitor(self) -> History:
        """Keeps a majority running, because the following commands need a quorum."""
        if self._topology.monitor_count >= 3:
            yield from self._repair_all("start mon.")
            monitor = self._one_of(*self._topology.monitors)
            yield from self._fault(f"{self._one_of('kill', 'stop')} {monitor}", f"start {monitor}")

    def _interrupt_monitors(self) -> History:
        """Sends no command meanwhile. A thawed monitor could apply it a second time, after later commands."""
        count = self._random.randint(1, self._topology.monitor_count)
        monitors = " ".join(sorted(self._random.sample(self._topology.monitors, count)))
        yield f"{self._one_of('kill', 'freeze')} {monitors}"
        yield f"sleep {self._random.randint(1, 8)}"
        yield f"start {monitors}"

    def _fail_manager(self) -> History:
        manager = self._one_of(*self._topology.managers)
        if self._chance(0.4):
            yield f"ceph mgr fail {manager.removeprefix('mgr.')}"
        else:
            yield from self._fault(f"{self._one_of('kill', 'stop', 'freeze')} {manager}", f"start {manager}")
