"""Makes OSDs full by lowering the ratios below their real usage."""

from ..cluster import Cluster
from ..waiting import wait_until_resolved

BALLAST_BYTES = 80 << 20
DEFAULT_RATIOS = {"nearfull": 0.85, "backfillfull": 0.9, "full": 0.95}


def ratio_below(cluster: Cluster, osds: list[int]) -> float:
    """Leaves a margin on both sides, because the OSDs' databases grow and shrink."""
    usage = _read_usage(cluster)
    return min((used - BALLAST_BYTES / 2) / total for used, total in map(usage.__getitem__, osds))


def set_ratios(cluster: Cluster, ratios: dict[str, float]) -> None:
    for name, ratio in ratios.items():
        cluster.admin.run(f"osd set-{name}-ratio {ratio:.8f}")
    await_flags(cluster)


def await_flags(cluster: Cluster) -> None:
    """An OSD compares its usage with the ratios on a later tick."""
    def find_pending() -> str:
        usage = _read_usage(cluster)
        osd_map = cluster.admin.query("osd dump")
        for osd in osd_map["osds"]:
            used, total = usage.get(osd["osd"], (0, 0))
            if osd["up"] and total and (used / total > osd_map["full_ratio"]) != ("full" in osd["state"]):
                return f"the full flag of osd.{osd['osd']} does not match its usage"
        return ""

    wait_until_resolved(find_pending, 60)


def _read_usage(cluster: Cluster) -> dict[int, tuple[int, int]]:
    return {osd["osd"]: (osd["kb_used"] << 10, osd["kb"] << 10) for osd in cluster.admin.query("pg dump osds")["osd_stats"]}
