"""One `mgrp ceph` that runs many commands, because starting it costs more CPU time than a command."""
import os
import re
import select
import subprocess
import time
from typing import NamedTuple

from ..cluster import STEP_TIMEOUT_S, Cluster

ERROR = re.compile(r'^Error (E[A-Z0-9]+)', re.MULTILINE)
FSID = re.compile(r'^fsid = (\S+)', re.MULTILINE)


class Reply(NamedTuple):
    # 'OK', or the name of an errno.
    result: str
    text: str


class Client:
    """Not thread-safe."""

    def __init__(self, cluster: Cluster) -> None:
        # The client prints no prompt, so the output of 'fsid' marks the end of each reply.
        self.end = FSID.findall((cluster.folder / 'cluster/ceph.conf').read_text(encoding='utf-8'))[0].encode()
        self.process = subprocess.Popen([cluster.environment['MGRP'], 'ceph', '--dir', 'cluster'], cwd=cluster.folder, bufsize=0,
                                        env=cluster.environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def send(self, command: str) -> Reply:
        assert self.process.stdin and self.process.stdout
        self.process.stdin.write(f'{command}\nfsid\n'.encode())
        deadline = time.monotonic() + STEP_TIMEOUT_S
        output = b''
        while not output.rstrip().endswith(self.end):
            is_ready = select.select([self.process.stdout], [], [], max(0, deadline - time.monotonic()))[0]
            part = os.read(self.process.stdout.fileno(), 65536) if is_ready else b''
            if not part:
                raise RuntimeError(f'no reply to: {command}\n{output.decode(errors="replace")}')
            output += part
        text = output.rstrip().removesuffix(self.end).decode(errors='replace').strip()
        errors = ERROR.findall(text)
        return Reply(errors[-1] if errors else 'OK', text)

    def require(self, command: str) -> str:
        reply = self.send(command)
        if reply.result != 'OK':
            raise RuntimeError(f'{command}: {reply.text}')
        return reply.text

    def close(self) -> None:
        self.process.kill()
        self.process.communicate()
