"""The base classes that ceph-mgr builds into its interpreters, here speaking the runner protocol.

`mgr_module` (ours, or the one that lies beside a plugin folder of ceph-mgr) derives from these.
The names, arguments and results of the `_ceph_*` methods are those of ceph-mgr from 16.2 to 20.2.
"""

from __future__ import annotations

import logging
import os
import sys
from typing import Any, Callable, Dict, List, Mapping, Optional, Sequence, Tuple

from mgrp_runtime import devices, logs
from mgrp_runtime.errors import HostError
from mgrp_runtime.host import current, without_labels
from mgrp_runtime.maps import BasePyCRUSH, BasePyOSDMap, BasePyOSDMapIncremental  # noqa: F401 (part of this module's face)

_RELEASES = dict(enumerate("argonaut bobtail cuttlefish dumpling emperor firefly giant hammer infernalis jewel kraken luminous mimic "
                           "nautilus octopus pacific quincy reef squid tentacle umbrella".split(), 1))

_ROCKSDB = {"reef": "7.9.2", "squid": "7.9.2", "tentacle": "7.9.2"}

# The host itself writes a module's log to a file and to the cluster log, whatever the module's language.
# So Ceph's own mgr_module, which would do it too, is told that it need not.
_HOST_OPTIONS = ("log_to_file", "log_to_cluster")

# Ceph's own mgr_module reads these two at construction and insists on text.
_TEXT_OPTIONS = {"debug_mgr": "4/5", "log_file": ""}


def _or_log(call: Callable[..., None], *args: Any) -> None:
    """For a module of ceph-mgr, which does not learn there that a call has failed: its log says it, and it goes on."""
    try:
        call(*args)
    except HostError as e:
        if not current().is_ceph_module:
            raise
        logging.getLogger(current().module).error("%s", e)


def _without_host_options(mgr_map: Any) -> Any:
    """The host announces its limits and the sandbox as options of every module; Ceph's dashboard would pass them on as the module's own."""
    for module in (mgr_map or {}).get("available_modules", ()):
        for name in ("command_deadline_s", "memory_mib", "processes", "data_mib", "sandbox"):
            module.get("module_options", {}).pop(name, None)
    return mgr_map


class ManagerContext:
    """Stands for the CephContext inside ceph-mgr. There is nothing in it: `rados` has a connected handle."""


class _Base:
    def _ceph_get_mgr_id(self) -> str:
        return current().mgr_id

    def _ceph_get(self, data_name: str, mutable: bool = False) -> Any:
        if data_name == "mgr_map" and current().is_ceph_module:
            return _without_host_options(current().get(data_name, True))
        return current().get(data_name, mutable)

    def _ceph_get_option(self, key: str) -> Any:
        fallback = _TEXT_OPTIONS.get(key)
        if fallback is None:
            return current().ceph_options.own(key) if current().is_ceph_module else current().ceph_option(key)
        try:
            value = current().ceph_option(key)
        except HostError:
            value = None
        return fallback if value is None else str(value)

    def _ceph_get_store(self, key: str) -> Optional[str]:
        return current().store.get(key)

    def _ceph_log(self, text: str) -> None:
        if not logs.already_logged():
            logs.write_from_ceph(text.rstrip("\n"), current().module)


class BaseMgrStandbyModule(_Base):
    def __init__(self, capsule: Any = None):
        pass

    def _ceph_get_module_option(self, key: str, localized_prefix: Optional[str] = None) -> Any:
        return current().options.value(key, bool(localized_prefix))

    def _ceph_get_option(self, key: str) -> Any:
        """A standby ceph-mgr gives text, whatever the type."""
        value = super()._ceph_get_option(key)
        return "%f" % value if isinstance(value, float) else str(value).lower() if isinstance(value, int) else value

    def _ceph_get_active_uri(self) -> str:
        services = (current().get("mgr_map") or {}).get("services") or {}
        return services.get(current().module, "")


def _accept_announced_options(validate: Callable[[Any, str], None]) -> Callable[[Any, str], None]:
    """The host adds options to every module, such as `sandbox`, and the dashboard reads all that the manager map lists.

    They cannot be added to MODULE_OPTIONS, because many modules make an attribute of each entry.
    """
    def checked(module: Any, key: str) -> None:
        try:
            validate(module, key)
        except RuntimeError:
            host = current()
            announced = host.announced_option(host.module, key)
            if not announced:
                raise
            host.options.declare([announced])
    return checked


class BaseMgrModule(_Base):
    def __init_subclass__(cls, **kwargs: Any) -> None:
        super().__init_subclass__(**kwargs)
        if "_validate_module_option" in vars(cls):  # Ceph's own MgrModule
            setattr(cls, "_validate_module_option", _accept_announced_options(vars(cls)["_validate_module_option"]))

    def __init__(self, py_modules_ptr: Any = None, this_ptr: Any = None):
        pass

    # -- identity

    def _ceph_get_version(self) -> str:
        return current().ceph_version

    def _ceph_get_release_name(self) -> str:
        return current().release

    def _ceph_lookup_release_name(self, major: int) -> str:
        return _RELEASES.get(major, "unknown")

    def _ceph_get_ceph_conf_path(self) -> str:
        """For programs that the module starts."""
        try:
            return os.environ.get("CEPH_CONF") or current().rados_login().get("conf") or ""
        except HostError:
            return ""  # there is no cluster, or the manifest does not allow a client of it

    def _ceph_have_mon_connection(self) -> bool:
        return current().has_mon_connection()

    # -- state

    def _ceph_get_server(self, hostname: Optional[str]) -> Any:
        return current().server(hostname)

    def _ceph_get_metadata(self, svc_type: str, svc_id: str) -> Optional[Dict[str, str]]:
        return current().metadata(svc_type, svc_id)

    def _ceph_get_daemon_status(self, svc_type: str, svc_id: str) -> Dict[str, str]:
        return current().daemon_status(svc_type, svc_id)

    def _ceph_get_counter(self, svc_type: str, svc_name: str, path: str) -> Dict[str, List[Any]]:
        return {path: current().samples(svc_type, svc_name, path)}

    def _ceph_get_latest_counter(self, svc_type: str, svc_name: str, path: str, sub_counter: Optional[str] = None,
                                 labels: Sequence[Tuple[str, str]] = ()) -> Dict[str, Any]:
        """By its path. 20.2 names a counter with labels by its parts."""
        whole = path
        if sub_counter is not None:
            whole += "".join("\0%s\0%s" % pair for pair in sorted(labels)) + ("\0." if labels else ".") + sub_counter
        host = current()
        latest = host.latest(svc_type, svc_name, whole)
        return {path: latest if host.is_ceph_module else tuple(latest)}

    def _ceph_get_perf_schema(self, svc_type: str, svc_name: str) -> Dict[str, Any]:
        return current().perf_schema(svc_type, svc_name)

    _ceph_get_unlabeled_counter = _ceph_get_counter
    _ceph_get_latest_unlabeled_counter = _ceph_get_latest_counter

    def _ceph_get_unlabeled_perf_schema(self, svc_type: str, svc_name: str) -> Dict[str, Any]:
        return without_labels(current().perf_schema(svc_type, svc_name))

    def _ceph_get_daemon_health_metrics(self) -> Dict[str, List[Dict[str, Any]]]:
        return current().get("daemon_health_metrics") or {}

    def _ceph_get_osdmap(self) -> Any:
        face = getattr(sys.modules.get("mgr_module"), "OSDMap", BasePyOSDMap)
        return face(current().get("osd_map"))

    def _ceph_erase(self, data_name: str) -> None:
        pass  # ceph-mgr drops a cached map here; ours is replaced when its version changes

    # -- options and store

    def _ceph_get_foreign_option(self, entity: str, key: str) -> Any:
        return current().ceph_options.of(entity, key)

    def _ceph_get_module_option(self, module: str, key: str, localized_prefix: Optional[str] = None) -> Any:
        host = current()
        if module == host.module:
            if key in _HOST_OPTIONS and localized_prefix is not None:  # get_module_option_ex, which fills a form, passes none
                return False
            return host.options.value(key, bool(localized_prefix), real_times=host.is_ceph_module)
        return host.foreign_option(module, key)

    def _ceph_set_module_option(self, module: str, key: str, value: Optional[str]) -> None:
        try:
            current().set_option(module, key, value)
        except HostError as e:
            if not current().is_ceph_module:
                raise
            raise ValueError(str(e)) from None

    def _ceph_set_store(self, key: str, value: Optional[str]) -> None:
        _or_log(current().set_store, key, value)

    def _ceph_get_store_prefix(self, prefix: str) -> Dict[str, str]:
        return current().store.prefix(prefix)

    # -- what the module says

    def _ceph_set_health_checks(self, checks: Mapping[str, Mapping[str, Any]]) -> None:
        for code, check in checks.items():
            if check.get("severity") not in ("warning", "error"):
                logging.getLogger(current().module).error(
                    "health check %s is shown as a warning: severity %r is not one of warning, error", code, check.get("severity"))
                checks = dict(checks, **{code: dict(check, severity="warning")})
        _or_log(current().set_health_checks, checks)

    def _ceph_cluster_log(self, channel: str, priority: int, message: str) -> None:
        _or_log(current().cluster_log, channel, priority, message)

    def _ceph_set_uri(self, uri: Optional[str]) -> None:
        _or_log(current().set_uri, uri)

    def _ceph_update_progress_event(self, evid: str, desc: str, progress: float, add_to_ceph_s: bool) -> None:
        _or_log(current().progress_update, evid, desc, progress, add_to_ceph_s)

    def _ceph_complete_progress_event(self, evid: str) -> None:
        _or_log(current().progress_complete, evid)

    def _ceph_clear_all_progress_events(self) -> None:
        current().progress_clear()

    # -- commands and other modules

    def _ceph_send_command(self, result: Any, svc_type: str, svc_id: str, command: str, tag: Optional[str] = "",
                           inbuf: Optional[str] = None, *, one_shot: bool = False) -> None:
        """`one_shot`, of 20.2, is to spare a module the wait for a daemon that is gone: the host gives up after a few attempts anyway."""
        current().send_command(svc_type, svc_id, command, tag or "", inbuf, result)

    def _ceph_dispatch_remote(self, module: str, method: str, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Any:
        return current().remote(module, method, args, kwargs)

    def _ceph_is_authorized(self, arguments: Mapping[str, str]) -> bool:
        return current().is_authorized(arguments)

    # -- clients of the cluster

    def _ceph_get_context(self) -> object:
        return ManagerContext()

    def _ceph_rados(self) -> Any:
        return current().librados.client()

    def _ceph_register_client(self, *client: Any) -> None:
        """`addrs` in 16.2; `name, addrs, replace` since 18.2, where a name of None is the module's."""
        name, addrs, replace = client if len(client) == 3 else (None, client[0], False)
        current().register_client(name, addrs, replace)

    def _ceph_unregister_client(self, *client: Any) -> None:
        name, addrs = client if len(client) == 2 else (None, client[0])
        current().unregister_client(name, addrs)

    # -- what ceph-mgr has of its own

    def _ceph_set_device_wear_level(self, devid: str, wear_level: float) -> None:
        _or_log(devices.set_wear_level, current(), devid, wear_level)

    def _ceph_get_rocksdb_version(self) -> str:
        """Of the library that the release's OSDs are built with, which telemetry reports; this manager has none."""
        return _ROCKSDB.get(current().release, "")

    def _ceph_notify_all(self, notify_type: str, notify_id: str) -> None:
        pass  # 20.2 announces the end of a command to an MDS itself; here the host has done it

    def _ceph_exit(self, code: int, hard: bool = False) -> None:
        """For Ceph's tests of a manager that dies. Here it ends the module's process alone."""
        os._exit(code)

    # -- performance queries

    def _ceph_add_osd_perf_query(self, query: Any) -> Optional[int]:
        return current().queries.add("osd", query)

    def _ceph_remove_osd_perf_query(self, query_id: int) -> None:
        current().queries.remove(query_id)

    def _ceph_get_osd_perf_counters(self, query_id: int) -> Optional[Dict[str, Any]]:
        return current().queries.of_osds(query_id)

    def _ceph_add_mds_perf_query(self, query: Any) -> Optional[int]:
        return current().queries.add("mds", query)

    _ceph_remove_mds_perf_query = _ceph_remove_osd_perf_query

    def _ceph_reregister_mds_perf_queries(self) -> None:
        pass  # the manager reminds metadata servers of them at each of its ticks

    def _ceph_get_mds_perf_counters(self, query_id: int) -> Optional[Dict[str, Any]]:
        return current().queries.of_metadata_servers(query_id)
