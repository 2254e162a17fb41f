"""Reads the daemons' effective options from the document `daemon_options`."""

from typing import Any, Dict, List, Mapping, Optional

from mgrp import PlacementOsd

from .findings import Skip

OPTIONS_DOCUMENT = " ".join([
    "daemon_options",
    "mgr:mgr/balancer/active",
    "mgr:mgr/balancer/mode",
    "mgr:mgr/balancer/upmap_max_deviation",
    "mgr:mon_warn_pg_not_deep_scrubbed_ratio",
    "mgr:osd_deep_scrub_interval",
    "mon:auth_allow_insecure_global_id_reclaim",
    "mon:mon_min_osdmap_epochs",
    "mon:mon_warn_on_insecure_global_id_reclaim_allowed",
    "osd:osd_deep_scrub_interval",
    "osd:osd_memory_target",
])

Setting = Mapping[str, Any]


class Options:
    """If the options are unknown, all have their defaults, and `problem` has the reason."""

    def __init__(self, document: Mapping[str, Any]) -> None:
        self.problem: Optional[str] = document["problem"]
        self._options = document["options"]
        self._by_daemon: Dict[str, Dict[str, Setting]] = {
            key: {daemon: setting for setting in option["settings"] for daemon in setting["daemons"]}
            for key, option in self._options.items()}

    def require(self) -> None:
        if self.problem:
            raise Skip(self.problem)

    def get(self, daemon_type: str, name: str) -> str:
        if self._options[f"{daemon_type}:{name}"]["differs"]:
            raise Skip(f"the {daemon_type} daemons have different values of {name}")
        return self._values(f"{daemon_type}:{name}")[0]

    def is_on(self, daemon_type: str, name: str) -> bool:
        """Whether it is on in any daemon of the type."""
        return any(value.lower() not in ("false", "0", "no", "off") for value in self._values(f"{daemon_type}:{name}"))

    def of_osd(self, osd: PlacementOsd, name: str) -> float:
        key = f"osd:{name}"
        return float(self._value(key, self._by_daemon[key].get(str(osd.id), {})))

    def is_set(self, daemon: str, name: str) -> bool:
        """Whether the value comes from the daemon's own section of the configuration database."""
        return bool(self._setting(daemon, name).get("section") == daemon)

    def is_local(self, daemon: str, name: str) -> bool:
        """Whether the value comes from the daemon's ceph.conf or arguments, which `ceph config set` does not override."""
        return self._setting(daemon, name).get("source") in ("local", "assumed")

    def manager_section(self, name: str) -> Optional[str]:
        """The section in which to change an option of the active manager; None if its value is local."""
        (manager, setting), = self._by_daemon[f"mgr:{name}"].items()
        if self.is_local(f"mgr.{manager}", name):
            return None
        section, slash, mask = str(setting["section"] or "mgr").partition("/")
        return ("mgr" if section == "global" else section) + slash + mask

    def _setting(self, daemon: str, name: str) -> Setting:
        daemon_type, _, daemon_id = daemon.partition(".")
        return self._by_daemon[f"{daemon_type}:{name}"].get(daemon_id, {})

    def _values(self, key: str) -> List[str]:
        return [self._value(key, setting) for setting in self._options[key]["settings"]]

    def _value(self, key: str, setting: Setting) -> str:
        value = setting.get("value")
        return str(self._options[key]["default"] if value is None else value)
