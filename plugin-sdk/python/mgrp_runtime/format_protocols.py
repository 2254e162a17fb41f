"""The names of Ceph's `object_format` that describe a command's result, and that only modules for ceph-mgr use."""

from __future__ import annotations

from typing import Any, Callable, Iterable, Protocol

DEFAULT_JSON_INDENT = 2
SimpleData = Any
ObjectResponseFuncType = Callable[..., Any]


class SimpleDataProvider(Protocol):
    def to_simplified(self) -> Any: ...


class JSONDataProvider(Protocol):
    def to_json(self) -> Any: ...


class YAMLDataProvider(Protocol):
    def to_yaml(self) -> Any: ...


class JSONFormatter(Protocol):
    def format_json(self) -> str: ...


class YAMLFormatter(Protocol):
    def format_yaml(self) -> str: ...


class CommonFormatter(Protocol):
    def valid_formats(self) -> Iterable[str]: ...


class ReturnValueProvider(Protocol):
    def mgr_return_value(self) -> int: ...


class StatusValueProvider(Protocol):
    def mgr_status_value(self) -> str: ...


def call_first(obj: object, methods: Iterable[str], default: Any) -> Any:
    """The result of the first of these methods that the object has."""
    method = next(filter(callable, (getattr(obj, name, None) for name in methods)), None)
    return default if method is None else method()


class ReturnValueAdapter:
    def __init__(self, obj: Any, default: int = 0) -> None:
        self.obj = obj
        self.default_return_value = default

    def mgr_return_value(self) -> int:
        return int(call_first(self.obj, ["mgr_return_value"], self.default_return_value))


class StatusValueAdapter:
    def __init__(self, obj: Any, default: str = "") -> None:
        self.obj = obj
        self.default_status = default

    def mgr_status_value(self) -> str:
        return str(call_first(self.obj, ["mgr_status_value"], self.default_status))
