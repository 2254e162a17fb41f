"""Listens on a port that stays open while the module is reloaded."""

import socket

from .host import current


def listen(address: str, port: int) -> socket.socket:
    """Get a listening TCP socket that the manager keeps open across reloads and crashes. Needs "keep_ports" in the manifest.

    Call it in `serve`. The address "::" also accepts IPv4, and port 0 selects a free port. Close the socket to stop accepting; new
    connections then wait for the next run. Raises OSError if the address cannot be used.
    """
    return current().listen(address, port)
