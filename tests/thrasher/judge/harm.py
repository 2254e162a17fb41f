"""Decides from Ceph alone whether a command stopped I/O, lost data or left too few copies."""

from dataclasses import dataclass
from pathlib import Path

from ..cluster import Cluster
from . import copies, disks
from .client import Client
from .copies import Object
from .state import State
from .state_reader import StateReader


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
        remaining = disks.read(self._cluster, [Path(osd) for number, osd in enumerate(osds) if number not in removed])
        return {target.pg for target in self._client.objects if not copies.is_recoverable(target, remaining)}

    def lost_copies(self, images_before: list[Path], state: State) -> dict[str, tuple[int, int]]:
        """Only running OSDs count. Reading an image is slow, so the earlier ones are read only if they matter."""
        with disks.images(self._cluster, state.osds("up")) as images:
            after = self._count_copies(images)
        min_sizes = {pg: state.pool(pg)["min_size"] for pg in after}
        if all(count >= min_sizes[pg] for pg, count in after.items()):
            return {}
        return copies.find_losses(self._count_copies(images_before), after, min_sizes)

    def _count_copies(self, images: list[Path]) -> dict[str, int]:
        return copies.count_complete(self._client.objects, disks.read(self._cluster, images))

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
