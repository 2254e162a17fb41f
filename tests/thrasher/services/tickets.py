"""Changes the lifetime of tickets, and checks that a client can still use an old one."""

import re
from concurrent.futures import wait
from functools import partial
from typing import Callable

import rados

from ..cluster import Cluster
from ..waiting import bounded, in_background

_OPTION = "auth_service_ticket_ttl"
# A longer wait would let the client renew a useless ticket.
_WRITE_TIMEOUT = 25


class Tickets:
    def __init__(self, cluster: Cluster, note: Callable[[str], None], report: Callable[[str], None]) -> None:
        self._cluster = cluster
        self._note = note
        self._report = report
        self._idle_clients: list[rados.Rados] = []

    def set_lifetime(self, seconds: str) -> None:
        """The first keys need the option in ceph.conf, which overrides `ceph config set`."""
        conf = self._cluster.conf
        changed = conf.with_suffix(".new")
        changed.write_text(re.sub(f"{_OPTION} = .*", f"{_OPTION} = {seconds}", conf.read_text()))
        changed.replace(conf)
        for daemon in self._cluster.daemons.pids():
            if daemon.startswith("mon."):
                self._cluster.tell(daemon, f"config set {_OPTION} {seconds}")
        self._note("changes of the ticket lifetime")

    def connect_idle_client(self) -> None:
        """The client gets its tickets now, and shows them to an OSD only in `use_idle_clients`."""
        self._idle_clients.append(self._cluster.connect())

    def use_idle_clients(self, pool: str) -> None:
        while self._idle_clients:
            client = self._idle_clients.pop()
            io = client.open_ioctx(pool)
            write = in_background(partial(io.write_full, "idle", b"written"))
            if not wait([write], _WRITE_TIMEOUT).done:
                self._report(f"a client that had been idle could not write within {_WRITE_TIMEOUT} s")
                continue
            write.result()
            io.close()
            bounded("closing the idle client", client.shutdown)
            self._note("writes of idle clients")

    def count_keys(self) -> int:
        logs = [(self._cluster.folder / f"{osd}.log").read_bytes() for osd in self._cluster.topology.osds]
        return len({key for log in logs for key in re.findall(rb"service osd secret_id=(\d+)", log)})
