"""The listening sockets that a module has from its host."""

from __future__ import annotations

import errno
import os
import socket
import threading
from contextlib import suppress

from .errors import HostError

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable


class KeptSockets:
    def __init__(self, request: Callable[[str, Any], Any]) -> None:
        self._request = request
        self._turn = threading.Lock()  # One call at a time, because a descriptor does not name the response that it belongs to.
        self._received: int | None = None
        self._open: list[socket.socket] = []  # A module may keep only the `fileno()`, which garbage collection would close.
        self._files: set[tuple[int, int]] = set()

    def listen(self, address: str, port: int) -> socket.socket:
        address = _resolve(address)
        try:
            with self._turn:
                reply = self._request("listen", {"address": address, "port": port})
                descriptor, self._received = self._received, None
        except HostError as error:
            raise OSError(error.errno, str(error)) from None
        if reply.get("runner_binds"):
            descriptor = _bind(address, port)
        if descriptor is None:
            raise OSError(errno.EMFILE, "cannot receive the listening socket: too many open files")
        sock = socket.socket(fileno=descriptor)
        sock.settimeout(socket.getdefaulttimeout())  # As for a new socket. It arrives non-blocking.
        with self._turn:
            self._open = [earlier for earlier in self._open if earlier.fileno() >= 0] + [sock]
        self._files.add(_file_of(descriptor))
        return sock

    def receive(self, descriptor: int) -> None:
        """Takes a descriptor that has arrived ahead of its response."""
        if self._received is not None:
            os.close(self._received)  # Its call has timed out.
        self._received = descriptor

    def withdraw(self) -> None:
        """In a process that outlives the module, a server that was left running would take the next run's connections.

        Each descriptor is pointed at a socket that never becomes readable, because a server would spin on a closed one.
        """
        files, self._files = self._files, set()
        with suppress(OSError):
            # The module may have copied or wrapped its socket, so the descriptors are found by the file that they refer to.
            for descriptor in map(int, os.listdir("/proc/self/fd") if files else []):
                with suppress(OSError):
                    if _file_of(descriptor) in files:
                        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as silent:
                            os.dup2(silent.fileno(), descriptor, inheritable=False)


def _file_of(descriptor: int) -> tuple[int, int]:
    status = os.fstat(descriptor)
    return status.st_dev, status.st_ino


def _resolve(address: str) -> str:
    """As for `bind`, an empty address means all IPv4 addresses. A host name prefers IPv4."""
    if ":" in address:
        return address
    found = socket.getaddrinfo(address or "0.0.0.0", None, type=socket.SOCK_STREAM)
    return str(min(found, key=lambda entry: entry[0])[4][0])


def _bind(address: str, port: int) -> int:
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    return socket.create_server((address, port), family=family, dualstack_ipv6=address == "::").detach()
