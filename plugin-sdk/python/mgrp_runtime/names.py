"""Names that modules import from mgr_module and that need nothing else of it."""

from __future__ import annotations

from enum import Enum, IntEnum
from typing import Any, Callable, TypeVar

_F = TypeVar("_F", bound=Callable[..., Any])

PG_STATES = ("active clean down recovery_unfound backfill_unfound scrubbing degraded inconsistent peering repair "
             "recovering forced_recovery backfill_wait incomplete stale remapped deep backfilling forced_backfill "
             "backfill_toofull recovery_wait recovery_toofull undersized activating peered snaptrim snaptrim_wait "
             "snaptrim_error creating unknown premerge failed_repair laggy wait").split()
"""The names of the PG states."""
NFS_GANESHA_SUPPORTED_FSALS = ["CEPH", "RGW"]
NFS_POOL_NAME = ".nfs"


class NotifyType(str, Enum):
    """The notification types that a module can list in NOTIFY_TYPES."""

    mon_map = "mon_map"
    pg_summary = "pg_summary"
    health = "health"
    clog = "clog"
    osd_map = "osd_map"
    fs_map = "fs_map"
    command = "command"
    mon_status = "mon_status"
    service_map = "service_map"
    perf_schema_update = "perf_schema_update"


class OptionLevel(IntEnum):
    BASIC = 0
    ADVANCED = 1
    DEV = 2
    UNKNOWN = 3


CephReleases = IntEnum("CephReleases", "argonaut bobtail cuttlefish dumpling emperor firefly giant hammer infernalis jewel kraken luminous "
                                       "mimic nautilus octopus pacific quincy reef squid tentacle umbrella maximum")
"""An enum of Ceph's releases."""


class MonCommandFailed(RuntimeError):
    """A command to the monitors has failed. The message includes their error."""


class MgrDBNotReady(RuntimeError):
    """The module's SQLite database in RADOS is not available."""


class MgrDBNotAllowed(MgrDBNotReady):
    """The same where the cluster is told not to keep one."""


class API:
    """Marks the methods that Ceph's `cli_api` module turns into commands, and their permissions. `expose.get` reads the mark."""

    class perm:
        def __init__(self, value: str = "r"):
            self.value = value

        def __call__(self, func: _F) -> _F:
            setattr(func, "__ATTR_PERM__", self.value)
            return func

        @staticmethod
        def get(func: Callable[..., Any]) -> str:
            return getattr(func, "__ATTR_PERM__", "r")

    @staticmethod
    def expose(func: _F) -> _F:
        setattr(func, "__ATTR_EXPOSE__", True)
        return func


setattr(API.expose, "get", lambda func: getattr(func, "__ATTR_EXPOSE__", False))
