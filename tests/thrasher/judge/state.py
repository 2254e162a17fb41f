"""The OSD map and the PG statistics at one moment."""

from dataclasses import dataclass
from typing import Any

NO_OSD = 0x7fffffff
PGS_PER_POOL = 4


@dataclass
class State:
    osd_map: dict[str, Any]
    pgs: dict[str, dict[str, Any]]

    def osds(self, field: str, value: bool = True) -> list[int]:
        return [osd["osd"] for osd in self.osd_map["osds"] if bool(osd[field]) == value]

    def flags(self, pg: str) -> set[str]:
        return set(self.pgs[pg]["state"].split("+"))

    def pool(self, pg: str) -> dict[str, Any]:
        return next(pool for pool in self.osd_map["pools"] if pg.startswith(f"{pool['pool']}."))

    def is_active(self, pg: str) -> bool:
        return self.flags(pg) & {"active", "stale"} == {"active"}

    @property
    def has_all_pgs(self) -> bool:
        """A PG without a report is never probed, so harm to it would go unnoticed."""
        return set(self.pgs) == {f"{pool['pool']}.{number:x}" for pool in self.osd_map["pools"] for number in range(pool["pg_num"])}

    @property
    def full_osds(self) -> set[int]:
        return {osd["osd"] for osd in self.osd_map["osds"] if {"backfillfull", "full"} & set(osd["state"])}

    @property
    def is_healthy(self) -> bool:
        is_clean = all(self.flags(pg) == {"active", "clean"} for pg in self.pgs)
        return is_clean and not self.osds("up", False) and not self.full_osds

    @property
    def summary(self) -> object:
        return self.osd_map["epoch"], {pg: (report["state"], report["acting"]) for pg, report in self.pgs.items()}
