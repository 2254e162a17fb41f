"""A temporary dev cluster, next to which the steps of a session run."""
import os
import shutil
import subprocess
import tempfile
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator, NamedTuple

from qualification import ROOT

from . import SOURCES
from .session import significant_lines

FUNCTIONS = ROOT / 'tests/assets/releases/functions.sh'
STEP_TIMEOUT_S = 300
STOP_TIMEOUT_S = 30
# A manager refuses plugins that other users can write.
UMASK = 0o022


class Result(NamedTuple):
    exit_code: int
    output: list[str]
    errors: str


class Cluster:
    def __init__(self, mgrp: Path, folder: Path) -> None:
        self.folder = folder
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(('CEPH_', 'MGRP'))}
        self.environment = {**inherited, 'MGRP': str(mgrp.resolve()), 'CEPH_CONF': str(folder / 'cluster/ceph.conf'), 'LC_ALL': 'C.UTF-8'}

    def run(self, command: str) -> Result:
        # Unlike a timeout of subprocess.run, this one also ends the programs that the step has started.
        shell = ['timeout', '--verbose', '--kill-after=10', str(STEP_TIMEOUT_S), 'bash', '-c']
        done = subprocess.run([*shell, f'. "$0"\n{command}', str(FUNCTIONS)], cwd=self.folder, env=self.environment,
                              stdin=subprocess.DEVNULL, capture_output=True, encoding='utf-8', errors='replace', umask=UMASK)
        return Result(done.returncode, significant_lines(done.stdout), done.stderr)

    def require(self, command: str) -> list[str]:
        result = self.run(command)
        if result.exit_code != 0:
            raise RuntimeError('\n'.join([f'exit code {result.exit_code} from: {command}', *result.output, result.errors]))
        return result.output

    def copy_sources(self) -> None:
        """The copy is outside the repository, so that MSBuild does not import today's Directory.* files."""
        shutil.copytree(SOURCES, self.folder / 'sources')
        self.require('chmod -R go-w sources')

    def restore(self, release: Path) -> None:
        for file in release.iterdir():
            shutil.copyfile(file, self.folder / file.name)
        self.require('restore')


@contextmanager
def start(mgrp: Path, *options: str) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(prefix='mgrp-replay-') as folder, open(Path(folder, 'dev.log'), 'wb') as log:
        cluster = Cluster(mgrp, Path(folder))
        cluster.require('mkdir plugins')
        command = [cluster.environment['MGRP'], 'dev', '--dir', 'cluster', '--hold', '--plugin-path', 'plugins', *options]
        dev = subprocess.Popen(command, cwd=folder, env=cluster.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log, umask=UMASK)
        try:
            cluster.require('patience=180 soon says READY cat dev.log')
            yield cluster
        finally:
            dev.terminate()
            try:
                dev.wait(STOP_TIMEOUT_S)
            except subprocess.TimeoutExpired:
                dev.kill()
                dev.wait()
