"""Everything a module can ask of its host, as Python calls. `ceph_module` and `ceph_state` are thin faces of this."""

from __future__ import annotations

import errno
import json
import threading
import time
from contextvars import ContextVar

from . import event_loop, flow, scope, transfer
from .batches import Batches, read_counter_table
from .ceph_options import CephOptions
from .databases import Databases
from .documents import Documents
from .errors import HostError
from .librados import Librados
from .metric_store import DEFAULT_SERIES, MetricStore
from .queries import PerfQueries
from .settings import LocalCopy, Options, stored_text, stored_texts, typed
from .wire import CALL_TIMEOUT

TYPE_CHECKING = False
if TYPE_CHECKING:
    import socket
    from typing import Any, Callable, Dict, List, Mapping, Optional, Protocol, Sequence, Tuple

    from .kept_sockets import KeptSockets

    class Channel(Protocol):
        sockets: KeptSockets

        def request(self, method: str, params: Any, timeout: float = ...) -> Any: ...
        def post(self, method: str, params: Any, done: Callable[[Any, Any], None]) -> None: ...
        def notify(self, method: str, params: Any) -> None: ...

_REMOTE_PATIENCE = 5.0
_LOG_LEVELS = ("debug", "info", "sec", "warning", "error")

_session: "ContextVar[Optional[int]]" = ContextVar("session", default=None)
_caller = ContextVar("caller", default="")


def without_labels(daemons: "Mapping[str, Mapping[str, Any]]") -> "Dict[str, Dict[str, Any]]":
    """Counters, or their schema, by daemon and path; 20.2 has labels in the path, between NULs."""
    return {name: {path: counter for path, counter in counters.items() if "\0" not in path} for name, counters in daemons.items()}


def by_labels(daemons: "Mapping[str, Mapping[str, Any]]") -> "Dict[str, Dict[str, List[Dict[str, Any]]]]":
    """The same as 20.2 has it: `{"osd_scrub": [{"labels": {"level": "deep"}, "counters": {"seconds": …}}]}` for each daemon."""
    result: "Dict[str, Dict[str, List[Dict[str, Any]]]]" = {}
    for daemon, counters in daemons.items():
        groups: "Dict[str, List[Dict[str, Any]]]" = {}
        sets: "Dict[str, Dict[str, Any]]" = {}
        for path, counter in counters.items():
            key, _, name = path.rpartition(".")
            if key not in sets:
                parts = key.split("\0")
                sets[key] = {}
                groups.setdefault(parts[0], []).append({"labels": dict(zip(parts[1::2], parts[2::2])), "counters": sets[key]})
            sets[key][name] = counter
        result[daemon] = groups
    return result


class Host:
    """The host as one module sees it: identity, documents, options, store, and calls."""

    def __init__(self, channel: "Channel", init: "Mapping[str, Any]",
                 later: "Callable[[Callable[[], None]], Any]" = lambda job: job()):
        self._channel = channel
        self._later = later
        self.module: str = init["module"]
        self.mgr_id: str = init.get("mgr_id") or ""
        self.fsid: str = init.get("fsid") or ""
        self.ceph_version: str = init.get("ceph_version") or ""
        self.release: str = init.get("release") or ""
        self.data_dir: str = init.get("data_dir") or ""
        self.store = LocalCopy(init.get("store") or {})
        self.is_ceph_module: bool = bool(init.get("for_ceph_mgr"))
        """Written for ceph-mgr, without a manifest: it is allowed everything, and expects of every call what ceph-mgr does."""
        self.options = Options(stored_texts(init, "options"), self.mgr_id, self.module, self.is_ceph_module)
        self._documents = Documents(channel.request, init.get("documents") != "private", scope.current().documents())
        self.own_commands: "Sequence[str]" = ()
        """The prefixes of the module's commands."""
        self.latest_transaction: "Optional[flow.Run]" = None
        self.batches = Batches(channel.request)
        self.queries = PerfQueries(channel.request)
        self.librados = Librados(self)
        self.databases = Databases(self)
        self.ceph_options = CephOptions(self)
        self.metrics = MetricStore(lambda batch: channel.notify("metrics", batch),
                                   (init.get("limits") or {}).get("metric_series", DEFAULT_SERIES))
        self.clock: "Callable[[], float]" = time.time

    # -- the cluster's state

    def get(self, name: str, mutable: bool = False) -> "Any":
        return self._documents.get("get", {"name": name}, name, mutable)

    def counters(self, prio_limit: int, services: "Sequence[str]", mutable: bool = False) -> "Dict[str, Any]":
        """Every daemon's counters by full daemon name, values and schema at once."""
        services = sorted(services)
        answer = self._documents.get("get_counters", {"prio_limit": prio_limit, "services": services},
                                     ("counters", prio_limit, tuple(services)), mutable)
        return {name: daemon["counters"] for name, daemon in (answer or {}).items()}

    def unlabeled_counters(self, prio_limit: int, services: "Sequence[str]") -> "Dict[str, Any]":
        """The same without those that have labels."""
        return without_labels(self.counters(prio_limit, services))

    def counter_table(self) -> "Tuple[List[Dict[str, Any]], Sequence[int]]":
        return read_counter_table(self._channel.request)

    def samples(self, service: str, daemon: str, path: str) -> "List[List[Any]]":
        found = self.batches.samples(service, str(daemon), path)
        return self._ask_samples(service, daemon, path) if found is None else found

    def latest(self, service: str, daemon: str, path: str) -> "List[Any]":
        """The newest sample; empty if there is none."""
        found = self.batches.latest(service, str(daemon), path)
        if found is not None:
            return found
        samples = self._ask_samples(service, daemon, path)
        return samples[-1] if samples else []

    def _ask_samples(self, service: str, daemon: str, path: str) -> "List[List[Any]]":
        answer = self._channel.request("get_counter", {"type": service, "id": str(daemon), "path": path})
        return answer.get("samples") or []

    def perf_schema(self, service: "Optional[str]", daemon: "Optional[str]") -> "Dict[str, Any]":
        found = self.batches.schema(service, str(daemon)) if service and daemon else None
        if found is not None:
            return found
        return self._channel.request("get_perf_schema", {"type": service or "", "id": str(daemon or "")}) or {}

    def server(self, hostname: "Optional[str]") -> "Any":
        """One host, or all for None. A host nobody has reported from is there, but empty, as in ceph-mgr."""
        try:
            return self._channel.request("get_server", {"hostname": hostname})
        except HostError as e:
            if e.errno != errno.ENOENT or hostname is None:
                raise
            return {"hostname": hostname, "services": [], "ceph_version": ""}

    def metadata(self, service: str, daemon: str) -> "Optional[Dict[str, str]]":
        found = self.batches.texts("get_metadata", service, str(daemon))
        if found is not None:
            return found
        return self._channel.request("get_metadata", {"type": service, "id": str(daemon)}).get("metadata")

    def daemon_status(self, service: str, daemon: str) -> "Dict[str, str]":
        found = self.batches.texts("get_daemon_status", service, str(daemon))
        if found is not None:
            return found
        status = self._channel.request("get_daemon_status", {"type": service, "id": str(daemon)}).get("status")
        return status if self.is_ceph_module else status or {}

    # -- arithmetic with the OSD map, as it is when the host is asked

    def bulk(self, method: str, params: "Any") -> "Any":
        """The result of a call about the placement model."""
        return self._channel.request(method, params)["value"]

    def placement(self, pool: int, draft: "Mapping[str, Any]", epoch: int, selection: "Mapping[str, int]") -> "Dict[str, Any]":
        """The mapping of one PG (`seed` in `selection`), or a page of a pool's mappings (`first`)."""
        return self._channel.request("get_placement", {"pool": pool, "draft": draft, "epoch": epoch, **selection})

    def upmaps(self, pools: "Sequence[str]", max_deviation: int, max_moves: int, draft: "Mapping[str, Any]") -> "Dict[str, Any]":
        """Exceptions by which the groups of these pools lie more evenly."""
        return self._channel.request("get_upmaps", {"pools": list(pools), "max_deviation": max_deviation, "max_moves": max_moves,
                                                    "draft": draft})

    def has_mon_connection(self) -> bool:
        return bool(self._channel.request("get", {"name": "mon_connection"})["value"])

    # -- options and store

    def ceph_option(self, name: str) -> "Any":
        answer = self._channel.request("get_ceph_option", {"name": name})
        return None if answer is None else answer.get("value")

    def foreign_option(self, module: str, name: str) -> "Any":
        """Another module's stored option as its declared type. For a plugin with a manifest it is text while that module does not run."""
        answer = self._channel.request("get_module_option", {"module": module, "name": name})
        text = answer.get("value")
        if text is None:
            return None
        try:
            kind = answer.get("type") or self.announced_option(module, name.rpartition("/")[2]).get("type") or "str"
            return typed(kind, stored_text(text, answer.get("normalized")))
        except ValueError:
            return text

    def announced_option(self, module: str, name: str) -> "Mapping[str, Any]":
        """An option's declaration as the monitors know it, also for a module that does not run; empty if there is none."""
        if self.is_ceph_module:
            for known in (self.get("mgr_map") or {}).get("available_modules") or ():
                if known.get("name") == module:
                    return (known.get("module_options") or {}).get(name) or {}
        return {}

    def set_option(self, module: str, name: str, value: "Optional[str]") -> None:
        """`name` may be `<mgr id>/<name>` for the value of this manager alone, as ceph-mgr writes it."""
        key, localized = name, False
        if name.startswith(self.mgr_id + "/"):
            name, localized = name[len(self.mgr_id) + 1:], True
        params = {"module": module, "name": name, "value": value, "localized": localized}
        if module == self.module:
            if self.options.is_secret(name):  # While the module loads, the host does not have its declarations.
                params["secret"] = True
            self.options.write(key, value, lambda accepted: self._write("set_module_option", params, accepted))
            return
        try:
            self._channel.request("set_module_option", params)
        except HostError as e:
            if e.errno != errno.ENOENT or not self.is_ceph_module:
                raise
            # The module does not run: the monitors know its options too, and check them.
            command: "Dict[str, Any]" = {"who": "mgr", "name": "mgr/%s/%s" % (module, key)}
            if value is not None:
                command["value"] = value
            retval, _, problem = self.mon_command("config rm" if value is None else "config set", **command)
            if retval != 0:
                raise HostError("option %s of module %s: %s" % (key, module, problem), -retval) from None

    def set_store(self, key: str, value: "Optional[str]") -> None:
        if value is not None and not isinstance(value, str):
            raise TypeError("store values must be strings: set_store(%r, …) was given %s" % (key, type(value).__name__))
        self.store.write(key, value, lambda accepted: self._write("set_store", {"key": key, "value": value}, accepted))

    def begin_transaction(self) -> int:
        within = flow.here().within
        return self._channel.request("begin_transaction", {"within": within} if within else {})["transaction"]

    def commit_transaction(self, number: int, writes: "Mapping[str, Optional[str]]") -> None:
        self._channel.request("end_transaction", {"transaction": number, "writes": writes})

    def abort_transaction(self, number: int) -> None:
        self._channel.post("end_transaction", {"transaction": number}, lambda result, error: None)

    def _write(self, method: str, params: "Any", accepted: "Callable[[Any], None]") -> None:
        """A call whose success must be seen in the order of the connection: `accepted` runs as the answer is read."""
        ready = threading.Lock()
        ready.acquire()
        outcome: "List[Any]" = []

        def done(result: "Any", error: "Any") -> None:
            if error is None:
                accepted(result)
            outcome.append(error)
            ready.release()

        self._channel.post(method, params, done)
        if not ready.acquire(timeout=CALL_TIMEOUT):
            raise HostError("the manager did not respond to %s within %g seconds" % (method, CALL_TIMEOUT), errno.ETIMEDOUT)
        if outcome[0] is not None:
            raise HostError.from_wire(method, outcome[0])

    # -- what the module says about itself and the cluster

    def set_health_checks(self, checks: "Mapping[str, Mapping[str, Any]]") -> None:
        plain = {}
        for code, check in checks.items():
            entry = dict(check)
            entry["detail"] = [str(line) for line in check.get("detail") or []]
            plain[code] = entry
        self._channel.request("set_health_checks", {"checks": plain})

    def progress_update(self, event: str, message: str, fraction: float, add_to_ceph_s: bool) -> None:
        self._channel.request("progress_update", {"id": event, "message": message, "fraction": float(fraction),
                                                  "add_to_ceph_s": bool(add_to_ceph_s)})

    def progress_complete(self, event: str) -> None:
        self._channel.request("progress_complete", {"id": event})

    def progress_clear(self) -> None:
        self._channel.request("progress_clear", {})

    def cluster_log(self, channel: str, priority: int, message: str) -> None:
        level = _LOG_LEVELS[min(max(int(priority), 0), len(_LOG_LEVELS) - 1)]
        self._channel.request("cluster_log", {"channel": channel, "level": level, "message": message})

    def listen(self, address: str, port: int) -> "socket.socket":
        return self._channel.sockets.listen(address, port)

    def set_uri(self, uri: "Optional[str]") -> None:
        self._channel.request("set_uri", {"uri": uri or None})

    # -- clients of the cluster that the module has itself

    def render(self, template: str, values: "Any") -> str:
        return self._channel.request("render", {"template": template, "values": values})["text"]

    def rados_login(self) -> "Dict[str, Any]":
        """Who librados is to be, and where it finds the cluster and the key."""
        return self._channel.request("get_rados", {})

    def register_client(self, name: "Optional[str]", addresses: str, replace: bool = False) -> None:
        """The monitors shut out these addresses when the manager is replaced."""
        self._channel.request("register_client", {"name": name, "addresses": addresses, "replace": bool(replace)})

    def unregister_client(self, name: "Optional[str]", addresses: str) -> None:
        self._channel.request("unregister_client", {"name": name, "addresses": addresses})

    # -- commands and other modules

    @property
    def session(self) -> "Optional[int]":
        """Who called the command that this thread or task is answering."""
        return _session.get()

    @session.setter
    def session(self, number: "Optional[int]") -> None:
        _session.set(number)
        self.batches.clear()

    @property
    def caller(self) -> str:
        """The name of that caller."""
        return _caller.get()

    @caller.setter
    def caller(self, name: str) -> None:
        _caller.set(name)

    def is_authorized(self, arguments: "Mapping[str, str]") -> bool:
        session = self.session
        if session is None:
            return not self.is_ceph_module  # not inside a command: the module acts for itself, which ceph-mgr does not know
        return bool(self._channel.request("is_authorized", {"session": session, "args": dict(arguments)}).get("allowed"))

    def send_command(self, target: str, daemon: str, command: "Any", tag: "Optional[str]", inbuf: "Any",
                     completion: "Any") -> None:
        """Start a command; `completion.complete(retval, stdout, stderr)` is called once, with a failure if need be."""
        if isinstance(command, str):
            command = json.loads(command)
        if target in ("mon", "mgr", "mon-mgr") and isinstance(command, dict):
            self._refuse_own_command_on_loop(str(command.get("prefix")))
        problem = _find_non_finite(command)
        if problem:
            completion.complete(-errno.EINVAL, "", problem)
            return

        # mgr_module's own completion sets an event; a module's may do anything, so not on the thread that reads
        plain = getattr(type(completion).complete, "__module__", None) == "mgr_module"

        def done(result: "Any", error: "Any") -> None:
            if error is None:
                answer = result.get("retval", 0), _output(result), result.get("stderr") or ""
            else:
                failure = HostError.from_wire("send_command", error)
                answer = -failure.errno, "", str(failure)
            if plain:
                completion.complete(*answer)
            else:
                self._later(lambda: event_loop.finish(completion.complete(*answer)))

        params = {"target": target, "id": str(daemon), "cmd": command, "tag": tag or None}
        if isinstance(inbuf, bytes):
            import base64
            params["inbuf_base64"] = base64.b64encode(inbuf).decode()
        else:
            params["inbuf"] = inbuf or ""
        self._channel.post("send_command", flow.with_transactions(params), done)

    def mon_command(self, prefix: str, inbuf: str = "", **arguments: "Any") -> "Tuple[int, Any, str]":
        """A command to the monitors, and its answer. HostError when it could not be sent."""
        answer = self._channel.request("send_command", flow.with_transactions({
            "target": "mon", "id": "", "cmd": dict(arguments, prefix=prefix), "tag": None, "inbuf": inbuf}))
        return answer.get("retval", 0), _output(answer), answer.get("stderr") or ""

    def send_line(self, line: str, inbuf: str) -> "Tuple[int, Any, str]":
        self._refuse_own_command_on_loop(line)
        params = {"target": "mon", "cmd": {"prefix": line}, "is_line": True, "inbuf": inbuf}
        reply = self._channel.request("send_command", flow.with_transactions(params))
        return reply.get("retval", 0), _output(reply), reply.get("stderr") or ""

    def _refuse_own_command_on_loop(self, line: str) -> None:
        """Even a plain command can be queued behind an async one."""
        if event_loop.is_on_loop():
            words = " ".join(line.split()).removeprefix("ceph ") + " "
            for prefix in self.own_commands:
                if words.startswith(prefix + " "):
                    event_loop.refuse_on_loop("sending the module's own command '%s'" % prefix)

    def start_job(self, job: "Mapping[str, Any]") -> None:
        self._channel.request("start_job", job)

    def list_jobs(self, only: "Mapping[str, Any]") -> "Any":
        return self._channel.request("list_jobs", only)["jobs"]

    def report_job_progress(self, report: "Mapping[str, Any]") -> None:
        self._channel.notify("job_progress", report)

    def call_route(self, call: "Mapping[str, Any]") -> "Dict[str, Any]":
        event_loop.refuse_on_loop("call_route")  # As in `remote`.
        return self._channel.request("call_route", flow.with_transactions(dict(call)))

    def remote(self, module: str, method: str, args: "Sequence[Any]", kwargs: "Mapping[str, Any]") -> "Any":
        """Call a method of another module.

        ImportError when the module does not run, NameError when it has no such method; its own failure is a RuntimeError.
        A module that is just starting is waited for, as in ceph-mgr, where all are loaded before any of them runs.
        """
        event_loop.refuse_on_loop("remote")  # The other module may call this one, or be waiting for it already.
        params = flow.with_transactions({"module": module, "method": method})
        params.update(transfer.pack_arguments(args, kwargs))
        patience = time.monotonic() + _REMOTE_PATIENCE
        while True:
            try:
                return transfer.unpack_result(self._channel.request("remote", params))
            except HostError as e:
                if e.errno == errno.ENOENT:
                    raise ImportError(str(e)) from None
                if e.errno == errno.EOPNOTSUPP:
                    raise NameError(str(e)) from None
                if e.errno != errno.EAGAIN or time.monotonic() > patience:
                    raise
            time.sleep(0.1)


def _find_non_finite(command: "Any") -> "Optional[str]":
    """JSON has no NaN or infinity, so the host cannot make this check."""
    for name, value in command.items() if isinstance(command, dict) else ():
        values = value if isinstance(value, list) else [value]
        if any(isinstance(number, float) and not abs(number) < float("inf") for number in values):
            return "the argument '%s' of '%s' must be a finite number" % (name, command.get("prefix"))
    return None


def _output(result: "Mapping[str, Any]") -> "Any":
    """A command's stdout: text, or the bytes when they are not UTF-8."""
    encoded = result.get("stdout_base64")
    if encoded:
        import base64
        return base64.b64decode(encoded)
    return result.get("stdout") or ""


def current() -> Host:
    """The host of the calling module."""
    host = scope.current().host
    if host is None:
        raise RuntimeError("the manager is not available while a module is being imported; call it from the constructor or later")
    return host


def use(host: "Optional[Host]") -> None:
    scope.current().host = host
