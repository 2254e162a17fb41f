#!/usr/bin/env python3
"""Prints a manager's CPU time for a failover, for a listing and while it is idle, with 0, 250 and 1,000 waiting jobs.

It fails if 1,000 jobs raise the idle CPU time by over a fifth, or if a cost grows faster than their number.
"""
import argparse
import contextlib
import json
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from many_modules import Cluster, cpu_milliseconds

SIZES = (0, 250, 1000)
JOBS_PER_COMMAND = 50
MAX_IDLE_RATIO = 1.2
SETTLE_SECONDS = 15

MODULE = '''
from mgr_module import CLIWriteCommand, MgrModule
from mgrp import JobStep, job, start_job

class Module(MgrModule):
    @CLIWriteCommand("batch start")
    def start(self, first: int, count: int, cause: str):
        """Start jobs"""
        for number in range(first, first + count):
            start_job("work", key=str(number), state=cause)
        return 0, "", ""

    @job()
    def work(self, job):
        if job.state == "slot":
            job.interrupted.wait()
        return JobStep.next(progress=0.5, after_s=86400)
'''


def all_wait(cluster: Cluster, size: int, cause: str) -> bool:
    if not any(module['name'] == 'batch' and module['state'] == 'running' for module in cluster.read('module', 'ls')):
        return False
    jobs = cluster.read('module', 'job', 'ls')
    if cause == 'slot':
        return sum(job['in_step'] or job['waiting_for'] == 'a free slot' for job in jobs) == size
    return sum(job['steps'] == 1 and job['waiting_for'] is None for job in jobs) == size


def cost(manager: int, action: Callable[[], object]) -> float:
    before = cpu_milliseconds(manager)
    action()
    return cpu_milliseconds(manager) - before


def measure(cluster: Cluster, manager: int, size: int, cause: str, seconds: float) -> tuple[float, float, float]:
    def fail_over() -> None:
        cluster.ceph('mgr', 'fail', 'x')
        cluster.wait('an active manager', lambda: cluster.read('mgr', 'stat')['available'])
        time.sleep(SETTLE_SECONDS)  # Polling for the jobs would add the cost of its listings.

    cluster.wait('the jobs', lambda: all_wait(cluster, size, cause))
    failover = cost(manager, fail_over)
    if not all_wait(cluster, size, cause):
        sys.exit(f'{SETTLE_SECONDS} s after the failover, the {size} jobs do not wait again')
    listing = statistics.median(cost(manager, lambda: cluster.read('module', 'job', 'ls')) for _ in range(5))
    time.sleep(SETTLE_SECONDS)
    return failover, listing, cost(manager, lambda: time.sleep(seconds)) * 60 / seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('mgrp', type=Path)
    parser.add_argument('cause', choices=('time', 'slot'), help='whether the jobs wait for their next step, or behind a long one')
    parser.add_argument('--seconds', type=float, default=120, help='how long the manager is idle for each number of jobs')
    options = parser.parse_args()
    results = []
    with tempfile.TemporaryDirectory(prefix='mgrp-jobs-') as folder, contextlib.ExitStack() as stack:
        cluster = Cluster(options.mgrp.absolute(), Path(folder), stack)
        plugin = cluster.folder / 'batch'
        plugin.mkdir()
        (plugin / 'plugin.json').write_text(json.dumps({'name': 'batch', 'version': '1.0.0', 'language': 'python'}))
        (plugin / 'module.py').write_text(MODULE)
        cluster.run('module', 'pack', 'batch', '--no-check')
        manager = cluster.start('manager')
        cluster.ceph('module', 'install', '-i', 'batch-1.0.0.mgrp')
        for previous, size in zip((0, *SIZES), SIZES):
            for first in range(previous, size, JOBS_PER_COMMAND):
                cluster.ceph('batch', 'start', str(first), str(JOBS_PER_COMMAND), options.cause)
            failover, listing, idle = measure(cluster, manager, size, options.cause, options.seconds)
            print(f'{size} jobs: failover {failover:.0f} ms, listing {listing:.1f} ms, idle {idle:.1f} ms per minute', flush=True)
            results.append((failover, listing, idle))
    none, few, many = results
    if many[2] > MAX_IDLE_RATIO * none[2]:
        sys.exit(f'the idle CPU time has grown by a factor of {many[2] / none[2]:.2f}; the limit is {MAX_IDLE_RATIO}')
    if any(many[index] / few[index] > SIZES[2] / SIZES[1] for index in (0, 1)):
        sys.exit('the cost of a failover or a listing grows faster than the number of jobs')


if __name__ == '__main__':
    main()
