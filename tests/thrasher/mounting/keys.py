"""Tries each kind of key on a mounted application, and checks what the application learns about its caller."""

import json
from dataclasses import dataclass
from typing import Any

from .exchange import Request, send
from .site import Applications

_TEXT = {"Content-Type": "text/plain"}
_FORGED = {"Remote-User": "root", "X-Forwarded-User": "root", "X-Module-User": "root"}


@dataclass(frozen=True)
class _Key:
    arguments: dict[str, Any]
    kind: str
    may_write: bool
    is_for_echo_only: bool = False


# Some parser takes each of these for /whoami, although it begins with /echo.
_ESCAPES = ["/echo/../whoami", "/echo/%2e%2e/whoami", "/echo/.%2E%2fwhoami", "/echo/..%5cwhoami", "/echo/..\\whoami",
            "/echo/x/..#/../whoami", "/echo/%252e%252e/whoami", "/echo/.%09./whoami", "/echo//../../whoami", "/echo%2f..%2fwhoami"]


def run(site: Applications, module: str) -> list[str]:
    keys = [
        _Key({}, "full", True),
        _Key({"read_only": True}, "read_only", False),
        _Key({"module": module}, "module", True),
        _Key({"module": module, "read_only": True}, "module", False),
        _Key({"admin_of": module}, "module_admin", True),
        _Key({"module": module, "path_prefix": "/app/echo"}, "module", True, is_for_echo_only=True),
    ]
    problems = []
    for number, key in enumerate(keys):
        name = f"{module}{number}"
        header = {"Authorization": f"Bearer {name}:{site.hosts.run('auth_key_create', key_name=name, **key.arguments).split()[0]}"}
        refused = 403 if key.is_for_echo_only else 0
        expected = [
            (Request("GET", "/echo/a.b"), 200),
            (Request("GET", "/whoami", headers=_FORGED), refused or 200),
            (Request("DELETE", "/items/7"), refused or (204 if key.may_write else 403)),
            (Request("DELETE", "/%69tems/7"), 0 if key.may_write and not refused else 403),
            (Request("GET", "/items/7?_method=DELETE"), refused or 400),
            (Request("GET", "/items/7", headers={"X-HTTP-Method-Override": "DELETE"}), refused or 200),
        ]
        for request, status in expected:
            reply = send(site.app_url(module), request, header)
            if status and reply.status != status:
                problems.append(f"{module}, {request} with {key.arguments}: status {reply.status} instead of {status}")
            elif request.target == "/whoami" and status == 200 and json.loads(reply.body or "") != {"caller": name, "key_kind": key.kind}:
                problems.append(f"{module} takes {key.arguments} for {reply.body!r}")
        for target in _ESCAPES:
            if b"key_kind" in (send(site.app_url(module), Request("GET", target), header).body or b""):
                problems.append(f"{module}: {target} has reached /whoami with {key.arguments}")
    if (status := send(site.app_url(module), Request("GET", "/ping"), {}).status) != 401:
        problems.append(f"{module}: status {status} without a key")
    stored = send(site.app_url(module), Request("PUT", "/store/color", b"blue", _TEXT), site.headers)
    if b"blue" not in (send(site.app_url(module), Request("GET", "/store/color"), site.headers).body or b""):
        problems.append(f"{module} has not stored a value: status {stored.status}, {stored.body!r}")
    return problems
