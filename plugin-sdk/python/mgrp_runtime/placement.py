"""The placement model: where the data is and where it may go. Sizes are in bytes; an unknown size or a missing shard is None.

docs/module-authors/placement.md describes each attribute. Treat all of them as read-only.
"""

from __future__ import annotations

from typing import Any, Callable, Dict, FrozenSet, Iterable, List, Mapping, Optional, Sequence

from .host import current


class PlacementOsd:
    def __init__(self, data: Mapping[str, Any]) -> None:
        self.id: int = data["id"]
        self.is_up: bool = data["is_up"]
        self.is_in: bool = data["is_in"]
        self.reweight: float = data["reweight"]
        self.crush_weight: float = data["crush_weight"]
        self.device_class: Optional[str] = data["device_class"]
        self.location: Dict[str, str] = data["location"]
        self.size: Optional[int] = data["size"]
        self.used: Optional[int] = data["used"]
        self.projected: Optional[int] = data["projected"]


class PlacementBucket:
    def __init__(self, data: Mapping[str, Any]) -> None:
        self.name: str = data["name"]
        self.type: str = data["type"]
        self.crush_weight: float = data["crush_weight"]
        self.osds: List[int] = data["osds"]


class PlacementLimit:
    """One level of a CRUSH rule: how the shards at some positions may be spread over the buckets of a type."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.type: str = data["type"]
        self.first: int = data["first"]
        self.count: int = data["count"]
        self.max_shards: int = data["max_shards"]
        self.max_buckets: int = data["max_buckets"]
        self.bucket_of: List[int] = data["bucket_of"]

    def _filter(self, mapped: Sequence[Optional[int]], position: int, osds: List[int]) -> List[int]:
        end = self.first + self.count
        source = mapped[position]
        if source is None or not self.first <= position < end:
            return osds
        others = [self.bucket_of[osd] for osd in mapped[self.first:end] if osd is not None and osd != source]
        has_room = {bucket: others.count(bucket) < self.max_shards for bucket in others}
        may_add_bucket = len(has_room) < self.max_buckets or self.bucket_of[source] not in has_room
        has_room[0] = True
        return [osd for osd in osds if has_room.get(self.bucket_of[osd], may_add_bucket)]


class _Rule:
    def __init__(self, data: Mapping[str, Any]) -> None:
        self.name: str = data["name"]
        self.unsupported: Optional[str] = data["unsupported"]
        self.limits = [PlacementLimit(limit) for limit in data["limits"]]
        self.allowed: List[FrozenSet[int]] = []
        for take in data["takes"]:
            self.allowed += [frozenset(take["allowed"])] * take["count"]


class PlacementPool:
    def __init__(self, data: Mapping[str, Any], rule: _Rule, states: Sequence[str]) -> None:
        self.id: int = data["id"]
        self.name: str = data["name"]
        self.size: int = data["size"]
        self.min_size: int = data["min_size"]
        self.data_shards: int = data["data_shards"]
        self.is_erasure: bool = data["is_erasure"]
        self.rule = rule.name
        self.unsupported = rule.unsupported
        self.allowed = rule.allowed
        self.limits = rule.limits
        self.pgs = [PlacementPg(self, seed, row, states) for seed, row in enumerate(data["pgs"])]


class PlacementPg:
    __slots__ = ("id", "pool", "state", "shard_bytes", "mapped", "crush", "up", "acting", "is_moving", "pinned")

    def __init__(self, pool: PlacementPool, seed: int, row: Sequence[Any], states: Sequence[str]) -> None:
        is_plain = len(row) == 3
        self.id: str = f"{pool.id}.{seed:x}"
        self.pool: PlacementPool = pool
        self.state: str = states[row[0]]
        self.shard_bytes: Optional[int] = row[1]
        self.mapped: Sequence[Optional[int]] = row[2]
        self.crush: Sequence[Optional[int]] = self.mapped if is_plain else row[3]
        self.up: Sequence[Optional[int]] = self.mapped if is_plain else row[4]
        self.acting: Sequence[Optional[int]] = self.mapped if is_plain else row[5]
        self.is_moving: bool = not is_plain and row[6]
        self.pinned: Optional[str] = None if is_plain else row[7]

    def can_move(self, position: int, osd: int, mapped: Optional[Sequence[Optional[int]]] = None) -> bool:
        """Whether the CRUSH rule allows the move. `mapped` has the PG's OSDs after the moves that are already planned."""
        return osd in self._allowed(position) and bool(self._filter(mapped or self.mapped, position, [osd]))

    def targets(self, position: int, mapped: Optional[Sequence[Optional[int]]] = None) -> List[int]:
        """All OSDs for which `can_move` is true, in ascending order."""
        return sorted(self._filter(mapped or self.mapped, position, self._allowed(position)))

    def _allowed(self, position: int) -> FrozenSet[int]:
        return self.pool.allowed[position] if 0 <= position < len(self.pool.allowed) else frozenset()

    def _filter(self, mapped: Sequence[Optional[int]], position: int, candidates: Iterable[int]) -> List[int]:
        if self.pinned is not None or not 0 <= position < len(mapped) or mapped[position] is None:
            return []
        osds = [osd for osd in candidates if osd not in mapped]
        for limit in self.pool.limits:
            osds = limit._filter(mapped, position, osds)
        if self.pool.is_erasure and mapped != self.crush:
            osds = [osd for osd in osds if not self._closes_cycle(mapped, position, osd)]
        return osds

    def _closes_cycle(self, mapped: Sequence[Optional[int]], position: int, osd: Optional[int]) -> bool:
        """Upmap pairs cannot express shards that take each other's OSDs."""
        for step in range(len(mapped)):
            if osd not in self.crush:
                break
            owner = self.crush.index(osd)
            if owner == position:
                return step > 0
            osd = mapped[owner]
        return False


class ShardMove:
    __slots__ = ("pg", "source", "target", "bytes")

    def __init__(self, row: Sequence[Any]) -> None:
        self.pg: str = row[0]
        self.source: Optional[int] = row[1]
        self.target: Optional[int] = row[2]
        self.bytes: Optional[int] = row[3]


class WhatIfResult:
    def __init__(self, data: Mapping[str, Any]) -> None:
        self.moves = [ShardMove(row) for row in data["moves"]]
        self.moved_bytes: Optional[int] = data["moved_bytes"]
        self.projected: Dict[int, Optional[int]] = {int(osd): used for osd, used in data["projected"].items()}
        self.mapped: Dict[str, List[Optional[int]]] = data["mapped"]
        self.dropped_upmaps: Dict[str, str] = data["dropped_upmaps"]
        self.refused: Dict[str, str] = data["refused"]
        self.commands: List[Dict[str, Any]] = data["commands"]


class PlacementModel:
    def __init__(self, call: Callable[[str, Any], Any]) -> None:
        data = call("get_placement_model", {})
        rules = [_Rule(rule) for rule in data["rules"]]
        self._call = call
        self.epoch: int = data["epoch"]
        self.is_complete: bool = data["is_complete"]
        self.osds: Dict[int, PlacementOsd] = {osd["id"]: PlacementOsd(osd) for osd in data["osds"]}
        self.buckets: Dict[str, PlacementBucket] = {bucket["name"]: PlacementBucket(bucket) for bucket in data["buckets"]}
        self.pools: Dict[str, PlacementPool] = {
            pool["name"]: PlacementPool(pool, rules[pool["rule"]], data["states"]) for pool in data["pools"]}
        self.pgs = [pg for pool in self.pools.values() for pg in pool.pgs]

    def what_if(self, *, out: Iterable[int] = (), reweights: Optional[Mapping[int, float]] = None,
                rules: Optional[Mapping[str, str]] = None,
                mapped: Optional[Mapping[str, Sequence[Optional[int]]]] = None) -> WhatIfResult:
        """Has the host simulate these changes to this epoch, in this order. The cluster is not changed."""
        change = {
            "out": list(out),
            "reweights": {str(osd): weight for osd, weight in (reweights or {}).items()},
            "rules": dict(rules or {}),
            "mapped": {pg: list(osds) for pg, osds in (mapped or {}).items()},
        }
        return WhatIfResult(self._call("get_what_if", {"epoch": self.epoch, "change": change}))


def placement_model() -> PlacementModel:
    """Loads the model of the newest OSD map. Needs `placement` in the `documents` capability."""
    return PlacementModel(current().bulk)
