"""Runs the steps against one manager, and remembers which commands they have sent."""

import json
import threading
import time
from collections import Counter
from concurrent.futures import wait
from functools import partial
from typing import Any, Callable, Optional, Sequence

import rados

from ..admin import Refused
from ..lifecycle.runner import log
from ..waiting import Failure, bounded, in_background
from .manager import TIMEOUT, Manager
from .results import Reply, Results, Wrong

# As in ceph-csi, many workers share a connection.
_CALLERS_PER_CONNECTION = 50
# librados mistakes a very quick reply to a keepalive for a timeout, also with ceph-mon. It then reconnects and resends its commands,
# and on a busy machine that happens more often than ceph-mgr can complete the slow ones.
_CLIENT_OPTIONS = {"mon_client_ping_timeout": "0"}
_LOGGED_SECONDS = 3
_ERROR_LENGTH = 400

# The parsed arguments of a command, and its input.
Request = tuple[dict[str, Any], bytes]


class Session:
    def __init__(self, manager: Manager, results: Results) -> None:
        self.manager = manager
        self.site = manager.site
        self.results = results
        self.sent: set[str] = set()
        self._connections = [self.site.connect(**_CLIENT_OPTIONS) for _ in range(-(-self.site.size.callers // _CALLERS_PER_CONNECTION))]
        # The cluster log also has the health checks that clear before their step ends.
        self.warnings: list[str] = []
        self._connections[0].monitor_log("warn", lambda *entry: self.warnings.append(entry[-1].decode(errors="replace")), None)

    def step(self, name: str, action: Callable[[], Optional[Reply]]) -> None:
        """`action` returns the reply that is compared with the other manager's, if there is one."""
        self.manager.usage.step = name
        started, used = time.monotonic(), self.manager.cpu_seconds()
        try:
            self.results.complete(name, action())
        except (Wrong, Refused) as error:
            self.results.failed[name] = _shorten(str(error))
            log(f"  failed: {name}: {self.results.failed[name]}")
        if (seconds := time.monotonic() - started) > _LOGGED_SECONDS:
            log(f"  {name}: {seconds:.0f} s, {self.manager.cpu_seconds() - used:.1f} CPU seconds")
        self.site.daemons.check()

    def request(self, command: str, data: bytes = b"", **more: Any) -> Request:
        """Takes the syntax of the ceph CLI. `more` adds or replaces arguments."""
        words = command.removesuffix(" -f json")
        try:
            arguments = {**self.manager.admin.parse(words), **more}
        except Failure as failure:
            raise Wrong(str(failure)) from None
        if words != command:
            arguments["format"] = "json"
        self.sent.add(arguments["prefix"])
        return arguments, data

    def send(self, request: Request) -> Reply:
        return bounded(request[0]["prefix"], partial(_send, self._connections[0], request), TIMEOUT)

    def send_as(self, caller: int, request: Request) -> Reply:
        """Has no timeout."""
        return _send(self._connections[caller % len(self._connections)], request)

    def succeed(self, command: str, data: bytes = b"") -> Reply:
        reply = self.send(self.request(command, data))
        if reply.code:
            raise Wrong(f"'{command}' returned {reply.code}: {reply.message}")
        return reply

    def run(self, command: str) -> bytes:
        return self.succeed(command).output

    def query(self, command: str) -> Any:
        return json.loads(self.run(f"{command} -f json"))

    def send_together(self, requests: Sequence[Request]) -> list[Reply]:
        """Each request has its own caller, and all must succeed."""
        start = threading.Barrier(len(requests))

        def call(index: int) -> Reply:
            start.wait()
            return self.send_as(index, requests[index])

        calls = [in_background(partial(call, index)) for index in range(len(requests))]
        if pending := wait(calls, TIMEOUT).not_done:
            raise Failure(f"{len(pending)} of {len(calls)} callers have no reply after {TIMEOUT} s")
        replies = [future.result() for future in calls]
        if errors := Counter(f"{reply.code}: {reply.message}" for reply in replies if reply.code):
            raise Wrong(f"{sum(errors.values())} of {len(replies)} callers failed, most with {errors.most_common(1)[0][0]}")
        return replies


def _send(connection: rados.Rados, request: Request) -> Reply:
    arguments, data = request
    call = connection.mgr_command if arguments.get("target") else connection.mon_command
    code, output, message = call(json.dumps({key: value for key, value in arguments.items() if key != "target"}), data)
    return Reply(code, bytes(output), message)


def _shorten(text: str) -> str:
    """Keeps the end too, because a traceback has its cause there."""
    line = " ".join(text.split())
    return line if len(line) <= _ERROR_LENGTH else f"{line[:_ERROR_LENGTH // 4]} ... {line[-_ERROR_LENGTH * 3 // 4:]}"
