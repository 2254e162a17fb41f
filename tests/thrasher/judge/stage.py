"""Puts a cluster with new pools into a healthy or damaged state, and applies and undoes changes."""

import random
from typing import Callable

from .. import recovery
from ..cluster import Cluster
from ..waiting import wait_until_resolved
from . import fullness
from .changes import Change, host_osds, join
from .client import Client
from .state import PGS_PER_POOL, State
from .state_reader import StateReader

# More than osd_max_pg_log_entries.
_WRITES_THAT_TRIM = 15
_SETUP = (
    "config set global mon_allow_pool_size_one true",
    "osd crush add-bucket spare root",
    "osd crush rule create-replicated slow default host slow",
    "osd erasure-code-profile set by-osd plugin=jerasure k=2 m=1 crush-failure-domain=osd",
    "osd crush rule create-erasure coded-by-osd by-osd",
)


class Stage:
    def __init__(self, cluster: Cluster, reader: StateReader, client: Client, chance: random.Random) -> None:
        self._cluster = cluster
        self._admin = cluster.admin
        self._topology = cluster.topology
        self._reader = reader
        self._client = client
        self._chance = chance
        self._osds = list(range(len(self._topology.osds)))
        self._queue: list[tuple[str, Callable[[], object]]] = []
        for command in _SETUP:
            self._admin.run(command)
        wait_until_resolved(lambda: None if self._admin.query("mgr stat")["available"] else "no manager is available")

    def prepare_next(self) -> str:
        """Goes through all states in a random order, and returns the name of this one."""
        if not self._queue:
            self._queue = [
                ("healthy", lambda: None), ("healthy", lambda: None),
                ("osd-down", lambda: self._fail(self._sample(1))), ("host-down", lambda: self._fail(self._host())),
                ("several-down", self._several_down), ("missed-writes", self._missed_writes), ("writer-down", self._writer_down),
                ("recovery", self._mark_out), ("backfill", self._mark_out), ("down-and-out", self._down_and_out),
                ("inconsistent", lambda: self._damage_copy(is_coded=False)), ("inconsistent", lambda: self._damage_copy(is_coded=True)),
                ("full", self._fill), ("backfillfull", lambda: self._fill(blocks_writes=False)), ("full-and-out", self._full_and_out),
            ]
            self._chance.shuffle(self._queue)
        name, damage = self._queue.pop()
        self._reset()
        self._create_pools(needs_pair="full" in name)
        self._write(trim=name == "backfill" or (name != "recovery" and self._chance.random() < 0.5))
        self._admin.run(f"config set osd osd_async_recovery_min_cost {self._chance.choice([0, 100, 100])}")
        extra_flags: list[list[str]] = [[], ["noout"]]
        for flag in ["norecover", "nobackfill", *self._chance.choice(extra_flags)]:
            self._admin.run(f"osd set {flag}")
        damage()
        return name

    def has_unreported_damage(self, state: State) -> bool:
        """Only the primary counts scrub errors, so a PG is no longer inconsistent after its primary has changed."""
        return any("inconsistent" not in state.flags(target.pg) for target in self._client.damaged)

    def apply(self, change: Change) -> None:
        for command in change.commands:
            if command.startswith("osd down"):
                # A running OSD would boot again.
                for osd in change.stopped:
                    self._cluster.daemons.kill(f"osd.{osd}")
            self._send(command)
            if command.startswith("osd stop"):
                for osd in change.stopped:
                    self._cluster.daemons.await_exit(f"osd.{osd}")

    def undo(self, change: Change) -> None:
        for command in change.undo:
            self._send(command)
        self._start(change.stopped)

    def _send(self, command: str) -> None:
        self._admin.run(command)
        if "set-quota" in command:
            wait_until_resolved(self._find_pending_quota, 60)
        if "set-full-ratio" in command:
            fullness.await_flags(self._cluster)

    def _find_pending_quota(self) -> str:
        """The monitors compare quotas with the usage on a later tick."""
        usage = {pool["poolid"]: pool["stat_sum"] for pool in self._admin.query("pg dump pools")["pool_stats"]}
        for pool in self._admin.query("osd dump")["pools"]:
            is_reached = any(0 < pool[f"quota_max_{unit}"] <= usage[pool["pool"]][f"num_{unit}"] for unit in ("bytes", "objects"))
            if is_reached != ("full_quota" in pool["flags_names"]):
                return f"the full flag of pool {pool['pool_name']} does not match its quota"
        return ""

    def _reset(self) -> None:
        osd_map = self._admin.query("osd dump")
        for name in (pool["pool_name"] for pool in osd_map["pools"]):
            self._admin.run(f"osd pool rm {name} {name} --yes-i-really-really-mean-it")
        self._client.objects.clear()
        self._client.damaged.clear()
        usable = [osd["osd"] for osd in osd_map["osds"] if "destroyed" not in osd["state"]]
        # ceph-mon 16.2 can crash when an OSD is added while all OSDs that are in are down.
        self._admin.run(f"osd in {join(usable)}")
        self._start(usable)
        if removed := [f"osd.{osd}" for osd in self._osds if osd not in usable]:
            self._cluster.create_osds(*removed)
        recovery.restore(self._cluster)
        self._start(self._osds)
        fullness.set_ratios(self._cluster, fullness.DEFAULT_RATIOS)

    def _create_pools(self, needs_pair: bool) -> None:
        create = f"osd pool create {{}} {PGS_PER_POOL} {PGS_PER_POOL} {{}}".format
        if self._topology.stretch:
            commands = [create(name, "replicated stretch") for name in ("first", "second")]
        else:
            commands = [
                create("triple", "replicated replicated_rule --size 3"), "osd pool set triple min_size 2",
                # Ceph 20 removes this rule together with its pool.
                "osd crush rule create-erasure coded small",
                create("coded", "erasure small coded"), "osd pool set coded min_size 2",
            ]
            if needs_pair or self._chance.random() < 0.5:
                commands += [create("pair", "replicated replicated_rule --size 2"), "osd pool set pair min_size 1"]
        for command in commands:
            self._admin.run(command)
        wait_until_resolved(self._find_inactive, 120)

    def _find_inactive(self) -> str:
        pgs = self._admin.query("pg ls").get("pg_stats", [])
        return ", ".join(f"PG {pg['pgid']} is {pg['state']}" for pg in pgs if "active" not in pg["state"]) if pgs else "no PG exists"

    def _start(self, osds: list[int]) -> None:
        def find_down() -> str:
            # An OSD on a new disk replays old maps, and can obey an `osd stop` that was meant for its predecessor.
            self._cluster.daemons.restart_exited()
            up = [osd["osd"] for osd in self._admin.query("osd dump")["osds"] if osd["up"]]
            return ", ".join(f"osd.{osd} is down" for osd in osds if osd not in up)

        for osd in osds:
            self._cluster.daemons.start(f"osd.{osd}")
        wait_until_resolved(find_down, 120)

    def _write(self, trim: bool) -> None:
        self._client.write(self._reader.settled(), _WRITES_THAT_TRIM if trim else 1)

    def _sample(self, count: int) -> list[int]:
        return self._chance.sample(self._osds, count)

    def _host(self) -> list[int]:
        return host_osds(self._topology, self._chance.randrange(len(self._topology.hosts)))

    def _kill(self, osds: list[int]) -> None:
        self.apply(Change([f"osd down {join(osds)} --definitely-dead"], stopped=osds))

    def _fail(self, osds: list[int]) -> None:
        """Clients keep writing after the OSDs have failed."""
        self._kill(osds)
        self._write(trim=self._chance.random() < 0.25)

    def _several_down(self) -> None:
        first, *others = self._sample(self._chance.randint(2, 3))
        self._fail([first])
        self._fail(others)

    def _missed_writes(self) -> None:
        osds = self._host()
        self._fail(osds)
        self._start(osds)

    def _writer_down(self) -> None:
        """An OSD returns after another one, which took writes without it, has failed."""
        first, second = self._sample(2)
        self._fail([first])
        self._kill([second])
        self._start([first])

    def _mark_out(self) -> None:
        self._admin.run(f"osd out {join(self._sample(self._chance.randint(1, 2)))}")
        if self._chance.random() < 0.5:
            self._write(trim=False)

    def _down_and_out(self) -> None:
        osds = self._host()
        self._fail(osds)
        self._admin.run(f"osd out {join(osds)}")

    def _damage_copy(self, is_coded: bool) -> None:
        """Deletes one copy of an object behind Ceph's back, and lets a scrub find that. Stretch mode has no erasure-coded pool."""
        is_coded = is_coded and not self._topology.stretch
        state = self._reader.settled()
        candidates = [target for target in self._client.objects if bool(state.pool(target.pg)["erasure_code_profile"]) == is_coded]
        target = self._chance.choice(sorted(candidates))
        shard, osd = self._chance.choice(list(enumerate(state.pgs[target.pg]["acting"])))
        self._kill([osd])
        tool = ["ceph-objectstore-tool", "--no-mon-config", "--data-path", f"osd.{osd}"]
        tool += ["--pgid", f"{target.pg}s{shard}" if is_coded else target.pg]
        current, = (line for line in self._cluster.execute(*tool, "--op", "list", target.name).splitlines() if "generation" not in line)
        self._cluster.execute(*tool, current, "remove")
        self._start([osd])
        self._client.damaged.add(target)

        def scrub() -> str:
            flags = self._reader.settled().flags(target.pg)
            if not flags & {"inconsistent", "scrubbing"}:
                self._admin.run(f"pg deep-scrub {target.pg}")
            return "" if "inconsistent" in flags else f"no scrub has found the damage in PG {target.pg}"

        wait_until_resolved(scrub, 120)

    def _fill(self, blocks_writes: bool = True) -> list[int]:
        """Fills the OSDs of one PG of the newest pool, and returns them."""
        state = self._reader.settled()
        pg = f"{state.osd_map['pools'][-1]['pool']}.{self._chance.randrange(PGS_PER_POOL)}"
        self._client.write_ballast(pg, fullness.BALLAST_BYTES)
        osds: list[int] = self._reader.settled().pgs[pg]["acting"]
        names = ["nearfull", "backfillfull", "full"] if blocks_writes else ["nearfull", "backfillfull"]
        fullness.set_ratios(self._cluster, dict.fromkeys(names, fullness.ratio_below(self._cluster, osds)))
        return osds

    def _full_and_out(self) -> None:
        """An OSD that is out does not make its pools full."""
        self._admin.run(f"osd out {join(self._fill()[:2])}")
