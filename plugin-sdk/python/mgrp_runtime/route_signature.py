"""What a route's method takes and returns: binds a request to its parameters, and describes both for the OpenAPI document."""

from __future__ import annotations

import enum
import functools
import inspect
import re
import typing
from typing import Any, Callable, Mapping

from .argtypes import signature_of
from .shapes import (Choice, Collection, Either, Field, InvalidRequest, Limited, Named, Opaque, Record, Scalar, Schema, Shape,
                     Unresolved, alternatives, find, is_dataclass, plain, resolve, shape_of)

_ANY_MEDIA = "*/*"
_JSON = "application/json"
_NONE = type(None)


class _Request(typing.Protocol):
    params: dict[str, str]
    query: dict[str, list[str]]
    body: bytes

    def json(self) -> Any: ...


def _is_request(annotation: Any, hint: Any) -> bool:
    """The class may be imported only for type checkers, so the text is compared. A module can have its own class of that name."""
    is_own = is_dataclass(hint) or hasattr(hint, "__required_keys__") or _has_field(hint)
    return not is_own and re.search(r"\bRequest\b", str(annotation)) is not None


def _has_field(hint: Any) -> bool:
    return isinstance(hint, Field) or any(_has_field(part) for part in typing.get_args(hint))


def _has_useless_limit(shape: Shape) -> bool:
    return isinstance(shape, Limited) and shape.find_useless_limit() is not None


class _Input:
    """A parameter that gets its value from the path, the query or the body."""

    def __init__(self, parameter: inspect.Parameter, shape: Shape, path: str):
        self.name = parameter.name
        self.shape = shape
        self._default = parameter.default
        self.is_required = parameter.default is parameter.empty
        inner = shape.inner()
        self._is_list = isinstance(inner, Collection) and inner.kind is list
        scalar = inner.item.inner() if isinstance(inner, Collection) and self._is_list else inner
        self._scalar = scalar if isinstance(scalar, Scalar) else None
        self.place = "body" if self._scalar is None else "path" if "{%s}" % self.name in path else "query"

    def bind(self, request: _Request, values: dict[str, Any]) -> None:
        if self._scalar is None:
            if request.body or self.is_required:
                try:
                    values[self.name] = self.shape.read(request.json(), "$")
                except RecursionError:
                    raise InvalidRequest("the request's body is nested too deeply") from None
            return
        texts = [request.params[self.name]] if self.place == "path" else request.query.get(self.name)
        if not texts:
            if self.is_required:
                raise InvalidRequest("missing required parameter %s" % self.name)
            return
        if len(texts) > 1 and not self._is_list:
            raise InvalidRequest("%s is given more than once" % self.name)
        given = [self._scalar.from_text(text) for text in texts]
        values[self.name] = self.shape.read(given if self._is_list else given[0], self.name)

    def describe(self, named: Named) -> dict[str, Any]:
        schema = self.shape.schema(named, is_input=True)
        if self.place == "body":
            return {"required": self.is_required, "schema": schema}
        schema.update(schema.pop("anyOf", [{}])[0])  # A URL has no null.
        if isinstance(default := plain(self._default), (str, int, bool)):
            schema["default"] = default
        return {"name": self.name, "in": self.place, "required": self.is_required, "schema": schema}


class RouteSignature:
    """Computed once for each method. `problem` is set if no request could call it."""

    def __init__(self, method: Callable[..., Any], path: str, responses: Mapping[int, Any] | None):
        self._signature = signature_of(method)
        self._namespace = getattr(inspect.unwrap(method), "__globals__", {})
        self._responses = responses
        self._inputs: list[_Input] = []
        self._request_name: str | None = None
        self.problem: str | None = None
        self.unbound: list[str] = []
        """The parameters that keep their defaults."""
        parameters = list(self._signature.parameters.values())
        self._request_is_first = bool(parameters) and self._takes_request(parameters[0])
        # A decorator may supply further arguments itself, and a client must not be able to choose those.
        needs_field = self._request_is_first and hasattr(method, "__wrapped__")
        for parameter in parameters[self._request_is_first:]:
            if parameter.kind not in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
                self._add(parameter, path, needs_field)
        placeholders = re.findall(r"\{(.*?)\}", path)
        first = parameters[0] if self._request_is_first else None
        self.mistaken_for_request = first.name if first and first.annotation is first.empty and first.name in placeholders else None
        """A parameter that has the name of a placeholder, but gets the request."""
        unused = [name for name in placeholders if all(bound.name != name for bound in self._inputs)]
        required = [bound.name for bound in self._inputs if bound.place == "query" and bound.is_required]
        if unused and required and not (first or self._request_name or self.problem):
            self.problem = "no parameter gets {%s} of the path, and '%s' is not in the path; use one name" % (unused[0], required[0])

    def _takes_request(self, first: inspect.Parameter) -> bool:
        """False if the parameter is an argument of a command, where a request would count as a flag that is set."""
        hint = self._hint(first.annotation)
        if first.annotation is first.empty or any(one in (object, Any) for one in alternatives(hint)):
            return True
        return _is_request(first.annotation, hint) or (hint is Unresolved and re.search(r"\bAny\b", str(first.annotation)) is not None)

    def _hint(self, annotation: Any) -> Any:
        return Any if annotation is inspect.Parameter.empty else resolve(annotation, self._namespace)

    def _add(self, parameter: inspect.Parameter, path: str, needs_field: bool) -> None:
        hint = self._hint(parameter.annotation)
        if isinstance(parameter.default, Field):
            self.problem = "'%s' has a Field as its default; write %s: Annotated[TYPE, Field(...)]" % (parameter.name, parameter.name)
            return
        # Without a Field, a default can be a switch that the author never meant to offer to clients.
        if (needs_field or parameter.default is not parameter.empty) and not _has_field(hint):
            self.unbound += [] if needs_field else [parameter.name]
            return
        if _is_request(parameter.annotation, hint):
            self._request_name = parameter.name
            return
        bound = _Input(parameter, shape_of(hint, {}), path)
        if parameter.annotation is parameter.empty or parameter.kind is parameter.POSITIONAL_ONLY:
            self.problem = "'%s' needs a type annotation, and must not be positional-only" % parameter.name
        elif isinstance(opaque := find(bound.shape, lambda shape: isinstance(shape, Opaque)), Opaque):
            kind = "an annotation that cannot be evaluated" if opaque.hint is Unresolved else "the type %s" % opaque.hint
            self.problem = "'%s' has %s; use str, int, float, bool, Literal, Enum, list, dict, TypedDict or a dataclass" % (
                parameter.name, kind)
        elif isinstance(limited := find(bound.shape, _has_useless_limit), Limited):
            self.problem = "'%s' has a Field whose %s does not apply to its type" % (parameter.name, limited.find_useless_limit())
        elif bound.place == "body" and any(other.place == "body" for other in self._inputs):
            self.problem = "'%s' would be a second body; combine them in one dataclass" % parameter.name
        else:
            self._inputs.append(bound)

    def call(self, method: Callable[..., Any], create_request: Callable[[], _Request]) -> Any:
        if self.problem is not None:
            raise TypeError("the route %s cannot be called: %s" % (method.__name__, self.problem))
        if not self._inputs and self._request_name is None:
            return method(create_request()) if self._request_is_first else method()
        request = create_request()
        values: dict[str, Any] = {} if self._request_name is None else {self._request_name: request}
        for bound in self._inputs:
            bound.bind(request, values)
        return method(request, **values) if self._request_is_first else method(**values)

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
        if http_method not in ("GET", "DELETE") and (self._request_is_first or self._request_name):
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
            elif hint in (bytes, bytearray):
                content["application/octet-stream"] = {"type": "string", "format": "binary"}
            elif hint not in (None, _NONE):
                shapes.append(shape := shape_of(hint, {}))
                if isinstance(inner := shape.inner(), Scalar) and inner.kind is str and not _is_plain_enum(inner):
                    content["text/plain"] = shapes.pop().schema(named, is_input=False)
        if shapes:
            content[_JSON] = (shapes[0] if len(shapes) == 1 else Either(shapes)).schema(named, is_input=False)
        return content


def _is_plain_enum(shape: Scalar) -> bool:
    """Its members are not strings, so they are sent as JSON."""
    return isinstance(shape, Choice) and not isinstance(shape.pairs[0][1], str)


def _may_be_command_result(hint: Any) -> bool:
    origin = typing.get_origin(hint) or hint
    return isinstance(origin, type) and issubclass(origin, tuple)
