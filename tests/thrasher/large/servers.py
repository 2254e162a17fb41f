"""The steps that use the HTTP servers of `prometheus` and `restful`."""

import base64
import http.client
import json
import ssl
import statistics
from contextlib import closing, suppress
from functools import partial
from typing import Any, Optional

from ..waiting import poll
from .callers import require_large_reply
from .manager import TIMEOUT
from .results import Wrong
from .session import Session

_SCRAPES = 3
_PAGES = ("/", "/config/cluster", "/config/osd", "/crush/rule", "/doc", "/mon", "/mon/a", "/osd", "/osd/1", "/osd/1/command",
          "/perf", "/pool", "/pool/1", "/request", "/server", "/server/node-001")


def scrape(session: Session) -> int:
    """The first complete scrape is not measured. The others include the reports that arrive meanwhile."""
    osds = session.site.size.osds

    def fetch() -> bytes:
        return _exchange(http.client.HTTPConnection("127.0.0.1", session.manager.metrics_port, TIMEOUT), "GET", "/metrics")

    def is_complete(page: bytes) -> bool:
        return page.count(b"\nceph_osd_op_w{") >= osds and b"\nceph_pool_objects_repaired{" in page

    def is_ready() -> bool:
        # The module of 20.2 restarts its server when it first sees its options.
        with suppress(Wrong):
            return is_complete(fetch())
        return False

    poll(is_ready, timeout=120, interval=1)
    costs = []
    for _ in range(_SCRAPES):
        used = session.manager.usage.cpu_seconds()
        page = fetch()
        costs.append(session.manager.usage.cpu_seconds() - used)
        if not is_complete(page):
            raise Wrong(f"the metrics lack the pools, or some of the {osds} OSDs")
    session.results.measurements["CPU seconds of one scrape"] = statistics.median(costs)
    return len(page)


class Restful:
    def __init__(self, session: Session) -> None:
        self._session = session
        self._headers = {"Content-Type": "application/json"}

    def run_steps(self) -> None:
        step = self._session.step
        step("restful starts", self._start)
        for page in _PAGES:
            step(f"restful GET {page}", partial(self._measure, page))
        step("restful runs many commands in one request", self._run_many)
        step("restful runs pg dump", self._dump_pgs)
        step("restful runs a command with a large reply", self._dump_crashes)

    def _start(self) -> int:
        key = self._session.run("restful create-key check").strip()
        self._headers["Authorization"] = f"Basic {base64.b64encode(b'check:' + key).decode()}"
        self._session.run("restful create-self-signed-cert")
        _await_port(self._session.manager.restful_port)
        return 0

    def _measure(self, page: str) -> int:
        return len(self._fetch("GET", page))

    def _run_many(self) -> int:
        """The module learns of each command's end from a notification."""
        count = self._session.site.size.callers
        request = self._submit([[{"prefix": "config-key set", "key": f"restful/{number}", "val": "x"} for number in range(count)]])
        if len(request["finished"]) != count:
            raise Wrong(f"{len(request['finished'])} of {count} commands have succeeded")
        return 0

    def _dump_pgs(self) -> int:
        """As Zabbix's agent does."""
        output = self._submit({"prefix": "pg dump", "format": "json"})["finished"][0]["outb"]
        if (count := output.count('"pgid"')) < self._session.site.size.pgs:
            raise Wrong(f"the dump has only {count} PGs")
        return len(output)

    def _dump_crashes(self) -> int:
        """The callers' crash reports are large at any size of the cluster."""
        output = self._submit({"prefix": "config-key dump", "key": "mgr/crash/"})["finished"][0]["outb"]
        return require_large_reply(len(output))

    def _submit(self, commands: object) -> Any:
        """Polls, because a request with `wait=1` that never ends would block the server's only thread."""
        path = f"/request/{json.loads(self._fetch('POST', '/request', commands))['id']}"

        def find_finished() -> Any:
            request = json.loads(self._fetch("GET", path))
            return request if request["is_finished"] else None

        if not (request := poll(find_finished, timeout=120, interval=0.5)):
            raise Wrong("the request has not finished after 120 s")
        self._fetch("DELETE", "/request")
        if request["failed"]:
            raise Wrong(f"{len(request['failed'])} commands failed, the first with: {request['failed'][0]['outs']}")
        return request

    def _fetch(self, method: str, path: str, body: object = None) -> bytes:
        # The module has just made its certificate, which names no host.
        context = ssl.create_default_context()
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        connection = http.client.HTTPSConnection("127.0.0.1", self._session.manager.restful_port, timeout=TIMEOUT, context=context)
        return _exchange(connection, method, path, None if body is None else json.dumps(body), self._headers)


def _await_port(port: int) -> None:
    def is_open() -> bool:
        with closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
            try:
                connection.connect()
                return True
            except ConnectionError:
                return False

    if not poll(is_open, timeout=60, interval=0.2):
        raise Wrong(f"the module does not listen on port {port}")


def _exchange(connection: http.client.HTTPConnection, method: str, path: str,
              body: Optional[str] = None, headers: Optional[dict[str, str]] = None) -> bytes:
    with closing(connection):
        try:
            connection.request(method, path, body, headers or {})
            response = connection.getresponse()
            content = response.read()
        except (OSError, http.client.HTTPException) as error:
            raise Wrong(f"{method} {path} got no response: {error!r}") from None
    if response.status != 200:
        raise Wrong(f"{method} {path} returned status {response.status}: {content.decode(errors='replace')}")
    return content
