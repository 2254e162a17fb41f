"""The CRUSH map as it would be with other weights in its compat weight set."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Mapping

_COMPAT = "-1"
# CRUSH stores weights in 16.16 fixed point.
_FIXED = 0x10000


def with_compat_weights(crush: Mapping[str, Any], weights: Mapping[int, float]) -> dict[str, Any]:
    """Like Ceph, this creates a missing weight set from the tree's weights, and passes each change up to the roots."""
    buckets = {bucket["id"]: bucket for bucket in crush["buckets"]}
    weight_sets = crush.get("choose_args", {})
    current = {entry["bucket_id"]: entry["weight_set"][0] for entry in weight_sets.get(_COMPAT, ()) if entry.get("weight_set")}
    results: dict[int, list[float]] = {}
    changed: set[int] = set()

    def compute(bucket_id: int) -> list[float]:
        if bucket_id not in results:
            items = buckets[bucket_id]["items"]
            result = list(current.get(bucket_id) or (item["weight"] / _FIXED for item in items))
            for position, item in enumerate(items):
                if (weight := changed_weight(item["id"])) is not None:
                    result[position] = weight
                    changed.add(bucket_id)
            results[bucket_id] = result
        return results[bucket_id]

    def changed_weight(item_id: int) -> float | None:
        if item_id in weights:
            return int(weights[item_id] * _FIXED) / _FIXED
        if item_id not in buckets:
            return None
        total = sum(compute(item_id))
        return total if item_id in changed else None

    entries = [{"bucket_id": bucket_id, "weight_set": [compute(bucket_id)]} for bucket_id in sorted(buckets, reverse=True)]
    return dict(crush, choose_args={**weight_sets, _COMPAT: entries})
