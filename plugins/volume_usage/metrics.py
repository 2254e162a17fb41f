"""The Prometheus series of the volumes. An unknown value has no series."""

import threading
from typing import Optional

from mgrp import Gauge

from .volume import Volume

_MAX_LABEL = 256
# The manifest's limit, less a reserve for the series of the sources.
_MAX_SERIES = 99_000
_SERIES_PER_VOLUME = 4
_LABELS = ["kind", "pool", "name", "pvc_namespace", "pvc", "pv"]

USED = Gauge("used_bytes", "Space that the volume uses, before replication", _LABELS, unit="bytes")
SIZE = Gauge("size_bytes", "Provisioned size of the image, or quota of the subvolume", _LABELS, unit="bytes")
SNAPSHOTS = Gauge("snapshots", "Snapshots of the volume", _LABELS)
MEASURED = Gauge("measured_timestamp_seconds", "When the volume was last read", _LABELS)
UPPER_BOUND = Gauge("used_upper_bound_info", "Always 1; a deletion may free much less than used_bytes", [*_LABELS, "cause"])
# Its first three labels are those of Ceph's ceph_rbd_* series.
CLAIM = Gauge("rbd_claim_info", "Always 1; joins an RBD image to its claim", ["pool", "namespace", "image", "pvc_namespace", "pvc", "pv"])
HELPER = Gauge("rbd_helper_info", "Always 1; joins a helper image of ceph-csi to the claim that it was created for",
               ["kind", "pool", "name", "owner_namespace", "owner_pvc", "owner_pv"])
LISTED = Gauge("listed_timestamp_seconds", "When the oldest listing began whose counts are in used_bytes", ["kind", "pool"])
COMPLETE = Gauge("source_complete", "1 if every volume of the pool or file system was read in the last refresh", ["kind", "pool"])

_Claim = tuple[Gauge, dict[str, str]]

_lock = threading.Lock()
# These are keyed by the values of a volume's labels.
_volumes: set[tuple[str, ...]] = set()
_claims: dict[tuple[str, ...], _Claim] = {}
_causes: dict[tuple[str, ...], str] = {}


def publish(kind: str, pool: str, volume: Volume) -> None:
    labels = _labels(kind, pool, volume)
    # The mark comes before the value, so that the limit on series cannot leave a new value without it.
    _publish_cause(labels, ",".join(sorted(cause.name.lower() for cause in volume.used_part[1])))
    _publish_claim(tuple(labels.values()), _find_claim(volume, labels))
    measured_at = None if volume.has_failed and volume.snapshots is None else volume.measured_at
    values: dict[Gauge, Optional[float]] = {USED: volume.used, SIZE: volume.size, SNAPSHOTS: volume.snapshots, MEASURED: measured_at}
    for gauge, value in values.items():
        if value is None:
            gauge.remove(**labels)
        else:
            gauge.labels(**labels).set(value)


def remove(kind: str, pool: str, volume: Volume) -> None:
    labels = _labels(kind, pool, volume)
    for gauge in (USED, SIZE, SNAPSHOTS, MEASURED):
        gauge.remove(**labels)
    _publish_cause(labels, "")
    key = tuple(labels.values())
    with _lock:
        _volumes.discard(key)
        _remove_claim(key)


def publish_source(kind: str, pool: str, is_complete: bool, listed_at: Optional[float]) -> None:
    COMPLETE.labels(kind=kind, pool=pool[:_MAX_LABEL]).set(int(is_complete))
    if listed_at is None:
        LISTED.remove(kind=kind, pool=pool[:_MAX_LABEL])
    else:
        LISTED.labels(kind=kind, pool=pool[:_MAX_LABEL]).set(listed_at)


def remove_source(kind: str, pool: str) -> None:
    for gauge in (COMPLETE, LISTED):
        gauge.remove(kind=kind, pool=pool[:_MAX_LABEL])


def _publish_cause(labels: dict[str, str], cause: str) -> None:
    key = tuple(labels.values())
    with _lock:
        if (old := _causes.pop(key, "")) and old != cause:
            UPPER_BOUND.remove(**labels, cause=old)
        if cause:
            _causes[key] = cause
            UPPER_BOUND.labels(**labels, cause=cause).set(1)


def _publish_claim(key: tuple[str, ...], claim: Optional[_Claim]) -> None:
    """The manager drops new series at the limit, so claims get only what the volumes' own series leave."""
    with _lock:
        _volumes.add(key)
        if _claims.get(key) != claim:
            _remove_claim(key)
        allowed = _MAX_SERIES - _SERIES_PER_VOLUME * len(_volumes) - len(_causes)
        while _claims and len(_claims) > allowed:
            _remove_claim(next(reversed(_claims)))
        if claim and (key in _claims or len(_claims) < allowed):
            _claims[key] = claim
            gauge, labels = claim
            gauge.labels(**labels).set(1)


def _remove_claim(key: tuple[str, ...]) -> None:
    if key in _claims:
        gauge, labels = _claims.pop(key)
        gauge.remove(**labels)


def _find_claim(volume: Volume, labels: dict[str, str]) -> Optional[_Claim]:
    owner = volume.belongs_to
    if labels["kind"] != "rbd" or not (owner.claim or owner.persistent_volume):
        return None
    namespace, claim, pv = ((value or "")[:_MAX_LABEL] for value in (owner.namespace, owner.claim, owner.persistent_volume))
    if volume.is_helper:
        return HELPER, {**{key: labels[key] for key in ("kind", "pool", "name")},
                        "owner_namespace": namespace, "owner_pvc": claim, "owner_pv": pv}
    if volume.is_trashed or volume.is_migration_source:
        return None
    rados_namespace, _, image = labels["name"].rpartition("/")
    return CLAIM, {"pool": labels["pool"], "namespace": rados_namespace, "image": image, "pvc_namespace": namespace, "pvc": claim, "pv": pv}


def _labels(kind: str, pool: str, volume: Volume) -> dict[str, str]:
    owner = volume.owner
    values = [kind, pool, volume.name, owner.namespace, owner.claim, owner.persistent_volume]
    return {label: (value or "")[:_MAX_LABEL] for label, value in zip(_LABELS, values)}
