"""compare_metrics.py BEFORE OURS AFTER: a scrape of our module, between two of Ceph's. Prints what differs."""
import re
import sys

# plugins/prometheus/README.md has the reasons.
OTHERWISE = re.compile(
    r'mgrp_|ceph_prometheus_collect_|ceph_mgr_module_\w+ name=(checkup|diagnose|fsstatus|preview|rebalance|rest|volume_usage|webhook)$')

MIB = 1024 * 1024

# Gauges that can differ by this much even when Ceph's two scrapes agree.
NOISE = {
    # Loads that decay within seconds.
    'ceph_mds_load_cent': 200, 'ceph_mds_sessions_average_load': 10, 'ceph_mds_sessions_total_load': 30,
    # Memory that the allocator returns to the system and takes again. The MDS counts in KiB.
    'ceph_prioritycache_mapped_bytes': 8 * MIB, 'ceph_prioritycache_unmapped_bytes': 8 * MIB, 'ceph_mds_mem_rss': 8 * 1024,
    # The two managers open different numbers of sessions.
    'ceph_mon_num_sessions': 5,
}


def read(path: str) -> dict[str, tuple[str, float]]:
    """Type and value of each sample, by its name and sorted labels."""
    samples: dict[str, tuple[str, float]] = {}
    kind = ''
    with open(path) as lines:
        for line in lines:
            if line.startswith('# TYPE'):
                kind = line.split()[3]
            elif found := re.match(r'([\w:]+)(\{.*\})? (\S+)$', line):
                labels = sorted(map('='.join, re.findall(r'(\w+)="((?:\\.|[^"\\])*)"', found[2] or '')))
                key = ' '.join([found[1], *labels])
                if key in samples:
                    sys.exit(f'{path}: duplicate series {key}')
                samples[key] = (kind, float(found[3]))
    return {key: sample for key, sample in samples.items() if not OTHERWISE.match(key)}


def agrees(key: str) -> bool:
    theirs = [scrape[key] for scrape in (before, after) if key in scrape]
    if key not in ours:
        return len(theirs) < 2
    kind, value = ours[key]
    if not theirs or kind != theirs[0][0]:
        return False
    if len(theirs) < 2:
        return True  # The series appeared or disappeared between Ceph's scrapes, so there is no range to compare with.
    name = key.split()[0]
    least, most = sorted(sample[1] for sample in theirs)
    if name == 'ceph_mgr_status':
        return value == 1 - least
    if name == 'ceph_mgr_module_can_run':
        return value in (1, least)
    if name == 'ceph_mds_sessions_avg_session_uptime':
        return value >= 0  # The only CephFS client is the active manager, so each scrape measures other sessions.
    # Between Ceph's scrapes a gauge may overshoot, by as much as it moved. A counter may not.
    margin = max(most - least, NOISE.get(name, 0)) if kind == 'gauge' else 0
    return least - margin <= value <= most + margin


before, ours, after = map(read, sys.argv[1:])
wrong = [key for key in sorted({*before, *ours}) if not agrees(key)]
for key in wrong:
    print(key, before.get(key), ours.get(key), after.get(key))
print(f'{len(ours)} samples, {sum(before.get(key) == ours[key] for key in ours)} equal, {len(wrong)} wrong')
sys.exit(bool(wrong) or len(ours) < 500)
