"""load.py SECONDS FAILOVERS: uses every bundled module while it fails the manager over, and describes the run in load.json."""
import base64
import collections
import http.client
import http.server
import json
import os
import ssl
import sys
import threading
import time
import urllib.request
from collections.abc import Callable
from functools import partial
from pathlib import Path

import rados

# Of the API key and the webhook. A cluster can have several runs.
NAME = f'leaks{os.getpid()}'
PROMETHEUS_PORT = 31740
REST_PORT = 31741
ROUND_SECONDS = 2
TIMEOUT_SECONDS = 30
# The others can meet a failover, an election or a dead OSD.
MIN_SUCCESS_RATE = 0.5
MODULES = ['checkup', 'diagnose', 'fsstatus', 'preview', 'prometheus', 'rebalance', 'rest', 'volume_usage', 'webhook']


class Receiver(http.server.BaseHTTPRequestHandler):
    posts = 0

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers['Content-Length']))
        Receiver.posts += 1
        self.send_response(200)
        self.send_header('Content-Length', '0')
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass


class Cluster:
    def __init__(self) -> None:
        # The script's own clients would report that their admin socket is taken.
        options = {'admin_socket': '', 'rados_mon_op_timeout': str(TIMEOUT_SECONDS)}
        self._client = rados.Rados(conffile=os.environ['CEPH_CONF'], conf=options)
        self._client.connect()
        # The REST API has a self-signed certificate.
        handler = urllib.request.HTTPSHandler(context=ssl._create_unverified_context())
        self._web = urllib.request.build_opener(urllib.request.ProxyHandler({}), handler)
        self.api_key = ''

    def mon(self, prefix: str, **arguments: object) -> str:
        return self._reply(prefix, self._client.mon_command(json.dumps({'prefix': prefix, **arguments}), b''))

    def mgr(self, prefix: str, **arguments: object) -> str:
        return self._reply(prefix, self._client.mgr_command(json.dumps({'prefix': prefix, **arguments}), b''))

    def get(self, url: str) -> None:
        credentials = base64.b64encode(f'{NAME}:{self.api_key}'.encode()).decode()
        request = urllib.request.Request(url, headers={'Authorization': f'Basic {credentials}'})
        with self._web.open(request, timeout=TIMEOUT_SECONDS) as response:
            response.read()

    @staticmethod
    def _reply(prefix: str, reply: tuple[int, bytes, str]) -> str:
        code, output, status = reply
        if code != 0:
            raise OSError(-code, f'{prefix}: {status}')
        return output.decode()


def retry(action: Callable[[], str]) -> str:
    deadline = time.monotonic() + 300
    while True:
        try:
            return action()
        except OSError:
            if time.monotonic() > deadline:
                raise
            time.sleep(1)


def set_up(cluster: Cluster) -> None:
    receiver = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Receiver)
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    for option, value in {'prometheus/server_port': PROMETHEUS_PORT, 'rest/server_port': REST_PORT}.items():
        retry(partial(cluster.mon, 'config set', who='mgr', name=f'mgr/{option}', value=str(value), force=True))
    caps = ['mon', 'allow r', 'osd', 'allow r class-read', 'mds', 'allow r']
    retry(partial(cluster.mon, 'auth get-or-create', entity='client.mgrp-reader.volume_usage', caps=caps))
    for module in MODULES:
        retry(partial(cluster.mon, 'mgr module enable', module=module))
    cluster.api_key = retry(partial(cluster.mgr, 'auth_key_create', key_name=NAME)).strip()
    retry(partial(cluster.mgr, 'webhook add', name=NAME, url=f'http://127.0.0.1:{receiver.server_port}', kind='plain'))


def requests(cluster: Cluster) -> dict[str, tuple[int, Callable[[], object]]]:
    """Each request with the number of rounds between two uses."""
    api = f'https://127.0.0.1:{REST_PORT}/api/v2'
    return {
        'scrape': (1, partial(cluster.get, f'http://127.0.0.1:{PROMETHEUS_PORT}/metrics')),
        'REST osd': (2, partial(cluster.get, f'{api}/cluster/osd')),
        'REST pool': (3, partial(cluster.get, f'{api}/cluster/pool')),
        'log': (1, lambda: cluster.mon('log', logtext=[f'entry of {time.time()}'], level='warn')),
        'webhook test': (1, partial(cluster.mgr, 'webhook test', name=NAME)),
        'osd status': (2, partial(cluster.mgr, 'osd status')),
        'fs status': (3, partial(cluster.mgr, 'fs status')),
        'checkup': (5, partial(cluster.mgr, 'checkup')),
        'diagnose': (3, partial(cluster.mgr, 'diagnose')),
        'preview': (3, partial(cluster.mgr, 'preview', words=['osd', 'out', '0'])),
        'rebalance plan': (5, partial(cluster.mgr, 'rebalance plan')),
        'volume usage': (3, partial(cluster.mgr, 'volume usage')),
        'pg dump': (3, partial(cluster.mgr, 'pg dump', format='json')),
    }


class Load:
    def __init__(self, cluster: Cluster) -> None:
        self.sent: collections.Counter[str] = collections.Counter()
        self.succeeded: collections.Counter[str] = collections.Counter()
        self.errors: dict[str, Exception] = {}
        self._requests = requests(cluster)
        self._round = 0

    def run_until(self, end: float) -> None:
        while time.time() < end:
            self._round += 1
            for name, (period, send) in self._requests.items():
                if self._round % period == 0:
                    self._try(name, send)
            time.sleep(ROUND_SECONDS)

    def _try(self, name: str, send: Callable[[], object]) -> None:
        self.sent[name] += 1
        try:
            send()
            self.succeeded[name] += 1
        except (OSError, http.client.HTTPException) as error:
            self.errors[name] = error


def fail_over(cluster: Cluster) -> str:
    managers = json.loads(cluster.mon('mgr dump', format='json'))
    if not (managers['available'] and managers['standbys']):
        raise OSError('there is no available manager with a standby')
    return cluster.mon('mgr fail', who=managers['active_name'])


def main() -> None:
    seconds, failovers = (int(argument) for argument in sys.argv[1:])
    cluster = Cluster()
    set_up(cluster)
    load = Load(cluster)
    start = time.time()
    for failover in range(failovers):
        load.run_until(start + seconds * (failover + 0.5) / failovers)
        retry(partial(fail_over, cluster))
    load.run_until(start + seconds)
    end = time.time()
    retry(partial(cluster.mgr, 'webhook rm', name=NAME))
    active = json.loads(retry(partial(cluster.mon, 'mgr dump', format='json')))['active_name']
    Path('load.json').write_text(json.dumps({'start': start, 'end': end, 'failovers': failovers, 'active': active, 'modules': MODULES}))

    print(f'{failovers} failovers, {Receiver.posts} webhook posts, successful requests: {dict(load.succeeded)}')
    failed = [name for name, sent in load.sent.items() if load.succeeded[name] < sent * MIN_SUCCESS_RATE]
    if failed:
        sys.exit('\n'.join(f'{name}: {load.succeeded[name]} of {load.sent[name]} succeeded: {load.errors[name]}' for name in failed))


if __name__ == '__main__':
    main()
