"""Fills a cluster with large objects, and checks them afterwards."""

from functools import partial

import rados

from ..cluster import Cluster
from ..waiting import Failure, bounded

POOL = "ballast"
_OBJECT_BYTES = 4 << 20
# With so few PGs, the data is uneven. This keeps every OSD below nearfull.
_OSD_LIMIT = 0.82
_CANDIDATES = 2000


def _content(name: str) -> bytes:
    return f"{name:16}".encode() * (_OBJECT_BYTES // 16)


class Ballast:
    def __init__(self, cluster: Cluster, share: float) -> None:
        """Writes objects until `share` of the raw capacity is used."""
        self._connection = cluster.connect(rados_osd_op_timeout="50")
        self._pool = self._connection.open_ioctx(POOL)
        self._names: list[str] = []
        osds = cluster.admin.query("osd df")["nodes"]
        size = osds[0]["kb"] << 10
        used = {osd["id"]: osd["kb_used"] << 10 for osd in osds}
        for name in (f"ballast{number}" for number in range(_CANDIDATES)):
            if sum(used.values()) >= share * size * len(used):
                return
            targets = cluster.admin.query(f"osd map {POOL} {name}")["up"]
            if all(used[osd] + _OBJECT_BYTES <= _OSD_LIMIT * size for osd in targets):
                bounded(f"writing {name}", partial(self._pool.write_full, name, _content(name)))
                self._names.append(name)
                used.update({osd: used[osd] + _OBJECT_BYTES for osd in targets})
        raise Failure(f"the cluster cannot be filled to {share:.0%}; its OSDs use {used} bytes")

    def is_intact(self) -> bool:
        try:
            return all(self._pool.read(name, _OBJECT_BYTES) == _content(name) for name in self._names)
        except rados.Error:
            return False
