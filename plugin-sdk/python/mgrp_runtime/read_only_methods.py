"""Marks the methods that an observed module may call."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, TypeVar

    _Method = TypeVar("_Method", bound=Callable[..., Any])

_MARK = "_mgrp_read_only"


def read_only(method: _Method) -> _Method:
    """Declare that a method changes nothing, so that a module in observe mode may call it with `remote`. The manager trusts this."""
    setattr(getattr(method, "__func__", method), _MARK, True)
    return method


def declaration(cls: type) -> dict[str, list[str]]:
    """The member for the result of `initialize`. A method that overrides a marked one needs its own mark."""
    members = {name: member for base in reversed(cls.__mro__) for name, member in vars(base).items()}
    names = sorted(name for name, member in members.items() if _is_marked(member))
    return {"read_only_methods": names} if names else {}


def _is_marked(member: object) -> bool:
    function = member.__func__ if isinstance(member, (staticmethod, classmethod)) else member
    # Any other attribute of the class, such as a proxy, could run code on this lookup.
    return isinstance(function, type(read_only)) and _MARK in vars(function)
