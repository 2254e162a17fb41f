"""The module's client of the cluster itself: librados, with the key that the host names."""

from __future__ import annotations

import errno
import threading

from .errors import HostError, NoClusterAccess
from .timer_slack import coarse_timers

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Optional

    from .host_calls import HostCalls

_CLIENT_OPTIONS = {
    # The manager's own socket is where the file says, and librados would complain that it is taken.
    "admin_socket": "",
    # Each client would wake up every second for a cluster log that only daemons have. The same timer starts the search for another
    # monitor, so it is no slower than the default of mon_client_hunt_interval.
    "mon_client_log_interval": "3",
}

# Several of Ceph's modules always have a client, which is mostly idle. The login has the option if the operator has set it.
_CEPH_MODULE_DEFAULTS = {"ms_async_op_threads": "1"}

_OLD_LIBRADOS = (
    "librados on this host is too old to read the keyring of {name}, which has a key of type aes256k. Install the python3-rados "
    "of the cluster's release, and reload the module.")


def _has_unreadable_key(client: "Any") -> bool:
    """A librados without aes256k rejects a whole keyring that has such a key, and reports only an I/O error."""
    if client.conf_get("mon_auth_emergency_allowed_ciphers") is not None:  # This option was added together with aes256k.
        return False
    import re
    for path in re.split("[,;]", client.conf_get("keyring") or ""):
        try:
            with open(path.strip(), "rb") as keyring:
                return re.search(rb'(?m)^\s*key\s*=\s*"?Ag', keyring.read()) is not None
        except OSError:
            continue  # librados also uses the first file that it can open.
    return False


def client_options(login: "Any", is_ceph_module: bool) -> dict[str, str]:
    defaults = _CEPH_MODULE_DEFAULTS if is_ceph_module else {}
    return {**defaults, **login["options"], **_CLIENT_OPTIONS}


class Librados:
    """One connected `rados.Rados` a module, made at first use.

    The monitors know its address from the manager, and shut it out when that is replaced: then another manager's modules write.
    """

    def __init__(self, host: "HostCalls"):
        self._host = host
        self._client: "Optional[Any]" = None
        self._file_system: "Optional[Any]" = None
        self._addresses: "Optional[str]" = None
        self._lock = threading.RLock()

    def client(self) -> "Any":
        with self._lock:
            if self._client is None or self._client.state != "connected":
                self._client = self._connect()
            return self._client

    def file_system(self) -> "Any":
        """One `cephfs.LibCephFS` a module, on the same connection."""
        with self._lock:
            if self._file_system is None:
                client = self.client()
                import cephfs
                file_system = cephfs.LibCephFS(rados_inst=client)
                file_system.init()
                self._file_system = file_system
            return self._file_system

    def close(self) -> None:
        """At the module's end, whether or not its own shutdown has done it."""
        with self._lock:
            file_system, self._file_system = self._file_system, None
            if file_system is not None:
                file_system.shutdown()
            client, self._client = self._client, None
            if client is not None and client.state == "connected":
                client.shutdown()
            addresses, self._addresses = self._addresses, None
            if addresses is not None:
                self._host.unregister_client(None, addresses)  # A client that was closed needs no blocklist entry.

    def _connect(self) -> "Any":
        try:
            login = self._host.rados_login()
        except HostError as e:
            if e.errno == errno.EOPNOTSUPP:
                raise NoClusterAccess(str(e)) from None
            raise
        import rados
        client = rados.Rados(name=login["name"], clustername=login["cluster"], conffile=login["conf"])
        for option, value in client_options(login, self._host.is_ceph_module).items():
            client.conf_set(option, value)
        try:
            with coarse_timers():
                client.connect()
        except Exception as e:
            if _has_unreadable_key(client):
                raise NoClusterAccess(_OLD_LIBRADOS.format(name=login["name"])) from e
            raise
        try:
            self._host.register_client(None, client.get_addrs())
        except BaseException:
            client.shutdown()  # nobody could shut it out
            raise
        self._addresses = client.get_addrs()
        return client
