"""Calls a module's commands, routes and life cycle methods from a test."""

from __future__ import annotations

import base64
import errno
import threading
import time
from typing import TYPE_CHECKING, Any, Callable, Dict, List, Mapping, Optional, Union

from .. import handover, host as _host
from ..commands import HandleCommandResult
from ..declarations import Declarations
from ..host import _output
from ..options import to_text
from ..replies import to_reply
from ..routes import Response
from ..runner import _call_command
from ..wire import encode
from . import arguments as _arguments, routing, rules as _rules
from .scheduler import Schedules
from .values import put, through_json

if TYPE_CHECKING:
    from mgr_testing import FakeCluster


class LoadedModule:
    """A module that `FakeCluster.load` has loaded into the test's process."""

    def __init__(self, module: Any, declared: Declarations, host: _host.Host, cluster: FakeCluster):
        self.module = module
        self._declared = declared
        self._host = host
        self._serving: Optional[threading.Thread] = None
        self._failure: Optional[Exception] = None
        self._cluster = cluster
        self._wire = declared.wire(True, "", host.metrics.complete())
        self._cancelled = threading.Event()
        self._schedules = Schedules(self._wire, lambda name: host.options.value(name, localized=False), self._run_schedule)
        cluster._scheduler.add(host.module, self._schedules)

    @property
    def declarations(self) -> Dict[str, Any]:
        """What the module has declared, such as its commands, options and notification types."""
        can_run, reason = self._declared.can_run()
        return dict(self._wire, can_run=can_run, can_run_reason=reason)

    def command(self, prefix: str, inbuf: str = "", **arguments: Any) -> HandleCommandResult:
        """Run a command of the module; a wrong result is the error that an operator would see. A Table is returned as JSON."""
        reply = self._command(prefix, inbuf, arguments)
        stdout = encode(_rows(reply["table"])).decode() if "table" in reply else _output(reply)
        if "findings" in reply and not stdout:
            stdout = encode(reply["findings"]).decode()
        return HandleCommandResult(reply["retval"], stdout, reply["stderr"])

    def table(self, prefix: str, inbuf: str = "", **arguments: Any) -> List[Dict[str, Any]]:
        """Run a command that returns a Table, and return its rows as `-f json` has them."""
        reply = self._command(prefix, inbuf, arguments)
        if "table" not in reply:
            raise AssertionError("'%s' returned no Table, but %r" % (prefix, reply))
        return _rows(reply["table"])

    def route(self, method: str, url: str, *, body: Union[str, bytes] = b"", json: Any = None,
              headers: Optional[Mapping[str, str]] = None, caller: str = "test") -> Response:
        """Send a request, such as `route("GET", "/osds/3?detail=1")`. Raises what the handler raises."""
        _host.use(self._host)
        try:
            params = routing.match(self._wire["routes"], method.upper(), url)
        except routing.NoRoute as e:
            return Response(status=e.status, json={"error": str(e)})
        data = encode(json) if json is not None else body.encode() if isinstance(body, str) else body
        params["headers"] = {} if json is None else {"content-type": "application/json"}
        params["headers"].update((name.lower(), value) for name, value in (headers or {}).items())
        params.update(caller=caller, body_base64=base64.b64encode(data).decode())
        key = "%s %s" % (params["method"], params["route"])
        return Response.from_wire(through_json(self._declared.handlers.call(self.module, "route", key, params)))

    def run_schedule(self, name: str) -> None:
        """Run a schedule now, as `ceph module schedule run` does. Raises what it raises."""
        self._cluster._scheduler.run_now(self._host.module, self._schedules, name)

    def metric(self, name: str, /, **labels: Any) -> Any:
        """A series' value, or `{"counts": …, "sum": …}` for a histogram. None if the series does not exist."""
        series = self._host.metrics.read(name, labels)
        if series is None:
            return None
        return series["value"] if "value" in series else {"counts": series["counts"], "sum": series["sum"]}

    def _run_schedule(self, params: Dict[str, Any]) -> None:
        _host.use(self._host)
        self._host.batches.clear()
        self._declared.handlers.call(self.module, "schedule", params["name"], dict(params, cancelled=self._cancelled))

    def _command(self, prefix: str, inbuf: str, arguments: Dict[str, Any]) -> Dict[str, Any]:
        _host.use(self._host)
        if self._cluster._strict:
            try:
                arguments = _arguments.bind(self._wire["commands"], prefix, through_json(arguments))
            except ValueError as e:
                return to_reply((-errno.EINVAL, "", str(e)))
        return _rules.checked_reply(to_reply(_call_command(self.module, dict(arguments, prefix=prefix), inbuf)))

    def notify(self, notify_type: str, notify_id: Any = "") -> None:
        """Send a notification to the module."""
        _host.use(self._host)
        self.module.notify(notify_type, notify_id)

    def set_option(self, name: str, value: Any) -> None:
        """Change a stored option and notify the module, as `ceph config set` does."""
        _host.use(self._host)
        text = to_text(value)
        if self._cluster._strict:
            _arguments.check_option(self._wire["options"], name, text)
            put(self._cluster.options, name, text)
        self._host.options.changed({} if text is None else {name: text}, [name] if text is None else [])
        self.module._config_notify()

    def start(self, state: Any = None) -> None:
        """Run `serve` in a thread, until `stop`. A `state` is first passed to `import_state`, as after a reload."""
        def serve() -> None:
            try:
                self.module.serve()
            except Exception as e:
                self._failure = e

        _host.use(self._host)
        if state is not None:
            self.module.import_state(through_json(state))
        self._serving = threading.Thread(target=serve, daemon=True)
        self._serving.start()

    def until(self, condition: Callable[[], Any], timeout: float = 10) -> None:
        """Wait until the condition is true. Raises the exception of `serve` if that has failed."""
        end = time.monotonic() + timeout
        while not condition():
            if self._failure is not None:
                raise self._failure
            if time.monotonic() > end:
                raise TimeoutError("the condition was not met within %g seconds" % timeout)
            time.sleep(0.005)

    def stop(self, reason: str = "exit") -> Any:
        """Call `shutdown`, and wait for the end of `serve`. For "reload", return what `export_state` returned."""
        _host.use(self._host)
        self._cluster._scheduler.remove(self._host.module, self._schedules)
        self._cancelled.set()
        handover.shut_down(self.module, reason)
        self.until(lambda: self._serving is None or not self._serving.is_alive())
        return through_json(self.module.export_state()) if reason == "reload" else None


def _rows(table: Mapping[str, Any]) -> List[Dict[str, Any]]:
    return [{column["key"]: cell for column, cell in zip(table["columns"], row)} for row in table["rows"]]
