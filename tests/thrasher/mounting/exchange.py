"""One HTTP request with exactly the given target, which `urllib` and curl would normalize."""

import http.client
from contextlib import closing
from dataclasses import dataclass, field
from typing import Optional
from urllib.parse import urlsplit

from ..ports.client import create_connection


@dataclass(frozen=True)
class Request:
    method: str
    target: str
    body: Optional[bytes] = None
    headers: dict[str, str] = field(default_factory=dict)
    is_chunked: bool = False

    def __str__(self) -> str:
        return f"{self.method} {self.target}"


@dataclass(frozen=True)
class Reply:
    status: int
    headers: dict[str, str]
    body: Optional[bytes]  # None if the server has aborted the response.


def send(base_url: str, request: Request, key: dict[str, str]) -> Reply:
    url = urlsplit(base_url)
    body = iter([request.body or b""]) if request.is_chunked else request.body
    with closing(create_connection(url)) as connection:
        try:
            connection.request(request.method, url.path + request.target, body, {**key, **request.headers})
            response = connection.getresponse()
            return Reply(response.status, {name.lower(): value for name, value in response.getheaders()}, response.read())
        except (http.client.IncompleteRead, ConnectionError):
            return Reply(0, {}, None)
