"""Runs three monitors on stalling disks, and reports elections, redundancy, writes and reads. Fails if a write is lost. Needs root."""

import argparse
import json
import os
import shutil
import tempfile
import threading
import time
import uuid
from functools import partial
from pathlib import Path
from typing import Any, Callable, Optional

import rados

from .. import program
from ..admin import Admin
from ..cluster import Cluster
from ..topology import Topology
from ..waiting import in_background, wait_until_resolved
from .disks import Disks
from .profiles import PROFILES, SECONDS, UPGRADE, Event

_TOPOLOGY = Topology(hosts=(), manager_count=0)
# Its disk is the one that stalls least, so it serves the client and the status.
_OBSERVER = "mon.b"
_WARM_UP_SECONDS = 10
# Each writer pauses for its own time after a reply. Writers in step would share their commits, and leave gaps for reads.
_WRITER_PAUSES = (0.2, 0.5, 0.8)
_READER_PAUSE = 0.5
_SESSION_PAUSE = 5


class Trial:
    def __init__(self, cluster: Cluster, disks: Disks, mgrp: Optional[Path]) -> None:
        self._cluster = cluster
        self._disks = disks
        self._mgrp = mgrp
        self._acknowledged: dict[str, float] = {}
        self._slow_disks: set[str] = set()
        self._is_over = threading.Event()

    def run(self, events: list[Event]) -> str:
        self._await_full_quorum()
        time.sleep(_WARM_UP_SECONDS)
        self._await_full_quorum()
        for option in ("paxos_propose_interval", "paxos_min_wait"):
            self._cluster.admin.run(f"config rm mon {option}")
        writers = [Admin(self._connect(_OBSERVER), timeout=2 * SECONDS) for _ in _WRITER_PAUSES]
        readers = [Admin(self._connect(monitor), timeout=2 * SECONDS) for monitor in _TOPOLOGY.monitors]
        epoch = self._status()["election_epoch"]

        began = time.monotonic()
        workers = [in_background(partial(self._write, writer, pause)) for writer, pause in zip(writers, _WRITER_PAUSES)]
        workers.append(in_background(lambda: self._apply(events, began)))
        reads = [in_background(partial(self._measure_longest, partial(self._read, reader), _READER_PAUSE)) for reader in readers]
        sessions = in_background(lambda: self._measure_longest(self._open_session, _SESSION_PAUSE))
        incomplete = self._measure_incomplete(began + SECONDS)
        times = [began, *sorted(self._acknowledged.values()), time.monotonic()]
        elections = (self._status()["election_epoch"] - epoch + 1) // 2
        self._is_over.set()

        for monitor in _TOPOLOGY.monitors:
            self._disks.delay_each_sync(monitor, 0)
        for worker in workers:
            worker.result()
        self._await_full_quorum()
        pause = max(later - earlier for earlier, later in zip(times, times[1:]))
        waits = " / ".join(f"{read.result():.1f}" for read in reads)
        return (f"{elections} elections, incomplete for {incomplete:.0f} of {SECONDS} s, {len(times) - 2} writes, "
                f"longest gap {pause:.1f} s, longest read by rank {waits} s, longest new session {sessions.result():.1f} s, "
                f"slow disks [{' '.join(sorted(self._slow_disks))}]")

    def count_lost_writes(self) -> int:
        stored = self._cluster.admin.query("config-key dump stalls/")
        return sum(stored.get(key) != key for key in self._acknowledged)

    def _connect(self, monitor: str) -> rados.Rados:
        """If this monitor disconnects the client, the client moves to another one."""
        addresses = self._status()["monmap"]["mons"][_TOPOLOGY.monitors.index(monitor)]["public_addrs"]["addrvec"]
        return self._cluster.connect(mon_host_override=f"v2:{addresses[0]['addr']}")

    def _status(self) -> Any:
        return self._cluster.tell(_OBSERVER, "mon_status")

    def _is_complete(self) -> bool:
        try:
            return len(self._status()["quorum"]) == _TOPOLOGY.monitor_count
        except RuntimeError:
            return False

    def _await_full_quorum(self) -> None:
        wait_until_resolved(lambda: None if self._is_complete() else "the quorum is incomplete")

    def _measure_incomplete(self, end: float) -> float:
        total = 0.0
        while (sampled := time.monotonic()) < end:
            time.sleep(0.5)
            total += 0 if self._is_complete() else time.monotonic() - sampled
        return total

    def _write(self, client: Admin, pause: float) -> None:
        while not self._is_over.wait(pause):
            key = f"stalls/{uuid.uuid4()}"
            client.send({"prefix": "config-key set", "key": key, "val": key})
            self._acknowledged[key] = time.monotonic()

    def _read(self, client: Admin) -> None:
        checks = json.loads(client.send({"prefix": "health", "detail": "detail", "format": "json"}))["checks"]
        self._slow_disks.update(line["message"].split()[0] for line in checks.get("MON_DISK_SLOW", {}).get("detail", []))

    def _open_session(self) -> None:
        self._cluster.connect().shutdown()

    def _measure_longest(self, call: Callable[[], None], pause: float) -> float:
        longest = 0.0
        while not self._is_over.wait(pause):
            began = time.monotonic()
            call()
            longest = max(longest, time.monotonic() - began)
        return longest

    def _apply(self, events: list[Event], began: float) -> None:
        for event in sorted(events):
            time.sleep(max(0, began + event.at - time.monotonic()))
            if event.kind == "next":
                self._disks.delay_next_sync(event.monitor, event.seconds)
            elif event.kind == "each":
                self._disks.delay_each_sync(event.monitor, event.seconds)
            else:
                self._restart(event.monitor, self._mgrp if event.kind == "upgrade" else None)

    def _restart(self, monitor: str, executable: Optional[Path]) -> None:
        self._cluster.daemons.stop(monitor)
        if executable:
            link = self._cluster.folder / "bin/links/ceph-mon"
            link.unlink()
            link.symlink_to(executable.absolute())
        self._cluster.daemons.start(monitor)


def main() -> int:
    parser = argparse.ArgumentParser(prog="disk-stalls", description=__doc__)
    parser.add_argument("--daemons", choices=("mgrp", "ceph"), default="mgrp", help="the monitors (default: mgrp)")
    test = parser.add_mutually_exclusive_group(required=True)
    test.add_argument("--profile", choices=list(PROFILES), help="how the disks stall")
    test.add_argument("--upgrade-from", type=Path, metavar="MGRP", help="upgrade from this executable while one disk stalls")
    parser.add_argument("--logs", type=Path, metavar="DIR", help="copy the monitors' logs to this directory")
    arguments = parser.parse_args()
    mgrp = program.find_mgrp(parser, arguments.daemons)
    if arguments.upgrade_from and not (mgrp and arguments.upgrade_from.is_file()):
        parser.error("--upgrade-from needs an mgrp executable, and cannot be used with --daemons ceph")

    with tempfile.TemporaryDirectory(prefix="thrash-disks-") as folder:
        disks = Disks(Path(folder), _TOPOLOGY.monitors, is_dotnet=mgrp is not None)
        with Cluster(_TOPOLOGY, arguments.upgrade_from or mgrp, launcher=disks.launcher, base=Path(os.devnull)) as cluster:
            trial = Trial(cluster, disks, mgrp)
            result = trial.run(UPGRADE if arguments.upgrade_from else PROFILES[arguments.profile])
            lost = trial.count_lost_writes()
            if arguments.logs:
                arguments.logs.mkdir(parents=True, exist_ok=True)
                for log in cluster.folder.glob("mon.*.log"):
                    shutil.copy(log, arguments.logs)
    print(f"{arguments.profile or 'upgrade'}: {result}, {lost} lost; load average {os.getloadavg()[1]:.1f}")
    return 1 if lost else 0


if __name__ == "__main__":
    program.run_and_exit(main)
