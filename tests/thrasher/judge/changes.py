"""Generates operators' commands from a seed and Ceph's state. It never sees a verdict."""

import random
from dataclasses import dataclass, field
from typing import Any, Callable, Optional

from ..topology import Topology
from .fullness import DEFAULT_RATIOS
from .state import NO_OSD, State


@dataclass
class Change:
    commands: list[str]
    undo: list[str] = field(default_factory=list)
    stopped: list[int] = field(default_factory=list)
    removed: list[int] = field(default_factory=list)

    @property
    def script(self) -> str:
        return "\n".join(f"ceph {command}" for command in self.commands)


def join(osds: list[int]) -> str:
    return " ".join(map(str, osds))


def host_osds(topology: Topology, host: int) -> list[int]:
    return [topology.osds.index(osd) for osd in topology.osds_of(host)]


class Changes:
    def __init__(self, chance: random.Random, topology: Topology, state: State) -> None:
        self._chance = chance
        self._topology = topology
        self._state = state

    def reversible(self) -> Change:
        weights: dict[Callable[[], Optional[Change]], int] = {
            self._stop: 12, self._out: 5, self._in: 3, self._reweight: 2, self._crush_reweight: 3, self._crush_move: 3,
            self._size: 4, self._min_size: 6, self._rule: 3, self._upmap: 3, self._flag: 2, self._pause: 1, self._quota: 2,
            self._full_ratio: 10,
        }
        while True:
            generate, = self._chance.choices(list(weights), list(weights.values()))
            if change := generate():
                return change

    def removal(self) -> Change:
        """Operators mostly remove the OSDs that are down or out."""
        troubled = sorted({*self._state.osds("up", False), *self._state.osds("in", False)})
        everything = list(range(len(self._topology.osds)))
        osds = self._some(troubled if troubled and self._chance.random() < 0.5 else everything)
        running = [osd for osd in osds if osd in self._state.osds("up")]
        verb = self._chance.choice(["destroy", "destroy", "purge", "purge", "lost"])
        commands = [f"osd {self._chance.choice(['stop', 'down'])} {join(running)}"] if running else []
        commands += [f"osd {verb} {osd} --yes-i-really-mean-it" for osd in osds]
        return Change(commands, stopped=running, removed=osds)

    def _some(self, candidates: list[int]) -> list[int]:
        """Picks one OSD, several, or a host."""
        host = [osd for osd in host_osds(self._topology, self._host()) if osd in candidates]
        if host and self._chance.random() < 0.2:
            return host
        count = min(len(candidates), self._chance.choice([1, 1, 1, 2, 2, 2, 3]))
        return sorted(self._chance.sample(candidates, count))

    def _host(self) -> int:
        return self._chance.randrange(len(self._topology.hosts))

    def _pool(self) -> dict[str, Any]:
        return self._chance.choice(self._state.osd_map["pools"])

    def _stop(self) -> Change:
        osds = self._some(self._state.osds("up"))
        return Change([f"osd stop {join(osds)}"], stopped=osds)

    def _out(self) -> Change:
        osds = join(self._some(self._state.osds("in")))
        return Change([f"osd out {osds}"], [f"osd in {osds}"])

    def _in(self) -> Optional[Change]:
        osds = join(self._some(self._state.osds("in", False)))
        return Change([f"osd in {osds}"], [f"osd out {osds}"]) if osds else None

    def _reweight(self) -> Change:
        command = f"osd reweight {self._chance.choice(self._state.osds('in'))}"
        return Change([f"{command} {self._chance.choice([0, 0.3, 0.8])}"], [f"{command} 1"])

    def _crush_reweight(self) -> Change:
        command = f"osd crush reweight {self._chance.choice(self._topology.osds)}"
        return Change([f"{command} {self._chance.choice([0, 0, 0.5, 3])}"], [f"{command} 1"])

    def _crush_move(self) -> Optional[Change]:
        host = self._host()
        osd = self._chance.choice(self._topology.osds_of(host))
        if self._chance.random() < 0.5:
            target = self._host()
            move = f"osd crush move {osd} host=h"
            return Change([f"{move}{target}"], [f"{move}{host}"]) if target != host else None
        move = f"osd crush move h{host}"
        if self._topology.stretch:
            return Change([f"{move} datacenter=dc{1 - host % 2}"], [f"{move} datacenter=dc{host % 2}"])
        return Change([f"{move} root=spare"], [f"{move} root=default"])

    def _size(self) -> Optional[Change]:
        pool = self._pool()
        size = self._chance.randint(1, 5)
        if pool["erasure_code_profile"] or size == pool["size"]:
            return None
        confirmation = " --yes-i-really-mean-it" if size == 1 else ""
        return Change([_set(pool, "size", size) + confirmation], [_set(pool, name, pool[name]) for name in ("size", "min_size")])

    def _min_size(self) -> Optional[Change]:
        pool = self._pool()
        value = self._chance.randint(2 if pool["erasure_code_profile"] else 1, pool["size"])
        if value == pool["min_size"]:
            return None
        return Change([_set(pool, "min_size", value)], [_set(pool, "min_size", pool["min_size"])])

    def _rule(self) -> Change:
        pool = self._pool()
        if pool["erasure_code_profile"]:
            current, others = "coded", ["coded-by-osd"]
        else:
            current, others = "stretch" if self._topology.stretch else "replicated_rule", ["by-osd", "fast", "slow"]
        return Change([_set(pool, "crush_rule", self._chance.choice(others))], [_set(pool, "crush_rule", current)])

    def _upmap(self) -> Optional[Change]:
        pg = self._chance.choice(sorted(self._state.pgs))
        sources = [osd for osd in self._state.pgs[pg]["up"] if osd != NO_OSD]
        targets = [osd for osd in self._state.osds("in") if osd not in sources]
        if not sources or not targets:
            return None
        pair = [self._chance.choice(sources), self._chance.choice(targets)]
        return Change([f"osd pg-upmap-items {pg} {join(pair)}"], [f"osd rm-pg-upmap-items {pg}"])

    def _flag(self) -> Change:
        flag = self._chance.choice(["noout", "noin", "noup", "nodown", "norebalance", "noscrub"])
        commands = [f"osd set {flag}", f"osd unset {flag}"]
        if flag in self._state.osd_map["flags"].split(","):
            commands.reverse()
        return Change(commands[:1], commands[1:])

    def _pause(self) -> Change:
        return Change([self._chance.choice(["osd pause", "osd set pause"])], ["osd unpause"])

    def _full_ratio(self) -> Optional[Change]:
        """Lowers the ratio to that of backfillfull, or raises it from there."""
        present, lowest = (self._state.osd_map[name] for name in ("full_ratio", "backfillfull_ratio"))
        if not self._state.full_osds:
            return None
        value = lowest if present > lowest else DEFAULT_RATIOS["full"]
        return Change([f"osd set-full-ratio {value:.8f}"], [f"osd set-full-ratio {present:.8f}"])

    def _quota(self) -> Change:
        kind, value = self._chance.choice([("max_objects", 2), ("max_objects", 1000), ("max_bytes", 4096), ("max_bytes", 1 << 30)])
        command = f"osd pool set-quota {self._pool()['pool_name']} {kind}"
        return Change([f"{command} {value}"], [f"{command} 0"])


def _set(pool: dict[str, Any], name: str, value: object) -> str:
    return f"osd pool set {pool['pool_name']} {name} {value}"
