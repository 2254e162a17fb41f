"""Python's socket errors do not name the address, which the manager needs to say what a sandbox lacks."""

from __future__ import annotations

import errno
import socket
import traceback

_LONGEST_CHAIN = 10


def _address_in(variables: dict[str, object]) -> str | None:
    pairs = [variables.get("address"), variables.get("server_address"), (variables.get("host"), variables.get("port"))]
    for pair in pairs:
        if isinstance(pair, tuple) and len(pair) >= 2 and isinstance(pair[0], str) and isinstance(pair[1], int):
            return "%s:%d" % pair[:2]
    return None


def address_line(error: BaseException | None) -> str:
    """A line for the traceback, with the address that the library was working on when a socket was denied; or an empty string."""
    for _ in range(_LONGEST_CHAIN):
        if error is None:
            break
        if isinstance(error, socket.gaierror) or (isinstance(error, OSError) and error.errno == errno.EACCES and error.filename is None):
            for frame, _line in reversed(list(traceback.walk_tb(error.__traceback__))):
                if address := _address_in(frame.f_locals):
                    return "Address: %s\n" % address
        error = error.__cause__ or error.__context__
    return ""
