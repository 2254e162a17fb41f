"""Finds the schedules, jobs, routes and mounts of a module class. Their decorators mark the methods, so there is no global registry."""

from __future__ import annotations

import errno
import types

from .errors import ProtocolFailure

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

_MARK = "__mgrp_handlers__"


class Handler:
    """One schedule, job, route or mount. `key` identifies it among those of its `kind`."""

    kind = ""
    concurrency = 1

    def __init__(self, key: str, declaration: dict[str, Any]):
        self.key = key
        self.declaration = declaration

    def call(self, method: Callable[..., Any], params: dict[str, Any]) -> dict[str, Any]:
        """Call the module's bound method for a request of the host, and return the result for the wire."""
        raise NotImplementedError

    def check(self, cls: type, method: str) -> None:
        """Raise an exception if the module's class does not fit this handler."""

    def review(self, cls: type, method: str, warnings: list[str], notes: list[str]) -> None:
        """Add the mistakes that do not keep the module from loading, and advice."""

    def declare(self, cls: type, method: str) -> dict[str, Any]:
        """The declaration for the host, which can depend on the module's class."""
        return self.declaration

    def mark(self, function: Any) -> None:
        setattr(function, _MARK, (*getattr(function, _MARK, ()), self))


def description(function: Any) -> str:
    """The first paragraph of the docstring, on one line."""
    return " ".join((function.__doc__ or "").strip().split("\n\n")[0].split())


class Handlers:
    def __init__(self, cls: type):
        self._cls = cls
        marked: dict[str, tuple[Handler, ...]] = {}
        for base in reversed(cls.__mro__):
            for name, member in vars(base).items():
                function = member.__func__ if isinstance(member, (staticmethod, classmethod)) else member
                if isinstance(function, types.FunctionType) and hasattr(function, _MARK):
                    marked[name] = getattr(function, _MARK)
        self._found: dict[tuple[str, str], tuple[Handler, str]] = {}
        for name, handlers in marked.items():
            for handler in handlers:
                if (handler.kind, handler.key) in self._found:
                    raise ValueError("%s declares the %s '%s' twice" % (cls.__name__, handler.kind, handler.key))
                handler.check(cls, name)
                self._found[handler.kind, handler.key] = handler, name

    def declarations(self, kind: str) -> list[dict[str, Any]]:
        return [handler.declare(self._cls, name) for handler, name in self._found.values() if handler.kind == kind]

    def all(self) -> list[tuple[Handler, str]]:
        """Each handler with the name of its method."""
        return list(self._found.values())

    def has(self, kind: str, key: str) -> bool:
        return (kind, key) in self._found

    def concurrency(self, kind: str, key: str) -> int:
        return self._found[kind, key][0].concurrency

    def call(self, module: Any, kind: str, key: str, params: dict[str, Any]) -> dict[str, Any]:
        if not self.has(kind, key):
            raise ProtocolFailure("the module has no %s '%s'" % (kind, key), errno=-errno.ENOENT)
        handler, name = self._found[kind, key]
        return handler.call(getattr(module, name), params)
