"""The clients of routes.py. They keep their connections, so that no TLS handshake is a part of a measurement."""

import selectors
import socket
import ssl
import subprocess
import tempfile
from contextlib import ExitStack
from dataclasses import dataclass
from urllib.parse import urlsplit

LAST_CHUNK = b"0\r\n\r\n"


@dataclass
class Connection:
    tls: ssl.SSLSocket
    request: bytes
    is_new_response: bool = True
    missing: int | None = None  # None for a chunked body.
    tail: bytes = b""

    def receive(self) -> bool:
        """Returns whether the response is complete."""
        data = self.tls.recv(1 << 16)
        if not data:
            raise ConnectionError("the server has closed a connection")
        if self.is_new_response:
            head, data = data.split(b"\r\n\r\n", 1)
            if head.split()[1] != b"200":
                raise ConnectionError(f"the response is {head + data!r}")
            length = head.lower().partition(b"content-length:")[2]
            self.missing, self.tail = int(length.split()[0]) if length else None, b""
        if self.missing is None:
            self.tail = (self.tail + data)[-len(LAST_CHUNK):]
        else:
            self.missing -= len(data)
        self.is_new_response = self.missing == 0 or self.tail == LAST_CHUNK
        return self.is_new_response


class Requests(ExitStack):
    """Sends one request at a time on each connection. The connections share the keys."""

    def __init__(self, method: str, url: str, body: str, keys: list[str], connections: int):
        super().__init__()
        target = urlsplit(url)
        context = ssl.create_default_context()
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        content = f"Content-Type: application/json\r\nContent-Length: {len(body)}\r\n" if body else ""
        self._selector = self.enter_context(selectors.DefaultSelector())
        for number in range(connections):
            tls = self.enter_context(context.wrap_socket(socket.create_connection((target.hostname, target.port or 443), timeout=60)))
            head = f"{method} {target.path} HTTP/1.1\r\nHost: {target.netloc}\r\nAuthorization: Bearer {keys[number % len(keys)]}\r\n"
            tls.setblocking(False)
            self._selector.register(tls, selectors.EVENT_READ, Connection(tls, f"{head}{content}\r\n{body}".encode()))

    def send(self, count: int) -> None:
        connections: list[Connection] = [key.data for key in self._selector.get_map().values()][:count]
        for connection in connections:
            connection.tls.sendall(connection.request)
        sent, completed = len(connections), 0
        while completed < count:
            if not (ready := self._selector.select(60)):
                raise TimeoutError("no response has arrived for a minute")
            for key, _ in ready:
                try:
                    is_complete = key.data.receive()
                except ssl.SSLWantReadError:
                    continue
                completed += is_complete
                if is_complete and sent < count:
                    sent += 1
                    key.data.tls.sendall(key.data.request)


def transfer(method: str, url: str, key: str, length: int) -> None:
    """Downloads or uploads one stream with curl."""
    command = ["curl", "--fail", "--silent", "--show-error", "--insecure", "--http1.1", "--noproxy", "*", "--oauth2-bearer", key]
    with tempfile.NamedTemporaryFile() as sparse:
        sparse.truncate(length)
        options = ["--upload-file", sparse.name] if method == "PUT" else ["--output", "/dev/null", "--write-out", "%{size_download}"]
        output = subprocess.run([*command, *options, url], stdout=subprocess.PIPE, check=True, timeout=600).stdout
    if int(output) != length:
        raise ConnectionError(f"{int(output)} of {length} bytes were transferred")
