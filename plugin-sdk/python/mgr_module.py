"""What a manager module imports: the base class, commands, options, results.

    from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule, Option

    class Module(MgrModule):
        MODULE_OPTIONS = [Option("place", default="world")]

        @CLIReadCommand("hello")
        def hello(self, person: str = "") -> HandleCommandResult:
            "Say hello"
            return HandleCommandResult(0, "Hello, %s" % (person or self.get_module_option("place")), "")

One interface for modules written for Ceph 16.2, 18.2 and 20.2, and for Kraken's. `docs/start/python.md` is the guide.
"""

from __future__ import annotations

import errno  # noqa: F401 (`from mgr_module import *` provides it)
import json
import logging
import socket
import threading  # noqa: F401
from enum import IntEnum
from typing import TYPE_CHECKING, Any, ClassVar, Dict, List, Mapping, Optional, Sequence, Tuple, Type, Union, cast, overload

import ceph_module

# `X as X` exports a name to `mypy --strict`. An `__all__` would change what `from mgr_module import *` provides.
from mgrp_runtime import ceph_members as _ceph_members
from mgrp_runtime.ceph_members import CLIRequiresDB as CLIRequiresDB, MgrModuleRecoverDB as MgrModuleRecoverDB
from mgrp_runtime.command_result import CommandResult as CommandResult
from mgrp_runtime.commands import (
    CLICheckNonemptyFileInput as CLICheckNonemptyFileInput,
    CLICommand as CLICommand,
    CLICommandBase as CLICommandBase,
    CLIReadCommand as CLIReadCommand,
    CLIWriteCommand as CLIWriteCommand,
    Command as Command,
    ERROR_MSG_EMPTY_INPUT_FILE as ERROR_MSG_EMPTY_INPUT_FILE,
    ERROR_MSG_NO_INPUT_FILE as ERROR_MSG_NO_INPUT_FILE,
    HandleCommandResult as HandleCommandResult,
    HandlerFuncType as HandlerFuncType,
)
from mgrp_runtime.errors import HostError as HostError, NoClusterAccess as NoClusterAccess
from mgrp_runtime.exposed_methods import expose_methods as _expose_methods
from mgrp_runtime.helpers import Helpers
from mgrp_runtime.host import by_labels, current
from mgrp_runtime.names import (
    API as API,
    CephReleases as CephReleases,
    MgrDBNotAllowed as MgrDBNotAllowed,
    MgrDBNotReady as MgrDBNotReady,
    MonCommandFailed as MonCommandFailed,
    NFS_GANESHA_SUPPORTED_FSALS as NFS_GANESHA_SUPPORTED_FSALS,
    NFS_POOL_NAME as NFS_POOL_NAME,
    NotifyType as NotifyType,
    OptionLevel as OptionLevel,
    PG_STATES as PG_STATES,
)
from mgrp_runtime.options import Option as Option, OptionValue as OptionValue, to_text, with_common
from mgrp_runtime.osdmap import CRUSHMap as CRUSHMap, OSDMap as OSDMap, OSDMapIncremental as OSDMapIncremental
from mgrp_runtime.own_names import assignable_property as _assignable_property, prefer_mixins as _prefer_mixins

if TYPE_CHECKING:
    from typing import Awaitable, Literal

    from mgrp_runtime import document_types as _types

HealthChecksT = Mapping[str, Mapping[str, Union[int, str, Sequence[str]]]]
ServiceInfoT = Dict[str, str]
ServerInfoT = Dict[str, Union[str, List[ServiceInfoT]]]
PerfCounterT = Dict[str, Any]

_COUNTER_SERVICES = ("mds", "mon", "osd", "rbd-mirror", "cephfs-mirror", "rgw", "tcmu-runner", "ceph-exporter")


def _read_option(module: _Common, key: str, default: OptionValue, localized: bool) -> OptionValue:
    declared = _find_option(module, key)
    value = current().options.value(key, localized)
    if value is None:
        value = _default_of(declared)
    return default if value is None else value


def _default_of(option: Any) -> Any:
    value = option.get("default")
    return str(value) if value is not None and "type" not in option else value


def _find_option(module: _Common, key: str) -> Any:
    for option in module.MODULE_OPTIONS:
        if option["name"] == key:
            return option
    if key == "sqlite3_killpoint":  # Ceph's code for the database reads it.
        return Option(key, 0, "int")
    raise RuntimeError("option '%s' is not declared: add it to %s.MODULE_OPTIONS" % (key, type(module).__name__))


class _Common:
    """What active and standby modules have in common."""

    MODULE_OPTIONS: List[Any] = []
    """The module's options, each an `Option`."""
    MODULE_OPTION_DEFAULTS: Dict[str, Any] = {}
    """The default of each option that has one. Needs mgrp 0.11.0."""
    module_name: str

    @classmethod
    def _register_options(cls, module_name: str) -> None:
        cls.MODULE_OPTIONS = with_common(cls.MODULE_OPTIONS)
        defaults = {option["name"]: _default_of(option) for option in cls.MODULE_OPTIONS if "default" in option}
        cls.MODULE_OPTION_DEFAULTS = {**cls.MODULE_OPTION_DEFAULTS, **defaults}

    @property
    def log(self) -> logging.Logger:
        """The module's logger. `logging.getLogger(__name__)` works as well."""
        return logging.getLogger(self.module_name)

    def getLogger(self, name: Optional[str] = None) -> logging.Logger:
        """Return the logger of this name, by default the module's."""
        return logging.getLogger(name or self.module_name)

    def get_mgr_id(self) -> str:
        """The name of the manager that this module runs in, such as "x"."""
        return current().mgr_id

    @overload
    def get(self, data_name: Literal["osd_map"], mutable: bool = ...) -> _types.OsdMap: ...
    @overload
    def get(self, data_name: Literal["df"], mutable: bool = ...) -> _types.Df: ...
    @overload
    def get(self, data_name: Literal["health"], mutable: bool = ...) -> _types.Health: ...
    @overload
    def get(self, data_name: Literal["pg_summary"], mutable: bool = ...) -> _types.PgSummary: ...
    @overload
    def get(self, data_name: Literal["fs_map"], mutable: bool = ...) -> _types.FsMap: ...
    @overload
    def get(self, data_name: Literal["osd_stats"], mutable: bool = ...) -> _types.OsdStats: ...
    @overload
    def get(self, data_name: str, mutable: bool = ...) -> Any: ...

    def get(self, data_name: str, mutable: bool = False) -> Any:
        """Return a document such as "osd_map", or None if it does not exist. The capability "documents" must list it.

        It is read-only: a change raises TypeError. With `mutable` you get your own copy, which you can change.

        Type checkers see a TypedDict for six documents. `mgrp` exports these types: `OsdMap`, `Df`, `Health`, `PgSummary`, `FsMap` and
        `OsdStats`. At run time the documents are dictionaries.
        """
        return current().get(data_name, mutable)

    def get_hostname(self) -> str:
        """The name of the manager's host."""
        return socket.gethostname()

    def get_mgr_ip(self) -> str:
        """The manager's IP address."""
        ips = (self.get("mgr_ips") or {}).get("ips") or []
        return ips[0] if ips else socket.gethostname()

    def get_ceph_option(self, key: str) -> OptionValue:
        """The typed value of a Ceph option on this manager, such as "osd_pool_default_size"."""
        return current().ceph_option(key)

    def get_module_option(self, key: str, default: OptionValue = None) -> Any:
        """An option of this module: the stored value, else the declared default, else `default`."""
        return _read_option(self, key, default, False)

    def get_localized_module_option(self, key: str, default: OptionValue = None) -> Any:
        """Like `get_module_option`, but a value stored for this manager takes precedence."""
        return _read_option(self, key, default, True)

    def get_store(self, key: str, default: Optional[str] = None) -> Optional[str]:
        """Read a key of the module's key-value store. Reads are local."""
        value = current().store.get(key)
        return default if value is None else value

    def get_localized_store(self, key: str, default: Optional[str] = None) -> Optional[str]:
        """Like `get_store`, but a value stored for this manager takes precedence."""
        value = self.get_store("%s/%s" % (self.get_mgr_id(), key))
        return self.get_store(key, default) if value is None else value


class MgrStandbyModule(ceph_module.BaseMgrStandbyModule, _Common):
    """The base class of a module on a standby manager. It runs `serve`, and has read-only access."""

    def __init__(self, module_name: str, capsule: Any = None):
        super().__init__(capsule)
        self.module_name = module_name

    def serve(self) -> Optional[Awaitable[None]]:
        raise NotImplementedError("a standby module must implement serve()")

    def shutdown(self) -> Optional[Awaitable[None]]:
        pass

    def get_active_uri(self) -> str:
        """The module's address on the active manager, or "" if it has published none."""
        return self._ceph_get_active_uri()


class MgrModule(ceph_module.BaseMgrModule, _Common, Helpers):
    """The base class of a module. Derive from it, call the class `Module`, and override what you need.

    A module needs no capability to use its own options, to read its own store or to read the manager's Ceph options. Methods that read
    performance counters need the document "counters".

    A loop over daemons is cheap. After eight daemons in quick succession, the SDK fetches that counter, metadata, status or schema for
    all daemons and serves the rest of the loop from this batch. A batch is kept for 1 s, plus 1 s per 2,500 daemons. A command or
    notification never sees a batch that was fetched before it began.

    Define `migrate_store(self, from_version: int) -> None` to convert stored data to the manifest's `store_version`. It runs before any
    command, and again if it was interrupted.
    """

    COMMANDS: List[Any] = []
    """Commands that are declared without a decorator. `handle_command` handles them. An entry can have `secret_args`."""
    NOTIFY_TYPES: List[Any] = []
    """The notification types that `notify` receives."""
    CLICommand: ClassVar[Type[CLICommandBase]] = CLICommand
    """The module's own command registry, as in Ceph 20.2."""

    PRIO_CRITICAL = 10
    PRIO_INTERESTING = 8
    PRIO_USEFUL = 5
    PRIO_UNINTERESTING = 2
    PRIO_DEBUGONLY = 0

    PERFCOUNTER_TIME = 1
    PERFCOUNTER_U64 = 2
    PERFCOUNTER_LONGRUNAVG = 4
    PERFCOUNTER_COUNTER = 8
    PERFCOUNTER_HISTOGRAM = 0x10
    PERFCOUNTER_TYPE_MASK = ~3

    BYTES = 0
    NONE = 1

    class ClusterLogPrio(IntEnum):
        DEBUG = 0
        INFO = 1
        SEC = 2
        WARN = 3
        ERROR = 4

    def __init__(self, module_name: str, py_modules_ptr: object = None, this_ptr: object = None):
        super().__init__(py_modules_ptr, this_ptr)
        self.module_name = module_name

    def __init_subclass__(cls, **kwargs: Any) -> None:
        super().__init_subclass__(**kwargs)
        _prefer_mixins(cls, MgrModule)

    @classmethod
    def _register_commands(cls, module_name: str) -> None:
        cls.COMMANDS = list(cls.COMMANDS) + cls.CLICommand.dump_cmd_list()
        if cls.CLICommand is not CLICommand:  # a registry of its own (20.2) beside the decorators of 16.2 and 18.2
            cls.COMMANDS += CLICommand.dump_cmd_list()

    # -- override these

    @staticmethod
    def can_run() -> Tuple[bool, str]:
        """Override it to return whether the module can run on this host, and if not, the reason."""
        return True, ""

    def serve(self) -> Optional[Awaitable[None]]:
        """The module's main loop, in a thread of its own or, if it is async, on the module's event loop. Return after `shutdown`."""

    def shutdown(self) -> Optional[Awaitable[None]]:
        """Override it to make `serve` return and to release resources. It does not run in the thread of `serve`.

        Declare it as `shutdown(self, reason: str = "exit")` to get "reload", "disable", "failover" or "exit".
        """

    def export_state(self) -> Any:
        """Return up to 128 MiB of JSON for the instance that replaces this one in a reload, or None. Called after `shutdown`."""

    def import_state(self, state: Any) -> Optional[Awaitable[None]]:
        """Take the state of the replaced instance. Called before any command or notification, and before `serve`."""

    def notify(self, notify_type: NotifyType, notify_id: Any) -> Optional[Awaitable[None]]:
        """Something in NOTIFY_TYPES has changed. For "command" `notify_id` is the tag, for "clog" the log entry."""

    def config_notify(self) -> Optional[Awaitable[None]]:
        """Called after an option has changed."""

    def handle_command(self, inbuf: str, cmd: Dict[str, Any]) -> Union[Tuple[int, str, str], Awaitable[Tuple[int, str, str]]]:
        """Handle a command of the COMMANDS list. Not needed for commands declared with a decorator."""
        raise NotImplementedError("%s lists '%s' in COMMANDS but has no handle_command" % (type(self).__name__, cmd["prefix"]))

    def self_test(self) -> Optional[str]:
        """Raise when the module does not work. `mgr self-test module` calls this."""
        return None

    # -- called by the runner

    def _handle_command(self, inbuf: str, cmd: Dict[str, Any]) -> Any:
        prefix = cmd["prefix"]
        command = self.CLICommand.COMMANDS.get(prefix) or CLICommand.COMMANDS.get(prefix)
        if command is not None:
            return command.call(self, cmd, inbuf)
        handler = self.handle_command
        if handler.__code__.co_argcount == 2 and not handler.__code__.co_flags & 0x04:  # Kraken's: (self, cmd)
            return handler(cmd)  # type: ignore[call-arg, arg-type]
        return handler(inbuf, cmd)

    def _config_notify(self) -> Any:
        return self.config_notify()

    # -- about the cluster

    @property
    def version(self) -> str:
        """The manager's `ceph version …` line."""
        return self._ceph_get_version()

    @property
    def release_name(self) -> str:
        """The release in lower case, such as "pacific"."""
        return self._ceph_get_release_name()

    def lookup_release_name(self, major: int) -> str:
        """The name of the release with this major version."""
        return self._ceph_lookup_release_name(major)

    def get_ceph_conf_path(self) -> str:
        """The path of `ceph.conf`, for programs that the module starts."""
        return self._ceph_get_ceph_conf_path()

    def get_rocksdb_version(self) -> str:
        """The RocksDB version that the OSDs of this release are built with."""
        return self._ceph_get_rocksdb_version()

    def get_context(self) -> object:
        """A placeholder for the context object of ceph-mgr."""
        return self._ceph_get_context()

    def have_mon_connection(self) -> bool:
        """Whether the manager or sidecar has a session with a monitor."""
        return self._ceph_have_mon_connection()

    def get_osdmap(self) -> OSDMap:
        """The OSD map as an object. Needs the document "osd_map"."""
        return cast(OSDMap, self._ceph_get_osdmap())

    def get_server(self, hostname: str) -> ServerInfoT:
        """One host with its `hostname`, `services` and `ceph_version`. Needs the document "servers"."""
        return current().server(hostname)

    def list_servers(self) -> List[ServerInfoT]:
        """All hosts, in the format of `get_server`. Needs the document "servers"."""
        return current().server(None) or []

    def get_metadata(self, svc_type: str, svc_id: str, default: Optional[Dict[str, str]] = None) -> Optional[Dict[str, str]]:
        """A daemon's metadata, or `default` while it is unknown: `get_metadata("osd", "0")`. Needs the document "metadata"."""
        return current().metadata(svc_type, svc_id) or default

    def get_daemon_status(self, svc_type: str, svc_id: str) -> Dict[str, str]:
        """The status that a service daemon reports. Needs the document "metadata"."""
        return current().daemon_status(svc_type, svc_id)

    def get_daemon_health_metrics(self) -> Dict[str, List[Dict[str, Any]]]:
        """The health metrics of each daemon."""
        return self._ceph_get_daemon_health_metrics()

    # -- performance counters

    def get_counter(self, svc_type: str, svc_name: str, path: str) -> Dict[str, List[Any]]:
        """The last samples of a counter, oldest first: `{path: [[time, value], …]}`.

        A sample of an average is `[time, sum, count]`. The manifest must list `counters` in `capabilities.documents`.
        """
        return {path: current().samples(svc_type, svc_name, path)}

    def get_latest_counter(self, svc_type: str, svc_name: str, path: str, sub_counter_name: Optional[str] = None,
                           labels: Sequence[Tuple[str, str]] = ()) -> Dict[str, Any]:
        """The newest sample of a counter, by its path or, as in 20.2, by its group, name and labels."""
        return self._ceph_get_latest_counter(svc_type, svc_name, path, sub_counter_name, labels)

    def get_counter_latest(self, daemon_type: str, daemon_name: str, counter_name: str, sub_counter_name: str,
                           labels: Sequence[Tuple[str, str]]) -> int:
        """As `get_latest`, for a counter that is named by its group, name and labels."""
        sample = self.get_latest_counter(daemon_type, daemon_name, counter_name, sub_counter_name, labels)[counter_name]
        return sample[1] if sample else 0

    def get_counter_latest_avg(self, daemon_type: str, daemon_name: str, counter_name: str, sub_counter_name: str,
                               labels: Sequence[Tuple[str, str]]) -> Tuple[int, int]:
        """As `get_latest_avg`, for a counter that is named by its group, name and labels."""
        sample = self.get_latest_counter(daemon_type, daemon_name, counter_name, sub_counter_name, labels)[counter_name]
        return (sample[1], sample[2]) if sample else (0, 0)

    def get_latest(self, daemon_type: str, daemon_name: str, counter: str) -> int:
        """The newest value of a counter, 0 when there is none."""
        sample = current().latest(daemon_type, daemon_name, counter)
        return sample[1] if sample else 0

    def get_latest_avg(self, daemon_type: str, daemon_name: str, counter: str) -> Tuple[int, int]:
        """The newest (sum, count) of an average, (0, 0) when there is none."""
        sample = current().latest(daemon_type, daemon_name, counter)
        return (sample[1], sample[2]) if sample else (0, 0)

    def get_perf_schema(self, svc_type: str, svc_name: str) -> Dict[str, Dict[str, Dict[str, Any]]]:
        """Describe a daemon's counters."""
        return current().perf_schema(svc_type, svc_name)

    def get_all_perf_counters(self, prio_limit: int = PRIO_USEFUL,
                              services: Sequence[str] = _COUNTER_SERVICES) -> Dict[str, Dict[str, Any]]:
        """Every daemon's counters of at least this priority, with schema and newest value, in one call."""
        return current().counters(prio_limit, services)

    def get_perf_counters(self, prio_limit: int = PRIO_USEFUL,
                          services: Sequence[str] = _COUNTER_SERVICES) -> Dict[str, Dict[str, Any]]:
        """The same counters grouped as in 20.2: `{"osd.0": {"osd_scrub": [{"labels": {…}, "counters": {…}}]}}`."""
        return by_labels(current().counters(prio_limit, services))

    def get_unlabeled_perf_schema(self, svc_type: str, svc_name: str) -> Dict[str, Dict[str, Dict[str, Any]]]:
        """Describe a daemon's counters that have no labels."""
        return self._ceph_get_unlabeled_perf_schema(svc_type, svc_name)

    def get_unlabeled_perf_counters(self, prio_limit: int = PRIO_USEFUL,
                                    services: Sequence[str] = _COUNTER_SERVICES) -> Dict[str, Dict[str, Any]]:
        """Like `get_all_perf_counters`, without the labeled counters that Ceph has since 18.2."""
        return current().unlabeled_counters(prio_limit, services)

    def get_counter_table(self) -> Tuple[List[Dict[str, Any]], Sequence[int]]:
        """All counters in a compact form, for large clusters: the groups of daemons with the same counters, and the values.

        A daemon's values begin at its index in the group's `starts`. Each counter has one value, but an average has two: sum and count.
        """
        return current().counter_table()

    get_unlabeled_counter = get_counter
    get_latest_unlabeled_counter = get_latest_counter
    get_unlabeled_counter_latest = get_latest
    get_unlabeled_counter_latest_avg = get_latest_avg

    def _perfvalue_to_value(self, stattype: int, value: Union[int, float]) -> Union[int, float]:
        return value / 1e9 if stattype & self.PERFCOUNTER_TIME else value

    def _stattype_to_str(self, stattype: int) -> str:
        kind = stattype & self.PERFCOUNTER_TYPE_MASK
        if kind == self.PERFCOUNTER_HISTOGRAM:
            return "histogram"
        if kind in (self.PERFCOUNTER_COUNTER, self.PERFCOUNTER_LONGRUNAVG):
            return "counter"
        return "gauge" if kind == 0 else ""

    # -- options and store

    def get_foreign_ceph_option(self, entity: str, key: str) -> OptionValue:
        """A Ceph option of "osd.3" or of all "mds". Raises KeyError for an unknown option or daemon.

        Needs the commands "config get" and "config help". Without the latter, an option whose type the manager does not know is returned
        as a string.
        """
        return self._ceph_get_foreign_option(entity, key)

    def get_module_option_ex(self, module: str, key: str, default: OptionValue = None) -> Any:
        """Read an option of another module, which the capability "options" must list."""
        if module == self.module_name:
            return self.get_module_option(key, default)
        value = current().foreign_option(module, key)
        return default if value is None else value

    def set_module_option(self, key: str, val: Any) -> None:
        """Store an option of this module; None goes back to the default."""
        _find_option(self, key)
        current().set_option(self.module_name, key, to_text(val))

    def set_module_option_ex(self, module: str, key: str, val: Any) -> None:
        """Store an option of another module, which the capability "options" must list."""
        if module == self.module_name:
            _find_option(self, key)
        current().set_option(module, key, to_text(val))

    def set_localized_module_option(self, key: str, val: Optional[str]) -> None:
        """Store an option for this manager alone."""
        _find_option(self, key)
        current().set_option(self.module_name, "%s/%s" % (self.get_mgr_id(), key), to_text(val))

    def set_store(self, key: str, val: Optional[str]) -> None:
        """Write a key, or remove it with None. The change is durable when this returns. Needs the capability "store"."""
        current().set_store(key, val)

    def set_localized_store(self, key: str, val: Optional[str]) -> None:
        """Like `set_store`, for this manager only."""
        self.set_store("%s/%s" % (self.get_mgr_id(), key), val)

    def get_store_prefix(self, key_prefix: str) -> Dict[str, str]:
        """All keys of the store that have this prefix, with their values."""
        return current().store.prefix(key_prefix)

    def get_config(self, key: str, default: Optional[str] = None) -> Optional[str]:
        """The name of `get_store` in Ceph Kraken."""
        return self.get_store(key, default)

    def set_config(self, key: str, val: Optional[str]) -> None:
        """The name of `set_store` in Ceph Kraken."""
        self.set_store(key, val)

    def get_config_json(self, key: str) -> Any:
        """Read a key of the store as JSON."""
        text = self.get_store(key)
        return None if text is None else json.loads(text)

    def set_config_json(self, key: str, val: Any) -> None:
        """Write a key of the store as JSON."""
        self.set_store(key, json.dumps(val))

    @_assignable_property
    def data_dir(self) -> str:
        """A private directory on this manager that survives restarts of the module."""
        return current().data_dir

    def db_ready(self) -> bool:
        """Whether `db` can be used now."""
        return _ceph_members.is_database_ready(self)

    @_assignable_property
    def db(self) -> Any:
        """The module's SQLite database in RADOS, as in Ceph. It raises MgrDBNotReady with the reason if there is none.

        Only a module for ceph-mgr has one, on a host with the modules of Ceph 17.2 or later. Needs mgrp 0.11.0.
        """
        return _ceph_members.get_database(self)

    # -- what the module says

    def set_health_checks(self, checks: HealthChecksT) -> None:
        """Replace the module's health checks: `{"CODE": {"severity": "warning", "summary": …}}`. Needs the capability "health".

        A check can also have a "count" and a "detail" list, and an "explanation" and a "remedy" for the console.
        """
        current().set_health_checks(checks)

    def update_progress_event(self, evid: str, desc: str, progress: float, add_to_ceph_s: bool = True) -> None:
        """Create or update a progress event. `progress` is from 0 to 1. Needs the capability "progress"."""
        current().progress_update(evid, desc, progress, add_to_ceph_s)

    def complete_progress_event(self, evid: str) -> None:
        """Remove one progress event."""
        current().progress_complete(evid)

    def clear_all_progress_events(self) -> None:
        """Remove all progress events of this module."""
        current().progress_clear()

    def cluster_log(self, channel: str, priority: ClusterLogPrio, message: str) -> None:
        """Write to the cluster log. The channel is usually "cluster" or "audit". Needs the capability "cluster_log"."""
        current().cluster_log(channel, int(priority), message)

    def set_uri(self, uri: Optional[str]) -> None:
        """Publish where the module listens; `ceph mgr services` shows it."""
        current().set_uri(uri)

    def set_device_wear_level(self, devid: str, wear_level: float) -> None:
        """Record a disk's wear level, from 0 to 1, in the monitors. Needs the commands "config-key get" and "config-key set"."""
        self._ceph_set_device_wear_level(devid, wear_level)

    # -- commands and other modules

    def send_command(self, result: CommandResult, *request: Any, **options: Any) -> None:
        """Send a command without waiting: `(result, type, id, json, tag, inbuf)`, or Kraken's `(result, json, tag)`.

        `result.wait()` returns the reply. With a tag, modules with "command" in NOTIFY_TYPES are notified. The capability "commands"
        must allow the command, as for all methods that send one.
        """
        if len(request) == 2 and not options:
            request = ("mon", "", request[0], request[1])
        names = ("svc_type", "svc_id", "command", "tag", "inbuf")
        given = dict(zip(names, request), **options)
        current().send_command(given["svc_type"], given.get("svc_id", ""), given["command"], given.get("tag") or "",
                               given.get("inbuf"), result)

    def mon_command(self, cmd_dict: Dict[str, Any], inbuf: Optional[str] = None) -> Tuple[int, str, str]:
        """Send a command to the monitors and wait: (retval, stdout, stderr)."""
        result = CommandResult()
        self.send_command(result, "mon", "", json.dumps(cmd_dict), "", inbuf)
        return result.wait()

    def check_mon_command(self, cmd_dict: Dict[str, Any], inbuf: Optional[str] = None) -> HandleCommandResult:
        """As `mon_command`, raising MonCommandFailed when it fails."""
        answer = HandleCommandResult(*self.mon_command(cmd_dict, inbuf))
        if answer.retval:
            error = MonCommandFailed("%s failed: %s retval: %d" % (cmd_dict["prefix"], answer.stderr, answer.retval))
            setattr(error, "_mgrp_errno", -answer.retval)  # read by refused_reply
            raise error
        return answer

    def osd_command(self, cmd_dict: Dict[str, Any], inbuf: Optional[str] = None) -> Tuple[int, str, str]:
        """Send a command to the OSD that `cmd_dict["id"]` names and wait."""
        cmd = dict(cmd_dict)
        result = CommandResult()
        self.send_command(result, "osd", str(cmd.pop("id", "")), json.dumps(cmd), "", inbuf)
        return result.wait()

    def remote(self, module_name: str, method_name: str, *args: Any, **kwargs: Any) -> Any:
        """Call a method of another module, which the capability "remote" must allow.

        Raises ImportError if that module is not running, NameError if it has no such method, and RuntimeError if the method fails. It
        waits up to 5 seconds for a module that is starting. Between two Python modules without a sandbox, it can pass any object that
        can be pickled. Other modules accept only JSON values.
        """
        return current().remote(module_name, method_name, args, kwargs)

    def is_authorized(self, arguments: Dict[str, str]) -> bool:
        """Check the Ceph capabilities of the current command's caller against arguments such as `{"pool": "rbd"}`."""
        return current().is_authorized(arguments)

    def render_template(self, template: str, values: Mapping[str, Any]) -> str:
        """Render a Scriban template in the manager. An error in it raises HostError."""
        return current().render(template, values)

    def tool_exec(self, args: List[str], timeout: int = 10, stdin: Optional[bytes] = None) -> Tuple[int, str, str]:
        """Run a program on this host: (exit code, stdout, stderr). With the capability "rados", Ceph's tools get the manager's key."""
        from mgrp_runtime.tools import run_tool, with_identity
        return run_tool(with_identity(args, current().rados_login), timeout, stdin)

    @property
    def rados(self) -> Any:
        """The module's connected librados client. Needs the capability "rados"."""
        return self._ceph_rados()

    @_assignable_property
    def cephfs(self) -> Any:
        """The module's libcephfs client, initialized but not mounted. Needs the capability "rados"."""
        return current().librados.file_system()

    # -- performance queries
    def add_osd_perf_query(self, query: Dict[str, Any]) -> Optional[int]:
        """Start a performance query on the OSDs, and return its ID. Needs the document "perf_queries"."""
        return self._ceph_add_osd_perf_query(query)

    def remove_osd_perf_query(self, query_id: int) -> None:
        """Stop a performance query."""
        self._ceph_remove_osd_perf_query(query_id)

    def get_osd_perf_counters(self, query_id: int) -> Optional[Dict[str, List[PerfCounterT]]]:
        """The results of a performance query."""
        return self._ceph_get_osd_perf_counters(query_id)

    def add_mds_perf_query(self, query: Dict[str, Any]) -> Optional[int]:
        """Start a performance query on the metadata servers, and return its ID. Needs the document "perf_queries"."""
        return self._ceph_add_mds_perf_query(query)

    def remove_mds_perf_query(self, query_id: int) -> None:
        """Stop a performance query."""
        self._ceph_remove_mds_perf_query(query_id)

    def reregister_mds_perf_queries(self) -> None:
        """Does nothing, because the manager sends the queries again by itself."""
        self._ceph_reregister_mds_perf_queries()

    def get_mds_perf_counters(self, query_id: int) -> Optional[Dict[str, List[PerfCounterT]]]:
        """The results of a performance query."""
        return self._ceph_get_mds_perf_counters(query_id)


_expose_methods(MgrModule)
_ceph_members.add_to(MgrModule, MgrStandbyModule)
