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
from .results import Reply, Wrong
from .session import Session

_SCRAPES = 3
_PAGES = ("/", "/config/cluster", "/config/osd", "/crush/rule", "/doc", "/mon", "/mon/a", "/osd", "/osd/1", "/osd/1/command",
          "/perf", "/pool", "/pool/1", "/request", "/server", "/server/node-001")


def scrape(session: Session) -> Reply:
    """The first complete scrape is not measured. The others include the reports that arrive meanwhile."""
    await_metrics(session)
    costs = []
    for _ in range(_SCRAPES):
        used = session.manager.cpu_seconds()
        reply = fetch_metrics(session)
        costs.append(session.manager.cpu_seconds() - used)
        _require_complete(session, reply)
    session.results.measurements["CPU seconds of one scrape"] = statistics.median(costs)
    return reply


def fetch_metrics(session: Session) -> Reply:
    """The module of 20.2 restarts its server after each change of the configuration, which can break one request."""
    port = session.manager.ports.prometheus

    def fetch() -> Reply:
        await_port(port)
        return Reply(output=exchange(http.client.HTTPConnection("127.0.0.1", port, TIMEOUT), "GET", "/metrics"))

    try:
        return fetch()
    except Wrong as error:
        if not isinstance(error.__cause__, ConnectionError):
            raise
        return fetch()


def await_metrics(session: Session) -> None:
    def is_ready() -> bool:
        with suppress(Wrong):
            _require_complete(session, fetch_metrics(session))
            return True
        return False

    if not poll(is_ready, timeout=60, interval=1):
        _require_complete(session, fetch_metrics(session))


def _require_complete(session: Session, metrics: Reply) -> None:
    if (count := metrics.output.count(b"\nceph_osd_op_w{")) <= session.site.size.osds:
        raise Wrong(f"the metrics have the counters of only {count} OSDs")
    if b"\nceph_pool_objects_repaired{" not in metrics.output:
        raise Wrong("the metrics lack the pools")


class Restful:
    def __init__(self, session: Session) -> None:
        self._session = session
        self._headers = {"Content-Type": "application/json"}

    def read_pages(self) -> None:
        self._session.step("restful starts", self._start)
        for page in _PAGES:
            self._session.step(f"restful GET {page}", partial(self._get, page))

    def run_steps(self) -> None:
        step = self._session.step
        self.read_pages()
        step("restful runs many commands in one request", self._run_many)
        step("restful runs pg dump", self._dump_pgs)
        step("restful runs a command with a large reply", self._dump_crashes)

    def _start(self) -> None:
        key = self._session.run("restful create-key check").strip()
        self._headers["Authorization"] = f"Basic {base64.b64encode(b'check:' + key).decode()}"
        self._session.run("restful create-self-signed-cert")
        await_port(self._session.manager.ports.restful)

    def _get(self, page: str) -> Reply:
        return Reply(output=self._fetch("GET", page))

    def _run_many(self) -> None:
        """The module learns of each command's end from a notification."""
        count = self._session.site.size.callers
        request = self._submit([[{"prefix": "config-key set", "key": f"restful/{number}", "val": "x"} for number in range(count)]])
        if len(request["finished"]) != count:
            raise Wrong(f"{len(request['finished'])} of {count} commands have succeeded")

    def _dump_pgs(self) -> None:
        """As Zabbix's agent does."""
        output = self._submit({"prefix": "pg dump", "format": "json"})["finished"][0]["outb"]
        if (count := output.count('"pgid"')) < self._session.site.size.pgs:
            raise Wrong(f"the dump has only {count} PGs")

    def _dump_crashes(self) -> None:
        """The callers' crash reports are large at any size of the cluster."""
        output = self._submit({"prefix": "config-key dump", "key": "mgr/crash/"})["finished"][0]["outb"]
        require_large_reply(len(output))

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
        connection = http.client.HTTPSConnection("127.0.0.1", self._session.manager.ports.restful, timeout=TIMEOUT, context=context)
        return exchange(connection, method, path, None if body is None else json.dumps(body), self._headers)


def await_port(port: int) -> None:
    def is_open() -> bool:
        with closing(http.client.HTTPConnection("127.0.0.1", port)) as connection:
            try:
                connection.connect()
                return True
            except ConnectionError:
                return False

    if not poll(is_open, timeout=60, interval=0.2):
        raise Wrong(f"the module does not listen on port {port}")


def exchange(connection: http.client.HTTPConnection, method: str, path: str,
             body: Optional[str] = None, headers: Optional[dict[str, str]] = None) -> bytes:
    with closing(connection):
        try:
            connection.request(method, path, body, headers or {})
            response = connection.getresponse()
            content = response.read()
        except (OSError, http.client.HTTPException) as error:
            raise Wrong(f"{method} {path} got no response: {error!r}") from error
    if response.status not in (200, 201):
        raise Wrong(f"{method} {path} returned status {response.status}: {content.decode(errors='replace')}")
    return content
