"""Fails an MDS in a chosen state, or at one of Ceph's kill points."""

import time
from contextlib import ExitStack, suppress
from typing import Callable, Optional

from ..crashes import KILL_POINT
from ..runner import Thrasher
from ..waiting import Failure, poll, wait_until_resolved
from .file_system import TIMEOUT, FileSystem
from .fs_map import RECOVERY_STATES, STATES, Mds

_ATTEMPTS = 4
# Enough for an MDS to finish its work, and less than mds_beacon_grace, after which it stops working.
_BLACKOUT_SECONDS = 9


class MdsFaults:
    def __init__(self, thrasher: Thrasher, files: FileSystem, note: Callable[[str], None], report: Callable[[str], None]) -> None:
        self._cluster = thrasher.cluster
        self._daemons = thrasher.cluster.daemons
        self._files = files
        self._note = note
        self._report = report
        self._crashes = 0
        self._methods = {"restart": self._restart, "fail": self._fail, "freeze": self._outwait, "blackout": self._blackout}
        for mds in self._cluster.topology.metadata_servers:
            self._daemons.supervise(mds, self._on_crash)

    def kill_in(self, state: str, rank: str, method: str) -> None:
        if state not in STATES or method not in self._methods:
            raise Failure(f"kill-in needs one of {STATES}, a rank, and one of {tuple(self._methods)}")
        for _ in range(_ATTEMPTS if state in RECOVERY_STATES else 1):
            self._files.await_ranks()
            if victim := self._catch(state, int(rank)):
                found = self._files.read_map().state_of(victim.gid)
                self._methods[method](victim)
                self._note(f"MDS failures in up:{found or 'boot'}")
                self._await_removal(victim)
                if found == state:
                    return

    def kill_at(self, option: str, point: str) -> None:
        self._files.await_ranks()
        before = self._crashes
        fs_map = self._files.read_map()
        holders = [mds.name for _, mds in sorted(fs_map.holders.items())]
        armed = [name for name in self._files.running() if name not in holders] if option == "journal_replay" else holders
        self._tell(armed, f"config set mds_kill_{option}_at {point}")
        if option == "shutdown":
            self._files.set("max_mds", 1)
        elif option == "journal_replay":
            self._files.ask_writers("exercise", 5)
            self._restart(fs_map.holders[0])

        def has_crashed() -> bool:
            if option != "shutdown":
                self._files.ask_writers("exercise", 1)
            if option == "journal_expire":
                self._tell(holders[:1], "flush journal")
            self._daemons.check()
            return self._crashes > before

        poll(has_crashed, 40 if option == "shutdown" else 12, 0.5)
        self._tell(armed, f"config set mds_kill_{option}_at 0")

    def kill_standbys(self) -> None:
        fs_map = self._files.read_map()
        for mds in set(fs_map.daemons) - set(fs_map.holders.values()):
            self._daemons.kill(mds.name)

    def kill_rank(self, rank: str) -> None:
        if holder := self._files.read_map().holders.get(int(rank)):
            self._daemons.kill(holder.name)

    def _catch(self, state: str, rank: int) -> Optional[Mds]:
        """Leads an MDS into the state, and freezes it. The MDSs get their maps late, so that no state is too short to see."""
        with ExitStack() as undo:
            self._cluster.admin.run("config set mds ms_inject_delay_probability 1")
            undo.callback(self._cluster.admin.run, "config set mds ms_inject_delay_probability 0")
            holder = self._files.read_map().holders.get(rank)
            if state in ("creating", "starting"):
                self._freeze("osd.", undo)
                self._files.set("max_mds", rank + 1)
            elif state == "stopping":
                self._files.set("max_mds", rank)
            elif state in RECOVERY_STATES and holder:
                self._files.ask_writers("leave_unsafe_requests", 2)
                self._restart(holder)

            def find_victim_or_successor() -> Optional[Mds]:
                fs_map = self._files.read_map()
                active = fs_map.find("active", rank)
                return fs_map.find(state, rank) or (active if active != holder else None)

            found = poll(find_victim_or_successor, 30, 0.05)
            if not found or found.state != state:
                return None
            self._daemons.freeze(found.name)
        return found

    def _restart(self, mds: Mds) -> None:
        self._daemons.kill(mds.name)
        self._daemons.start(mds.name)

    def _fail(self, mds: Mds) -> None:
        self._cluster.admin.run(f"mds fail {mds.gid}")
        self._daemons.start(mds.name)

    def _outwait(self, mds: Mds) -> None:
        """Thaws the MDS when it has been replaced. It must then do no harm."""
        self._await_removal(mds)
        self._daemons.start(mds.name)

    def _blackout(self, mds: Mds) -> None:
        """The MDS goes on working, but it dies together with the monitors before they have read its beacons."""
        with ExitStack() as undo:
            monitors = self._freeze("mon.", undo)
            self._daemons.start(mds.name)
            time.sleep(_BLACKOUT_SECONDS)
            self._restart(mds)
            for monitor in monitors:
                self._daemons.kill(monitor)

    def _await_removal(self, mds: Mds) -> None:
        wait_until_resolved(lambda: self._files.read_map().state_of(mds.gid) and f"the failed {mds.name} is still in the FS map", TIMEOUT)

    def _freeze(self, prefix: str, undo: ExitStack) -> list[str]:
        names = [name for name in self._daemons.pids() if name.startswith(prefix)]
        for name in names:
            self._daemons.freeze(name)
            undo.callback(self._daemons.start, name)
        return names

    def _tell(self, names: list[str], command: str) -> None:
        for name in names:
            # The daemon may have reached its kill point.
            with suppress(RuntimeError):
                self._cluster.tell(name, command)

    def _on_crash(self, crash: Failure) -> None:
        self._crashes += 1
        if match := KILL_POINT.search(str(crash)):
            self._note(f"MDS crashes at mds_kill_{match[1]}_at")
        else:
            self._report(str(crash))
