"""Finds the PGs that do not serve reads, without trusting any reported state."""

import itertools
from contextlib import suppress
from functools import partial
from typing import Any

import rados

from .cluster import Cluster
from .waiting import bounded, in_background


class ReadProbe:
    """A read counts as blocked after `timeout` seconds, so leave time for peering. The monitors must have a quorum."""

    def __init__(self, cluster: Cluster, timeout: int = 10) -> None:
        self._admin = cluster.admin
        self._timeout = timeout
        self._connection = cluster.connect(rados_osd_op_timeout=str(timeout))
        self._names_by_pg_count: dict[int, dict[str, str]] = {}

    def blocked_pgs(self) -> list[str]:
        """Sends one read to every PG at once."""
        pools = self._admin.query("osd dump")["pools"]
        bounded("the probe's request for the latest OSD map", self._connection.wait_for_latest_osdmap)
        reads = {
            f"{pool['pool']}.{number}": in_background(partial(self._is_blocked, pool["pool"], name))
            for pool in pools for number, name in self._object_names(pool).items()
        }
        return sorted(pg for pg, read in reads.items() if read.result(self._timeout + 60))

    def _is_blocked(self, pool: int, name: str) -> bool:
        with self._connection.open_ioctx2(pool) as io, suppress(rados.ObjectNotFound):
            try:
                io.stat(name)
            except rados.TimedOut:
                return True
        return False

    def _object_names(self, pool: dict[str, Any]) -> dict[str, str]:
        """Finds a name for each PG number. The number depends only on the name and on pg_num."""
        count = pool["pg_num"]
        mask = (1 << (count - 1).bit_length()) - 1
        names = self._names_by_pg_count.setdefault(count, {})
        candidates = (f"probe{number}" for number in itertools.count())
        while len(names) < count:
            name = next(candidates)
            # The raw hash stays valid if the pool splits or merges meanwhile.
            raw = int(self._admin.query(f"osd map {pool['pool_name']} {name}")["raw_pgid"].split(".")[1], 16)
            number = raw & mask if raw & mask < count else raw & (mask >> 1)
            names[f"{number:x}"] = name
        return names
