"""The accepted differences between the replies of mgrp and of ceph-mgr. comparison.py explains the patterns."""

from .comparison import Accepted

# The steps that ceph-mgr may fail, each with a pattern for its error.
CEPH_MGR_FAILURES: dict[str, str] = {}

_ANY = ""
_METRICS = ".*scrape prometheus"
_BUNDLED = "(?:checkup|diagnose|fsstatus|preview|rebalance|rest|volume_usage|webhook)"
_TELEMETRY = "telemetry"
# The pools 1 to 5 are simulated. All later ones are on the real OSD.
_REAL_POOL_ID = r"(?:[6-9]|\d\d)"
_REAL_POOL_NAME = r"(?:meta|data|images|\.mgr|\.nfs|device_health_metrics|cephfs\.second\.\w+)"
_REAL_POOL = rf"(?:{_REAL_POOL_ID}|{_REAL_POOL_NAME})"
# The real OSD never stores more than this.
_REAL_BYTES = 64 << 20
_REAL_OBJECTS = 2000
_REAL_OPERATIONS = 20_000
_NUMBER = r"([-\d.e]+)"


def accepted(real_osd: int) -> list[Accepted]:
    return [*_BY_DESIGN, *between_runs(real_osd)]


def between_runs(real_osd: int) -> list[Accepted]:
    """What also differs between two runs of the same manager."""
    return [*_TIMES_AND_IDS, *_real_daemons(real_osd), *_SUMS]


_BY_DESIGN = [
    Accepted("osd ok-to-stop", r"^\.(?:num_ok_pgs|ok_become_degraded)",
             "ceph-mgr 20.2.4 misses the PGs in which the OSD is not the last; see docs/reference/manager-commands.md."),
    Accepted("host .*(?:health detail|/api/health)", r"PG_DEGRADED\]?\.detail\[pg ",
             "The list is cut at 50 PGs. mgrp keeps the lowest IDs, and ceph-mgr the first of a hash table."),
    Accepted(_ANY, r"^(?:\.servicemap|\.service_map)?\.(?:epoch|modified) = (?:\d|0\.000000|TIME)$",
             "ceph-mgr commits the service map when it starts, and mgrp when a service changes."),
    Accepted(_TELEMETRY, r"\.services\.mds = 1$", "The service map of ceph-mgr sometimes lists the real MDS for a short time."),
    Accepted(_ANY, r"\.features\.persistent\[(?:mgrp-format-\d+|unknown)\]", "ceph-mgr has no name for a feature of mgrp's monitor."),
    Accepted(_ANY, rf'^ceph_mgr_module_\w+\{{name="{_BUNDLED}"|\.available_modules\[{_BUNDLED}\]|^\.config\[mgr/{_BUNDLED}/',
             "Only mgrp has its bundled modules."),
    Accepted(_ANY, r"\.always_on_modules\.(?:quincy|reef|squid|tentacle|umbrella|unknown)\[", "ceph-mgr does not know later releases."),
    Accepted(_ANY, r"\.error_string = type object '\w+' has no attribute 'NOTIFY_TYPES'",
             "ceph-mgr 20.2 reports this for working modules."),
    Accepted(_ANY, r"\.module_options\.(?:sqlite3_killpoint|internal_store_backend)\.level = (advanced|dev)$",
             "mgrp declares every option of a module as advanced."),
    Accepted("restful GET /perf", r"\.objecter\.\w+\.priority = (\d+)", "ceph-mgr uses the schema of the first daemon that has reported."),
    Accepted("restful GET /perf", r"^\.mon\.a = \{\}$", "mgrp also lists a daemon that has no counters."),
    Accepted(_ANY, r"\.active_addrs\.addrvec\[v1\]", "mgrp has no messenger v1."),
    Accepted(_ANY, r"(?:\.active_mgr_features|\.feature_map\.mgr\[#0\]\.(?:features|release)) = (.+)",
             "mgrp announces the features of 16.2."),
    Accepted(_ANY, r"\.active_clients\[|\.feature_map\.client\[#\d+\]\.num = ",
             "Under mgrp, modules share no libcephsqlite client, and send commands to an MDS without a client of their own."),
    Accepted(_TELEMETRY, r"\.active_changed\[(?:client_\w+|mgr_data|mgr_stats_period|mgr_module_load_expiration|"
             r"target_max_misplaced_ratio|mon_pg_stuck_threshold)\]",
             "ceph-mgr includes its own options and those of its embedded CephFS client."),
    Accepted("dashboard GET|insights", r"\]\.read_balance\.", "mgrp computes it on access; see docs/reference/module-differences.md."),
    Accepted("balancer eval", r"'primary_affinity_weighted': (\d+\.\d+)", "Ceph sums the OSDs' shares with single precision.", 1e-4),
    Accepted("balancer eval", r": (\d+\.\d+(?:e-\d+)?)", "The managers round weights and read balances differently.", 1e-6),
    Accepted(_ANY, r"ceph version 16\.2\.15 \((MgrPlatform [^)]+|[0-9a-f]{40})\)", "With the monitor's version, mgrp shows its own name."),
    Accepted("restful GET /config/cluster", r"^\.(?:client_(?:check_pool_perm|mount_[gu]id|quota)|daemonize|public_addr) = (.+)",
             "ceph-mgr adjusts these for itself; see docs/reference/module-differences.md."),
    Accepted(_ANY, r"\.module_options\.\w+\.default_value = None$", "For an option without a default, ceph-mgr 16.2 prints None."),
    Accepted("apply a crush-compat plan", rf" = {_NUMBER}", "The OSDs are summed in another order, which can change the last digit.", 2e-6),
    Accepted(_ANY, r"\.btime = (0\.000000|1970-01-01T00:00:00:000000\+0000)$", "Two ways to print a time that the monitor has not set."),
    Accepted("pg dump", r"\.osd_stats_sum\.network_ping_times = \[\]$", "mgrp leaves out this list, which is always empty in a sum."),
]

_SETUP = "While the simulated MDSs are stopped, the standby may take over. That adds an epoch and a blocklist entry."
_TIMES_AND_IDS = [
    Accepted("pg getmap", r"^(?!return code|message)", "The binary map has timestamps. `pg dump` shows the same map."),
    Accepted("pg getmap", r"^message = got pgmap version (\d+)", "It counts the manager's updates."),
    Accepted(_ANY, r"(?:\.(?:osd_?map|osd_dump|mgr_map|manager_map)\.epoch|\.active_gid) = (\d+)",
             "How changes are batched depends on timing."),
    Accepted(_ANY, r"(?:\.(?:fs_?map|mdsmap)\.epoch|\.gid_ID\.incarnation|\]\.last_change) = (\d+)$", _SETUP),
    Accepted("fs quiesce", r"^\.epoch = (\d+)", _SETUP),
    Accepted(_METRICS, rf"^ceph_cluster_osd_blocklist_count {_NUMBER}", _SETUP, 1),
    Accepted("insights", r"\.(?:new_purged_snaps|new_removed_snaps|removed_snaps_queue)\b",
             "The real OSD is trimming an image's snapshots."),
    Accepted("insights", r"^\.health\.history\.checks\.(?:RECENT_CRASH|POOL_NO_REDUNDANCY)\.",
             "The module samples the health while crashes and pools are added."),
    Accepted("insights", r'^\.config\[mgr/\w+/y/server_port\]\.value = (\d+)|"token": "([^"]+)"', "A free port, and a session's token."),
    Accepted(_TELEMETRY, r"\.entity_name = osd\.(\w{40})$", "The hash has a random salt."),
    Accepted(_METRICS, r"^ceph_prometheus_collect_duration_seconds_\w+\{.*\} (.+)", "The number and the durations of the scrapes."),
    Accepted("host .*progress json", r"\.duration = (.+)", "A duration."),
    Accepted("host out: status", r"^\.progress_events\.UUID\.", "The keys are random. The step before has counted the events."),
    Accepted(_ANY, rf"\.(?:osd_up_since|osd_in_since|quorum_age|lastUpdate|timestamp|started_at|finished_at) = {_NUMBER}$",
             "A time in seconds."),
    Accepted(".*dashboard GET /api/summary", r"^\.rbd_mirroring(?:\.errors = 0|\.warnings = 0| = \{\})$",
             "The dashboard omits these counts if it cannot gather them within five seconds."),
    Accepted("pg ls", r" active\+clean (\d+[smh]) ", "The time since the PG's last change."),
    Accepted(".*telemetry status", r"\.last_upload = (.+)", "A time."),
    Accepted(_ANY, r"\.(?:gid|up\.mds_0|qdb_leader|qdb_cluster) = (.+)", "The ID of the MDS's session."),
    Accepted(_ANY, r"\.nonce = (\d+)", "A random part of an address."),
    Accepted("prometheus file_sd_config", r"targets\[.*:(\d+)\] = .*:(\d+)", "A free port."),
    Accepted("dashboard ac-user-show", r"^\.password = (.+)", "The hash has a random salt."),
    Accepted("rbd task add", r"(?:image_id = |image images/(?=\w+ from trash))(\w+)", "A random ID."),
    Accepted(_ANY, r"osd_stats(?:\[\d+\])?\.seq = (\d+)", "It counts an OSD's reports."),
    Accepted("pg dump", r"^(?:\.pg_map\.)?version (?:= )?(\d+)", "It counts the manager's updates."),
    Accepted("dashboard GET", r"\.(?:stats_history\.\w+|rates)\[#\d+\] = ", "The number and the times of the samples."),
]


def _real_daemons(osd: int) -> list[Accepted]:
    """What the real OSD and MDS have done by a given moment depends on the timing. The simulated daemons have the same fields."""
    of_osd = "The counters and the usage of the real OSD."
    of_pools = "The usage and the versions of the pools and PGs on the real OSD."
    traffic = "Only the pools on the real OSD have traffic."
    return [
        Accepted(_METRICS, rf'^ceph_(?!osd_(?:up|in|weight)\{{)\w+\{{ceph_daemon="(?:osd\.{osd}|mds\.real)"\}} (.+)', of_osd),
        Accepted(_ANY, rf"(?:\[{osd}\]\.(?:osd_stats|stats)|osd_stats\[{osd}\]|pool_statfs\[\d+ {osd}\])\.", of_osd),
        Accepted(".*osd df", rf"\[osd\.{osd}\]\.(?:kb_\w+|utilization|var) = (.+)", of_osd),
        Accepted("osd df|osd status$|osd perf|pg dump$", rf"^{osd} (.+)", of_osd),
        Accepted("osd df", r"^-\d+ 1\.00000 - 4(?:\.0)? GiB (.+) (?:root real|host real-host)$", of_osd),
        Accepted(_METRICS, rf'^ceph_pool_\w+\{{pool_id="{_REAL_POOL_ID}"\}} (.+)', of_pools),
        Accepted(_ANY, rf"\[{_REAL_POOL}\]\.(?:stats|stat_sum|store_stats|log_size|ondisk_log_size)\b.* = (.+)", of_pools),
        Accepted("pg dump", rf"pg_stats\[{_REAL_POOL_ID}\.\w+\]\.(?!state|up|acting).* = (.+)", of_pools),
        Accepted("pg dump", rf"pg_stats\[{_REAL_POOL_ID}\.\w+\]\.purged_snaps\b", "The real OSD is trimming an image's snapshots."),
        Accepted("pg dump$|pg ls$", rf"^{_REAL_POOL_ID}\.\w+ (.+) active\+clean (.+)", of_pools),
        Accepted("pg dump$", rf"^{_REAL_POOL_ID}((?: \d+){{10}})$", of_pools),
        Accepted("fs status", rf"^{_REAL_POOL_NAME} (?:metadata|data) (.+)", of_pools),
        Accepted("osd pool autoscale-status", rf"^{_REAL_POOL_NAME} (\S+) 1\.0 4096M (\S+)", of_pools),
        Accepted("restful GET /perf", rf"^\.(?:osd\.{osd}|mds\.real)\..*\.(?:value|count) = (.+)", of_osd),
        Accepted("fs volume info", r"\.(?:avail|used|used_size) = (\d+)", of_pools),
        Accepted(_TELEMETRY, r"\.fs\.filesystems\[#0\]\.(?:bytes|files|snaps|cached_\w+|num_sessions) = (\d+)",
                 "The counters of the real MDS."),
        Accepted(_ANY, rf"(?:\[{osd}\]\.(?:up_thru|up_from)|\[{_REAL_POOL}\]\.snap_epoch) = (\d+)",
                 "How changes are batched depends on timing."),
        Accepted(_ANY, rf"osd_xinfo\[{osd}\]\.last_purged_snaps_scrub = (0\.000000|TIME)$", "It depends on the real OSD's first beacon."),
        Accepted("osd df", r"^MIN/MAX VAR: ([\d.]+)/", of_osd),
        Accepted("pg dump|insights", r"\.pg_stats_delta\.", traffic),
        Accepted("fs status", r" real Reqs: (.+)", "The counters of the real MDS."),
        Accepted("fs status", r"^vol - (\d+) clients", "The module `volumes` opens connections on demand, and closes idle ones."),
        Accepted("fs perf stats", r"^\.global_metrics\.vol\.client\.ID\[#\d+\] = (.+)", "The counters of the real MDS."),
        Accepted("osd pool stats$", "^client io |^nothing is going on$", traffic),
        Accepted(_ANY, r"\.(?:(?:read|write)_(?:bytes_sec|op_per_sec)|io_sec) = ", traffic),
        Accepted("pg stat$", r"avail(.*)$", traffic),
        Accepted("iostat", r"^\| (\d.*)", traffic),
    ]


_INCLUDES_REAL = "The sum includes the real OSD."
_SUMS = [
    Accepted(_METRICS, rf"^ceph_cluster_total_used(?:_raw)?_bytes {_NUMBER}", _INCLUDES_REAL, _REAL_BYTES),
    Accepted(_ANY, rf"(?:\.total_(?:avail|used|used_raw)_bytes|pgmap\.(?:bytes_avail|bytes_used|data_bytes)|pg_summary\.num_bytes)"
             rf" = {_NUMBER}", _INCLUDES_REAL, _REAL_BYTES),
    Accepted(_ANY, rf"(?:pgmap|object_stats)\.num_object(?:s|_copies) = {_NUMBER}", _INCLUDES_REAL, _REAL_OBJECTS),
    Accepted("pg dump|insights", rf"_sum\.(?:statfs\.available|stat_sum\.num_bytes) = {_NUMBER}", _INCLUDES_REAL, _REAL_BYTES),
    Accepted("pg dump|insights", rf"_sum\.(?:kb_avail|kb_used|stat_sum\.num_(?:read|write)_kb) = {_NUMBER}",
             _INCLUDES_REAL, _REAL_BYTES >> 10),
    Accepted("pg dump|insights",
             rf"_sum\.(?:(?:ondisk_)?log_size|stat_sum\.num_(?:read|write|object_copies|objects(?:_dirty|_omap)?)) = {_NUMBER}",
             _INCLUDES_REAL, _REAL_OPERATIONS),
    Accepted("pg dump$", r"^sum (\d+) 0 0 0 0 (\d+) 0 0 (\d+) (\d+)$", _INCLUDES_REAL, _REAL_BYTES),
    Accepted(".*osd df", rf"^\.summary\.total_kb_(?:used|avail) = {_NUMBER}", _INCLUDES_REAL, _REAL_BYTES >> 10),
    Accepted(".*osd df", rf"\.(?:var|min_var|max_var|dev|average_utilization) = {_NUMBER}", "The average includes the real OSD.", 0.01),
]
