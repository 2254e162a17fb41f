"""How evenly the primaries of a replicated pool lie, which serve its reads, and which groups should get another one."""

from __future__ import annotations

from collections import Counter

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Container, Mapping, Sequence

    Groups = Sequence[Mapping[str, Any]]

KEY = "read_balance"


class ScoredPool(dict):  # type: ignore[type-arg]
    """A pool of an OSD map whose score is there for who asks by name: it takes the placement of all groups, and few modules ask."""

    def __init__(self, pool: Mapping[str, Any], reckon: Callable[[], dict[str, Any]]):
        super().__init__(pool)
        self._reckon = reckon

    def __contains__(self, key: object) -> bool:
        return key == KEY or super().__contains__(key)

    def __missing__(self, key: str) -> Any:
        if key != KEY:
            raise KeyError(key)
        return self.setdefault(KEY, self._reckon())

    def get(self, key: str, default: Any = None) -> Any:
        return self[key] if key in self else default

    def __reduce__(self) -> Any:
        return dict, (dict(self),)  # A copy belongs to no map.


def has_score(pool: Mapping[str, Any]) -> bool:
    """With a `read_ratio` Ceph weighs by the OSDs' sizes, which is not done here: the balancer leaves such a pool alone."""
    return pool.get("type") == 1 and "read_ratio" not in pool.get("options", ())


def score(pool: Mapping[str, Any], groups: Groups, weights: Mapping[int, float], affinities: Mapping[int, float]) -> dict[str, Any]:
    """1 is best; 2 means that one OSD leads twice its share. `weights` has the OSDs of the pool's rule, and sums to 1."""
    holders = {osd for group in groups for osd in group["up"]}
    leaders = [osd for osd in weights if affinities.get(osd, 1.0) > 0]
    weighted = sum(weight * affinities.get(osd, 1.0) for osd, weight in weights.items())
    if not holders or weighted < 1 / pool["size"] or any(not set(group["acting"]).intersection(leaders) for group in groups):
        return {"error_message": "pool %d has no read balance score: too few OSDs are up, or have a primary affinity" % pool["pool"],
                "score_acting": 0.0, "score_stable": 0.0}

    def raw(primary: str) -> float:
        return round(max(Counter(group[primary] for group in groups).values()) * len(holders) / len(groups), 2)

    optimal = round(len(holders) / len(leaders), 2)
    acting, stable = raw("acting_primary"), raw("up_primary")
    return {
        "score_acting": round(acting / optimal, 2), "score_stable": round(stable / optimal, 2), "optimal_score": optimal,
        "raw_score_acting": acting, "raw_score_stable": stable, "primary_affinity_weighted": weighted,
        "average_primary_affinity": round(sum(affinities.get(osd, 1.0) for osd in leaders) / len(leaders), 2),
        "average_primary_affinity_weighted": round(weighted, 2),
    }


def plan(groups: Groups, affinities: Mapping[int, float], moving: Container[int]) -> dict[int, int]:
    """New primaries by the number of their group, each one of its OSDs: no data moves. Groups that are moving keep theirs."""
    shares: dict[int, float] = {}
    for group in groups:
        for osd in group["up"]:
            shares[osd] = shares.get(osd, 0.0) + affinities.get(osd, 1.0)
    total = sum(shares.values())
    if not total:
        return {}
    primaries = [group["up_primary"] for group in groups]
    led = Counter(primaries)
    excess = {osd: led[osd] - len(groups) * share / total for osd, share in shares.items()}
    free = [seed for seed, group in enumerate(groups) if group["up"] and group["up"] == group["acting"] and seed not in moving]

    # Each change lowers the sum of the squares of the excesses, so this ends.
    changed = True
    while changed:
        changed = False
        for seed in free:
            old = primaries[seed]
            new = min((osd for osd in groups[seed]["up"] if shares[osd]), key=excess.__getitem__, default=old)
            if excess[old] - excess[new] > 1.001:
                excess[old] -= 1
                excess[new] += 1
                primaries[seed], changed = new, True
    return {seed: primaries[seed] for seed in free if primaries[seed] != groups[seed]["up_primary"]}
