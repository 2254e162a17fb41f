"""Shows that the GC settings take effect. The runtime silently ignores a variable whose name it does not know, even by letter case."""
from __future__ import annotations

import subprocess
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from cluster import TIMEOUT_SECONDS, Cluster, Failure, wait_until

# The checked work makes a process allocate 6 MiB or more, which is about 100 collections with the settings, and a few without them.
MIN_COLLECTIONS = 50

# The runtime makes this system call whenever it suspends its threads.
STRACE = ['strace', '--follow-forks', '--quiet=all', '--trace=membarrier', '--signal=none', '--output']


def check_count(name: str, trace: Path) -> None:
    count = trace.read_text().count('membarrier(')
    print(f'  {name} made {count} collections', flush=True)
    if count < MIN_COLLECTIONS:
        raise Failure(f'{name} made only {count} garbage collections, so this runtime seems to ignore GC_SETTINGS; check their names')


@contextmanager
def of_process(cluster: Cluster, *names: str) -> Iterator[None]:
    """Requires that the running processes collect often during the block's work. The count does not depend on the machine's speed."""
    traces = {name: cluster.folder / f'{name}.trace' for name in names}
    tracers = []
    try:
        for name, trace in traces.items():
            pid = cluster.processes[name].pid
            tracers.append(subprocess.Popen([*STRACE, str(trace), f'--attach={pid}']))
            wait_until(f'strace is attached to {name}',
                       lambda: tracers[-1].poll() is not None or 'TracerPid:\t0\n' not in Path(f'/proc/{pid}/status').read_text())
            if tracers[-1].returncode is not None:
                raise Failure(f'strace cannot attach to {name}: the process has exited, or this test does not run as root')
        yield
    finally:
        for tracer in tracers:
            tracer.terminate()
            tracer.wait(TIMEOUT_SECONDS)
    for name, trace in traces.items():
        check_count(name, trace)


@contextmanager
def of_cli(cluster: Cluster) -> Iterator[None]:
    """The same for the one CLI command that the block runs."""
    trace = cluster.folder / 'cli.trace'
    cluster.cli_wrapper = [*STRACE, str(trace)]
    try:
        yield
    finally:
        cluster.cli_wrapper = []
    check_count('the CLI', trace)
