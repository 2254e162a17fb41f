"""Cluster-wide flags and options."""

from ..cluster import Cluster
from ..findings import WARNING, Finding, Findings, Skip, SkipForNow, ceph, chain
from ..registry import check

DAY = 86400
SCRUB_FLAGS = ("noscrub", "nodeep-scrub")
REPAIR_FLAGS = ("noout", "nodown", "noup", "norebalance", "nobackfill", "norecover")
DEFAULT_RATIOS = {"nearfull": 0.85, "backfillfull": 0.9, "full": 0.95}
RECLAIM_OPTION = "auth_allow_insecure_global_id_reclaim"
BEFORE_REPAIR = "Unset flags only after the maintenance: OSDs can then be marked up, down or out, and recovery can fill the others."
BEFORE_SCRUBS = "Overdue scrubs then start and add load, so wait until maintenance and recovery have finished."


@check("FULL_RATIO", "OSDs refuse writes at 97% by default, so little reserve is left to recover a full cluster.")
def full_ratio(cluster: Cluster) -> Findings:
    ratios = {name: round(cluster.get("osd_map")[f"{name}_ratio"], 4) for name in DEFAULT_RATIOS}
    if ratios["full"] > DEFAULT_RATIOS["full"]:
        # The three ratios must stay in ascending order.
        commands = [ceph(f"osd set-{name}-ratio", default) for name, default in DEFAULT_RATIOS.items() if ratios[name] > default]
        advice = "First bring every OSD below the new ratios, or writes and backfill will stop."
        finding = Finding(WARNING, "cluster", f"full_ratio is {ratios['full']}", chain(*commands), advice=advice)
        # A ratio stops writes or backfill on an OSD that is already above it, without any change of the placement.
        lowered = "backfillfull" if ratios["backfillfull"] > DEFAULT_RATIOS["backfillfull"] else "full"
        usage, osd = max(((osd.used / osd.size, osd.id) for osd in cluster.osds if osd.used and osd.size), default=(0, None))
        if usage >= DEFAULT_RATIOS[lowered]:
            finding = finding.withheld(f"At {usage:.1%}, osd.{osd} would be {lowered} at once.", advice)
        yield finding


@check("FLAG_SET", "A flag that is left set after maintenance suspends repair or error detection.")
def flag_set(cluster: Cluster) -> Findings:
    osd_map = cluster.get("osd_map")
    for flag in osd_map["flags"].split(","):
        if flag in REPAIR_FLAGS + SCRUB_FLAGS:
            advice = BEFORE_REPAIR if flag in REPAIR_FLAGS else BEFORE_SCRUBS
            yield Finding(WARNING, flag, "is set for the cluster", ceph("osd unset", flag), moves_data=flag in REPAIR_FLAGS, advice=advice)
    groups = {f"osd.{osd['osd']}": osd["state"] for osd in osd_map["osds"]}
    groups.update(osd_map.get("crush_node_flags", {}))
    groups.update(osd_map.get("device_class_flags", {}))
    for name, state in groups.items():
        if flags := ",".join(flag for flag in state if flag in REPAIR_FLAGS):
            yield Finding(WARNING, name, f"has {flags}", ceph("osd unset-group", flags, name), moves_data=True, advice=BEFORE_REPAIR)


@check("POOL_NO_SCRUB", "Damaged objects stay undetected in a pool that is not scrubbed.")
def pool_no_scrub(cluster: Cluster) -> Findings:
    for name, pool in cluster.pools.items():
        if flags := [flag for flag in pool["flags_names"].split(",") if flag in SCRUB_FLAGS]:
            commands = [ceph("osd pool set", name, flag, "false") for flag in flags]
            yield Finding(WARNING, name, f"has {' and '.join(flags)}", chain(*commands), advice=BEFORE_SCRUBS)


@check("SCRUB_INTERVAL", "The manager raises PG_NOT_DEEP_SCRUBBED by its own interval, and not by that of the OSDs.")
def scrub_interval(cluster: Cluster) -> Findings:
    options = cluster.options
    options.require()
    name = "osd_deep_scrub_interval"
    of_osds = max((options.of_osd(osd, name) for osd in cluster.osds), default=0)
    of_manager = float(options.get("mgr", name))
    grace = float(options.get("mgr", "mon_warn_pg_not_deep_scrubbed_ratio"))
    if grace and of_osds > of_manager:
        fact = f"OSDs scrub every {of_osds / DAY:g} days, and the manager warns after {of_manager * (1 + grace) / DAY:g}"
        section = options.manager_section(name)
        if section:
            yield Finding(WARNING, "cluster", fact, ceph("config set", section, name, f"{of_osds:.0f}"))
        else:
            yield Finding(WARNING, "cluster", fact, advice=f"Set {name} to {of_osds:.0f} in the manager's ceph.conf or arguments.")


@check("INSECURE_GLOBAL_ID", "An authenticated client can take over the global_id of another one (CVE-2021-20288).")
def insecure_global_id(cluster: Cluster) -> Findings:
    cluster.require_original()
    if _allows_insecure_reclaim(cluster):
        advice = "This locks out unpatched clients. First upgrade those that AUTH_INSECURE_GLOBAL_ID_RECLAIM lists."
        yield Finding(WARNING, "cluster", f"{RECLAIM_OPTION} is true", ceph("config set mon", RECLAIM_OPTION, "false"), advice=advice)


def _allows_insecure_reclaim(cluster: Cluster) -> bool:
    """Both the option and the switch for Ceph's own warning can be in ceph.conf, which only the running monitors know."""
    if "AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED" in cluster.health["checks"]:
        return True
    options = cluster.options
    options.require()
    if not options.is_on("mon", RECLAIM_OPTION):
        return False
    # The mgrp monitor never allows it.
    monitors = [mon["name"] for mon in cluster.get("mon_map")["mons"] if "mgrp_version" not in cluster.metadata("mon", mon["name"])]
    if cluster.is_live or not monitors:
        return any(_running_value(cluster, f"mon.{name}") == "true" for name in monitors)
    if options.is_on("mon", "mon_warn_on_insecure_global_id_reclaim_allowed"):
        raise Skip("the snapshot does not have the monitors' ceph.conf")
    return True


def _running_value(cluster: Cluster, daemon: str) -> str:
    reply = cluster.command("mgr", "config show", who=daemon, key=RECLAIM_OPTION)
    if reply.retval:
        raise SkipForNow(f"'config show {daemon}' failed: {reply.stderr}")
    return reply.stdout.strip()
