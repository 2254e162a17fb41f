"""OSDMap, its incrementals and the CRUSH map as objects, over the documents `osd_map` and `osd_map_crush`.

What is data is here. Where placement groups lie is reckoned by the host, with the cluster's map of that epoch and with what the module has
applied to its own. If the host has no OSD map, a request for placements fails, and an optimizer proposes nothing.
"""

from __future__ import annotations

import errno
import functools
import logging

from . import read_balance
from .compat_weights import with_compat_weights
from .errors import HostError
from .host import current
from .pg_mappings import PgMappings

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, Iterable, List, Optional, Tuple

_FIXED = 65536.0  # weights of the crush map are 16.16 fixed point
_BEFORE_PRIMARIES = ("pacific", "quincy")


_told: "set[str]" = set()


def _proposes_nothing(what: str, why: str) -> int:
    """An optimizer's answer here: no change, which callers know from a cluster where there is nothing to better.

    The balancer, which is always on, asks in each round of its serve: an exception there would end it, and six make the cluster's health
    an error, though nothing is wrong with the cluster.
    """
    if what not in _told:
        _told.add(what)
        logging.getLogger(current().module).warning("%s proposes no change: %s. This is logged only once.", what, why)
    return 0


class Draft:
    """What a module has changed in an OSD map of its own."""

    def __init__(self) -> None:
        self.weights: "Dict[int, float]" = {}
        self.compat_weights: "Dict[int, float]" = {}
        self.upmap_items: "Dict[str, List[Tuple[int, int]]]" = {}
        """All exceptions of a placement group; none where it loses them."""
        self.primaries: "Dict[str, int]" = {}
        """By placement group. They move no data, so the host need not know them."""

    def joined(self, later: "Draft") -> "Draft":
        both = Draft()
        for draft in (self, later):
            both.weights.update(draft.weights)
            both.compat_weights.update(draft.compat_weights)
            both.upmap_items.update(draft.upmap_items)
            both.primaries.update(draft.primaries)
        return both

    def params(self) -> "Dict[str, Any]":
        return {"weights": {str(osd): weight for osd, weight in self.weights.items()},
                "compat_weights": {str(osd): weight for osd, weight in self.compat_weights.items()},
                "upmap_items": self.upmap_items}


class BasePyOSDMapIncremental:
    """Changes to an OSDMap that are collected before they are applied."""

    def __init__(self, epoch: int):
        self._epoch = epoch
        self._draft = Draft()
        self._crush: "Optional[Callable[[], Any]]" = None

    def _get_epoch(self) -> int:
        return self._epoch

    def _dump(self) -> "Dict[str, Any]":
        items = sorted(self._draft.upmap_items.items())
        weights = self._draft.compat_weights
        return {
            **({"crush": with_compat_weights(self._crush(), weights)} if weights and self._crush else {}),
            "epoch": self._epoch, "new_pools": [], "old_pools": [], "new_up_osds": [],
            "new_weight": [{"osd": osd, "weight": weight} for osd, weight in sorted(self._draft.weights.items())],
            "new_pg_temp": [], "primary_temp": [], "new_pg_upmap": [], "old_pg_upmap": [],
            "new_pg_upmap_items": [_upmap(group, pairs) for group, pairs in items if pairs],
            "old_pg_upmap_items": [group for group, pairs in items if not pairs],
            **({} if current().release in _BEFORE_PRIMARIES else
               {"new_pg_upmap_primaries": _primaries(self._draft.primaries), "old_pg_upmap_primaries": []}),
        }

    def _set_osd_reweights(self, weightmap: "Dict[int, float]") -> None:
        self._draft.weights.update({int(osd): float(weight) for osd, weight in weightmap.items()})

    def _set_crush_compat_weight_set_weights(self, weightmap: "Dict[Any, float]") -> None:
        self._draft.compat_weights = {int(osd): float(weight) for osd, weight in weightmap.items()}


class BasePyOSDMap:
    def __init__(self, document: "Any", crush: "Any" = None, draft: "Optional[Draft]" = None):
        self._document = document or {}
        self._crush_document = crush
        self._draft = draft or Draft()
        self._base_epoch = self._get_epoch()
        self._mappings = PgMappings(self._base_epoch, self._draft.params())
        self._crush_map: "Any" = None

    def _get_epoch(self) -> int:
        return self._document.get("epoch", 0)

    def _get_crush_version(self) -> int:
        return self._document.get("crush_version", 0)

    def _dump(self) -> "Dict[str, Any]":
        if current().release in _BEFORE_PRIMARIES or "pools" not in self._document:
            return self._document
        return dict(self._document, pools=[
            read_balance.ScoredPool(pool, functools.partial(self._read_balance, pool)) if read_balance.has_score(pool) else pool
            for pool in self._document["pools"]])

    def _read_balance(self, pool: "Any") -> "Dict[str, Any]":
        crush = self._get_crush()
        takes = _takes(rule for rule in self._crush().get("rules", ()) if rule["rule_id"] == pool["crush_rule"])
        weights: "Dict[int, float]" = {}
        for take in takes:
            for osd, share in crush._get_take_weight_osd_map(take)["weights"].items():
                weights[int(osd)] = weights.get(int(osd), 0.0) + share / len(takes)
        kind = {} if current().release == "reef" else {"score_type": "Fair distribution"}
        return {**kind, **read_balance.score(pool, self._placement(pool["pool"]), weights, self._affinities())}

    def _affinities(self) -> "Dict[int, float]":
        return {osd["osd"]: osd.get("primary_affinity", 1.0) for osd in self._document.get("osds", ())}

    def _new_incremental(self) -> "Any":
        inc = _face("OSDMapIncremental", BasePyOSDMapIncremental)(self._get_epoch() + 1)
        inc._crush = self._crush
        return inc

    def _apply_incremental(self, inc: BasePyOSDMapIncremental) -> "Any":
        document = dict(self._document, epoch=inc._get_epoch())
        if inc._draft.weights:
            document["osds"] = [_reweighted(osd, inc._draft.weights.get(osd["osd"])) for osd in document.get("osds", ())]
        if inc._draft.upmap_items:
            kept = [upmap for upmap in document.get("pg_upmap_items", ()) if upmap["pgid"] not in inc._draft.upmap_items]
            document["pg_upmap_items"] = kept + inc._dump()["new_pg_upmap_items"]
        if inc._draft.primaries:
            before = {entry["pgid"]: entry["primary_osd"] for entry in document.get("pg_upmap_primaries", ())}
            document["pg_upmap_primaries"] = _primaries({**before, **inc._draft.primaries})
        changed = type(self)(document, self._crush(), self._draft.joined(inc._draft))
        changed._base_epoch = self._base_epoch
        changed._mappings = PgMappings(self._base_epoch, changed._draft.params())
        return changed

    def _crush(self) -> "Any":
        if self._crush_document is None:
            self._crush_document = current().get("osd_map_crush")
        return self._crush_document

    def _get_crush(self) -> "Any":
        if self._crush_map is None:
            self._crush_map = _face("CRUSHMap", BasePyCRUSH)(self._crush())
        return self._crush_map

    def _get_pools_by_take(self, take: int) -> "Dict[str, List[int]]":
        rules = {rule["rule_id"] for rule in self._crush().get("rules", ()) if take in _takes((rule,))}
        return {"pools": [pool["pool"] for pool in self._document.get("pools", ()) if pool.get("crush_rule") in rules]}

    def _pool_raw_used_rate(self, pool_id: int) -> float:
        for pool in self._document.get("pools", ()):
            if pool["pool"] == pool_id:
                profile = self._document.get("erasure_code_profiles", {}).get(pool.get("erasure_code_profile") or "")
                if pool.get("type") == 3 and profile:
                    data = int(profile["k"])
                    return (data + int(profile["m"])) / data
                return float(pool["size"])
        raise KeyError("there is no pool %s" % pool_id)

    def _calc_pg_upmaps(self, inc: BasePyOSDMapIncremental, max_deviation: int, max_iterations: int, pools: "Any") -> int:
        known = [pool["pool_name"] for pool in self._document.get("pools", ())]
        for pool in pools:
            if pool not in known:
                raise KeyError("there is no pool '%s'" % pool)
        try:
            plan = current().upmaps(pools or known, max_deviation, max_iterations, self._draft.joined(inc._draft).params())
        except HostError as e:
            if e.errno != errno.EOPNOTSUPP:
                raise
            return _proposes_nothing("calc_pg_upmaps", str(e))
        inc._draft.upmap_items.update({group: [(pair[0], pair[1]) for pair in pairs] for group, pairs in plan["upmap_items"].items()})
        return plan["moves"]

    def _balance_primaries(self, pool_id: int, inc: "Any") -> int:
        if not any(pool["pool"] == pool_id and read_balance.has_score(pool) for pool in self._document.get("pools", ())):
            return 0
        try:
            groups = self._placement(pool_id)
        except NotImplementedError as e:
            return _proposes_nothing("balance_primaries", str(e))
        moving = {seed for seed in range(len(groups)) if _group(pool_id, seed) in inc._draft.upmap_items}
        plan = read_balance.plan(groups, self._affinities(), moving)
        inc._draft.primaries.update({_group(pool_id, seed): osd for seed, osd in plan.items()})
        return len(plan)

    def _map_pool_pgs_up(self, poolid: int) -> "Dict[str, List[int]]":
        if self._draft.primaries:
            return {_group(poolid, seed): group["up"] for seed, group in enumerate(self._placement(poolid))}
        return {_group(poolid, seed): up[:] for seed, up in enumerate(self._mappings.pool(poolid).up)}

    def _pg_to_up_acting_osds(self, pool_id: int, ps: int) -> "Dict[str, Any]":
        group = self._mappings.group(pool_id, ps)
        return _led_by(self._draft.primaries.get(_group(pool_id, ps)), group) if self._draft.primaries else group

    def _placement(self, pool: int) -> "List[Dict[str, Any]]":
        return [self._pg_to_up_acting_osds(pool, seed) for seed in range(len(self._mappings.pool(pool).up))]


def _reweighted(osd: "Dict[str, Any]", weight: "Optional[float]") -> "Dict[str, Any]":
    return osd if weight is None else {**osd, "weight": weight, "in": 1 if weight > 0 else 0}


def _group(pool: int, seed: int) -> str:
    return "%d.%x" % (pool, seed)


def _led_by(osd: "Optional[int]", group: "Dict[str, Any]") -> "Dict[str, Any]":
    if osd not in group["up"] or group["up"] != group["acting"]:
        return group
    osds = [{osd: group["up"][0], group["up"][0]: osd}.get(other, other) for other in group["up"]]
    return {"up": osds, "up_primary": osd, "acting": list(osds), "acting_primary": osd}


def _primaries(primaries: "Dict[str, int]") -> "List[Dict[str, Any]]":
    return [{"pgid": group, "primary_osd": osd} for group, osd in sorted(primaries.items())]


def _upmap(group: str, pairs: "Iterable[Tuple[int, int]]") -> "Dict[str, Any]":
    return {"pgid": group, "mappings": [{"from": old, "to": new} for old, new in pairs]}


class BasePyCRUSH:
    def __init__(self, document: "Any"):
        self._document = document or {}

    def _dump(self) -> "Dict[str, Any]":
        return self._document

    # The balancer asks for the weight of every OSD, and the autoscaler for the tree of every pool: each index is built once.
    def _buckets(self) -> "Dict[int, Any]":
        return self._bucket_index

    @functools.cached_property
    def _bucket_index(self) -> "Dict[int, Any]":
        return {bucket["id"]: bucket for bucket in self._document.get("buckets", ())}

    @functools.cached_property
    def _weight_index(self) -> "Dict[int, float]":
        weights: "Dict[int, float]" = {}
        for bucket in self._document.get("buckets", ()):
            for item in (bucket, *bucket["items"]):
                weights.setdefault(item["id"], item["weight"] / _FIXED)
        return weights

    @functools.cached_property
    def _name_index(self) -> "Dict[int, str]":
        return {entry["id"]: entry["name"] for kind in ("devices", "buckets") for entry in self._document.get(kind, ())}

    def _get_item_weight(self, item: int) -> "Optional[float]":
        return self._weight_index.get(item)

    def _get_item_name(self, item: int) -> "Optional[str]":
        return self._name_index.get(item)

    def _find_takes(self) -> "Dict[str, List[int]]":
        return {"takes": sorted(_takes(self._document.get("rules", ())))}

    def _find_roots(self) -> "Dict[str, List[int]]":
        buckets = self._buckets()
        children = {child["id"] for bucket in buckets.values() for child in bucket["items"]}
        return {"roots": sorted(number for number in buckets if number not in children)}

    def _get_take_weight_osd_map(self, root: int) -> "Dict[str, Dict[str, float]]":
        """Each OSD below `root` with its share of the root's weight."""
        buckets = self._buckets()
        weights: "Dict[int, int]" = {}
        total = 0
        waiting = [root]
        while waiting:
            bucket = buckets.get(waiting.pop())
            for child in bucket["items"] if bucket else ():
                if child["id"] >= 0:
                    weights[child["id"]] = child["weight"]
                    total += child["weight"]
                else:
                    waiting.append(child["id"])
        return {"weights": {str(osd): weight / total if total else 0.0 for osd, weight in sorted(weights.items())}}


def _takes(rules: "Iterable[Any]") -> "set[int]":
    return {step["item"] for rule in rules for step in rule.get("steps", ()) if step.get("op") == "take"}


def _face(name: str, fallback: type) -> type:
    """The class of the mgr_module in use, which adds the public methods."""
    import sys
    return getattr(sys.modules.get("mgr_module"), name, fallback)
