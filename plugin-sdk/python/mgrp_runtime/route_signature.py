"""What a route's method takes and returns: binds a request to its parameters, and describes both for the OpenAPI document."""

from __future__ import annotations

import builtins
import enum
import functools
import inspect
import io
import re
import typing
from collections import abc
from typing import Any, Callable, Mapping

from .argtypes import _without_alias, signature_of
from .json_values import is_dataclass
from .route_inputs import BINARY, Input, RouteRequest, names_in_body
from .server_events import EventStream
from .shapes import (Choice, Collection, Either, Field, InvalidRequest, Limited, Named, Opaque, Record, Scalar, Schema, Shape,
                     Unresolved, alternatives, find, is_bytes, leaves, resolve, shape_of)

_ANY_MEDIA = "*/*"
_JSON = "application/json"
_BYTES = {"type": "string", "format": "binary"}
_NONE = type(None)


def _is_request(annotation: Any, hint: Any) -> bool:
    """The class may be imported only for type checkers, so the text is compared. A module can have its own class of that name."""
    if not _mentions(annotation, "Request") or _has_field(hint) or _has_hidden_field(annotation, hint):
        return False
    return not any(isinstance(shape, (Scalar, Collection, Record)) for shape in leaves(shape_of(hint, {})))


def _mentions(annotation: Any, names: str) -> bool:
    return re.search(r"\b(%s)\b" % names, str(annotation)) is not None


def _has_field(hint: Any, aliases: tuple[Any, ...] = ()) -> bool:
    if (meaning := _without_alias(hint)) is not hint:
        return hint not in aliases and _has_field(meaning, (*aliases, hint))
    return isinstance(hint, Field) or any(_has_field(part, aliases) for part in typing.get_args(hint))


def _has_hidden_field(annotation: Any, hint: Any) -> bool:
    return hint is Unresolved and _mentions(annotation, "Field")


def _has_useless_limit(shape: Shape) -> bool:
    return isinstance(shape, Limited) and shape.find_useless_limit() is not None


def _is_body_type(shape: Shape) -> bool:
    return any(isinstance(leaf, Record) or (isinstance(leaf, Opaque) and typing.get_origin(leaf.hint) is dict)
               or (isinstance(leaf, Collection) and (leaf.kind is dict or _is_body_type(leaf.item))) for leaf in leaves(shape))


def _class_variables(function: Any, namespace: dict[str, Any]) -> dict[str, Any]:
    """What a postponed annotation can name in the method's class. A method such as `list` must not hide the type."""
    scope: Mapping[str, Any] = namespace
    for name in getattr(function, "__qualname__", "").split(".")[:-1]:
        scope = getattr(scope.get(name), "__dict__", {})
    return {name: value for name, value in scope.items() if name not in namespace and not hasattr(builtins, name)}


class RouteSignature:
    """Computed once for each method. `problem` is set if no request could call it."""

    def __init__(self, method: Callable[..., Any], path: str, responses: Mapping[int, Any] | None, is_streaming: bool = False):
        self._is_streaming = is_streaming
        self._signature = signature_of(method)
        self._namespace = getattr(inspect.unwrap(method), "__globals__", {})
        self._class_variables = _class_variables(inspect.unwrap(method), self._namespace)
        self._responses = responses
        self._inputs: list[Input] = []
        self._private: list[inspect.Parameter] = []
        self._request_name: str | None = None
        self.problem: str | None = None
        self.warnings: list[str] = []
        """The mistakes that make the route refuse requests which its author means to accept."""
        self.unbound: list[str] = []
        """The parameters that keep their defaults."""
        parameters = list(self._signature.parameters.values())
        first = parameters[0] if parameters and self._takes_request(parameters[0]) else None
        self._request_is_first = first is not None
        # A decorator may supply further arguments itself, and a client must not be able to choose those.
        needs_field = self._request_is_first and hasattr(method, "__wrapped__")
        for parameter in parameters[self._request_is_first:]:
            if parameter.kind not in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
                self._add(parameter, path, needs_field)
        self._has_request = self._request_is_first or self._request_name is not None
        placeholders = re.findall(r"\{(.*?)\}", path)
        self.mistaken_for_request = first.name if first and first.annotation is first.empty and first.name in placeholders else None
        """A parameter that has the name of a placeholder, but gets the request."""
        unused = [name for name in placeholders if name not in self._signature.parameters]
        required = [bound.name for bound in self._inputs if bound.place == "query" and bound.is_required]
        if unused and required and not (self._has_request or self.problem):
            self.problem = "no parameter gets {%s} of the path, and '%s' is not in the path; use one name" % (unused[0], required[0])
        self._body = next((bound for bound in self._inputs if bound.place == "body"), None)
        self._unread_body = None if self._body else next((one.name for one in self._private if self._looks_like_body(one)), None)
        self._unread_names = [parameter.name for parameter in self._private]
        if first and first.name != "request" and first.kind is not first.VAR_POSITIONAL and not _mentions(first.annotation, "Request"):
            self._unread_names.append(first.name)
        self._unread_placeholder = self._find_unread_placeholder(placeholders)

    def find_streaming_problem(self) -> str | None:
        """Why the method cannot take its body as a stream."""
        if self._body is not None:
            return "'%s' cannot be its body; read request.stream instead" % self._body.name
        return None if self._has_request else "it needs a parameter of the type Request, to read request.stream"

    def _takes_request(self, first: inspect.Parameter) -> bool:
        """False if the parameter is an argument of a command, where a request would count as a flag that is set."""
        hint = self._hint(first.annotation)
        if _is_request(first.annotation, hint):
            return True
        if first.default is not first.empty and first.default is not None:
            return False
        if hint is Unresolved:
            return _mentions(first.annotation, "Any") and not _mentions(first.annotation, "[Dd]ict|[Ll]ist|Mapping|Sequence|Field")
        return any(one in (object, Any) for one in alternatives(hint))

    def _hint(self, annotation: Any) -> Any:
        return Any if annotation is inspect.Parameter.empty else resolve(annotation, self._namespace, self._class_variables)

    def _add(self, parameter: inspect.Parameter, path: str, needs_field: bool) -> None:
        hint = self._hint(parameter.annotation)
        if isinstance(parameter.default, Field):
            self.problem = "'%s' has a Field as its default; write %s: Annotated[TYPE, Field(...)]" % (parameter.name, parameter.name)
            return
        # Without a Field, a default can be a switch that the author never meant to offer to clients.
        if (needs_field or parameter.default is not parameter.empty) and not _has_field(hint):
            self._private.append(parameter)
            if _has_hidden_field(parameter.annotation, hint):
                self.warnings.append("the annotation of '%s' cannot be evaluated, so no request can set it" % parameter.name)
            elif not needs_field:
                self.unbound.append(parameter.name)
            return
        if _is_request(parameter.annotation, hint):
            self._request_name = parameter.name
            return
        bound = Input(parameter, shape_of(hint, {}), path)
        if parameter.annotation is parameter.empty or parameter.kind is parameter.POSITIONAL_ONLY:
            self.problem = "'%s' needs a type annotation, and must not be positional-only" % parameter.name
        elif not bound.is_raw and isinstance(opaque := find(bound.shape, lambda shape: isinstance(shape, Opaque)), Opaque):
            kind = "an annotation that cannot be evaluated" if opaque.hint is Unresolved else "the type %s" % opaque.hint
            self.problem = "'%s' has %s; use str, int, float, bool, Literal, Enum, list, dict, TypedDict, a dataclass or bytes" % (
                parameter.name, kind)
        elif isinstance(limited := find(bound.shape, _has_useless_limit), Limited):
            self.problem = "'%s' has a Field whose %s does not apply to its type" % (parameter.name, limited.find_useless_limit())
        elif bound.place == "body" and any(other.place == "body" for other in self._inputs):
            self.problem = "'%s' would be a second body; combine them in one dataclass" % parameter.name
        else:
            self._inputs.append(bound)

    def _looks_like_body(self, private: inspect.Parameter) -> bool:
        if private.default is private.empty:
            return False  # Its decorator supplies it, and can have read the body for that.
        hint = self._hint(private.annotation)
        if hint is Unresolved:
            return not self._has_request or _has_hidden_field(private.annotation, hint)
        return _is_body_type(shape := shape_of(hint, {})) or (is_bytes(shape) and not self._has_request)

    def _find_unread_placeholder(self, placeholders: list[str]) -> str | None:
        """If a parameter has no default, its decorator or its handler can read the placeholder from the request."""
        for name in placeholders:
            if name in self._unread_names or (self._body and self._body.name == name):
                has_default = self._signature.parameters[name].default is not inspect.Parameter.empty
                if has_default or not self._has_request:
                    self.warnings.append("'%s' does not get {%s} of the path, so every request is refused; give it a type such as str, "
                                         "and no default" % (name, name))
                    return name
        return self.mistaken_for_request if self.mistaken_for_request in self._unread_names else None

    def call(self, method: Callable[..., Any], create_request: Callable[[], RouteRequest]) -> Any:
        if self.problem is not None:
            raise TypeError("the route %s cannot be called: %s" % (method.__name__, self.problem))
        if not self._signature.parameters:
            return method()
        request = create_request()
        self._refuse_unread_values(request)
        values: dict[str, Any] = {} if self._request_name is None else {self._request_name: request}
        for bound in self._inputs:
            bound.bind(request, values)
        return method(request, **values) if self._request_is_first else method(**values)

    def _refuse_unread_values(self, request: RouteRequest) -> None:
        """Otherwise the handler would act on a default, such as `dry_run=False`, while the client relies on its own value."""
        if unread := self._unread_placeholder or next((name for name in self._unread_names if request.query.get(name)), None):
            raise InvalidRequest("this route does not accept the parameter %s" % unread)
        if self._is_streaming or not request.body:
            return
        if self._unread_body is not None:
            raise InvalidRequest("this route does not accept a body for %s" % self._unread_body)
        if self._has_request or (self._body and self._body.is_raw):
            return
        readers = leaves(self._body.shape) if self._body else []
        absent = self._unread_names + [one.name for one in self._inputs if one.place == "query" and not request.query.get(one.name)]
        if absent := [name for name in absent if not any(shape.member(name) for shape in readers)]:
            sent = names_in_body(request)
            if unread := next((name for name in absent if name in sent), None):
                raise InvalidRequest("this route does not read the parameter %s from the body" % unread)

    @functools.cached_property
    def returns_objects(self) -> bool:
        """Whether a result can contain dataclasses or enums. Other results are sent without a pass over them."""
        def is_object(shape: Shape) -> bool:
            return (isinstance(shape, Record) and is_dataclass(shape.cls)) or (
                isinstance(shape, Choice) and isinstance(shape.pairs[0][1], enum.Enum))
        hints = [self._hint(self._signature.return_annotation), *(self._responses or {}).values()]
        return any(find(shape_of(hint, {}), is_object) for hint in hints)

    def describe(self, http_method: str, named: Named) -> dict[str, Any]:
        description: dict[str, Any] = {
            "parameters": [bound.describe(named) for bound in self._inputs if bound.place != "body"],
            "responses": self._describe_responses(named)}
        if self._is_streaming:
            description["body"] = {"required": True, "media": BINARY, "schema": _BYTES}
        elif http_method not in ("GET", "DELETE") and (self._request_is_first or self._request_name):
            description["body"] = {"required": False, "schema": {}}
        description.update(("body", bound.describe(named)) for bound in self._inputs if bound.place == "body")
        return description

    def _describe_responses(self, named: Named) -> dict[str, dict[str, Schema]]:
        hints = alternatives(self._hint(self._signature.return_annotation))
        known = [hint for hint in hints if hint not in (Any, object, Unresolved) and getattr(hint, "__name__", "") != "Response"]
        if len(known) < len(hints) and self._responses is None:
            return {"2XX": {_ANY_MEDIA: {}}, "default": {_ANY_MEDIA: {}}}
        by_status: dict[int, list[Any]] = {}
        for hint in known:
            by_status.setdefault(204 if hint is _NONE else 200, []).append(hint)
            if _may_be_command_result(hint):
                by_status.setdefault(204, [])
        for status, hint in (self._responses or {}).items():
            by_status.setdefault(status, []).extend(alternatives(hint))
        return {str(int(status)): self._content(hints, named) for status, hints in by_status.items()}

    def _content(self, hints: list[Any], named: Named) -> dict[str, Schema]:
        content: dict[str, Schema] = {}
        shapes = []
        for hint in hints:
            if _may_be_command_result(hint):
                return {_ANY_MEDIA: {}}
            if hint is str:
                content["text/plain"] = {"type": "string"}
            elif hint is EventStream:
                content["text/event-stream"] = {"type": "string"}
            elif hint in (bytes, bytearray) or _is_stream_type(hint):
                content[BINARY] = _BYTES
            elif hint not in (None, _NONE):
                shapes.append(shape := shape_of(hint, {}))
                if isinstance(inner := shape.inner(), Scalar) and inner.kind is str and not _is_plain_enum(inner):
                    content["text/plain"] = shapes.pop().schema(named, is_input=False)
        if shapes:
            content[_JSON] = (shapes[0] if len(shapes) == 1 else Either(shapes)).schema(named, is_input=False)
        return content


def _is_stream_type(hint: Any) -> bool:
    origin = typing.get_origin(hint) or hint
    if origin is abc.AsyncIterable:
        return True
    if origin is abc.Iterable:  # Any other iterable can be a list, which is sent as JSON.
        return typing.get_args(hint) == (bytes,)
    return isinstance(origin, type) and issubclass(origin, (abc.Iterator, abc.AsyncIterator, io.IOBase, typing.IO))


def _is_plain_enum(shape: Scalar) -> bool:
    """Its members are not strings, so they are sent as JSON."""
    return isinstance(shape, Choice) and not isinstance(shape.pairs[0][1], str)


def _may_be_command_result(hint: Any) -> bool:
    origin = typing.get_origin(hint) or hint
    return isinstance(origin, type) and issubclass(origin, tuple)
