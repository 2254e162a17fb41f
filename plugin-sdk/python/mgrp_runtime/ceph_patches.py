"""Replaces the methods of Ceph's own mgr_module and modules that fail or are slow outside the ceph-mgr process."""

from __future__ import annotations

import functools
import logging
import os
import sys

from . import databases, host as host_module, idle_memory, table_widths
from .errors import HostError, NoClusterAccess

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Optional


def _rados(self: Any) -> Any:
    self._rados = self._ceph_rados()  # mgr_module's own shutdown closes what it finds there
    return self._rados


def _send_command(self: Any, result: Any, svc_type: str, svc_id: str, command: str, tag: str = "",
                  inbuf: Optional[str] = None, *, one_shot: bool = False) -> None:
    self._ceph_send_command(result, svc_type, svc_id, command, tag, inbuf, one_shot=one_shot)


def _open_db(plain: Callable[[Any], Any]) -> Callable[[Any], Any]:
    """Ceph's `open_db` creates a pool first. If no database can be opened here, skip it and report "not ready", as without OSDs."""
    logged: set[str] = set()

    def open_db(self: Any) -> Any:
        host = host_module.current()
        try:
            host.databases.need()
        except (databases.MissingLibrary, NoClusterAccess) as e:
            if str(e) not in logged:
                logged.add(str(e))
                logging.getLogger(host.module).warning("the module's database is not ready: %s", e)
            return None
        return plain(self)

    return open_db


class _PoolsOfDump(dict):  # type: ignore[type-arg]
    """A `pg_dump` that has only its member `pool_stats` until another one is looked up."""

    def __init__(self, module: Any) -> None:
        super().__init__(module.get("pool_stats"))
        self._module = module

    def __missing__(self, key: str) -> Any:
        self.update(self._module.get("pg_dump"))
        if key not in self:
            raise KeyError(key)
        return self[key]


class _WithoutPgs:
    """Stands in for a module in one of its methods, which reads `pg_dump` only for the pools' rows."""

    def __init__(self, module: Any) -> None:
        vars(self)["_module"] = module

    def __getattr__(self, name: str) -> Any:
        return getattr(self._module, name)

    def __setattr__(self, name: str, value: Any) -> None:
        setattr(self._module, name, value)

    def get(self, data_name: str, *args: Any, **kwargs: Any) -> Any:
        return _PoolsOfDump(self._module) if data_name == "pg_dump" else self._module.get(data_name, *args, **kwargs)


def _skip_pgs_in_scrape(cls: Any) -> None:
    """Ceph's prometheus copies every PG in each scrape. Its own method still runs, because its metric differs between releases."""
    plain = vars(cls).get("get_pool_repaired_objects")
    if plain is None or not host_module.current().is_ceph_module or host_module.current().module != "prometheus":
        return

    @functools.wraps(plain)
    def get_pool_repaired_objects(self: Any) -> Any:
        return plain(_WithoutPgs(self))

    cls.get_pool_repaired_objects = get_pool_repaired_objects


def apply(cls: Any) -> None:
    """Call this with the module's class, after it is imported. It changes no `MgrModule` that is from the SDK's mgr_module."""
    _skip_pgs_in_scrape(cls)
    ceph_name = host_module.current().module if host_module.current().is_ceph_module else None
    if ceph_name is not None:
        table_widths.skip_lookups_for_ascii()
    if ceph_name == "balancer":
        from . import balancer_pgs
        balancer_pgs.apply(cls)
    elif ceph_name in ("dashboard", "prometheus", "restful"):
        idle_memory.free_large_blocks_at_once()
    if ceph_name == "dashboard":
        from . import dashboard_options
        dashboard_options.apply()
    base = getattr(sys.modules.get("mgr_module"), "MgrModule", None)
    sdk = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
    if base is None or base.__init__.__code__.co_filename.startswith(sdk):
        return
    try:  # Its modules start Ceph's tools without -c.
        conf = host_module.current().rados_login().get("conf") if host_module.current().is_ceph_module else None
    except HostError:
        conf = None
    if conf:
        os.environ["CEPH_CONF"] = conf

    if hasattr(base, "rados"):  # it would hand librados a context that only ceph-mgr has
        base.rados = property(_rados)
    if hasattr(base, "_CommandResultWrapper"):  # 20.2 mounts CephFS to reach an MDS; the host reaches it at once
        base.send_command = _send_command
    if hasattr(base, "open_db"):
        base.open_db = _open_db(base.open_db)

    # One call, not one a counter. The second is the name since 18.2.
    def get_all_perf_counters(self: Any, prio_limit: int = 5, services: Any = (
            "mds", "mon", "osd", "rbd-mirror", "rgw", "tcmu-runner")) -> Any:
        return host_module.current().counters(prio_limit, services)

    def get_unlabeled_perf_counters(self: Any, prio_limit: int = 5, services: Any = (
            "mds", "mon", "osd", "rbd-mirror", "cephfs-mirror", "rgw", "tcmu-runner")) -> Any:
        return host_module.current().unlabeled_counters(prio_limit, services)

    def get_perf_counters(self: Any, prio_limit: int = 5, services: Any = (
            "mds", "mon", "osd", "rbd-mirror", "cephfs-mirror", "rgw", "tcmu-runner")) -> Any:
        return host_module.by_labels(host_module.current().counters(prio_limit, services))

    def get_perf_schema(self: Any, svc_type: str, svc_name: str) -> Any:
        return host_module.by_labels(host_module.current().perf_schema(svc_type, svc_name))

    if hasattr(base, "get_unlabeled_perf_schema"):  # since 20.2 these two are by labels
        base.get_perf_schema = get_perf_schema

    for method in (get_all_perf_counters, get_unlabeled_perf_counters, get_perf_counters):
        if hasattr(base, method.__name__):
            method._execution_duration = 0.0  # type: ignore[attr-defined]  # of Ceph's decorator; prometheus reads it
            setattr(base, method.__name__, method)
