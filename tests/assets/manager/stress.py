"""Stresses a manager with reloads, commands and sandboxed starts while its garbage collector runs very often.

Usage: stress.py MGRP SECONDS. It refuses a manager that runs on the JIT, and exits with 1 after the first failure.
"""
import collections
import json
import os
import pathlib
import socket
import struct
import subprocess
import sys
import tempfile
import threading
import time

TIMEOUT_SECONDS = 120

# A collection after every 256 KiB of allocations, so that threads are often suspended at arbitrary instructions.
GC_SETTINGS = {'DOTNET_GCgen0size': '40000', 'DOTNET_GCgen0MaxBudget': '40000'}

# The three ways to start a process: forked, forked into a sandbox, and spawned by a confined thread.
MANIFESTS = {
    'plain': {'sandbox': False},
    'forked': {'sandbox': {}},
    'spawned': {'sandbox': {}, 'interpreter': os.path.realpath(sys.executable)},
}

# In a sandbox, the manager performs the chmod for the module.
MODULE = '''
import os
import tempfile
from mgr_module import CLIReadCommand, MgrModule

class Module(MgrModule):
    @CLIReadCommand("NAME ping")
    def ping(self):
        with tempfile.NamedTemporaryFile() as file:
            os.chmod(file.name, 0o640)
        return 0, "pong", ""
'''


class Stress:
    def __init__(self, mgrp: str, folder: pathlib.Path) -> None:
        self.mgrp = mgrp
        self.folder = folder
        self.counts: 'collections.Counter[str]' = collections.Counter()
        self.failures: 'list[str]' = []
        self.done = threading.Event()

    def write_modules(self) -> None:
        for name, members in MANIFESTS.items():
            plugin = self.folder / 'plugins' / name
            plugin.mkdir(parents=True)
            manifest = {'name': name, 'version': '1.0.0', 'language': 'python', **members}
            (plugin / 'plugin.json').write_text(json.dumps(manifest))
            (plugin / 'module.py').write_text(MODULE.replace('NAME', name))

    def ceph(self, *arguments: str) -> str:
        command = [self.mgrp, 'ceph', '--dir', str(self.folder / 'dev'), *arguments]
        return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=TIMEOUT_SECONDS).stdout

    def send(self, request: dict) -> str:
        with socket.socket(socket.AF_UNIX) as client:
            client.settimeout(TIMEOUT_SECONDS)
            client.connect(str(self.folder / 'dev' / 'mgr.x.asok'))
            client.sendall(json.dumps(request).encode() + b'\0')
            with client.makefile('rb') as reply:
                text = reply.read(struct.unpack('>I', reply.read(4))[0]).decode()
        if text.startswith('ERROR'):
            raise RuntimeError(text)
        return text

    def repeat(self, label: str, requests: 'list[dict]', pause: float) -> None:
        try:
            while not self.done.wait(pause):
                for request in requests:
                    self.send(request)
                    self.counts[label] += 1
        except (OSError, RuntimeError, struct.error) as error:
            self.failures.append(f'{label}: {error!r}')
            self.done.set()

    def run(self, seconds: float) -> None:
        pings = [{'prefix': f'{name} ping'} for name in MANIFESTS]
        for name in MANIFESTS:
            self.ceph('mgr', 'module', 'enable', name)
        for name in MANIFESTS:
            self.ceph(name, 'ping')

        work = [('commands', pings, 0.01)]
        for name in MANIFESTS:
            # A spawned interpreter costs much more CPU time than a forked one.
            work.append((f'reloads of {name}', [{'prefix': 'module reload', 'module': name}], 1.0 if name == 'spawned' else 0.0))
        threads = [threading.Thread(target=self.repeat, args=item) for item in work]
        for thread in threads:
            thread.start()
        self.done.wait(seconds)
        self.done.set()
        for thread in threads:
            thread.join()

    def check_log(self) -> None:
        log = (self.folder / 'dev' / 'mgr.x.log').read_text(errors='replace')
        self.failures += [line for line in log.splitlines() if 'Exception' in line or "module host's step" in line][:20]


def main() -> int:
    with tempfile.TemporaryDirectory(prefix='mgrp-stress-') as folder:
        stress = Stress(os.path.abspath(sys.argv[1]), pathlib.Path(folder))
        stress.write_modules()
        output = stress.folder / 'dev.out'
        command = [stress.mgrp, 'dev', '--dir', 'dev', '--mgrs', '1', '--osds', '3', '--plugin-path', 'plugins', '--python', sys.executable]
        with output.open('w') as file:
            dev = subprocess.Popen(command, cwd=folder, env={**os.environ, **GC_SETTINGS}, stdin=subprocess.PIPE, stdout=file, stderr=file)
        try:
            deadline = time.monotonic() + TIMEOUT_SECONDS
            while 'READY' not in output.read_text():
                if dev.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f'the cluster did not start:\n{output.read_text()}')
                time.sleep(0.2)
            if 'libcoreclr' in pathlib.Path(f'/proc/{dev.pid}/maps').read_text():
                sys.exit(f'{stress.mgrp} runs on the JIT; use the mgrp of a NativeAOT publish')
            stress.run(float(sys.argv[2]))
            stress.check_log()
            if dev.poll() is not None:
                stress.failures.append(f'the manager exited with {dev.returncode}:\n{output.read_text()[-4000:]}')
        finally:
            dev.terminate()
            try:
                dev.wait(TIMEOUT_SECONDS)
            except subprocess.TimeoutExpired:
                dev.kill()
                stress.failures.append('the manager did not stop')

    print(*(f'{label}: {count}' for label, count in sorted(stress.counts.items())), *stress.failures, sep='\n')
    return 1 if stress.failures else 0


if __name__ == '__main__':
    sys.exit(main())
