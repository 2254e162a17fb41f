"""The steps that use the API of Ceph's dashboard."""

import http.client
import json
from concurrent.futures import wait
from functools import partial
from typing import Optional

from ..waiting import Failure, in_background
from .manager import TIMEOUT
from .results import Reply, Wrong
from .servers import await_port, exchange
from .session import Session

_PASSWORD = "large cluster 4711"
_ALL_OSDS = "/api/osd?limit=-1"
_ALL_HOSTS = "/api/host?limit=-1"
# The API's version for each page.
_PAGES = {
    "/api/summary": "1.0",
    "/api/health/minimal": "1.0",
    "/api/health/full": "1.0",
    "/api/health/get_cluster_capacity": "1.0",
    _ALL_OSDS: "1.1",
    "/api/osd/1/devices": "1.0",
    "/api/osd/flags": "1.0",
    "/api/osd/safe_to_destroy?ids=1": "1.0",
    _ALL_HOSTS: "1.3",
    "/api/host/node-001/devices": "1.0",
    "/api/pool?stats=true": "1.0",
    "/api/crush_rule": "2.0",
    "/api/erasure_code_profile": "1.0",
    "/api/perf_counters/osd/1": "1.0",
    "/api/cephfs": "1.0",
    "/api/block/image?pool_name=images": "2.0",
    "/api/prometheus/rules": "1.0",
    "/ui-api/crush_rule/info": "1.0",
}
# What an open browser tab polls.
_POLLED = ["/api/summary", "/api/health/minimal", "/api/pool?stats=true", _ALL_HOSTS]
_BROWSERS = 20


class Dashboard:
    def __init__(self, session: Session) -> None:
        self._session = session
        self._headers = {"Content-Type": "application/json"}

    def run_steps(self) -> None:
        step = self._session.step
        step("dashboard logs in", self._log_in)
        for page in _PAGES:
            step(f"dashboard GET {page}", partial(self.get, page))
        step("many browsers poll the dashboard", self._poll_together)

    def get(self, page: str) -> Reply:
        return Reply(output=self._fetch("GET", page, _PAGES[page]))

    def check_session(self) -> None:
        await_port(self._session.manager.ports.dashboard)
        self.get("/api/health/minimal")

    def _log_in(self) -> None:
        self._session.succeed("dashboard ac-user-create check administrator", _PASSWORD.encode())
        await_port(self._session.manager.ports.dashboard)
        reply = self._fetch("POST", "/api/auth", "1.0", json.dumps({"username": "check", "password": _PASSWORD}))
        self._headers["Authorization"] = f"Bearer {json.loads(reply)['token']}"

    def _poll_together(self) -> None:
        calls = [in_background(partial(self.get, _POLLED[number % len(_POLLED)])) for number in range(_BROWSERS)]
        if pending := wait(calls, TIMEOUT).not_done:
            raise Failure(f"{len(pending)} of {len(calls)} browsers have no response after {TIMEOUT} s")
        if errors := [error for call in calls if (error := call.exception())]:
            raise Wrong(f"{len(errors)} of {len(calls)} browsers failed, the first with: {errors[0]}")

    def _fetch(self, method: str, path: str, version: str, body: Optional[str] = None) -> bytes:
        connection = http.client.HTTPConnection("127.0.0.1", self._session.manager.ports.dashboard, TIMEOUT)
        return exchange(connection, method, path, body, {**self._headers, "Accept": f"application/vnd.ceph.api.v{version}+json"})
