"""The placement model: where the data is and where it may go. Sizes are in bytes; an unknown size or a missing shard is None.

docs/module-authors/placement.md explains the model. Treat all attributes as read-only.
"""

from __future__ import annotations

import base64
from typing import Any, Callable, Dict, FrozenSet, Iterable, List, Mapping, Optional, Sequence

from .host import current
from .records import FixReview, PlacementBucket, PlacementOsd, ProposedFix, RuleNeeds, _PreviewCall


class PlacementLimit:
    """One level of a CRUSH rule: how the shards at some positions may be spread over the buckets of a type."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.type: str = data["type"]
        self.first: int = data["first"]
        self.count: int = data["count"]
        self.max_shards: int = data["max_shards"]
        """How many of the `count` shards from position `first` one bucket may hold."""
        self.max_buckets: int = data["max_buckets"]
        self.bucket_of: List[int] = data["bucket_of"]
        """By OSD ID, the negative ID of its bucket; 0 for none."""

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
        self.needs = RuleNeeds(data["needs"]) if "needs" in data else None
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
        """The erasure code's k; 1 for a replicated pool."""
        self.is_erasure: bool = data["is_erasure"]
        self.free: Optional[int] = data["free"]
        """What clients can write after all pending backfill until one of its OSDs is full."""
        self.rule: str = rule.name
        """The name of its CRUSH rule."""
        self.unsupported: Optional[str] = rule.unsupported
        """Why the rule is not understood, so that no shard can move; otherwise None."""
        self.allowed: List[FrozenSet[int]] = rule.allowed
        """By shard position, the set of OSDs that are up, in, and have weight in the rule's root and class."""
        self.limits: List[PlacementLimit] = rule.limits
        """One limit for each level of the rule above the OSDs."""
        self.needs: Optional[RuleNeeds] = rule.needs
        """What the rule needs and lacks; None if the rule does not exist."""
        self.pgs: List[PlacementPg] = [PlacementPg(self, seed, row, states) for seed, row in enumerate(data["pgs"])]


class PlacementPg:
    """A placement group. In its lists of OSDs, None is a missing shard."""

    __slots__ = ("id", "pool", "state", "shard_bytes", "mapped", "crush", "up", "acting", "is_moving", "pinned", "objects_to_copy",
                 "serves_io", "copies")

    def __init__(self, pool: PlacementPool, seed: int, row: Sequence[Any], states: Sequence[str]) -> None:
        is_plain = len(row) == 3
        self.id: str = f"{pool.id}.{seed:x}"
        self.pool: PlacementPool = pool
        self.state: str = states[row[0]]
        """It is "unknown" until it is reported for the current up set."""
        self.shard_bytes: Optional[int] = row[1]
        self.mapped: Sequence[Optional[int]] = row[2]
        """Its OSDs by CRUSH and upmaps, even those that are down. Shard positions refer to this list."""
        self.crush: Sequence[Optional[int]] = self.mapped if is_plain else row[3]
        """Its OSDs without upmaps."""
        self.up: Sequence[Optional[int]] = self.mapped if is_plain else row[4]
        self.acting: Sequence[Optional[int]] = self.mapped if is_plain else row[5]
        """The acting set as last reported, which is where the data is."""
        self.is_moving: bool = not is_plain and row[6]
        self.pinned: Optional[str] = None if is_plain else row[7]
        """Why no upmap pair can move this PG; otherwise None."""
        self.objects_to_copy: int = 0 if is_plain else row[8]
        """The degraded and misplaced copies of its objects."""
        has_status = len(row) > 9
        all_copies = None if row[1] is None else len(row[2])
        self.serves_io: bool = not has_status or row[9]
        """Whether its OSDs that are up can serve I/O once it has peered. Without a report, only the map is considered."""
        self.copies: Optional[int] = row[10] if has_status else all_copies
        """The fewest copies, or different shards, that any of its objects has on OSDs that are up; None if it is unknown."""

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
    """A shard or replica that a change would move. `target` is None if CRUSH finds no OSD for it."""

    __slots__ = ("pg", "source", "target", "bytes")

    def __init__(self, row: Sequence[Any]) -> None:
        self.pg: str = row[0]
        self.source: Optional[int] = row[1]
        self.target: Optional[int] = row[2]
        self.bytes: Optional[int] = row[3]


class WhatIfResult:
    def __init__(self, data: Mapping[str, Any]) -> None:
        self.moves: List[ShardMove] = [ShardMove(row) for row in data["moves"]]
        self.moved_bytes: Optional[int] = data["moved_bytes"]
        self.projected: Dict[int, Optional[int]] = {int(osd): used for osd, used in data["projected"].items()}
        """The used bytes of every OSD after all backfill."""
        self.free: Dict[str, Optional[int]] = data["free"]
        """By pool name, the pool's `free` afterwards."""
        self.mapped: Dict[str, List[Optional[int]]] = data["mapped"]
        """The new OSDs of the PGs that change."""
        self.dropped_upmaps: Dict[str, str] = data["dropped_upmaps"]
        """The PGs whose upmaps the monitors would remove, with the reason."""
        self.refused: Dict[str, str] = data["refused"]
        """The entries of the change's `mapped` that were left out, with the reason."""
        self.inactive: List[str] = data["inactive"]
        """The PGs that could not serve I/O with the given acting sets."""
        self.commands: List[Dict[str, Any]] = data["commands"]
        """The monitor commands for the change's `mapped`, in its order."""


class PlacementModel(_PreviewCall):
    """Where the data is and where it may go, for one OSD map epoch. Sizes are in bytes, and None if they are unknown."""

    def __init__(self, call: Callable[[str, Any], Any]) -> None:
        data = call("get_placement_model", {})
        rules = [_Rule(rule) for rule in data["rules"]]
        self._call = call
        self.epoch: int = data["epoch"]
        self.is_complete: bool = data["is_complete"]
        """Whether every PG, and every OSD that is up and in, has a known size."""
        self.statistics_error: Optional[str] = data.get("statistics_error")
        """Why the statistics could not be fetched, such as a manager that does not respond; otherwise None."""
        self.nearfull_ratio: float = data["nearfull_ratio"]
        """The usage, from 0 to 1, at which an OSD causes a health warning."""
        self.backfillfull_ratio: float = data["backfillfull_ratio"]
        """The usage at which an OSD refuses backfill. As in Ceph, it is at least the nearfull ratio."""
        self.full_ratio: float = data["full_ratio"]
        """The usage at which an OSD blocks writes. As in Ceph, it is at least the backfillfull ratio."""
        self.osds: Dict[int, PlacementOsd] = {osd["id"]: PlacementOsd(osd) for osd in data["osds"]}
        self.buckets: Dict[str, PlacementBucket] = {bucket["name"]: PlacementBucket(bucket) for bucket in data["buckets"]}
        self.pools: Dict[str, PlacementPool] = {
            pool["name"]: PlacementPool(pool, rules[pool["rule"]], data["states"]) for pool in data["pools"]}
        self.pgs: List[PlacementPg] = [pg for pool in self.pools.values() for pg in pool.pgs]

    def what_if(self, *, crush: Sequence[str] = (), out: Iterable[int] = (), reweights: Optional[Mapping[int, float]] = None,
                rules: Optional[Mapping[str, str]] = None,
                mapped: Optional[Mapping[str, Sequence[Optional[int]]]] = None,
                acting: Optional[Mapping[str, Sequence[Optional[int]]]] = None) -> WhatIfResult:
        """Has the host simulate these changes to this epoch, in this order. The cluster is not changed."""
        change = {
            "out": list(out),
            "reweights": {str(osd): weight for osd, weight in (reweights or {}).items()},
            "rules": dict(rules or {}),
            "mapped": {pg: list(osds) for pg, osds in (mapped or {}).items()},
            "acting": {pg: list(osds) for pg, osds in (acting or {}).items()},
        }
        if crush:
            change["crush"] = list(crush)
        return WhatIfResult(self._call("get_what_if", {"epoch": self.epoch, "change": change}))

    def assess(self, script: str = "", *, input: bytes = b"", new_osds: Iterable[Mapping[str, Any]] = (),
               rebuilds: bool = False) -> Dict[str, Any]:
        """Has the host judge Ceph commands on a copy of the newest OSD map. Raises HostError if Ceph would refuse one."""
        change = {"script": script, "input": base64.b64encode(input).decode(), "new_osds": [dict(osd) for osd in new_osds]}
        return dict(self._call("get_assessment", {"change": change, "rebuilds": rebuilds}))

    def review_fixes(self, fixes: Iterable[ProposedFix], *, thorough: bool = False) -> List[FixReview]:
        """Has the host assess each fix alone, and on top of the accepted ones before it. `thorough` raises the budget."""
        result = self._call("get_fix_reviews", {"fixes": [fix._asdict() for fix in fixes], "thorough": thorough})
        return [FixReview(review) for review in result["reviews"]]


def placement_model() -> PlacementModel:
    """Loads the model of the newest OSD map. Needs `placement` in the `documents` capability."""
    return PlacementModel(current().bulk)
