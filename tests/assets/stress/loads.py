"""The loads. Each is a function that makes one round of requests, and raises Failure if a reply is wrong.

A fault in the suspension of threads shows only if one thread allocates while another is in the affected code, so each phase runs several
loads on one process at a time. They favor code with recursive tail calls: searches of sorted immutable collections, JSON nodes and the
parser of regular expressions.
"""
from __future__ import annotations

import base64
import json
import random
import re
import socket
import struct
import threading
from functools import partial
from typing import Callable

from cluster import MODULES, PINGERS, Cluster, Failure, Host

Load = Callable[[int], None]

ENTITIES = 2000
JOBS = 16
TRANSACTION_KEYS = 1000
DOWNLOAD = bytes(16 << 20)


def expect(what: str, actual: object, expected: object) -> None:
    if actual != expected:
        raise Failure(f'wrong reply for {what}: expected {str(expected)[:300]}, got {str(actual)[:300]}')


def key_of(number: int) -> str:
    """A cephx key of the type AES."""
    return base64.b64encode(struct.pack('<HIIH', 1, 1_700_000_000, 0, 16) + number.to_bytes(16, 'big')).decode()


def relay(host: Host, commands: list[dict[str, str]]) -> list[object]:
    return json.loads(host.send('worker relay', commands=json.dumps(commands)))


def import_keys(cluster: Cluster, _: int) -> None:
    keyring = ''.join(f'[client.k{number}]\nkey = {key_of(number)}\ncaps mon = "allow r"\n' for number in range(ENTITIES))
    cluster.ceph('auth', 'import', '-i', '-', data=keyring)


def look_up_keys(host: Host, turn: int) -> None:
    numbers = random.Random(turn).sample(range(ENTITIES), 50)
    commands = [{'prefix': 'auth get-key', 'entity': f'client.k{number}'} for number in numbers]
    expect('auth get-key', relay(host, commands), list(map(key_of, numbers)))


def write_to_monitors(host: Host, turn: int) -> None:
    values = {f'stress/{host.name}/{number}': f'{turn}.{number}' for number in range(10)}
    expect('config-key set', relay(host, [{'prefix': 'config-key set', 'key': key, 'val': value} for key, value in values.items()]),
           [''] * len(values))
    expect('config-key get', relay(host, [{'prefix': 'config-key get', 'key': key} for key in values]), list(values.values()))


def authenticate(cluster: Cluster, turn: int) -> None:
    number = turn % ENTITIES
    status = json.loads(cluster.ceph('--id', f'k{number}', '--key', key_of(number), 'mon', 'dump', '-f', 'json'))
    expect('mon dump', [monitor['name'] for monitor in status['mons']], ['a', 'b', 'c'])


def change_key(cluster: Cluster, turn: int) -> None:
    key = cluster.ceph('auth', 'get-or-create-key', f'client.new{turn}', 'mon', 'allow r').strip()
    expect('a new key', cluster.ceph('auth', 'get-key', f'client.new{turn}').strip(), key)
    cluster.ceph('auth', 'rm', f'client.new{turn}')


def list_keys(cluster: Cluster, _: int) -> None:
    """The CLI parses a large reply, and renders it with regular expressions."""
    template = '{{ for e in auth_dump; if regex.match e.entity `^client\\.k\\d*[05]$` | array.size > 0; e.key + " "; end; end }}'
    expect('auth ls', sorted(cluster.ceph('auth', 'ls', '-f', f'scriban={template}').split()), sorted(map(key_of, range(0, ENTITIES, 5))))


def write_store(host: Host, turn: int) -> None:
    changed = 100 if turn % 10 == 9 else 2
    host.send('writer write', keys=TRANSACTION_KEYS, changed=changed, value=str(turn))
    if turn % 10 in (0, 9):
        expect('the store', json.loads(host.send('module export', module='writer'))['values'],
               {str(key): str(turn) if key < changed else 'same' for key in range(TRANSACTION_KEYS)})


def set_health(host: Host, turn: int) -> None:
    host.send('worker health', count=20, value=str(turn))


def list_modules(host: Host, _: int) -> None:
    modules = {module['name']: module for module in host.read('module ls')}
    for name in MODULES:
        expect(f'the restarts and the last error of {name}', (modules[name]['restarts'], modules[name]['last_error']), (0, ''))


def list_jobs(host: Host, _: int) -> None:
    expect('module job ls', [job['status'] for job in host.read('module job ls')], ['running'] * JOBS)


def ping(host: Host, _: int) -> None:
    for name in PINGERS:
        expect(f'{name} ping', host.send(f'{name} ping'), 'pong')


def reload(host: Host, turn: int) -> None:
    # A spawned interpreter costs much more CPU time than a forked one.
    host.send('module reload', module='spawned' if turn % 8 == 0 else ('plain', 'forked')[turn % 2])


def download(host: Host, _: int) -> None:
    def serve() -> None:
        with server.accept()[0] as connection:
            connection.sendall(DOWNLOAD)

    with socket.create_server(('127.0.0.1', 0)) as server:
        threading.Thread(target=serve, daemon=True).start()
        expect('worker download', host.send('worker download', port=server.getsockname()[1]), str(len(DOWNLOAD)))


def match(host: Host, turn: int) -> None:
    generator = random.Random(turn)
    words = [''.join(generator.choices('abcd', k=60)) for _ in range(200)]
    pattern = f'^(?:{words[0][:2]}|(?:{words[1][:3]})+)(?:a|b[cd]{{1,3}})*.*{words[2][:2]}$'
    expect('worker match', json.loads(host.send('worker match', pattern=pattern, words=json.dumps(words))),
           sorted(word for word in words if re.search(pattern, word)))


def of_host(host: Host) -> dict[str, Load]:
    return {load.__name__: partial(load, host) for load in (write_store, set_health, list_modules, list_jobs, ping, reload)}


def phases(cluster: Cluster) -> dict[str, dict[str, Load]]:
    manager, sidecar = cluster.manager, cluster.sidecar
    return {
        'sidecar': of_host(sidecar),
        'manager': of_host(manager),
        'monitors and CLI': {
            'look-ups of the manager': partial(look_up_keys, manager),
            'look-ups of the sidecar': partial(look_up_keys, sidecar),
            'writes': partial(write_to_monitors, manager),
            **{load.__name__: partial(load, cluster) for load in (import_keys, authenticate, change_key, list_keys)},
        },
        'mgrp-js': {load.__name__: partial(load, sidecar) for load in (download, match)},
    }
