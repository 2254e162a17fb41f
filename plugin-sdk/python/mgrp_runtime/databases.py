"""SQLite databases that lie in the cluster (`vfs=ceph`), where modules since 17.2 keep schedules and measurements.

ceph-mgr makes its own process able to open them; here each module's is, when it opens the first.
"""

from __future__ import annotations

import ctypes
import os
import sys
import threading

from . import scope
from .errors import HostError, NoClusterAccess
from .librados import client_options
from .timer_slack import coarse_timers

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Optional

    from .host_calls import HostCalls

MARK = "vfs=ceph"
_LIBRARY = "libcephsqlite.so"
_LIBRADOS = "librados.so.2"


class MissingLibrary(RuntimeError):
    """The database is there, and this machine lacks what it takes to open it."""


class Databases:
    """SQLite's extension for them, which gets a client of the cluster of its own: the monitors shut it out with the manager."""

    def __init__(self, host: "HostCalls"):
        self._host = host
        self._lock = threading.Lock()
        self._connected = False

    def need(self) -> None:
        """Raise when this process could not open one: MissingLibrary, or NoClusterAccess where there is no cluster."""
        self._login()
        self._load()

    def connect(self) -> None:
        """Make SQLite know them. Costs nothing from the second time on."""
        with self._lock:
            if not self._connected:
                login = self._login()
                self._load()
                addresses = _connect(login, client_options(login, self._host.is_ceph_module))
                self._host.register_client("libcephsqlite", addresses, True)
                self._connected = True

    def _login(self) -> "Any":
        try:
            return self._host.rados_login()
        except HostError as e:
            raise NoClusterAccess(str(e)) from None

    @staticmethod
    def _load() -> None:
        import sqlite3
        connection = sqlite3.Connection(":memory:")
        try:
            connection.enable_load_extension(True)
            connection.load_extension(_LIBRARY[:-3])  # SQLite adds the ending, and keeps it until the process ends
        except AttributeError:
            raise MissingLibrary("%s was built without SQLite's extensions, and needs one to open a database in the cluster: use the "
                                 "system's python3 (mgrp mgr run --python /usr/bin/python3)" % sys.executable) from None
        except sqlite3.OperationalError as e:
            raise MissingLibrary("a database in the cluster cannot be opened without the package libsqlite3-mod-ceph (libcephsqlite among "
                                 "Ceph's own): %s" % e) from None
        finally:
            connection.close()


def _connect(login: "Any", options: dict[str, str]) -> str:
    """Give the extension a connected client that is logged in as the manager; its addresses."""
    librados = ctypes.CDLL(_LIBRADOS)
    cluster = ctypes.c_void_p()
    librados.rados_create2.argtypes = [ctypes.c_void_p, ctypes.c_char_p, ctypes.c_char_p, ctypes.c_uint64]
    _check("rados_create2", librados.rados_create2(ctypes.byref(cluster), login["cluster"].encode(), login["name"].encode(), 0))
    librados.rados_conf_read_file.argtypes = [ctypes.c_void_p, ctypes.c_char_p]
    librados.rados_conf_set.argtypes = [ctypes.c_void_p, ctypes.c_char_p, ctypes.c_char_p]
    if login["conf"]:
        _check("rados_conf_read_file", librados.rados_conf_read_file(cluster, login["conf"].encode()))
    for option, value in options.items():
        _check("rados_conf_set", librados.rados_conf_set(cluster, option.encode(), value.encode()))
    librados.rados_cct.argtypes = [ctypes.c_void_p]
    librados.rados_cct.restype = ctypes.c_void_p
    extension = ctypes.CDLL(_LIBRARY)
    extension.cephsqlite_setcct.argtypes = [ctypes.c_void_p, ctypes.c_void_p]
    addresses = ctypes.c_char_p()
    with coarse_timers():
        _check("cephsqlite_setcct", extension.cephsqlite_setcct(librados.rados_cct(cluster), ctypes.byref(addresses)))
    return (addresses.value or b"").decode()


def _check(what: str, result: int) -> None:
    if result < 0:
        raise HostError("%s: %s" % (what, os.strerror(-result)), -result)


def prepare(host: "Any") -> None:
    """From now on `sqlite3.connect` can open them. For who has imported `sqlite3` by now: that is what a module does at its top."""
    sqlite3: "Optional[Any]" = sys.modules.get("sqlite3")
    if sqlite3 is None:
        return
    plain = getattr(sqlite3.connect, "plain", sqlite3.connect)  # where modules share a process this is done for each

    def connect(database: "Any", *args: "Any", **kwargs: "Any") -> "Any":
        if MARK in str(database):
            (scope.current().host or host).databases.connect()
        return plain(database, *args, **kwargs)

    setattr(connect, "plain", plain)
    sqlite3.connect = sqlite3.dbapi2.connect = connect
