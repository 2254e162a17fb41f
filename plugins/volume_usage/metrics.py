"""The Prometheus series of the volumes. An unknown value has no series."""

import threading
from typing import Optional

from mgrp import Gauge

from .volume import Volume

_MAX_LABEL = 256
# The manifest's limit, less a reserve for `source_complete`.
_MAX_SERIES = 99_000
_SERIES_PER_VOLUME = 4
_LABELS = ["kind", "pool", "name", "pvc_namespace", "pvc", "pv"]

USED = Gauge("used_bytes", "Space that the volume uses, before replication", _LABELS, unit="bytes")
SIZE = Gauge("size_bytes", "Provisioned size of the image, or quota of the subvolume", _LABELS, unit="bytes")
SNAPSHOTS = Gauge("snapshots", "Snapshots of the volume", _LABELS)
MEASURED = Gauge("measured_timestamp_seconds", "When the volume was last read", _LABELS)
# Its first three labels are those of Ceph's ceph_rbd_* series.
CLAIM = Gauge("rbd_claim_info", "Always 1; joins an RBD image to its claim", ["pool", "namespace", "image", "pvc_namespace", "pvc", "pv"])
COMPLETE = Gauge("source_complete", "1 if every volume of the pool or file system was read in the last refresh", ["kind", "pool"])

_lock = threading.Lock()
# Both are keyed by the values of a volume's labels.
_volumes: set[tuple[str, ...]] = set()
_claims: dict[tuple[str, ...], dict[str, str]] = {}


def publish(kind: str, pool: str, volume: Volume) -> None:
    labels = _labels(kind, pool, volume)
    _publish_claim(tuple(labels.values()), _claim_labels(kind, pool, volume))
    measured_at = None if volume.has_failed and volume.snapshots is None else volume.measured_at
    # A lower bound that the same refresh replaces would look like a change in usage.
    used = None if volume.is_provisional else volume.used
    values: dict[Gauge, Optional[float]] = {USED: used, SIZE: volume.size, SNAPSHOTS: volume.snapshots, MEASURED: measured_at}
    for gauge, value in values.items():
        if value is None:
            gauge.remove(**labels)
        else:
            gauge.labels(**labels).set(value)


def remove(kind: str, pool: str, volume: Volume) -> None:
    labels = _labels(kind, pool, volume)
    for gauge in (USED, SIZE, SNAPSHOTS, MEASURED):
        gauge.remove(**labels)
    key = tuple(labels.values())
    with _lock:
        _volumes.discard(key)
        if claim := _claims.pop(key, None):
            CLAIM.remove(**claim)


def publish_source(kind: str, pool: str, is_complete: bool) -> None:
    COMPLETE.labels(kind=kind, pool=pool[:_MAX_LABEL]).set(int(is_complete))


def remove_source(kind: str, pool: str) -> None:
    COMPLETE.remove(kind=kind, pool=pool[:_MAX_LABEL])


def _publish_claim(key: tuple[str, ...], claim: Optional[dict[str, str]]) -> None:
    """The manager drops new series at the limit, so claims get only what the volumes' own series leave."""
    with _lock:
        _volumes.add(key)
        allowed = _MAX_SERIES - _SERIES_PER_VOLUME * len(_volumes)
        while _claims and len(_claims) > allowed:
            CLAIM.remove(**_claims.popitem()[1])
        if claim and (key in _claims or len(_claims) < allowed):
            _claims[key] = claim
            CLAIM.labels(**claim).set(1)


def _claim_labels(kind: str, pool: str, volume: Volume) -> Optional[dict[str, str]]:
    if kind != "rbd" or volume.is_trashed or volume.is_helper or not (volume.owner.claim or volume.owner.persistent_volume):
        return None
    labels = _labels(kind, pool, volume)
    namespace, _, image = labels["name"].rpartition("/")
    return {"namespace": namespace, "image": image, **{key: labels[key] for key in ("pool", "pvc_namespace", "pvc", "pv")}}


def _labels(kind: str, pool: str, volume: Volume) -> dict[str, str]:
    owner = volume.owner
    values = [kind, pool, volume.name, owner.namespace, owner.claim, owner.persistent_volume]
    return {label: (value or "")[:_MAX_LABEL] for label, value in zip(_LABELS, values)}
