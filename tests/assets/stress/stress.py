#!/usr/bin/env python3
"""Runs the NativeAOT monitors, manager, sidecar, CLI and mgrp-js under load, with very frequent garbage collections.

NativeAOT has its own code to suspend threads and to call native functions, which tests on the JIT never run. This exits with 1 after
the first crash, unexpected exception, module restart or wrong reply, and keeps the logs.
"""
from __future__ import annotations

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

import gc_count
import loads
from cluster import Cluster, Failure

CHECK_SECONDS = 1


def run_phase(cluster: Cluster, phase: dict[str, loads.Load], seconds: float) -> list[str]:
    """Repeats each load in its own thread, at least once, and returns the failures."""
    failures: list[str] = []
    rounds = dict.fromkeys(phase, 0)
    done = threading.Event()

    def repeat(name: str) -> None:
        try:
            while not rounds[name] or not done.is_set():
                phase[name](rounds[name])
                rounds[name] += 1
        except Exception as error:  # A corrupt reply can cause any error.
            failures.append(f'{name}: {error!r}')
            done.set()

    threads = [threading.Thread(target=repeat, args=[name], daemon=True) for name in phase]
    for thread in threads:
        thread.start()
    deadline = time.monotonic() + seconds
    while not done.wait(CHECK_SECONDS) and time.monotonic() < deadline:
        # The loads may wait for a process that has died, so do not wait for them.
        if cluster.find_exits():
            done.set()
            return list(failures)
    done.set()
    if not failures:
        for thread in threads:
            thread.join()
    print('  rounds:', ', '.join(f'{name} {count}' for name, count in rounds.items()), flush=True)
    return list(failures)


def check_collections(cluster: Cluster) -> None:
    """This also creates the cephx keys and the stores that the phases use."""
    with gc_count.of_process(cluster, 'mon.a', 'mon.b', 'mon.c'):
        for turn in range(4):
            loads.import_keys(cluster, turn)
    with gc_count.of_cli(cluster):
        loads.list_keys(cluster, 0)
    for host in (cluster.manager, cluster.sidecar):
        with gc_count.of_process(cluster, host.name):
            for turn in range(2):
                loads.write_store(host, turn)
        with gc_count.of_process(cluster, f'mgrp-js of {host.name}'):
            loads.download(host, 0)


def run(cluster: Cluster, seconds: float, only: list[str]) -> list[str]:
    phases = loads.phases(cluster)
    cluster.start()
    check_collections(cluster)
    for name in only or phases:
        print(name, flush=True)
        started = time.monotonic()
        failures = run_phase(cluster, phases[name], seconds)
        if failures or cluster.find_exits() or cluster.find_logged_errors():
            return [f"the phase '{name}' failed after {time.monotonic() - started:.0f} s", *failures]
    for host in (cluster.manager, cluster.sidecar):
        loads.list_modules(host, 0)
    return []


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('mgrp', type=Path, help='the mgrp of the packages, or of a NativeAOT publish')
    parser.add_argument('--seconds', type=float, default=50, help='the duration of each phase')
    parser.add_argument('--phase', action='append', default=[], choices=loads.phases(Cluster(Path(), Path())), help='default: all')
    arguments = parser.parse_args()
    os.umask(0o022)  # A host refuses plugins that other users can write.
    cluster = Cluster(arguments.mgrp.resolve(), Path(tempfile.mkdtemp(prefix='mgrp-stress-')))
    try:
        failures = run(cluster, arguments.seconds, arguments.phase)
    except (Failure, OSError, subprocess.SubprocessError) as error:
        failures = [str(error)]
    finally:
        exits = cluster.find_exits()
        unclean = cluster.stop()

    failures += [*exits, *unclean, *cluster.find_logged_errors()]
    if failures:
        print(*failures, f'FAILED; the logs are in {cluster.folder}', sep='\n')
        return 1
    shutil.rmtree(cluster.folder)
    print('passed')
    return 0


if __name__ == '__main__':
    sys.exit(main())
