"""The daemons of the cluster in the working directory, and a client of its monitors."""
import json
import os
import shlex
import signal
import subprocess
import time
import uuid
from typing import Any, Callable

import ceph_argparse
import rados

TIMEOUT = 300
MONITORS = ['mon.a', 'mon.b', 'mon.c']
OSDS = ['osd.0', 'osd.1', 'osd.2']
MANAGERS = ['mgr.x', 'mgr.y']
METADATA_SERVERS = ['mds.m', 'mds.n', 'mds.o', 'mds.p']
DAEMONS = OSDS + MANAGERS + METADATA_SERVERS


class Cluster:
    def __init__(self) -> None:
        self.processes: dict[str, subprocess.Popen] = {}
        self.monitor_program = 'ceph-mon'
        self.client: Any = None
        self.signatures: Any = None

    def start_monitors(self, program: str) -> None:
        self.monitor_program = program
        for name in MONITORS:
            self.start(name)
        self.client = rados.Rados(conffile='', conf={'rados_mon_op_timeout': str(TIMEOUT)})
        self.client.connect()
        self.signatures = ceph_argparse.parse_json_funcsigs(self._send({'prefix': 'get_command_descriptions'}), 'cli')
        self.wait_for_quorum()

    def stop_monitors(self) -> str:
        """Returns the leader, which stops last and has every change."""
        leader = 'mon.' + self.query('quorum_status')['quorum_leader_name']
        self.client.shutdown()
        for name in sorted(MONITORS, key=lambda name: name == leader):
            self.kill(name)
        return leader

    def create(self, name: str) -> None:
        kind = name.split('.')[0]
        os.mkdir(name)
        with open(f'{name}/keyring', 'w') as keyring:
            keyring.write(self.run(f'auth get-or-create {name} mon "profile {kind}" mgr "allow *" osd "allow *" mds "allow *"'))
        if kind == 'osd':
            osd_uuid = str(uuid.uuid4())
            self.run(f'osd new {osd_uuid}')
            subprocess.run([*self._command_line(name), '--mkfs', '--osd-uuid', osd_uuid], check=True, capture_output=True)
        self.start(name)

    def start(self, name: str) -> None:
        if name not in self.processes:
            with open(f'{name}.out', 'a') as output:
                self.processes[name] = subprocess.Popen([*self._command_line(name), '-f'], stdout=output, stderr=output)

    def kill(self, name: str) -> None:
        if process := self.processes.pop(name, None):
            process.kill()
            process.wait()

    def signal_daemons(self, number: signal.Signals) -> None:
        for name in self.processes.keys() - MONITORS:
            self.processes[name].send_signal(number)

    def run(self, line: str, **extra: str) -> str:
        command = ceph_argparse.validate_command(self.signatures, shlex.split(line))
        assert command, f'invalid command: {line}'
        return self._send({**command, **extra})

    def query(self, line: str) -> Any:
        return json.loads(self.run(line, format='json'))

    def wait(self, what: str, condition: Callable[[], Any]) -> None:
        deadline = time.monotonic() + TIMEOUT
        while not condition():
            assert time.monotonic() < deadline, f'timed out waiting for {what}'
            time.sleep(0.5)

    def wait_for_quorum(self) -> None:
        self.wait('a full quorum', lambda: len(self.query('quorum_status')['quorum']) == len(MONITORS))

    def _command_line(self, name: str) -> list[str]:
        kind, daemon_id = name.split('.')
        if kind == 'mon':
            return [self.monitor_program, '-i', daemon_id]
        # MemStore would lose its data when the OSD is killed.
        return [f'ceph-{kind}', '-i', daemon_id, '-k', os.path.abspath(f'{name}/keyring'), '--osd-objectstore', 'bluestore']

    def _send(self, command: dict[str, Any]) -> str:
        code, output, status = self.client.mon_command(json.dumps(command), b'')
        for name, process in self.processes.items():
            assert process.poll() is None, f'{name} exited with {process.returncode}'
        # A random upmap can equal the result of CRUSH, which mgrp rejects because it would have no effect.
        assert code == 0 or 'the PG is already mapped to them' in status, f'{command} failed with {code}: {status}'
        return output.decode()
