"""Decides from Ceph alone whether a command stopped I/O or lost data."""

import json
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from ..cluster import Cluster
from .client import Client, Object
from .state import State, StateReader

_DATA_SHARDS = 2


@dataclass
class Service:
    """The PGs that served a read, their unfound and their unreadable damaged objects, and the PGs of full pools."""

    pgs: set[str]
    unfound: set[Object]
    corrupt: set[Object]
    full: set[str]


class Harm:
    def __init__(self, cluster: Cluster, reader: StateReader, client: Client) -> None:
        self._cluster = cluster
        self._reader = reader
        self._client = client

    def service(self, state: State) -> Service:
        return self._probe(state, set(filter(state.is_active, state.pgs)))

    def stopped_pgs(self, before: Service, state: State) -> set[str]:
        after = self._probe(state, before.pgs)
        blocked = self._client.unreadable(after.unfound - before.unfound, lambda _: True)
        blocked |= after.corrupt - before.corrupt
        blocked |= self._client.unwritable(self._client.unused(state, pg) for pg in after.full - before.full)
        return (before.pgs - after.pgs) | {target.pg for target in blocked}

    def lost_pgs(self, state: State, removed: list[int]) -> set[str]:
        """If an object cannot be read, looks for all objects on the remaining disks. That kills the OSDs."""
        reachable = {target for target in self._client.objects if state.is_active(target.pg)}
        suspects = (self._client.objects - reachable) or self._client.unreadable(reachable, lambda _: True)
        if not suspects:
            return set()
        osds = self._cluster.topology.osds
        for osd in osds:
            self._cluster.daemons.kill(osd)
        self._cluster.admin.run(f"osd down {' '.join(osds)}")
        remaining = [osd for number, osd in enumerate(osds) if number not in removed]
        with ThreadPoolExecutor(len(remaining)) as threads:
            disks = list(threads.map(self._list_disk, remaining))
        return {target.pg for target in self._client.objects - self._intact(state, disks)}

    def _probe(self, state: State, pgs: set[str]) -> Service:
        is_paused = "pauserd" in state.osd_map["flags"]
        targets = [self._client.unused(state, pg) for pg in pgs]
        blocked = self._client.unreadable(targets, lambda target: is_paused or not state.is_active(target.pg))
        serving = pgs - {target.pg for target in blocked}
        unclean = [pg for pg in serving if "clean" not in state.flags(pg)]
        unfound = {Object(pg, name) for pg in unclean for name in self._reader.unfound(pg)}
        corrupt = self._client.unreadable((target for target in self._client.damaged if target.pg in serving), unfound.__contains__)
        full = {pg for pg in serving if "full" in state.pool(pg)["flags_names"].split(",")}
        return Service(serving, unfound, corrupt, full)

    def _list_disk(self, osd: str) -> dict[Object, set[str]]:
        """Returns the shards of each object. A replica is the shard ''."""
        listing = self._cluster.execute("ceph-objectstore-tool", "--no-mon-config", "--data-path", osd, "--op", "list")
        shards = defaultdict(set)
        for collection, entry in map(json.loads, listing.splitlines()):
            pg, _, shard = collection.partition("s")
            # An entry with a generation is an old version, kept for a rollback.
            if "generation" not in entry:
                shards[Object(pg, entry["oid"])].add(shard)
        return shards

    def _intact(self, state: State, disks: list[dict[Object, set[str]]]) -> set[Object]:
        def is_intact(target: Object) -> bool:
            shards = {shard for disk in disks for shard in disk.get(target, ())}
            return len(shards) >= (_DATA_SHARDS if state.pool(target.pg)["erasure_code_profile"] else 1)

        return set(filter(is_intact, self._client.objects))
