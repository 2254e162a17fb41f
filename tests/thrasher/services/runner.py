"""Adds a file system, more actions and quiet points to the thrasher."""

import resource
import shlex
from collections import Counter
from pathlib import Path
from typing import Optional

from .. import recovery
from ..cluster import Cluster
from ..crashes import Signature
from ..journal import Journal
from ..machines import CONTROL_ADDRESS, Machines
from ..runner import Step, Thrasher
from ..topology import Topology
from . import mds_evidence, state
from .file_system import FileSystem
from .fs_map import STATES
from .generator import POOL
from .mds_faults import MdsFaults
from .monitor_faults import MonitorFaults
from .quiet import QuietPoint
from .tickets import Tickets

# By then, the generator has played every episode.
_LONG_RUN_SECONDS = 1500
_LONG_RUN_MINIMUM = {
    **{f"MDS failures in up:{name}": 1 for name in STATES},
    **{f"quiet points with {code}": 1 for code in ("MDS_ALL_DOWN", "MDS_INSUFFICIENT_STANDBY", "MON_CLOCK_SKEW", "MON_DOWN")},
    "MDS crashes at kill points": 3,
    "changes of the ticket lifetime": 2,
    "clock steps": 4,
    "cut links between monitors": 1,
    "quorums without an isolated monitor": 1,
    "replaced monitors": 1,
    "rotating keys in use": 10,
    "writes of idle clients": 1,
}


def create_cluster(topology: Topology, machines: Machines, mgrp: Optional[Path]) -> Cluster:
    # Each kill point would leave a core file.
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    options = Path(__file__).with_name("options.conf").read_text() + machines.configuration()
    addresses = [machines.address_of(monitor) for monitor in topology.monitors]
    return Cluster(topology, mgrp, options, CONTROL_ADDRESS, machines.launcher, monitor_addresses=addresses)


class ServiceThrasher(Thrasher):
    def __init__(self, cluster: Cluster, machines: Machines, journal: Journal, record: Optional[Path]) -> None:
        super().__init__(cluster, [journal.observe], {POOL: "self-snaps 4 4 replicated replicated_rule --size 2"})
        self._machines = machines
        self._journal = journal
        self._record = record
        self._control_crashes = cluster.daemons.ceph_crashes.seen_in_control
        self._recorded_lines: list[str] = []
        self._last_state: state.State = {}
        self._files = FileSystem(self, self._note)
        self._mds = MdsFaults(self, self._files, self._note, self._report)
        self._monitors = MonitorFaults(cluster, machines, self._note)
        self._tickets = Tickets(cluster, self._note, self._report)

    def __enter__(self) -> "ServiceThrasher":
        self.actions.perform(f"kill {' '.join(self.cluster.topology.managers)}")
        self.cluster.install_modules({})
        super().__enter__()
        self._files.create()
        self.actions.handlers.update({
            "kill-in": self._mds.kill_in,
            "kill-at": self._mds.kill_at,
            "kill-rank": self._mds.kill_rank,
            "kill-standbys": self._mds.kill_standbys,
            "await-ranks": self._files.await_ranks,
            "flush-journal": self._files.flush_journal,
            "mount": lambda: self._files.require_writers("mount"),
            "unmount": lambda: self._files.require_writers("unmount"),
            "isolate": self._monitors.isolate,
            "cut-link": self._monitors.cut_link,
            "check-cut": self._check_cut,
            "heal": self._monitors.heal,
            "replace-monitor": self._monitors.replace,
            "await-quorum": self._monitors.await_quorum,
            "ticket-lifetime": self._tickets.set_lifetime,
            "connect-idle": self._tickets.connect_idle_client,
            "use-idle": self._tickets.use_idle_clients,
            "clock": self._step_clock,
            "commit-delay": lambda seconds: self.cluster.set_commit_delay(float(seconds)),
            "control-crash": lambda *fields: self._control_crashes.add(Signature(*fields)),
            "quiet": self._quiet,
            "restore": self._restore,
        })
        return self

    def __exit__(self, error_type: Optional[type], *details: object) -> None:
        # This comes first, because closing the mounts can release a stuck MDS.
        if error_type:
            for verdict in mds_evidence.save(self.cluster):
                print(f"{verdict}; see {mds_evidence.FILE_NAME}", flush=True)
        super().__exit__(error_type, *details)

    def perform(self, action: str) -> Step:
        step = super().perform(action)
        if self._record:
            self._recorded_lines.append(f"quiet {state.to_text(self._last_state)}" if step.verb == "quiet" else action)
            # They come first, because a race can occur earlier in the replay.
            crashes = [shlex.join(["control-crash", *signature]) for signature in sorted(self._control_crashes)]
            self._record.write_text("\n".join(crashes + self._recorded_lines) + "\n")
        return step

    def finish(self) -> Counter[str]:
        self.run(["restore", "quiet"])
        self.reached["rotating keys in use"] = self._tickets.count_keys()
        self.reached["MDS crashes at kill points"] = sum(count for name, count in self.reached.items() if "mds_kill_" in name)
        return super().finish()

    def _minimum(self, counts: Counter[str], seconds: float) -> dict[str, int]:
        return {
            **super()._minimum(counts, seconds),
            "accepted commands": max(counts["refused actions"], int(seconds / 300)),
            "quiet points": 1 + int(seconds / 180),
            "files written": 1 + int(seconds / 20),
            **(_LONG_RUN_MINIMUM if seconds >= _LONG_RUN_SECONDS else {}),
        }

    def _quiet(self, *recorded: str) -> None:
        self._monitors.await_quorum()
        self._last_state, problems = QuietPoint(self, self._files).observe(state.parse(recorded))
        self.reached["quiet points"] += 1
        self.reached["quiet points compared"] += bool(recorded)
        self.reached.update(f"quiet points with {check.partition(':')[0]}" for check in self._last_state.get("health", []))
        if not recorded:
            self._journal.add(comment=state.to_text(self._last_state))
        for problem in problems:
            self._report(problem)

    def _check_cut(self, first: str, second: str) -> None:
        if not self.cluster.runs_mgrp:
            return
        self._monitors.await_netsplit(first, second)
        with self._monitors.forbid_elections():
            QuietPoint(self, self._files).require_client_io()
        self._note("checks of client I/O during a cut link")

    def _step_clock(self, daemon: str, seconds: str) -> None:
        self._machines.set_hardware(daemon, clock_offset_ms=round(float(seconds) * 1000))
        self.reached["clock steps"] += 1

    def _restore(self) -> None:
        self._monitors.heal()
        for daemon in self.cluster.topology.daemons:
            self._machines.set_hardware(daemon)
        recovery.restore(self.cluster)
        self._files.restore()

    def _note(self, event: str) -> None:
        self.reached[event] += 1
        self._journal.add(comment=f"{event}: {self.reached[event]}")

    def _report(self, problem: str) -> None:
        self.problems.append(f"at action {len(self.steps)}: {problem}")
        self._journal.add(comment=f"PROBLEM: {problem}")
