"""Sends the same requests to an application on its usual server and as a module, and compares the replies."""

import random
import re
from dataclasses import replace
from urllib.parse import urljoin, urlsplit

from ..lifecycle.runner import log
from .exchange import Reply, Request, send
from .site import Applications

_JSON = {"Content-Type": "application/json"}
_FORM = {"Content-Type": "application/x-www-form-urlencoded"}
_MULTIPART = {"Content-Type": "multipart/form-data; boundary=b0undary"}
_BYTES = {"Content-Type": "application/octet-stream"}
_DATA = random.Random(1).randbytes(3 << 20)
_ITEM = '{"name": "Zoë", "gib": 5}'.encode()

# The headers of docs/module-authors/routes.md that pass unchanged.
_PASSED = ["content-disposition", "content-encoding", "content-language", "last-modified", "retry-after", "vary", "x-module-note"]


def _multipart(content: bytes, filename: str = "a.bin") -> bytes:
    note = '--b0undary\r\nContent-Disposition: form-data; name="note"\r\n\r\nsmørrebrød\r\n'
    head = f'--b0undary\r\nContent-Disposition: form-data; name="file"; filename="{filename}"\r\nContent-Type: text/plain\r\n\r\n'
    return (note + head).encode() + content + b"\r\n--b0undary--\r\n"


REQUESTS = [
    *(Request("GET", target) for target in [
        "/ping", "/ping/", "/nowhere", "/", "/items", "/items?limit=5&tag=a&tag=b%26c", "/items?limit=0", "/items?limit=many",
        "/items?Limit=7&tag=", "/items/7", "/items/101", "/items/seven", "/echo/a/b", "/echo/a%2Fb", "/echo/a%2520b%20c",
        "/echo/%C3%A9%F0%9F%90%99", "/echo/a.b/..c/d;e=f", "/echo/x?a=1&A=2&a=3&flag&plus=a+b&text=%C3%A9%26", "/redirect",
        "/redirect-relative", "/redirect-url", "/stream?parts=50", "/events", "/large?bytes=0", "/large?bytes=3000000", "/fail",
        "/fail-late", "/cached",
    ]),
    Request("HEAD", "/cached"),
    Request("GET", "/cached", headers={"If-None-Match": '"v1"'}),
    Request("GET", "/headers", headers={"X-Module-Note": "blue, green"}),
    Request("POST", "/ping"),
    Request("POST", "/items", _ITEM, _JSON),
    Request("POST", "/items", _ITEM, _JSON, is_chunked=True),
    Request("POST", "/items", b'{"name": "", "gib": 500}', _JSON),
    Request("POST", "/items", b'{"gib": "five"}', _JSON),
    Request("POST", "/items", b'{"name": ', _JSON),
    Request("POST", "/items", b"", _JSON),
    Request("POST", "/items", _ITEM, {"Content-Type": "text/plain"}),
    Request("PUT", "/items/7", _ITEM, _JSON),
    Request("PATCH", "/items/7", _ITEM, _JSON),
    Request("DELETE", "/items/7"),
    Request("POST", "/fields", b"name=a+b%26c&gib=5", _FORM),
    Request("POST", "/form", _multipart(b"short\r\n"), _MULTIPART),
    Request("POST", "/form", _multipart(b"", "résumé.txt"), _MULTIPART),
    Request("POST", "/form", _multipart(_DATA), _MULTIPART),
    Request("POST", "/form", _multipart(_DATA), _MULTIPART, is_chunked=True),
    Request("PUT", "/upload", b"", _BYTES),
    Request("PUT", "/upload", _DATA[:1000], {"Content-Type": "text/plain; charset=iso-8859-1"}),
    Request("PUT", "/upload", _DATA, _BYTES),
    Request("PUT", "/upload", _DATA, _BYTES, is_chunked=True),
]


def _describe(reply: Reply, request: Request, base_url: str) -> dict[str, object]:
    """What a client can observe, without the prefix."""
    # Each server words its own error page.
    if reply.body is None or (request.target, reply.status) == ("/fail", 500):
        return {"status": reply.status}

    def follow(url: str) -> str:
        target = urljoin(base_url + request.target, url)
        return target.removeprefix(base_url) if target.startswith(base_url + "/") else f"{target}, which is outside"

    body = reply.body.replace(base_url.encode(), b"").replace(urlsplit(base_url).path.encode(), b"")
    return {
        "status": reply.status,
        "body": re.sub(rb'"traceId":"[^"]*"', b"", body),
        "type": reply.headers.get("content-type", "application/octet-stream").lower().replace(" ", "") if body else "",
        "location": follow(reply.headers["location"]) if "location" in reply.headers else None,
        "links": [follow(url) for url in re.findall("<([^>]*)>", reply.headers.get("link", ""))],
        # Express computes it from the body, which can have the prefix.
        "etag": reply.headers.get("etag") if request.target == "/cached" else "etag" in reply.headers,
        **{name: reply.headers.get(name) for name in _PASSED},
    }


def _send_to_usual_server(url: str, request: Request) -> Reply:
    """Every GET handler of a module also serves HEAD, which some frameworks refuse on their own server."""
    if request.method == "HEAD":
        return replace(send(url, replace(request, method="GET"), {}), body=b"")
    return send(url, request, {})


def run(site: Applications, module: str) -> list[str]:
    problems = []
    with site.run_usual_server(module) as (usual_url, _):
        for request in REQUESTS:
            usual = _describe(_send_to_usual_server(usual_url, request), request, usual_url)
            reply = send(site.app_url(module), request, site.headers)
            mounted = _describe(reply, request, site.app_url(module))
            problems += [f"{module}, {request}: the {name} is {mounted.get(name)!r:.300} instead of {usual.get(name)!r:.300}"
                         for name in {**usual, **mounted} if usual.get(name) != mounted.get(name)]
            if "set-cookie" in reply.headers:
                problems.append(f"{module}, {request}: it has set a cookie")
    log(f"{module}: {len(REQUESTS)} requests, {len(problems)} differences")
    return problems
