"""The steps in which a host or the active manager fails."""

import threading
from collections import Counter
from concurrent.futures import wait
from functools import partial
from itertools import count
from typing import Callable

from ..lifecycle.runner import log
from ..waiting import Failure, in_background, poll
from . import servers
from .dashboard import Dashboard
from .manager import TIMEOUT
from .results import Reply, Wrong
from .session import Session

_HOST = "node-002"
_READS = ["status -f json", "health detail -f json", "df detail -f json", "pg stat -f json", "pg dump pgs_brief -f json",
          "osd df -f json", "osd pool stats -f json", "pg debug degraded_pgs_exist", "progress json"]
_AFTER_FAILOVER = ["crash stat", "fs subvolume ls vol csi", "fs snap-schedule list /", "balancer pool ls", "telemetry status",
                   "rbd trash purge schedule list", "device ls-by-host node-001", "osd pool get noautoscale"]
_FOLLOW_OSDS = "mgr/progress/allow_pg_recovery_event"
_WRITERS = 20
_RETRY_SECONDS = 0.5


class HostFailure:
    """The host goes down, is marked out, and returns. No data moves meanwhile, so both managers see the same states."""

    def __init__(self, session: Session, dashboard: Dashboard) -> None:
        self._session = session
        self._dashboard = dashboard
        self._site = session.site
        self._osds: list[str] = self._site.admin.query(f"osd crush ls {_HOST}")
        self._ids = " ".join(osd.removeprefix("osd.") for osd in self._osds)

    def run_steps(self) -> None:
        for state, action in ("down", self._stop), ("out", self._mark_out), ("back", self._recover):
            self._session.step(f"the host is {state}", action)
            for command in _READS:
                self._session.step(f"host {state}: {command}", partial(self._session.succeed, command))
            self._session.step(f"host {state}: scrape prometheus", partial(servers.fetch_metrics, self._session))
            self._session.step(f"host {state}: dashboard GET /api/health/minimal", partial(self._dashboard.get, "/api/health/minimal"))

    def _stop(self) -> None:
        self._site.await_clean()
        self._session.run("progress clear")
        self._site.set_backfill_speed("0")
        self._site.switch_host(_HOST, is_up=False)
        self._await("health reports the host", lambda: {"OSD_HOST_DOWN", "PG_DEGRADED"} <= self._checks())
        self._site.await_steady()
        lines = servers.fetch_metrics(self._session).output.splitlines()
        if (down := sum(line.startswith(b"ceph_osd_up{") and line.endswith(b" 0.0") for line in lines)) != len(self._osds):
            raise Wrong(f"the metrics have {down} OSDs that are down, instead of {len(self._osds)}")

    def _mark_out(self) -> None:
        self._session.run(f"osd out {self._ids}")
        self._site.await_steady()
        # The module finds no PGs on an OSD that was already down. When this option is set, it compares with the map of its own start.
        self._session.manager.set_option(_FOLLOW_OSDS, "true")
        self._await("progress follows each OSD", lambda: sum("marked out" in text for text in self._events()) == len(self._osds))
        self._await("progress follows the whole recovery", lambda: any("Global Recovery" in text for text in self._events()))
        self._await("the monitor has each event", lambda: len(self._session.query("status")["progress_events"]) == len(self._events()))
        self._session.manager.set_option(_FOLLOW_OSDS, "false")

    def _recover(self) -> None:
        self._site.switch_host(_HOST, is_up=True)
        self._await("the host is up", lambda: (osds := self._site.admin.query("osd stat"))["num_up_osds"] == osds["num_osds"])
        self._session.run(f"osd in {self._ids}")
        self._site.set_backfill_speed("instant")
        self._site.await_clean()
        self._await("progress has completed its events", lambda: not self._events())
        self._await("the monitor has no event", lambda: not self._session.query("status")["progress_events"])
        self._await("health no longer reports the host", lambda: not {"OSD_HOST_DOWN", "PG_DEGRADED"} & self._checks())
        self._site.await_steady()

    def _checks(self) -> set[str]:
        return set(self._session.query("health")["checks"])

    def _events(self) -> list[str]:
        return [event["message"] for event in self._session.query("progress json")["events"]]

    @staticmethod
    def _await(condition: str, is_met: Callable[[], bool]) -> None:
        if not poll(is_met, TIMEOUT, interval=1):
            raise Wrong(f"after {TIMEOUT} s, it is not true that {condition}")


def run_failover_steps(session: Session, dashboard: Dashboard) -> None:
    session.step("the manager fails over under load", partial(_fail_over, session))
    for command in _AFTER_FAILOVER:
        session.step(f"after the failover: {command}", partial(session.succeed, command))
    session.step("after the failover: the metrics are complete", partial(servers.await_metrics, session))
    session.step("after the failover: the dashboard's session is valid", dashboard.check_session)


def _fail_over(session: Session) -> None:
    """Writers create subvolumes, and the other callers read. Like ceph-csi, each repeats a command that has failed."""
    session.run("fs subvolumegroup create vol failover")
    session.run("fs snap-schedule add / 1w")
    session.manager.start_standby()
    create = session.request("fs subvolume create vol claim --group_name failover")[0]
    read = session.request("pg stat")
    stopped, is_abandoned = threading.Event(), threading.Event()
    created: set[str] = set()
    errors: list[Reply] = []

    def call(caller: int) -> None:
        for number in count():
            is_last = stopped.is_set()
            name = f"claim{caller}-{number}"
            request = ({**create, "sub_name": name}, b"") if caller < _WRITERS else read
            while (reply := session.send_as(caller, request)).code:
                errors.append(reply)
                if is_abandoned.wait(_RETRY_SECONDS):
                    return
            if caller < _WRITERS:
                created.add(name)
            if is_last:
                return
            stopped.wait(1 if caller < _WRITERS else 2)

    calls = [in_background(partial(call, caller)) for caller in range(session.site.size.callers)]
    try:
        if not poll(lambda: len(created) >= _WRITERS, timeout=TIMEOUT, interval=0.05):
            raise Wrong(f"the writers have created only {len(created)} subvolumes before the failover")
        session.manager.fail_over()
        stopped.set()
        if pending := wait(calls, TIMEOUT).not_done:
            raise Failure(f"{len(pending)} callers have not succeeded within {TIMEOUT} s after the failover; last errors: {errors[-3:]}")
    finally:
        stopped.set()
        is_abandoned.set()
    for future in calls:
        future.result()
    for error, times in Counter(f"{reply.code}: {reply.message[-200:]}" for reply in errors).most_common(3):
        log(f"  repeated {times} commands after {error}")
    if missing := created - {entry["name"] for entry in session.query("fs subvolume ls vol failover")}:
        raise Wrong(f"{len(missing)} of {len(created)} acknowledged subvolumes do not exist")
