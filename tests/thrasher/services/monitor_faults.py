"""Partitions and replaces monitors."""

import shutil
from contextlib import contextmanager
from typing import Callable, Iterator, Optional

from ..cluster import Cluster
from ..machines import Machines
from ..waiting import Failure, wait_until_resolved


class MonitorFaults:
    def __init__(self, cluster: Cluster, machines: Machines, note: Callable[[str], None]) -> None:
        self._cluster = cluster
        self._machines = machines
        self._note = note
        self._isolated: set[str] = set()

    def isolate(self, monitor: str) -> None:
        for peer in set(self._cluster.topology.monitors) - {monitor}:
            self._machines.separate(monitor, peer)
        self._isolated.add(monitor)
        self.await_quorum()
        self._note("quorums without an isolated monitor")

    def cut_link(self, first: str, second: str) -> None:
        self._machines.separate(first, second)
        self._note("cut links between monitors")

    def await_netsplit(self, *monitors: str) -> None:
        def find_problem() -> Optional[str]:
            check = self._cluster.admin.query("health detail")["checks"].get("MON_NETSPLIT", {})
            details = [detail["message"] for detail in check.get("detail", [])]
            is_named = len(details) == 1 and set(monitors) <= set(details[0].split())
            return None if is_named else f"MON_NETSPLIT has {details} instead of the link {monitors}"

        wait_until_resolved(find_problem, 120)

    @contextmanager
    def forbid_elections(self) -> Iterator[None]:
        before = self._cluster.admin.query("quorum_status")["election_epoch"]
        yield
        after = self._cluster.admin.query("quorum_status")["election_epoch"]
        if after != before:
            raise Failure(f"the election epoch rose from {before} to {after} without a new fault")

    def heal(self) -> None:
        self._machines.heal()
        self._isolated.clear()

    def replace(self, monitor: str, method: str) -> None:
        identifier = monitor.removeprefix("mon.")
        self.await_quorum()
        self._cluster.daemons.kill(monitor)
        self.await_quorum()
        if method == "remove":
            self._cluster.admin.run(f"mon rm {identifier}")
            self.await_quorum()
        shutil.rmtree(self._cluster.folder / monitor)
        (self._cluster.folder / "monmap").write_bytes(self._cluster.admin.run("mon getmap"))
        self._cluster.execute("ceph-mon", "--mkfs", "-i", identifier, "--monmap", "monmap", "--keyring", "keyring")
        self._cluster.daemons.start(monitor)
        self.await_quorum()
        self._note("replaced monitors")

    def await_quorum(self) -> None:
        wait_until_resolved(self._wrong_quorum, 120)

    def _wrong_quorum(self) -> Optional[str]:
        self._cluster.daemons.check()
        expected = {name for name in self._cluster.daemons.pids() if name.startswith("mon.")} - self._isolated
        quorum = {f"mon.{name}" for name in self._cluster.admin.query("quorum_status")["quorum_names"]}
        return None if quorum == expected else f"the quorum is {sorted(quorum)} instead of {sorted(expected)}"
