"""Plays the hosts and the faults of one procedure. No reply to the procedure waits for anything in the cluster."""

import shlex
import threading
import time
import uuid
from concurrent.futures import Future
from functools import partial
from typing import Callable

from ..admin import Refused
from ..cluster import Cluster
from ..waiting import Failure, in_background
from .client import Client
from .plan import HOSTS, NO_SPACE, UPGRADE, Case

# An election, the read lease of a stopped OSD and peering fit into this.
_BLOCKED_AFTER = 60
_BOOT_TIME = 15
_FAULT_TIME = 45
_SHUTDOWN_DELAY = 60


def launcher(daemon: str) -> list[str]:
    """Gives each daemon the host name that it reports in its metadata."""
    host = next(host for host, daemons in HOSTS.items() if daemon in daemons)
    return ["unshare", "--uts", "sh", "-c", f'hostname {host} && exec "$@"', "sh"]


class Site:
    """After each stop, the client checks all objects. No daemon starts during that check, so a short outage cannot hide harm."""

    def __init__(self, cluster: Cluster, client: Client, case: Case) -> None:
        self.harm: list[str] = []
        self.longest_check = 0.0
        self._cluster = cluster
        self._client = client
        self._case = case
        self._guards = 0
        self._checks = 0
        self._rebooting: set[str] = set()
        self._boot_ids = {host: str(uuid.uuid4()) for host in HOSTS}
        self._lock = threading.Condition()
        self._work: list[Future[None]] = []

    def answer(self, words: list[str]) -> tuple[int, str]:
        if words[0] == "guard-starts":
            self._guards += 1
            self.require_hosts_back()
            if self._guards == self._case.fault_guard:
                self._begin(self._inject_fault)
            # With noout, only the timeout ends the wait for a dead OSD.
            return 0, "2m" if self._guards > 2 and not self._case.can_finish else "15m"
        if words[2:] == ["cat", "/proc/sys/kernel/random/boot_id"]:
            boot_id = self._boot_ids.get(words[1])
            return (0, boot_id) if boot_id else (255, "")
        _log(" ".join(words))
        if self._case.fault == NO_SPACE:
            self.harm.append(f"'{shlex.join(words)}' ran although the data does not fit")
        if words[0] == "ceph":
            return self._send(words[1:])
        return self._run_on(words[1], words[2:]), ""

    def require_hosts_back(self) -> None:
        if self._guards and self._rebooting:
            self.harm.append(f"guard returned before {sorted(self._rebooting)} had rebooted")

    def finish(self) -> None:
        """An OSD that died for good returns only if the procedure had to stop, because the cluster may then need it."""
        for work in self._work:
            work.result(600)
        if self._case.victim and not self._case.can_finish:
            self._start([self._case.victim])
        self._cluster.daemons.check()

    def _send(self, words: list[str]) -> tuple[int, str]:
        """On a busy machine, Ceph's CLI starts so slowly that it would act as a wait."""
        try:
            output = self._cluster.admin.run(shlex.join(words)).decode()
        except Refused as refusal:
            _log(str(refusal))
            return 22, ""
        if output:
            _log(output.strip())
        return 0, output

    def _run_on(self, host: str, command: list[str]) -> int:
        if command == ["reboot"]:
            self._rebooting.add(host)
            self._begin(partial(self._reboot, host, self._case.chance.uniform(0, 20)))
            return self._case.chance.choice([0, 255])
        if command == [UPGRADE]:
            self._rebooting.add(host)
            self._restart(HOSTS[host])
            self._begin(partial(self._reboot, host, _SHUTDOWN_DELAY))
        elif command[0] == "systemctl":
            self._stop(HOSTS[host] if command[-1] == "ceph.target" else [command[-1].replace("ceph-osd@", "osd.")])
        elif command[0] == "ceph-volume":
            with self._lock:
                self._cluster.create_osds(f"osd.{command[4]}")
        else:
            raise Failure(f"there is no stub for {command}")
        return 0

    def _begin(self, work: Callable[[], None]) -> None:
        self._work.append(in_background(work))

    def _reboot(self, host: str, delay: float) -> None:
        time.sleep(delay)
        self._boot_ids.pop(host, None)
        self._stop(HOSTS[host])
        time.sleep(_BOOT_TIME)
        self._boot_ids[host] = str(uuid.uuid4())
        self._start(HOSTS[host])
        self._rebooting.remove(host)

    def _restart(self, daemons: list[str]) -> None:
        with self._lock:
            _log(f"restarting {daemons}")
            for daemon in daemons:
                self._cluster.daemons.stop(daemon)
                self._cluster.daemons.start(daemon)

    def _stop(self, daemons: list[str]) -> None:
        with self._lock:
            _log(f"stopping {daemons}")
            self._checks += 1
            for daemon in daemons:
                (self._cluster.daemons.stop if daemon.startswith("osd.") else self._cluster.daemons.kill)(daemon)
        self._begin(partial(self._check, daemons))

    def _check(self, stopped: list[str]) -> None:
        start = time.monotonic()
        if blocked := self._client.count_blocked(_BLOCKED_AFTER):
            self.harm.append(f"{blocked} requests were blocked after the stop of {', '.join(stopped)}")
        with self._lock:
            self.longest_check = max(self.longest_check, time.monotonic() - start)
            self._checks -= 1
            self._lock.notify_all()

    def _start(self, daemons: list[str]) -> None:
        with self._lock:
            if not self._lock.wait_for(lambda: self._checks == 0, 600):
                raise Failure("the client's check did not end")
            _log(f"starting {daemons}")
            for daemon in daemons:
                self._cluster.daemons.start(daemon)

    def _inject_fault(self) -> None:
        case = self._case
        time.sleep(case.fault_delay)
        if case.fault == "the manager fails over":
            _log(case.fault)
            self._cluster.admin.run("mgr fail")
        elif case.fault != "no fault":
            _log(f"{case.fault}: {case.victim}")
            with self._lock:
                (self._cluster.daemons.freeze if case.fault == "an OSD freezes" else self._cluster.daemons.kill)(case.victim)
            if case.fault != "an OSD dies for good":
                time.sleep(_FAULT_TIME)
                self._start([case.victim])


def _log(text: str) -> None:
    print(time.strftime("%T"), text, flush=True)
