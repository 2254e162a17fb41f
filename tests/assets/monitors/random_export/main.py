"""main.py MGRP SEED: the rounds of random-export.sh."""
import difflib
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path
from random import Random
from typing import Any, Iterable

from changes import Changes
from cluster import DAEMONS, MONITORS, OSDS, Cluster

ROUNDS = 2
MAPS = ['mon', 'osd', 'fs', 'mgr']

# The export adds a monmap epoch, so the current monmaps are compared without these keys. 16.2 has a typo in the last one.
OF_ONE_MONMAP_EPOCH = ['epoch', 'modified', 'features', 'removed_ranks', 'removed_ranks: ']


def apply(cluster: Cluster, steps: Iterable[str]) -> None:
    for step in steps:
        print(time.strftime('%X'), step)
        action, argument = step.split(' ', 1)
        if action == 'kill':
            cluster.kill(argument)
        elif action == 'start':
            cluster.start(argument)
        elif action == 'restart':
            cluster.kill(argument)
            cluster.start(argument)
            cluster.wait_for_quorum()
        else:
            cluster.run(step)


def wait_until_settled(cluster: Cluster) -> None:
    def has_created_pgs() -> bool:
        osd_map = cluster.query('osd dump')
        is_creating = any('creating' in pool['flags_names'] for pool in osd_map['pools'])
        return not is_creating and sum(osd['up'] for osd in osd_map['osds']) == len(OSDS)

    def has_active_mds() -> bool:
        daemons = cluster.query('fs get cephfs')['mdsmap']['info'].values()
        return any(info['rank'] == 0 and info['state'] == 'up:active' for info in daemons)

    cluster.wait('an active manager', lambda: cluster.query('mgr stat')['available'])
    cluster.wait('an active MDS', has_active_mds)
    cluster.wait('the OSDs and their PGs', has_created_pgs)
    cluster.wait_for_quorum()


def convert(cluster: Cluster, mgrp: str, arguments: str) -> None:
    print(time.strftime('%X'), 'mgrp mon', arguments)
    os.rename(cluster.stop_monitors(), 'old')
    subprocess.run([mgrp, 'mon', *arguments.split()], check=True)
    for name in MONITORS:
        shutil.rmtree(name, ignore_errors=True)
        shutil.copytree('new', name)
    shutil.rmtree('old')
    shutil.rmtree('new')


def current_epochs(cluster: Cluster) -> dict[str, int]:
    return {name: cluster.query(f'{name} dump')['epoch'] for name in MAPS}


def read_state(cluster: Cluster, epochs: dict[str, int]) -> list[str]:
    """Monitors make new epochs by themselves, for example to promote a standby, so the maps are read at fixed ones."""
    state: dict[str, Any] = {name: cluster.query(f'{name} dump {epoch}') for name, epoch in epochs.items()}
    state['mon'] = {key: value for key, value in cluster.query('mon dump').items() if key not in OF_ONE_MONMAP_EPOCH}
    for command in ('osd crush dump', 'osd metadata', 'fs ls', 'auth export', 'config-key dump'):
        state[command] = cluster.query(command)
    state['config'] = sorted((row['section'], row.get('mask', ''), row['name'], row['value']) for row in cluster.query('config dump'))
    state['mutes'] = [mute['code'] for mute in cluster.query('health')['mutes']]
    for pool in state['osd']['pools']:
        pool.pop('read_balance', None)  # mgrp does not compute this score, which is not part of the map.
    for file_system in state['fs']['filesystems']:
        file_system['mdsmap'].get('qdb_cluster', []).sort()  # Ceph prints a hash set.
    return json.dumps(state, indent=1, sort_keys=True).splitlines()


def export_and_compare(cluster: Cluster, mgrp: str) -> None:
    # Running daemons would change keys and metadata. The commit that follows includes what they had already sent.
    cluster.signal_daemons(signal.SIGSTOP)
    cluster.run(f'config-key set exported {time.time()}')
    epochs = current_epochs(cluster)
    before = read_state(cluster, epochs)
    convert(cluster, mgrp, 'export --data old --to new')
    cluster.start_monitors('ceph-mon')
    difference = '\n'.join(difflib.unified_diff(before, read_state(cluster, epochs), 'mgrp', 'ceph-mon', lineterm=''))
    assert not difference, difference
    assert 'removed_ranks: {}' in cluster.run('mon stat')
    print(f'ceph-mon shows the same {len(before)} lines at the epochs {epochs}')
    cluster.signal_daemons(signal.SIGCONT)


def change_under_ceph_mon(cluster: Cluster, number: int) -> None:
    """ceph-mon makes further assertions when it commits a map."""
    before = current_epochs(cluster)
    apply(cluster, [f'start {name}' for name in DAEMONS])
    apply(cluster, [f'mon set-weight a {2000 + number}', f'osd pool create after{number} 1', 'fs set cephfs allow_standby_replay false'])
    wait_until_settled(cluster)
    apply(cluster, ['mgr fail'])
    wait_until_settled(cluster)
    cluster.wait('a new epoch of each map', lambda: all(epoch > before[name] for name, epoch in current_epochs(cluster).items()))


def run(cluster: Cluster, mgrp: str, seed: int) -> None:
    print(f'MGRP_CHAOS_SEED={seed}')
    random = Random(seed)
    cluster.start_monitors('ceph-mon')
    apply(cluster, ['osd pool create meta 2', 'osd pool create data 2', 'fs new cephfs meta data'])
    for name in DAEMONS:
        cluster.create(name)
    wait_until_settled(cluster)
    monmap = cluster.query('mon dump')
    host, port = monmap['mons'][-1]['public_addrs']['addrvec'][-1]['addr'].split(':')
    for number in range(1, ROUNDS + 1):
        convert(cluster, mgrp, 'import --from old --data new')
        cluster.start_monitors(os.path.abspath('mgrp-bin/ceph-mon'))
        changes = Changes(random, number, monmap['min_mon_release'], f'{host}:{int(port) + 1}')
        apply(cluster, changes.steps())
        wait_until_settled(cluster)
        apply(cluster, changes.last_steps())
        export_and_compare(cluster, mgrp)
        change_under_ceph_mon(cluster, number)
    for name in OSDS:
        assert b'expected crc' not in Path(f'{name}.log').read_bytes(), f'{name} computed another checksum for an OSD map'


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit('terminated'))
    cluster = Cluster()
    try:
        run(cluster, sys.argv[1], int(sys.argv[2]))
    finally:
        for name in list(cluster.processes):
            cluster.kill(name)


main()
