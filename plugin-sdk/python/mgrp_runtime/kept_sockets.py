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


class _KeptSocket(socket.socket):
    """Reports its `close`, because the host cannot see whether a run still accepts on a socket."""

    on_close: Callable[[socket.socket], None] | None = None

    def close(self) -> None:
        super().close()
        if self.on_close is not None:
            self.on_close(self)


class KeptSockets:
    def __init__(self, request: Callable[[str, Any], Any], notify: Callable[[str, Any], None]) -> None:
        self._request = request
        self._notify = notify
        self._turn = threading.Lock()  # One call at a time, because a descriptor does not name the response that it belongs to.
        self._received: int | None = None
        self._open: dict[socket.socket, int] = {}
        self._pid = os.getpid()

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
            self._notify("listener_closed", {"id": reply["id"]})
            raise OSError(errno.EMFILE, "cannot receive the listening socket: too many open files")
        sock = _KeptSocket(fileno=descriptor)
        sock.settimeout(socket.getdefaulttimeout())  # As for a new socket. It arrives non-blocking.
        sock.on_close = self._on_close
        self._open[sock] = reply["id"]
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
        for sock in list(self._open):
            with suppress(OSError), socket.socket(sock.family, socket.SOCK_DGRAM) as silent:
                os.dup2(silent.fileno(), sock.fileno(), inheritable=False)

    def _on_close(self, sock: socket.socket) -> None:
        number = self._open.pop(sock, None)
        if number is not None and os.getpid() == self._pid:  # A forked child closes only its own copy.
            with suppress(HostError):
                self._notify("listener_closed", {"id": number})


def _resolve(address: str) -> str:
    """As for `bind`, an empty address means all IPv4 addresses. A host name prefers IPv4."""
    if ":" in address:
        return address
    found = socket.getaddrinfo(address or "0.0.0.0", None, type=socket.SOCK_STREAM)
    return str(min(found, key=lambda entry: entry[0])[4][0])


def _bind(address: str, port: int) -> int:
    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    return socket.create_server((address, port), family=family, dualstack_ipv6=address == "::").detach()
