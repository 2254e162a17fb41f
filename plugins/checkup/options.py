"""Resolves Ceph's options from the output of `config dump`."""

from typing import Iterable, Mapping, Optional

from mgrp import PlacementOsd

from .findings import Skip

# They are the same in Ceph 16.2 and 20.2.
DEFAULTS = {
    "auth_allow_insecure_global_id_reclaim": "true",
    "mgr/balancer/active": "true",
    "mgr/balancer/mode": "upmap",
    "mgr/balancer/upmap_max_deviation": "5",
    "mon_min_osdmap_epochs": "500",
    "mon_warn_on_insecure_global_id_reclaim_allowed": "true",
    "mon_warn_pg_not_deep_scrubbed_ratio": "0.75",
    "osd_deep_scrub_interval": "604800",
    "osd_memory_target": "4294967296",
}


class Options:
    """If the options are unknown, all have their defaults, and `problem` has the reason."""

    def __init__(self, rows: Iterable[Mapping[str, str]] = (), problem: Optional[str] = None) -> None:
        self.problem = problem
        self._values = {(row["name"], row["section"], row.get("mask", "")): row["value"] for row in rows}

    def require(self) -> None:
        if self.problem:
            raise Skip(self.problem)

    def get(self, daemon_type: str, name: str) -> str:
        return self._first(name, [daemon_type, "global"], [""])

    def is_on(self, daemon_type: str, name: str) -> bool:
        return self.get(daemon_type, name).lower() not in ("false", "0", "no", "off")

    def of_osd(self, osd: PlacementOsd, name: str) -> float:
        """Within a section, the smallest CRUSH bucket wins, and then the device class."""
        device_class = f"class:{osd.device_class}"
        masks = []
        for bucket_type, bucket in osd.location.items():
            masks += [f"{bucket_type}:{bucket}/{device_class}", f"{bucket_type}:{bucket}"]
        return float(self._first(name, [f"osd.{osd.id}", "osd", "global"], [*masks, device_class, ""]))

    def is_set(self, section: str, name: str) -> bool:
        return (name, section, "") in self._values

    def _first(self, name: str, sections: Iterable[str], masks: Iterable[str]) -> str:
        keys = ((name, section, mask) for section in sections for mask in masks)
        return next((self._values[key] for key in keys if key in self._values), DEFAULTS[name])
