"""The members of Ceph's `MgrModule` that the SDK does not implement. A module for ceph-mgr gets them from the installed Ceph.

Only these members come from there, so a module that was written for another release keeps the rest of the SDK's class.
"""

from __future__ import annotations

import errno
import functools
import threading

from . import databases
from .ceph_names import import_ceph_file
from .commands import HandleCommandResult
from .errors import NoClusterAccess
from .event_loop import finish
from .host import current
from .names import MgrDBNotAllowed, MgrDBNotReady

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import ModuleType
    from typing import Any, Callable, TypeVar

    _F = TypeVar("_F", bound=Callable[..., Any])

_DATABASE_METHODS = """
    close_db configure_db create_mgr_pool create_skeleton_schema exclusive_db_access exclusive_db_cursor get_kv load_schema maybe_upgrade
    open_db set_kv update_schema_version""".split()
_OTHER_METHODS = """
    _get_module_option _perfpath_to_path_labels _set_localized _set_module_option _unit_to_str _validate_module_option
    get_quiesce_leader_gid tell_quiesce_leader""".split()
_LOGGING_INTERNALS = """
    _ceph_log_level_to_python _cluster_log_handler _configure_logging _disable_cluster_log _disable_file_log _enable_cluster_log
    _enable_file_log _file_log_handler _mgr_level _mgr_log_handler _module_level _root_log_handler _set_log_level
    _unconfigure_logging""".split()


class CephMember:
    """A member that is looked up when a module uses it. The module can assign or override it, and `hasattr` is False if it is missing."""

    def __init__(self, name: str, find: Callable[[Any, str], Any]) -> None:
        self._name = name
        self._find = find

    def __get__(self, module: object, owner: type | None = None) -> Any:
        if module is None:
            return self
        if not current().is_ceph_module:
            raise AttributeError(f"'{self._name}' is only for modules for ceph-mgr, and this one has an mgrp manifest")
        return self._find(module, self._name)

    def __call__(self, module: object, *args: Any, **kwargs: Any) -> Any:
        """For an override that calls `MgrModule.configure_db(self, db)`."""
        return self.__get__(module)(*args, **kwargs)


def add_to(active: type, standby: type) -> None:
    common: dict[str, Callable[[Any, str], Any]] = {
        **dict.fromkeys(_LOGGING_INTERNALS, _refuse_logging),
        **dict.fromkeys(("_logger", "_module_logger"), lambda module, _: module.getLogger()),
        "_root_logger": lambda module, _: module.getLogger().root,
        **dict.fromkeys(("log_to_cluster", "log_to_file"), lambda *_: False),
    }
    of_active: dict[str, Callable[[Any, str], Any]] = {
        **dict.fromkeys(_OTHER_METHODS, _bind),
        **dict.fromkeys(_DATABASE_METHODS, _of_database(_bind)),
        **dict.fromkeys(("_cephfs", "_mgr_ips", "_perf_schema_cache", "_rados"), lambda *_: None),  # Ceph's caches, while they are empty.
        **dict.fromkeys(("SCHEMA", "SCHEMA_VERSIONED"), _of_database(lambda *_: None)),
        "_db": _of_database(lambda *_: None),
        "_db_lock": _of_database(lambda module, name: vars(module).setdefault(name, threading.Lock())),
        "_version": lambda module, _: module.version,
    }
    for cls, members in (active, {**common, **of_active}), (standby, common):
        for name, find in members.items():
            setattr(cls, name, CephMember(name, find))
    setattr(active, "MGR_POOL_NAME", ".mgr")


def get_database(module: Any) -> Any:
    if reason := _find_database_obstacle(module):
        raise MgrDBNotReady(reason)
    return _bind(module, "db")


def is_database_ready(module: Any) -> bool:
    return _find_database_obstacle(module) is None and bool(_bind(module, "db_ready")())


def CLIRequiresDB(func: _F) -> _F:
    """A decorator that fails a command with EAGAIN until `db` is ready, or with ENOTSUP and the reason if waiting would not help."""
    @functools.wraps(func)
    def check(self: Any, *args: Any, **kwargs: Any) -> Any:
        if self.db_ready():
            return func(self, *args, **kwargs)
        if reason := _find_database_obstacle(self):
            return HandleCommandResult(-errno.ENOTSUP, "", reason)
        return HandleCommandResult(-errno.EAGAIN, "", "mgr db not yet available")
    return check  # type: ignore[return-value]


def MgrModuleRecoverDB(func: _F) -> _F:
    """A decorator that opens a broken database again and repeats the call, if the installed Ceph does that."""
    @functools.wraps(func)
    def recover(self: Any, *args: Any, **kwargs: Any) -> Any:
        ceph = _import_ceph("MgrModuleRecoverDB") if current().is_ceph_module else None
        if ceph is None:
            return func(self, *args, **kwargs)
        return ceph.MgrModuleRecoverDB(lambda module: finish(func(module, *args, **kwargs)))(self)
    return recover  # type: ignore[return-value]


@functools.lru_cache(None)
def _import_ceph(function: str) -> ModuleType | None:
    """Ceph's mgr_module, if it defines this function."""
    ceph = import_ceph_file("mgr_module", rf"\bdef {function}\(", "ceph_mgr_module")
    if ceph is not None:
        vars(ceph).update(MgrDBNotReady=MgrDBNotReady, MgrDBNotAllowed=MgrDBNotAllowed)  # The module catches the SDK's.
        databases.prepare(current())
    return ceph


def _bind(module: object, name: str) -> Any:
    ceph = _import_ceph(name)
    if ceph is None:
        raise AttributeError(f"'{name}' comes from Ceph's mgr_module.py, and the manager's host has none that defines it")
    return vars(ceph.MgrModule)[name].__get__(module)


def _refuse_logging(module: object, name: str) -> Any:
    raise AttributeError(f"'{name}' is internal to the logging of ceph-mgr, which the manager does itself; use self.log")


def _of_database(find: Callable[[Any, str], Any]) -> Callable[[Any, str], Any]:
    def checked(module: object, name: str) -> Any:
        if reason := _find_missing_code():
            raise AttributeError(f"'{name}' is not available: {reason}")
        return find(module, name)
    return checked


def _find_missing_code() -> str | None:
    if not current().is_ceph_module:
        return "a module with an mgrp manifest has no SQLite database from Ceph's mgr_module.py; use set_store, or a file in data_dir"
    if _import_ceph("open_db") is None:
        return "the module's SQLite database needs the mgr_module.py of Ceph 17.2 or later, which the manager's host does not have"
    return None


def _find_database_obstacle(module: object) -> str | None:
    """Why the database will not become ready by itself."""
    if (reason := _find_missing_code()) or vars(module).get("_db") is not None:
        return reason
    try:
        current().databases.need()
    except (databases.MissingLibrary, NoClusterAccess) as e:
        return str(e)
    return None
