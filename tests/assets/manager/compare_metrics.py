"""compare_metrics.py BEFORE OURS AFTER: a scrape of our module, between two of Ceph's. Prints what differs."""
import re
import sys

# plugins/prometheus/README.md has the reasons.
OTHERWISE = re.compile(
    r'mgrp_|ceph_prometheus_collect_|ceph_mgr_module_\w+ name=(fsstatus|rest|webhook)$')


def read(path: str) -> dict[str, tuple[str, float]]:
    """Type and value of each sample, by its name and sorted labels."""
    samples, kind = {}, ''
    with open(path) as lines:
        for line in lines:
            if line.startswith('# TYPE'):
                kind = line.split()[3]
            elif found := re.match(r'([\w:]+)(\{.*\})? (\S+)$', line):
                labels = sorted(map('='.join, re.findall(r'(\w+)="((?:\\.|[^"\\])*)"', found[2] or '')))
                samples[' '.join([found[1], *labels])] = (kind, float(found[3]))
    return {key: sample for key, sample in samples.items() if not OTHERWISE.match(key)}


def agrees(key: str) -> bool:
    if key not in before or key not in after:
        return key in before or key in after
    if key not in ours or ours[key][0] != before[key][0]:
        return False
    (kind, value), (least, most) = ours[key], sorted([before[key][1], after[key][1]])
    if key.startswith('ceph_mgr_status'):
        return value == 1 - least
    if key.startswith(('ceph_mon_num_sessions', 'ceph_mgr_module_can_run')):
        return value > 0 or least == 0
    # A server's load is of its last seconds: it moves between two scrapes that happen to agree.
    return least <= value <= most or (kind == 'gauge' and (least < most or key.startswith('ceph_mds_load_cent')))


before, ours, after = map(read, sys.argv[1:])
wrong = [key for key in sorted({*before, *ours}) if not agrees(key)]
for key in wrong:
    print(key, before.get(key), ours.get(key), after.get(key))
print(f'{len(ours)} samples, {sum(before.get(key) == ours[key] for key in ours)} equal, {len(wrong)} wrong')
sys.exit(bool(wrong) or len(ours) < 500)
