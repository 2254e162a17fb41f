"""An HTTP client that never repeats a request."""

import http.client
import ssl
import threading
import time
from collections import Counter
from contextlib import closing
from typing import Optional
from urllib.parse import SplitResult, urlsplit

_TIMEOUT = 60
_PAUSE = 0.02


def create_connection(url: SplitResult) -> http.client.HTTPConnection:
    if url.scheme == "http":
        return http.client.HTTPConnection(url.netloc, timeout=_TIMEOUT)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return http.client.HTTPSConnection(url.netloc, timeout=_TIMEOUT, context=context)


class Client:
    """With a `body`, it sends POST requests."""

    def __init__(self, url: str, headers: dict[str, str], keeps_alive: bool, body: Optional[bytes] = None) -> None:
        self.responses = 0
        self.failures: Counter[str] = Counter()
        self.longest_wait = 0.0
        self.keeps_alive = keeps_alive
        self._url = urlsplit(url)
        self._headers = headers
        self._body = body
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def stop(self) -> None:
        self._stopping.set()
        self._thread.join()

    def _run(self) -> None:
        with closing(create_connection(self._url)) as connection:
            while not self._stopping.wait(_PAUSE):
                started = time.monotonic()
                try:
                    self._send(connection)
                except (OSError, http.client.HTTPException) as error:
                    self.failures[repr(error)] += 1
                    connection.close()
                self.longest_wait = max(self.longest_wait, time.monotonic() - started)

    def _send(self, connection: http.client.HTTPConnection) -> None:
        """http.client connects again only after a `close`, or after a response with "Connection: close"."""
        connection.request("GET" if self._body is None else "POST", self._url.path, self._body, self._headers)
        response = connection.getresponse()
        if not response.read() or response.status != 200:
            raise http.client.HTTPException(f"status {response.status}, or an empty body")
        self.responses += 1
        if not self.keeps_alive:
            connection.close()
