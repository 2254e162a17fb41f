"""The packaged processes under test: three monitors, a manager and a sidecar, and the mgrp-js of each host's worker module."""
from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import socket
import sqlite3
import struct
import subprocess
import sys
import time
import uuid
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Sequence

HERE = Path(__file__).parent
TIMEOUT_SECONDS = 120

# A host searches its store for the records of all jobs whenever one changes. No other load keeps it as long in a recursive tail call.
COPIES_OF_JOBS = 300

# A collection after every 64 KiB of allocations, so that threads are often suspended at arbitrary instructions. The values are
# hexadecimal. The first is the minimum budget and the second the maximum, and their names do differ in the case of 'gen'.
GC_SETTINGS = {'DOTNET_GCgen0size': '10000', 'DOTNET_GCGen0MaxBudget': '10000'}

# The three ways to start a process: forked, forked into a sandbox, and spawned by a confined thread.
PINGERS: dict[str, dict[str, object]] = {
    'plain': {'sandbox': False},
    'forked': {'sandbox': {}},
    'spawned': {'sandbox': {}, 'interpreter': os.path.realpath(sys.executable)},
}
MODULES = ['worker', 'writer', *PINGERS]
UNEXPECTED = re.compile(r"Exception|Traceback|module host's step|did not stop cleanly")


class Failure(Exception):
    """The product misbehaved, or the test cannot show that it did not."""


def wait_until(what: str, is_true: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not is_true():
        if time.monotonic() > deadline:
            raise Failure(f'timed out after {TIMEOUT_SECONDS} s waiting until {what}')
        time.sleep(0.1)


@dataclass
class Host:
    """The admin socket of a manager or sidecar, which takes commands much faster than a new CLI process for each."""

    name: str
    path: Path

    def send(self, prefix: str, **arguments: object) -> str:
        with socket.socket(socket.AF_UNIX) as client:
            client.settimeout(TIMEOUT_SECONDS)
            client.connect(str(self.path))
            client.sendall(json.dumps({'prefix': prefix, **arguments}).encode() + b'\0')
            with client.makefile('rb') as reply:
                header = reply.read(4)
                if len(header) < 4:
                    raise Failure(f"{self.name} closed the connection during '{prefix}'")
                text = reply.read(struct.unpack('>I', header)[0]).decode()
        if text.startswith('ERROR'):
            raise Failure(f"{self.name} failed '{prefix}': {text}")
        return text

    def read(self, prefix: str, **arguments: object) -> Any:
        return json.loads(self.send(prefix, format='json', **arguments))


class Cluster:
    def __init__(self, mgrp: Path, folder: Path) -> None:
        self.mgrp = mgrp
        self.folder = folder
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        self.cli_wrapper: list[str] = []
        self.manager = Host('mgr.x', folder / 'ceph-mgr.x.asok')
        self.sidecar = Host('sidecar', folder / 'sidecar/sidecar.asok')
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith('CEPH_')} | GC_SETTINGS

    def ceph(self, *arguments: str, data: str = '') -> str:
        run = subprocess.run([*self.cli_wrapper, str(self.mgrp), 'ceph', '-c', 'ceph.conf', *arguments], cwd=self.folder,
                             env=self.environment, input=data, capture_output=True, text=True, timeout=TIMEOUT_SECONDS)
        if run.returncode != 0 or UNEXPECTED.search(run.stderr):
            raise Failure(f"'mgrp ceph {shlex.join(arguments)}' exited with {run.returncode}: {run.stderr}")
        return run.stdout

    def start(self) -> None:
        self._start_monitors()
        self._write_modules()
        plugins = ['--plugin-path', 'plugins', '--python', sys.executable]
        for name, keyring in (('mgr.x', 'mgr.keyring'), ('client.side', 'side.keyring')):
            self.ceph('auth', 'get-or-create', name, 'mon', 'allow *', 'mgr', 'allow *', '-o', keyring)
        self._spawn('mgr.x', [self.mgrp, 'mgr', 'run', '--id', 'x', '-c', 'ceph.conf', '-k', 'mgr.keyring', '--state', 'mgr.x', *plugins])
        self._wait('the manager is active', lambda: json.loads(self.ceph('mgr', 'stat'))['available'])
        self._start_sidecar(plugins)
        for module in MODULES:
            self.ceph('mgr', 'module', 'enable', module)
            self.sidecar.send('mgr module enable', module=module)
        for host in (self.manager, self.sidecar):
            self._wait_for_modules(host)
            host.send('worker start')
        self._copy_jobs()
        self._start_sidecar(plugins)
        for host in (self.manager, self.sidecar):
            self._attach_worker(host)
        for name in ('mon.a', 'mon.b', 'mon.c', 'mgr.x', 'sidecar'):
            self._check_process(name, 'mgrp-native')

        # The other CLI processes are started in the same way, but exit too soon to be inspected.
        self._spawn('cli', [self.mgrp, 'ceph', '-c', 'ceph.conf', '-w', '--watch-channel', '*'])
        self._wait('the CLI follows the cluster log', lambda: self.log('cli'))
        self._check_process('cli', 'mgrp')

    def log(self, name: str) -> str:
        return (self.folder / f'{name}.log').read_text(errors='replace')

    def find_exits(self) -> list[str]:
        return [f'{name} exited with {process.returncode}; its log ends with:\n{self.log(name)[-2000:]}'
                for name, process in self.processes.items() if process.poll() is not None]

    def find_logged_errors(self) -> list[str]:
        return [f'{name} logged: {line}' for name in self.processes for line in self.log(name).splitlines() if UNEXPECTED.search(line)][:20]

    def stop(self) -> list[str]:
        """Stops all processes, and returns the failures of the daemons to do so cleanly."""
        failures = []

        # A worker exits with its host, and would count as a crashed module if it were stopped first.
        for name in sorted(reversed(self.processes), key=lambda name: name.startswith('mgrp-js')):
            process = self.processes[name]
            if process.poll() is None:
                process.terminate()
                try:
                    if process.wait(TIMEOUT_SECONDS) != 0 and not name.startswith(('mgrp-js', 'cli')):
                        failures.append(f'{name} exited with {process.returncode} after SIGTERM')
                except subprocess.TimeoutExpired:
                    process.kill()
                    failures.append(f'{name} did not stop')
        return failures

    def _wait(self, what: str, is_true: Callable[[], object]) -> None:
        def check() -> object:
            if exits := self.find_exits():
                raise Failure('\n'.join(exits))
            return is_true()

        wait_until(what, check)

    def _spawn(self, name: str, command: Sequence[object]) -> None:
        with (self.folder / f'{name}.log').open('wb') as log:
            self.processes[name] = subprocess.Popen(list(map(str, command)), cwd=self.folder, env=self.environment,
                                                    stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def _check_process(self, name: str, executable: str) -> None:
        process = Path(f'/proc/{self.processes[name].pid}')
        actual = (process / 'exe').resolve()
        if actual.name != executable or 'libcoreclr' in (process / 'maps').read_text():
            raise Failure(f'{name} runs {actual}, and not the NativeAOT {executable}; use the mgrp of the packages')
        environment = dict(entry.partition('=')[::2] for entry in (process / 'environ').read_text().split('\0'))
        if not GC_SETTINGS.items() <= environment.items():
            raise Failure(f'{name} did not get the settings {GC_SETTINGS}')

    def _start_monitors(self) -> None:
        servers = {name: socket.create_server(('127.0.0.1', 0)) for name in 'abc'}
        addresses = {name: f'127.0.0.1:{server.getsockname()[1]}' for name, server in servers.items()}
        fsid = str(uuid.uuid4())
        hosts = ','.join(f'v2:{address}' for address in addresses.values())
        (self.folder / 'ceph.conf').write_text(
            f'[global]\nfsid = {fsid}\nmon_host = {hosts}\nkeyring = {self.folder}/keyring\nrun_dir = {self.folder}\n')
        members = [f'--mon={name}={address}' for name, address in addresses.items()]
        for name, server in servers.items():
            identity = ['--id', name, '--data', f'mon.{name}']
            subprocess.run([str(self.mgrp), 'mon', 'mkfs', *identity, '--keyring', 'keyring', '--fsid', fsid, *members], cwd=self.folder,
                           check=True, stdout=subprocess.DEVNULL, timeout=TIMEOUT_SECONDS)
            server.close()
            self._spawn(f'mon.{name}', [self.mgrp, 'mon', 'run', *identity, '--no-v1', '-o', 'mon_data_avail_crit=0'])
        self._wait('the monitors listen', lambda: all('READY' in self.log(f'mon.{name}') for name in servers))
        self._check_process('mon.a', 'mgrp-native')
        self._wait('all monitors are in the quorum', lambda: len(json.loads(self.ceph('quorum_status'))['quorum']) == len(servers))

    def _write_modules(self) -> None:
        plugins = self.folder / 'plugins'
        for name in ('worker', 'writer'):
            shutil.copytree(HERE / name, plugins / name, copy_function=shutil.copyfile)
            (plugins / name).chmod(0o755)
        for name, members in PINGERS.items():
            (plugins / name).mkdir()
            (plugins / name / 'plugin.json').write_text(json.dumps({'name': name, 'version': '1.0.0', 'language': 'python', **members}))
            (plugins / name / 'module.py').write_text((HERE / 'pinger/module.py').read_text().replace('NAME', name))

    def _start_sidecar(self, plugins: list[str]) -> None:
        self._spawn('sidecar', [self.mgrp, 'sidecar', '--dir', 'sidecar', '-c', 'ceph.conf', '--id', 'side', '-k', 'side.keyring', '--act',
                                *plugins])
        self._wait('the sidecar is ready', lambda: 'READY' in self.log('sidecar'))

    def _copy_jobs(self) -> None:
        """Stops the sidecar, and gives its store the job records of many modules. To install that many would take minutes."""
        process = self.processes['sidecar']
        process.terminate()
        if process.wait(TIMEOUT_SECONDS) != 0 or self.find_logged_errors():
            raise Failure('the first run of the sidecar failed')
        with closing(sqlite3.connect(self.folder / 'sidecar/sidecar.store/store.db')) as store, store:
            jobs = store.execute("SELECT key, value FROM entries WHERE key LIKE '%/.jobs/worker/%'").fetchall()
            if not jobs:
                raise Failure("the sidecar's store has no job records to copy")
            store.executemany('INSERT INTO entries (key, value) VALUES (?, ?)',
                              [(key.replace('/worker/', f'/m{number}/'), value) for number in range(COPIES_OF_JOBS) for key, value in jobs])

    def _wait_for_modules(self, host: Host) -> None:
        self._wait(f'the modules of {host.name} run',
                   lambda: {module['name'] for module in host.read('module ls') if module['state'] == 'running'} >= set(MODULES))

    def _attach_worker(self, host: Host) -> None:
        """A host filters its modules' environment and sets their GC budget, so the test starts mgrp-js itself."""
        self._wait_for_modules(host)
        words = shlex.split(host.send('module attach', module='worker'))
        program = next(index for index, word in enumerate(words) if word.endswith('/mgrp-js'))
        variables = [word for word in words[:program] if '=' in word and word.partition('=')[0] not in GC_SETTINGS]
        name = f'mgrp-js of {host.name}'
        self._spawn(name, ['env', *variables, *words[program:]])
        pid = self.processes[name].pid
        self._wait(f'{name} runs the worker', lambda: host.read('module info', module='worker')['pid'] == pid)
        self._wait_for_modules(host)
        self._check_process(name, 'mgrp-js')
