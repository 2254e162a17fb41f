#!/usr/bin/env python3
"""Installs many modules with 10 schedules and 10 jobs each, and lets them run. It prints the host's CPU time for the installations.

It fails if a daemon or a module fails, if work is lost, or if the last installations cost over three times as much as the tenth.
"""
import argparse
import contextlib
import json
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

TIMEOUT_SECONDS = 120
WORK_ITEMS = 10
MAX_COST_RATIO = 3

MODULE = '''
from mgr_module import CLIWriteCommand, MgrModule
from mgrp import JobStep, every, job, start_job

class Module(MgrModule):
    @CLIWriteCommand("{name} start")
    def start(self):
        """Start the jobs"""
        for number in range({count}):
            start_job("count", key=str(number), state=0)
        return 0, "", ""

    @job()
    def count(self, job):
        return JobStep.next(state=job.state + 1, progress=1 - 1 / (job.state + 1), after_s={interval})
'''
SCHEDULE = '''
    @every("{interval}s")
    def tick{number}(self):
        pass
'''


def cpu_milliseconds(pid: int) -> float:
    """This clock ID is that of clock_getcpuclockid(3). The ticks in /proc are too coarse for one installation."""
    return time.clock_gettime(~pid << 3 | 2) * 1000


class Cluster:
    """A monitor and a manager in processes of their own, so that the host's CPU time includes nothing else."""

    def __init__(self, mgrp: Path, folder: Path, stack: contextlib.ExitStack) -> None:
        self.mgrp, self.folder, self.stack = mgrp, folder, stack
        self.daemons: dict[str, subprocess.Popen[bytes]] = {}
        self.target = ['-c', 'ceph.conf']

    def run(self, *arguments: str) -> str:
        result = subprocess.run([str(self.mgrp), *arguments], cwd=self.folder, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
        if result.returncode != 0:
            sys.exit(f"'mgrp {' '.join(arguments)}' exited with {result.returncode}: {result.stderr}")
        return result.stdout

    def ceph(self, *arguments: str) -> str:
        return self.run('ceph', *self.target, *arguments)

    def read(self, *arguments: str) -> Any:
        return json.loads(self.ceph(*arguments, '-f', 'json'))

    def start_daemon(self, name: str, *arguments: str) -> int:
        with (self.folder / f'{name}.log').open('w') as log:
            daemon = subprocess.Popen([str(self.mgrp), *arguments], cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.stack.callback(daemon.wait, TIMEOUT_SECONDS)
        self.stack.callback(daemon.terminate)
        self.daemons[name] = daemon
        return daemon.pid

    def start(self, host: str) -> int:
        """Returns the PID of the module host."""
        with socket.create_server(('127.0.0.1', 0)) as probe:
            address = f'127.0.0.1:{probe.getsockname()[1]}'
        fsid = str(uuid.uuid4())
        settings = [f'fsid = {fsid}', f'mon_host = v2:{address}', f'keyring = {self.folder}/keyring', f'run_dir = {self.folder}']
        (self.folder / 'ceph.conf').write_text('\n'.join(['[global]', *settings, '']))
        self.run('mon', 'mkfs', '--id', 'a', '--data', 'mon', '--keyring', 'keyring', '--fsid', fsid, '--mon', f'a={address}')
        self.start_daemon('monitor', 'mon', 'run', '--id', 'a', '--data', 'mon', '--no-v1')
        self.ceph('auth', 'get-or-create', 'mgr.x', 'mon', 'profile mgr', 'osd', 'allow *', 'mds', 'allow *', '-o', 'mgr.keyring')
        pid = self.start_daemon('manager', 'mgr', 'run', '--id', 'x', *self.target, '-k', 'mgr.keyring', '--state', f'{self.folder}/mgr')
        self.wait('an active manager', lambda: self.read('mgr', 'stat')['available'])
        if host == 'sidecar':
            self.ceph('auth', 'get-or-create', 'client.side', 'mon', 'allow rw', 'mgr', 'allow r', '-o', 'side.keyring')
            (self.folder / 'side.keyring').chmod(0o600)
            pid = self.start_daemon('sidecar', 'sidecar', '--dir', 'side', *self.target, '--id', 'side', '-k', 'side.keyring')
            self.wait('the sidecar', lambda: 'READY' in (self.folder / 'sidecar.log').read_text())
            self.target = ['--dir', 'side']
        return pid

    def wait(self, what: str, is_done: Callable[[], bool]) -> None:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while not is_done():
            self.check_daemons()
            if time.monotonic() > deadline:
                sys.exit(f'timed out while waiting for {what}')
            time.sleep(0.2)

    def check_daemons(self) -> None:
        for name, daemon in self.daemons.items():
            log = (self.folder / f'{name}.log').read_text(errors='replace')
            if daemon.poll() is not None:
                sys.exit(f'the {name} exited with {daemon.returncode}:\n{log[-2000:]}')
            if 'Exception' in log:
                sys.exit(f'the {name} logged an exception:\n{log[max(0, log.index("Exception") - 200):][:2000]}')


def pack(cluster: Cluster, name: str, interval: int) -> None:
    plugin = cluster.folder / name
    plugin.mkdir()
    (plugin / 'plugin.json').write_text(json.dumps({'name': name, 'version': '1.0.0', 'language': 'python', 'capabilities': {}}))
    schedules = [SCHEDULE.format(interval=interval, number=number) for number in range(WORK_ITEMS)]
    (plugin / 'module.py').write_text(''.join([MODULE.format(name=name, count=WORK_ITEMS, interval=interval), *schedules]))
    cluster.run('module', 'pack', name, '--no-check')


def install(cluster: Cluster, host: int, name: str) -> float:
    """Returns the host's CPU time, which includes the work that it does for the other modules meanwhile."""
    before = cpu_milliseconds(host)
    cluster.ceph('module', 'install', '-i', f'{name}-1.0.0.mgrp')
    cluster.ceph(name, 'start')
    return cpu_milliseconds(host) - before


def read_progress(cluster: Cluster, names: list[str]) -> dict[str, object]:
    """Returns a value for each job and schedule that changes whenever it runs."""
    cluster.check_daemons()
    modules = [module for module in cluster.read('module', 'ls') if module['name'] in names]
    jobs, schedules = cluster.read('module', 'job', 'ls'), cluster.read('module', 'schedule', 'ls')
    schedules = [schedule for schedule in schedules if schedule['module'] in names]
    problems = [
        *(module for module in modules if module['state'] != 'running' or module['restarts']),
        *(job for job in jobs if job['status'] != 'running'),
        *(schedule for schedule in schedules if schedule['last_error']),
        *(check for code, check in cluster.read('health', 'detail')['checks'].items() if code.startswith('MGR_MODULE')),
    ]
    if problems or not len(jobs) == len(schedules) == len(modules) * WORK_ITEMS == len(names) * WORK_ITEMS:
        sys.exit(f'{len(modules)} modules, {len(jobs)} jobs and {len(schedules)} schedules; problems: {problems[:3]}')
    return {
        **{f"job {job['id']} of {job['module']}": job['steps'] for job in jobs},
        **{f"schedule {schedule['name']} of {schedule['module']}": schedule['last_run'] for schedule in schedules},
    }


def watch(cluster: Cluster, host: int, names: list[str], minutes: float, interval: int) -> None:
    started, cpu = time.monotonic(), cpu_milliseconds(host)
    before = read_progress(cluster, names)
    while time.monotonic() - started < minutes * 60:
        time.sleep(max(2 * interval, 20))
        after = read_progress(cluster, names)
        if stuck := [item for item in after if after[item] == before[item]]:
            sys.exit(f'{len(stuck)} jobs and schedules have stopped, such as the {stuck[0]}')
        before = after
    seconds = time.monotonic() - started
    print(f'all jobs and schedules ran for {seconds:.0f} s; the host used {(cpu_milliseconds(host) - cpu) / seconds / 10:.1f}% of a CPU')


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('mgrp', type=Path)
    parser.add_argument('host', choices=('manager', 'sidecar'))
    parser.add_argument('--modules', type=int, default=100, help='at least 12')
    parser.add_argument('--interval', type=int, default=30, help='seconds between the runs of each schedule, and the steps of each job')
    parser.add_argument('--minutes', type=float, default=10, help='how long the modules run after the last installation')
    options = parser.parse_args()
    names = [f'm{number}' for number in range(1, options.modules + 1)]
    with tempfile.TemporaryDirectory(prefix='mgrp-many-') as folder, contextlib.ExitStack() as stack:
        cluster = Cluster(options.mgrp.absolute(), Path(folder), stack)
        for name in names:
            pack(cluster, name, options.interval)
        host = cluster.start(options.host)
        costs = []
        for name in names:
            costs.append(install(cluster, host, name))
            print(f'{name}: {costs[-1]:.0f} ms', flush=True)
        # One installation can coincide with a full garbage collection.
        early, late = statistics.median(costs[7:12]), statistics.median(costs[-5:])
        print(f'installations 8 to 12 cost {early:.0f} ms, and the last five {late:.0f} ms: {late / early:.1f} times as much', flush=True)
        watch(cluster, host, names, options.minutes, options.interval)
    if late > MAX_COST_RATIO * early:
        sys.exit(f'the last installations may cost at most {MAX_COST_RATIO} times as much')


if __name__ == '__main__':
    main()
