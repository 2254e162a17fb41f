"""Test a plugin without a cluster: a made-up one that answers what you put into it and keeps what the module says.

    from mgr_testing import FakeCluster

    cluster = FakeCluster(documents={"osd_map": {"epoch": 3, "osds": []}})
    module = cluster.load("plugins/hello")
    assert module.command("hello", person="Ada").stdout == "Hello, Ada"

With `strict=True` it enforces the plugin's manifest and the declarations of its commands and options, as the manager does.
"""

from __future__ import annotations

import base64
import errno
import os
from datetime import datetime, timedelta, timezone
from typing import Any, Callable, Dict, List, Mapping, Optional, Sequence, Tuple, Union

from mgrp_runtime import host as _host
from mgrp_runtime.commands import HandleCommandResult as HandleCommandResult  # noqa: F401 (tests may import it from here)
from mgrp_runtime.declarations import Declarations
from mgrp_runtime.durations import parse_duration
from mgrp_runtime.errors import HostError
from mgrp_runtime.kept_sockets import KeptSockets
from mgrp_runtime.loader import Plugin
from mgrp_runtime.replies import to_reply
from mgrp_runtime.routes import Response
from mgrp_runtime.runner import _construct
from mgrp_runtime.testing import pg_selection as _pg_selection, rules as _rules
from mgrp_runtime.testing.loaded_module import LoadedModule as LoadedModule
from mgrp_runtime.testing.manifest import Manifest, level_rules
from mgrp_runtime.testing.scheduler import Scheduler
from mgrp_runtime.testing.snapshot import Snapshot, SnapshotError as SnapshotError
from mgrp_runtime.testing.values import put as _put, through_json as _through_json
from mgrp_runtime.wire import decode

_SDK = os.path.dirname(os.path.abspath(__file__))
_START = datetime(2026, 1, 1, tzinfo=timezone.utc)
_LONGEST_STORED = 64 << 10  # the monitors' default of mon_config_key_max_entry_size
Answer = Tuple[int, str, str]


class FakeCluster:
    """An in-memory manager for unit tests. It serves the data that the test provides, and records what the module does.

    With `strict=True` it enforces the plugin's manifest and the declarations of its commands and options, as the manager does.
    """

    def __init__(self, documents: Optional[Mapping[str, Any]] = None,
                 counters: Optional[Mapping[Tuple[str, str, str], Sequence[Sequence[float]]]] = None,
                 metadata: Optional[Mapping[Tuple[str, str], Mapping[str, str]]] = None,
                 servers: Sequence[Mapping[str, Any]] = (),
                 options: Optional[Mapping[str, str]] = None, store: Optional[Mapping[str, str]] = None,
                 ceph_options: Optional[Mapping[str, Any]] = None, release: str = "pacific", *,
                 commands: Optional[Mapping[str, Any]] = None, remotes: Optional[Mapping[str, Callable[..., Any]]] = None,
                 strict: bool = False, now: datetime = _START):
        self._strict = strict
        self._scheduler = Scheduler((now if now.tzinfo else now.replace(tzinfo=timezone.utc)).timestamp())
        self._identity: Dict[str, Any] = {}
        self.refused: List[str] = []
        """With `strict`, the message of each call that the manifest did not allow."""
        self.routes: Dict[str, Response] = {}
        """What `call_route` gets: `{"other GET /status": Response(json={})}`."""
        self._documents: Dict[str, Tuple[int, Any]] = {}
        for name, value in (documents or {}).items():
            self.set_document(name, value)
        self.counters = dict(counters or {})
        """(type, id, path) to samples, oldest first: `{("osd", "0", "osd.op_w"): [[100.0, 5], [105.0, 15]]}`."""
        self.metadata = dict(metadata or {})
        self.perf_schema: Dict[str, Any] = {}
        self.all_counters: Dict[str, Any] = {}
        self.servers = list(servers)
        """`[{"hostname": "a", "ceph_version": "…", "services": [{"type": "osd", "id": "0"}]}]`."""
        self.options = dict(options or {})
        self.store = dict(store or {})
        self.option_types: Dict[str, str] = {}
        """Types of other modules' options: `{"telemetry:interval": "int"}`; their values are in `options` by the same key."""
        self.ceph_options = dict(ceph_options or {})
        self.commands: Dict[str, Union[Answer, Callable[[Dict[str, Any]], Answer]]] = dict(commands or {})
        """By prefix, the reply that `send_command` gets, or a function that computes it from the command."""
        self.remotes: Dict[str, Callable[..., Any]] = dict(remotes or {})
        """The functions that handle `remote`, by "module.method"."""
        self.placement: Dict[int, List[List[int]]] = {}
        """By pool, the OSDs of each PG: `{1: [[0, 1], [1, 2]]}`."""
        self.upmaps: Optional[Dict[str, List[List[int]]]] = None
        """What `OSDMap.calc_pg_upmaps` finds: `{"1.0": [[0, 2]]}` moves PG 1.0 from osd.0 to osd.2."""
        self.denied: Dict[int, bool] = {}
        self.health: Dict[str, Any] = {}
        """The module's current health checks, by code."""
        self.progress: Dict[str, Any] = {}
        self.cluster_log: List[Dict[str, str]] = []
        self.log: List[Dict[str, str]] = []
        self.sent: List[Dict[str, Any]] = []
        """The commands that the module has sent."""
        self.calls: List[str] = []
        """The methods called, in order."""
        self.documents_read: List[str] = []
        self.uri: Optional[str] = None
        self.rados_login: Optional[Dict[str, Any]] = None
        """The settings with which librados authenticates, if the test has a real cluster."""
        self.clients: List[Tuple[str, str]] = []
        """Name and addresses of the module's own clients of the cluster."""
        self.release = release
        self.module = ""

    @classmethod
    def from_snapshot(cls, path: str, **arguments: Any) -> "FakeCluster":
        """A cluster with the documents and daemons of a file from `mgrp snapshot`. Raises SnapshotError for any other file.

        It takes the constructor's arguments, which override what the snapshot has.
        """
        snapshot = Snapshot(os.fspath(path))
        metadata = {name.partition(".")[::2]: values for name, values in snapshot.metadata.items()}
        servers: Dict[str, Dict[str, Any]] = {}
        for (service, daemon), values in metadata.items():
            hostname, version = values.get("hostname", ""), values.get("ceph_version", "")
            server = servers.setdefault(hostname, {"hostname": hostname, "ceph_version": version, "services": []})
            server["services"].append({"type": service, "id": daemon, "ceph_version": version})
        from ceph_module import _RELEASES
        number = str(snapshot.header.get("ceph_version"))
        release = {str(major): name for major, name in _RELEASES.items()}.get(number.partition(".")[0], "pacific")
        documents = {name: _Unparsed(text) for name, text in snapshot.documents.items()}
        arguments["documents"] = {**documents, **(arguments.get("documents") or {})}
        cluster = cls(**{"metadata": metadata, "servers": list(servers.values()), "release": release, **arguments})
        cluster._identity = {"fsid": snapshot.header.get("fsid"),
                             "ceph_version": "ceph version %s (%s) %s (stable)" % (number, "0" * 40, release)}
        return cluster

    @property
    def now(self) -> datetime:
        """What `mgrp.now()` returns to the module. Only `advance` changes it."""
        return datetime.fromtimestamp(self._scheduler.time, timezone.utc)

    def advance(self, duration: Union[str, float, timedelta]) -> None:
        """Move the clock forward, by "2h" or by seconds, and run each schedule whenever it is due. Raises what a schedule raises."""
        span = parse_duration(duration) if isinstance(duration, str) else duration
        self._scheduler.advance(span.total_seconds() if isinstance(span, timedelta) else span)

    def set_document(self, name: str, value: Any) -> None:
        """Replace a document; its version goes up by one."""
        self._documents[name] = (self._documents.get(name, (0, None))[0] + 1, value)

    def document(self, name: str) -> Any:
        """The document itself, to be changed before the module is loaded."""
        version, value = self._documents[name]
        if isinstance(value, _Unparsed):
            self._documents[name] = version, decode(value.text.decode())
        return self._documents[name][1]

    def identity(self, name: str, path: str) -> Dict[str, Any]:
        """The parameters of `initialize` for a module of this cluster."""
        self.module = name
        return {"protocol": 1, "module": name, "path": path, "entry": None, "class": None, "mgr_id": "x",
                "fsid": "1b2c5b1e-0000-4000-8000-000000000001",
                "ceph_version": "ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)",
                "release": self.release, "options": self.options, "store": self.store, "documents": "shared",
                "limits": {"message_bytes": 16 << 20, "reply_bytes": 16 << 20, "concurrency": 1}, "data_dir": "/tmp",
                **self._identity}

    def load(self, folder: str, name: Optional[str] = None) -> "LoadedModule":
        """Load a plugin folder into this process, as the runner would into its own."""
        folder = os.path.abspath(folder)
        name = name or os.path.basename(folder)
        identity = self.identity(name, folder)
        manifest = Manifest(folder, name) if self._strict else None
        if manifest is not None:
            identity["limits"].update(manifest.limits)
            identity["documents"] = "private" if manifest.is_unrestricted else "shared"
        host = _host.Host(_Direct(self, manifest), identity)
        host.rules = level_rules(folder)
        host.clock = lambda: self._scheduler.time
        _host.use(host)
        plugin = Plugin(name, folder, None if manifest is None else manifest.entry)
        plugin.put_on_path(_SDK, host.rules)
        cls = plugin.find_class(plugin.load(), None)
        declared = Declarations(cls, name)
        host.options.declare(declared.options)
        host.metrics.declare_members(cls)
        return LoadedModule(_construct(cls, name), declared, host, self)

    # -- the host's side of the calls

    def answer(self, method: str, params: Any) -> Any:
        """Handle one call of the runner protocol. Raises HostError to refuse it."""
        self.calls.append(method)
        handler = getattr(self, "_do_" + method, None)
        if handler is None:
            raise HostError("unknown method " + method, errno.ENOSYS, -32601)
        _rules.check_call(method, params)
        if self._strict and method == "get_placement" and any(params["draft"].values()):
            raise HostError("a fake cluster cannot compute the placement of a changed map; use mgrp_cluster.Cluster", errno.EOPNOTSUPP)
        for_action_log = ("trigger", "schedule")
        return handler(**{name: value for name, value in params.items() if name not in for_action_log})

    def _do_get(self, name: str, have: int = 0, changes: bool = False) -> Any:
        if name == "mon_connection":
            return {"version": 0, "value": True}
        self.documents_read.append(name)
        source = "pg_stats" if name.startswith(_pg_selection.PREFIX) else name
        version, value = (self._documents[source][0], self.document(source)) if source in self._documents else (0, None)
        if source != name:
            value = _pg_selection.select(name, value)
        return {"version": version, "unchanged": True} if version and have == version else {"version": version, "value": value}

    def _do_get_counters(self, prio_limit: int = 0, services: Sequence[str] = (), have: int = 0) -> Any:
        chosen = {}
        for daemon, entry in self.all_counters.items():
            if not services or entry["service"]["type"] in services:
                kept = {p: c for p, c in entry["counters"].items() if c["priority"] >= prio_limit}
                chosen[daemon] = {"service": entry["service"], "counters": kept}
        return {"version": 1, "value": chosen}

    def _do_get_counter(self, type: str, id: str, path: str, all: bool = False) -> Any:
        return {"samples": [list(sample) for sample in self.counters.get((type, id, path), ())]}

    def _do_get_perf_schema(self, type: str, id: str) -> Any:
        return {daemon: schema for daemon, schema in self.perf_schema.items()
                if (not type or daemon.startswith(type + ".")) and (not id or daemon.endswith("." + id))}

    def _do_get_server(self, hostname: Optional[str]) -> Any:
        if hostname is None:
            return self.servers
        for server in self.servers:
            if server["hostname"] == hostname:
                return server
        raise HostError("no daemon has reported from host '%s'" % hostname, errno.ENOENT)

    def _do_get_metadata(self, type: str, id: str, all: bool = False) -> Any:
        return {"metadata": self.metadata.get((type, id))}

    def _do_get_daemon_status(self, type: str, id: str, all: bool = False) -> Any:
        return {"status": {}}

    def _do_get_ceph_option(self, name: str) -> Any:
        return {"value": self.ceph_options[name]} if name in self.ceph_options else None

    def _do_get_module_option(self, module: str, name: str) -> Any:
        key = "%s:%s" % (module, name)
        return {"value": self.options.get(key), "type": self.option_types.get(key)}

    def _do_set_module_option(self, module: str, name: str, value: Optional[str], localized: bool) -> Any:
        key = "x/" + name if localized else name
        _put(self.options, key if module == self.module else "%s:%s" % (module, key), value)
        return {}

    def _do_set_store(self, key: str, value: Optional[str]) -> Any:
        if self._strict and value is not None and len(value.encode()) > _LONGEST_STORED:
            raise HostError("the value of '%s' is larger than the monitors' limit of %d bytes" % (key, _LONGEST_STORED), errno.EFBIG)
        _put(self.store, key, value)
        return {}

    def _do_set_health_checks(self, checks: Any) -> Any:
        self.health = checks
        return {}

    def _do_progress_update(self, id: str, **event: Any) -> Any:
        self.progress[id] = event
        return {}

    def _do_progress_complete(self, id: str) -> Any:
        self.progress.pop(id, None)
        return {}

    def _do_progress_clear(self) -> Any:
        self.progress.clear()
        return {}

    def _do_cluster_log(self, **entry: Any) -> Any:
        self.cluster_log.append(entry)
        return {}

    def _do_send_command(self, cmd: Dict[str, Any], **rest: Any) -> Any:
        self.sent.append(dict(rest, cmd=cmd))
        answer = self.commands.get(cmd.get("prefix", ""), (-errno.EINVAL, "", "no such command in this test: %s" % cmd))
        return to_reply(answer(cmd) if callable(answer) else answer)

    def _do_remote(self, module: str, method: str, args: Sequence[Any] = (), kwargs: Optional[Mapping[str, Any]] = None,
                   pickle: Optional[str] = None) -> Any:
        function = self.remotes.get("%s.%s" % (module, method))
        if function is None:
            if any(name.startswith(module + ".") for name in self.remotes):
                raise HostError("module %s has no method '%s'" % (module, method), errno.EOPNOTSUPP)
            raise HostError("module %s is not running" % module, errno.ENOENT)
        from mgrp_runtime import transfer
        args, kwargs = transfer.unpack_arguments({"pickle": pickle, "args": args, "kwargs": kwargs})
        return transfer.pack_result(function(*args, **kwargs))

    def _do_call_route(self, module: str, method: str, path: str, **rest: Any) -> Any:
        response = self.routes.get("%s %s %s" % (module, method, path))
        if response is None:
            raise HostError("no such route in this test: %s %s %s" % (module, method, path), errno.ENOENT)
        return {"status": response.status, "headers": response.headers, "body_base64": base64.b64encode(response.body).decode()}

    def _do_listen(self, address: str, port: int) -> Any:
        return {"id": 0, "runner_binds": True}

    def _do_set_uri(self, uri: Optional[str]) -> Any:
        self.uri = uri
        return {}

    def _do_get_placement(self, pool: int, draft: Any, seed: Optional[int] = None, epoch: int = 0, first: Optional[int] = None) -> Any:
        if pool not in self.placement:
            raise HostError("this is a fake cluster: set FakeCluster.placement", errno.EOPNOTSUPP)
        if first is not None:
            return {"pg_num": len(self.placement[pool]), "up": self.placement[pool][first:], "others": {}}
        groups = [{"up": osds, "up_primary": osds[0], "acting": osds, "acting_primary": osds[0]} for osds in self.placement[pool]]
        return {"groups": groups if seed is None else [groups[seed]]}

    def _do_get_upmaps(self, **params: Any) -> Any:
        if self.upmaps is None:
            raise HostError("this is a fake cluster: set FakeCluster.upmaps", errno.EOPNOTSUPP)
        return {"moves": len(self.upmaps), "upmap_items": self.upmaps}

    def _do_get_rados(self) -> Any:
        if self.rados_login is None:
            raise HostError("librados is not available, because this is a fake cluster", errno.EOPNOTSUPP)
        return self.rados_login

    def _do_register_client(self, name: Optional[str], addresses: str, replace: bool) -> Any:
        self.clients = [client for client in self.clients if not replace or client[0] != (name or self.module)]
        self.clients.append((name or self.module, addresses))
        return {}

    def _do_unregister_client(self, name: Optional[str], addresses: str) -> Any:
        self.clients = [client for client in self.clients if client != (name or self.module, addresses)]
        return {}

    def _do_is_authorized(self, session: int, args: Any) -> Any:
        return {"allowed": not self.denied.get(session, False)}


class _Direct:
    """A channel to a cluster in the same process; values take the way through JSON all the same."""

    def __init__(self, cluster: FakeCluster, manifest: Optional[Manifest] = None):
        self._cluster = cluster
        self._manifest = manifest
        self.sockets = KeptSockets(self.request)

    def request(self, method: str, params: Any, timeout: float = 0) -> Any:
        try:
            if self._manifest is not None:
                self._manifest.check(method, params)
        except HostError as e:
            self._cluster.refused.append(str(e))
            raise
        return _through_json(self._cluster.answer(method, _through_json(params)))

    def post(self, method: str, params: Any, done: Callable[[Any, Any], None]) -> None:
        try:
            result = self.request(method, params)
        except HostError as e:
            done(None, {"code": e.code, "message": str(e), "data": {"errno": -e.errno}})
        else:
            done(result, None)

    def notify(self, method: str, params: Any) -> None:
        self._cluster.log.extend(params.get("lines", ()))


class _Unparsed:
    """A document of a snapshot that nobody has read yet."""

    def __init__(self, text: bytes):
        self.text = text
