"""Commands that return plain objects: the reply is JSON or YAML, and errors are errno values.

    @CLIReadCommand("hello ls")
    @Responder()
    def ls(self) -> List[str]:
        return ["Ada", "Grace"]

It has the names of Ceph's file in 18.2 and 20.2, and gives a module for ceph-mgr the same replies as that file.
"""

from __future__ import annotations

import enum
import errno
import functools
import json
import sys
from typing import Any, Callable, Iterable, Optional, Tuple, TypeVar, Union, cast

from mgrp_runtime import ceph_formats as _ceph_formats
from mgrp_runtime.commands import HandleCommandResult, HandlerFuncType as HandlerFuncType, is_for_ceph_mgr
from mgrp_runtime.event_loop import finish
from mgrp_runtime.findings import Findings
from mgrp_runtime.format_protocols import (
    CommonFormatter as CommonFormatter,
    DEFAULT_JSON_INDENT as DEFAULT_JSON_INDENT,
    JSONDataProvider as JSONDataProvider,
    JSONFormatter as JSONFormatter,
    ObjectResponseFuncType as ObjectResponseFuncType,
    ReturnValueAdapter as ReturnValueAdapter,
    ReturnValueProvider as ReturnValueProvider,
    SimpleData as SimpleData,
    SimpleDataProvider as SimpleDataProvider,
    StatusValueAdapter as StatusValueAdapter,
    StatusValueProvider as StatusValueProvider,
    YAMLDataProvider as YAMLDataProvider,
    YAMLFormatter as YAMLFormatter,
    call_first,
)
from mgrp_runtime.own_names import assignable_property
from mgrp_runtime.tables import Table, Tables

_F = TypeVar("_F", bound=Callable[..., Any])


class Format(str, enum.Enum):
    """The output format that the caller requested with `-f`."""

    plain = "plain"
    json = "json"
    json_pretty = "json-pretty"
    yaml = "yaml"
    xml = "xml"
    xml_pretty = "xml-pretty"


class ErrorResponseBase(Exception):
    """The base class of the exceptions that are a command's reply. Override `format_response`."""

    def format_response(self) -> Tuple[int, str, str]:
        raise NotImplementedError("%s has no format_response" % type(self).__name__)


class _FormatError(ErrorResponseBase):
    _problem = ""

    def __init__(self, format_name: str):
        super().__init__(format_name)
        self.format_name = format_name

    def __str__(self) -> str:
        return "%s: %s" % (self._problem, self.format_name)

    def format_response(self) -> HandleCommandResult:
        return HandleCommandResult(-errno.EINVAL, "", str(self))


class UnknownFormat(_FormatError, ValueError):
    """The caller has requested a format that does not exist."""

    _problem = "Unknown format name"


class UnsupportedFormat(_FormatError, ValueError):
    """The result cannot be written in the requested format."""

    _problem = "Unsupported format"


class ErrorResponse(ErrorResponseBase):
    """Raise it to fail a command or a route with a message and a negative errno value, by default `-EINVAL`."""

    def __init__(self, status: str, return_value: Optional[int] = None):
        super().__init__(status)
        self.status = status
        self.return_value = -errno.EINVAL if return_value is None else return_value

    def __repr__(self) -> str:
        return "ErrorResponse(%r, %r)" % (self.status, self.return_value)

    @assignable_property
    def errno(self) -> int:
        return abs(self.return_value)

    def mgr_return_value(self) -> int:
        return self.return_value

    def format_response(self) -> HandleCommandResult:
        return HandleCommandResult(self.return_value, "", self.status)

    @classmethod
    def wrap(cls, exc: BaseException, return_value: Optional[int] = None) -> "ErrorResponse":
        """Convert an exception, unless it is a reply already. Its `errno`, if it has one, is the return value."""
        if isinstance(exc, ErrorResponseBase) and (return_value is None or is_for_ceph_mgr()):
            return cast(ErrorResponse, exc)
        number = getattr(exc, "errno", None)
        if return_value is None and isinstance(number, int):
            return_value = -abs(number)
        error = cls(str(exc) or type(exc).__name__, return_value=return_value)
        error.__cause__ = exc
        return error


def simplify(obj: Any) -> Any:
    """The object as lists, dicts and plain values, by its own `to_simplified` or `to_json` when it has one."""
    return call_first(obj, ("to_simplified", "to_json"), obj)


class ObjectFormatAdapter:
    """Writes one object as JSON or YAML. With `compatible`, its `to_yaml` and `to_json` take precedence over `to_simplified`.

    For a module for ceph-mgr, keys are sorted by default and all JSON is indented, as in Ceph.
    """

    def __init__(self, obj: Any, json_indent: Optional[int] = DEFAULT_JSON_INDENT, compatible: bool = False, *,
                 sort_keys: Optional[bool] = None, sort_json: Optional[bool] = None, sort_yaml: Optional[bool] = None):
        self.obj = obj
        self.json_indent = json_indent
        self._compatible = compatible
        sorts = is_for_ceph_mgr() if sort_keys is None else sort_keys
        self.sort_json = sorts if sort_json is None else sort_json
        self.sort_yaml = sorts if sort_yaml is None else sort_yaml

    def valid_formats(self) -> Iterable[str]:
        return {kind.name for kind in Format}

    def format_json(self) -> str:
        return json.dumps(self._data(), indent=self.json_indent if is_for_ceph_mgr() else None, sort_keys=self.sort_json)

    def format_json_pretty(self) -> str:
        return json.dumps(self._data(), indent=self.json_indent, sort_keys=self.sort_json)

    def format_yaml(self) -> str:
        """Without the package `yaml`, it returns indented JSON, which is valid YAML."""
        try:
            import yaml
        except ImportError:
            return self.format_json_pretty()
        data = self._data("to_yaml")
        try:
            return cast(str, yaml.safe_dump(data, sort_keys=self.sort_yaml))
        except yaml.YAMLError:  # Unlike JSON, it refuses subclasses, such as an IntEnum or a read-only document.
            return cast(str, yaml.safe_dump(json.loads(json.dumps(data)), sort_keys=self.sort_yaml))

    def format_plain(self) -> str:
        return self.obj if isinstance(self.obj, str) else self.format_json_pretty()

    def format(self, kind: Format) -> str:
        write = getattr(self, "format_" + Format(kind).name, None)
        if write is None:
            raise UnsupportedFormat(Format(kind).value)
        return cast(str, write())

    def _data(self, *preferred: str) -> Any:
        if self._compatible:
            return call_first(self.obj, (*preferred, "to_json", "to_simplified"), self.obj)
        return simplify(self.obj)


def _replying(func: Callable[..., Any], run: Callable[..., Any]) -> Callable[..., Any]:
    """Gives `run` the signature of `func`, and returns its ErrorResponse as the reply."""
    @functools.wraps(func)
    def reply(*args: Any, **kwargs: Any) -> Any:
        try:
            return run(*args, **kwargs)
        except ErrorResponseBase as e:
            return e.format_response()
    return reply


class ErrorResponseHandler:
    """A decorator that turns a command's ErrorResponse into its reply. Only a module for ceph-mgr needs it."""

    def __call__(self, f: _F) -> _F:
        return cast(_F, _replying(f, lambda *args, **kwargs: finish(f(*args, **kwargs))))


class Responder:
    """A decorator that prints a command's result in the requested format, JSON by default.

    `formatter` converts the result to an object with methods such as `format_json()`. If the result has the methods
    `mgr_return_value()` and `mgr_status_value()`, they give the reply's return value and message.
    """

    def __init__(self, formatter: Optional[Callable[[Any], Any]] = None, default_format: Union[Format, str] = Format.json):
        self.formatter = formatter
        self.default_format: str = Format(default_format).value

    def __call__(self, f: Callable[..., Any]) -> Callable[..., HandleCommandResult]:
        def run(*args: Any, format: Optional[str] = None, **kwargs: Any) -> Any:
            name = self._accept(getattr(format, "value", format) or self.default_format)  # The handler may declare it as an enum.
            result = finish(f(*args, **kwargs))
            if isinstance(result, (Table, Tables, Findings)):
                return result
            text = self._write(result, name)
            return HandleCommandResult(ReturnValueAdapter(result).mgr_return_value(), text, StatusValueAdapter(result).mgr_status_value())

        respond = _replying(f, run)
        setattr(respond, "extra_args", {"format": str})  # The command decorators of the SDK and of Ceph read it.
        return respond

    def _formatter(self, obj: Any) -> Any:
        return (self.formatter or ObjectFormatAdapter)(obj)

    def _accept(self, requested: str) -> str:
        """A format can be refused only here, before the command has changed anything."""
        name = str(requested).replace("-", "_")
        if not is_for_ceph_mgr():
            if name not in Format.__members__:
                raise UnknownFormat(requested)
            return name
        sample = self._formatter({})  # A formatter that is written for Ceph expects this call.
        if name not in sample.valid_formats():
            raise UnknownFormat(requested)
        write = getattr(sample, "format_" + name, None)
        is_addition = getattr(write, "__func__", None) is ObjectFormatAdapter.format_plain and requested != self.default_format
        if write is None or is_addition:
            raise UnsupportedFormat(requested)
        return name

    def _write(self, result: Any, name: str) -> str:
        """The command has run, so a format that the formatter lacks gives JSON instead of an error."""
        adapter = self._formatter(result)
        try:
            if hasattr(adapter, "format_" + name):
                return cast(str, getattr(adapter, "format_" + name)())
            if hasattr(adapter, "format"):
                return cast(str, adapter.format(Format[name]))
        except UnsupportedFormat:
            pass
        for method in "format_json_pretty", "format_json", "format_" + self.default_format.replace("-", "_"):
            if hasattr(adapter, method):
                return cast(str, getattr(adapter, method)())
        return ObjectFormatAdapter(result).format_json_pretty()


class ConstantResponderBase:
    """The base class of a decorator whose reply does not depend on the command's result, which `process_response` receives."""

    def mgr_return_value(self) -> int:
        return 0

    def mgr_body_value(self) -> str:
        return ""

    def mgr_status_value(self) -> str:
        return ""

    def process_response(self, result: Any) -> None:
        pass

    def __call__(self, f: Callable[..., Any]) -> Callable[..., HandleCommandResult]:
        def run(*args: Any, **kwargs: Any) -> HandleCommandResult:
            self.process_response(finish(f(*args, **kwargs)))
            return HandleCommandResult(self.mgr_return_value(), self.mgr_body_value(), self.mgr_status_value())
        return _replying(f, run)


class EmptyResponder(ConstantResponderBase):
    """A decorator for a command that returns nothing. The reply is success with no output."""

    def process_response(self, result: Any) -> None:
        if result is not None and is_for_ceph_mgr():
            raise ValueError("a command with @EmptyResponder() must return None, not %s" % type(result).__name__)


if _original := _ceph_formats.import_original():
    sys.modules[__name__] = _original  # `import` returns what is there when this file ends.
