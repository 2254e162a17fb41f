"""Turns a seed into an endless series of episodes. Like cards, all are played before they are shuffled again."""

import itertools
import random
from functools import partial
from typing import Callable, Iterator, Sequence, TypeVar

from ..generator import History
from ..topology import Topology
from .fs_map import NAME, STATES

T = TypeVar("T")
Episode = Callable[[], History]
# The actions that begin a fault, and those that end it.
Background = tuple[list[str], list[str]]

POOL = "objects"
# The highest value of each mds_kill_*_at option that is reached without a second failure.
_KILL_POINTS = {"export": 13, "import": 9, "rename": 7, "link": 8, "openc": 1, "mdstable": 7, "journal_replay": 4, "journal_expire": 4}
_SHUTDOWN_POINTS = 12


class ServiceGenerator:
    def __init__(self, seed: int, topology: Topology, release: int) -> None:
        self._random = random.Random(seed)
        self._topology = topology
        self._release = release
        self._settings = {"max_mds": "1", "allow_standby_replay": "false"}
        self._numbers = itertools.count()
        self._methods = self._deal(("restart", "fail", "freeze", "blackout"))
        self._options = self._deal(list(_KILL_POINTS))
        self._backgrounds = self._deal((
            self._isolated_monitor, self._dead_monitor, self._monitor_clock, self._manager_clock, self._daemon_clock,
            self._dead_osd, self._slow_commits, self._flag,
        ))

    def __iter__(self) -> History:
        # A rank is created only once.
        yield from self._kill_in("creating")
        yield "quiet"
        mds_faults: list[Episode] = [partial(self._kill_in, state) for state in STATES if state != "creating"]
        mds_faults += [self._kill_at] * 5 + [self._kill_late_in_stop]
        episodes: list[Episode] = [partial(self._with_background, fault) for fault in mds_faults]
        episodes += [
            self._run_out_of_standbys, self._take_down, self._fail_file_system,
            self._change_tickets, self._cut_link, self._replace_monitor, self._replace_osd,
        ]
        for episode in self._deal(episodes):
            if self._random.random() < 0.3:
                yield from self._set("allow_standby_replay", self._random.choice(("true", "false")))
            yield from episode()

    def _deal(self, cards: Sequence[T]) -> Iterator[T]:
        while True:
            yield from self._random.sample(cards, len(cards))

    def _set(self, variable: str, value: str) -> History:
        if self._settings.get(variable) != value:
            self._settings[variable] = value
            yield f"ceph fs set {NAME} {variable} {value} --yes-i-really-mean-it"
            yield "await-ranks"

    def _monitor(self) -> str:
        return self._random.choice(self._topology.monitors)

    def _with_background(self, fault: Episode) -> History:
        """The background lasts through the quiet point, so that its health checks are compared."""
        begin, end = next(self._backgrounds)()
        yield from begin
        yield from fault()
        yield "quiet"
        yield from end

    def _isolated_monitor(self) -> Background:
        return [f"isolate {self._monitor()}"], ["heal", "await-quorum"]

    def _dead_monitor(self) -> Background:
        monitor = self._monitor()
        return [f"kill {monitor}"], [f"start {monitor}", "await-quorum"]

    def _monitor_clock(self) -> Background:
        """The leases of ceph-mon do not survive a larger step."""
        return _clock(self._monitor(), self._random.choice((-1.5, 1.5)))

    def _manager_clock(self) -> Background:
        """After the step back, ceph-mgr would not renew its tickets for two hours."""
        manager = self._topology.managers[0]
        return [f"clock {manager} 7200"], [f"kill {manager}", f"clock {manager} 0", f"start {manager}", "quiet"]

    def _daemon_clock(self) -> Background:
        return _clock(self._random.choice(self._topology.osds + self._topology.metadata_servers), self._random.choice((-3, 3)))

    def _dead_osd(self) -> Background:
        osd = self._random.choice(self._topology.osds)
        return [f"kill {osd}"], [f"start {osd}", "quiet"]

    def _slow_commits(self) -> Background:
        """Changes then share a commit."""
        return ["commit-delay 0.5"], ["commit-delay 0.002"]

    def _flag(self) -> Background:
        if self._random.random() < 0.5:
            return ["ceph osd set noout"], ["ceph osd unset noout"]
        target = self._random.choice([*self._topology.osds, "h0"])
        return [f"ceph osd set-group noout {target}"], [f"ceph osd unset-group noout {target}"]

    def _kill_in(self, state: str, method: str = "") -> History:
        if state.startswith("standby"):
            yield from self._set("allow_standby_replay", "false" if state == "standby" else "true")
        is_growing = state in ("creating", "starting")
        yield from self._set("max_mds", "1" if is_growing else "2")
        # Ceph 16.2 marks rank 0 damaged if it fails in up:starting.
        rank = 1 if is_growing or state == "stopping" else self._random.randrange(2)
        action = f"kill-in {state} {rank} {method or next(self._methods)}"
        self._settings["max_mds"] = "2"
        yield from self._interrupt_stop(action) if state == "stopping" else [action]

    def _interrupt_stop(self, action: str) -> History:
        """libcephfs drops its session with a failed rank above max_mds, and is then evicted, also under ceph-mon."""
        self._settings["max_mds"] = "1"
        yield from ("unmount", action, "await-ranks", "mount")

    def _kill_at(self) -> History:
        option = next(self._options)
        yield from self._set("max_mds", "2")
        yield f"kill-at {option} {self._random.randint(1, _KILL_POINTS[option])}"

    def _kill_late_in_stop(self) -> History:
        """Ceph 16.2 has no kill points in a stop."""
        if self._release == 16:
            yield from self._kill_in("stopping", "blackout")
            return
        yield from self._set("max_mds", "2")
        yield from self._interrupt_stop(f"kill-at shutdown {self._random.randint(4, _SHUTDOWN_POINTS)}")

    def _run_out_of_standbys(self) -> History:
        yield "kill-standbys"
        yield "quiet"
        yield f"kill-rank {self._random.randrange(int(self._settings['max_mds']))}"
        yield "quiet"
        yield f"start {' '.join(self._topology.metadata_servers)}"
        yield "quiet"

    def _take_down(self) -> History:
        """The last rank closes all sessions, so the clients unmount first."""
        # In 16.2, a replay of the first journal segment of a restarted rank 0 marks it damaged, also under ceph-mon.
        avoids_replay = self._release == 16
        if avoids_replay:
            yield from self._set("allow_standby_replay", "false")
        yield "unmount"
        yield from self._set("down", "true")
        yield "quiet"
        yield from self._set("down", "false")
        if avoids_replay:
            yield "flush-journal"
        yield "mount"
        yield "quiet"

    def _fail_file_system(self) -> History:
        yield f"ceph fs fail {NAME}"
        yield "quiet"
        yield f"ceph fs set {NAME} joinable true"
        yield "quiet"

    def _change_tickets(self) -> History:
        """Clients connect before and after the change, and then stay idle for two of the old lifetimes."""
        yield "connect-idle"
        yield f"ticket-lifetime {self._random.randint(120, 140)}"
        yield f"ceph auth get-or-create client.new{next(self._numbers)}"
        yield "connect-idle"
        yield "sleep 45"
        yield f"use-idle {POOL}"
        yield f"ticket-lifetime {self._random.randint(15, 20)}"
        yield "quiet"

    def _cut_link(self) -> History:
        """The elections of ceph-mon need not end while one link is cut, so the states are compared only afterwards."""
        link = " ".join(self._random.sample(self._topology.monitors, 2))
        osd = self._random.choice(self._topology.osds)
        yield "kill-rank 0"
        yield f"cut-link {link}"
        yield f"start {' '.join(self._topology.metadata_servers)}"
        yield f"kill {osd}"
        yield f"sleep {self._random.randint(10, 20)}"
        yield f"check-cut {link}"
        yield f"start {osd}"
        yield "heal"
        yield "quiet"

    def _replace_monitor(self) -> History:
        for method in self._random.sample(("erase", "remove"), 2):
            yield f"replace-monitor {self._monitor()} {method}"
        yield "quiet"

    def _replace_osd(self) -> History:
        osd = self._random.choice(self._topology.osds)
        yield f"replace {osd} destroy stopped"
        yield "quiet"
        yield f"start {osd}"
        yield "quiet"


def _clock(daemon: str, seconds: float) -> Background:
    return [f"clock {daemon} {seconds}"], [f"clock {daemon} 0"]
