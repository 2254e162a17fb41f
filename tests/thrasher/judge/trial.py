"""Previews changes, runs them, and records what Ceph did."""

import random
import shutil
from pathlib import Path
from typing import Iterator, Optional

from ..admin import Refused
from ..cluster import Cluster
from ..waiting import in_background
from . import disks, preview, space
from .changes import Change, Changes
from .client import Client
from .harm import Harm
from .results import Case
from .stage import Stage
from .state import State
from .state_reader import StateReader


class Trials:
    def __init__(self, cluster: Cluster, mgrp: Path, chance: random.Random, take_snapshots: bool) -> None:
        self._cluster = cluster
        self._mgrp = mgrp
        self._chance = chance
        self._take_snapshots = take_snapshots
        self._snapshot = cluster.folder / "before.snapshot"
        self._reader = StateReader(cluster)
        client = Client(cluster)
        self._harm = Harm(cluster, self._reader, client)
        self._stage = Stage(cluster, self._reader, client, chance)
        keyring = cluster.create_key("client.reader", "mon 'allow r' mgr 'allow r'")
        self._source = ["-c", str(cluster.conf), "--id", "reader", "-k", str(keyring)]

    def cases(self, per_state: int) -> Iterator[Case]:
        """Never ends. The last change in each state removes OSDs, because that cannot be undone."""
        while True:
            name = self._stage.prepare_next()
            for remaining in reversed(range(per_state)):
                state = self._reader.settled()
                if self._stage.has_unreported_damage(state):
                    print("leaving this state: Ceph no longer reports the damaged copy", flush=True)
                    break
                changes = Changes(self._chance, self._cluster.topology, state)
                change = changes.reversible() if remaining else changes.removal()
                if case := self._try(change, state):
                    yield {**case, "stage": name}
                    if remaining:
                        self._stage.undo(change)

    def keep_snapshot(self, file: Path) -> None:
        """Saves the snapshot from before the latest case."""
        shutil.move(self._snapshot, file)

    def _try(self, change: Change, before: State) -> Optional[Case]:
        service = self._harm.service(before)
        previewing = in_background(lambda: preview.assess(self._mgrp, self._source, change.script))
        if self._take_snapshots:
            preview.save_snapshot(self._mgrp, self._source, self._snapshot)
        assessment = previewing.result()
        with disks.images(self._cluster, before.osds("up")) as images:
            try:
                self._stage.apply(change)
            except Refused as refusal:
                print(f"not counted: {refusal}", flush=True)
                return None
            after = self._reader.settled()
            stopped = self._harm.stopped_pgs(service, after)
            lost_copies = {} if stopped else self._harm.lost_copies(images, after)
        lost = self._harm.lost_pgs(after, change.removed) if change.removed else set()
        refused = space.refused_pgs(before, after)
        harms = {"lost_data": lost, "stopped_io": stopped, "lost_copies": lost_copies, "out_of_space": refused}
        return {
            "script": change.script,
            "outcome": next((name for name, pgs in harms.items() if pgs), "harmless"),
            "unhealthy": not before.is_healthy,
            "stopped_pgs": sorted(stopped),
            "lost_pgs": sorted(lost),
            "lost_copies": lost_copies,
            "refused_pgs": sorted(refused),
            **assessment,
            "pg_states": {pg: [_describe(before, pg), _describe(after, pg)] for pg in sorted(before.pgs)},
        }


def _describe(state: State, pg: str) -> str:
    report = state.pgs[pg]
    return f"{report['state']} up {report['up']} acting {report['acting']} unfound {report['stat_sum']['num_objects_unfound']}"
