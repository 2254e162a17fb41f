"""`@mount`: an application of a web framework, served below the module's routes."""

from __future__ import annotations

import types
from typing import Any, Callable, Sequence, TypeVar

from .handlers import Handler, description

_F = TypeVar("_F", bound=Callable[..., Any])


class _Mount(Handler):
    kind = "mount"

    def mark(self, function: Any) -> None:
        if not isinstance(function, types.FunctionType):  # It would be ignored.
            raise TypeError("@mount(%r) must decorate a method that returns the application, not the application itself" % self.key)
        super().mark(function)


def mount(path: str, *, read_perm: str | None = None, write_perm: str | None = None, max_body_bytes: int | None = None,
          body_headers: Sequence[str] = (), openapi: str | None = None) -> Callable[[_F], _F]:
    """Serve the ASGI or WSGI application that the method returns under /api/v2/module/NAME/routes: `@mount("/app")`.

    The method has no parameters, and is called when `serve` starts. Requests wait until it has returned, and until the lifespan of an
    ASGI application has started. If either fails, the module is restarted. The lifespan ends before the module's `shutdown`.

    `read_perm` is what the caller's key needs for GET, by default "r". `write_perm` applies to the other methods, and is "rw" by default,
    or "admin" if `read_perm` is. A request's body can have up to `max_body_bytes`, by default 1 MiB. `body_headers` is as for `route`.
    `openapi` is the path of the application's own OpenAPI document, such as "/openapi.json".

    In ASGI, `scope["user"]` has the caller's `identity` and `key_kind`, and `scope["auth"].scopes` has "authenticated" and that kind.
    In WSGI, these are `REMOTE_USER` and `mgrp.key_kind`. In both, the key `mgrp.module` has the module.

    Requests run at the same time as each other and as the module's other handlers: those of an ASGI application on the module's event
    loop, and those of a WSGI application in threads. WebSockets are not supported.
    """
    if not isinstance(path, str):
        raise TypeError('mount needs a path, as in @mount("/app"), not %r' % (path,))
    optional = {"read_perm": read_perm, "write_perm": write_perm, "max_body_bytes": max_body_bytes, "openapi": openapi,
                "body_headers": [body_headers] if isinstance(body_headers, str) else list(body_headers) or None}

    def decorate(function: _F) -> _F:
        given = {name: value for name, value in optional.items() if value is not None}
        _Mount(path, {"path": path, "desc": description(function), **given}).mark(function)
        return function
    return decorate
