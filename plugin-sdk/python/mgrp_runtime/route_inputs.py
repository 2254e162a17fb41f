"""Gives a route's parameters their values, and refuses a request with a value that its parameter would not get."""

from __future__ import annotations

import inspect
import re
import typing
from typing import Any

from .json_values import plain
from .shapes import Collection, InvalidRequest, Named, Scalar, Shape, is_bytes, leaves

BINARY = "application/octet-stream"


class UnreadableBody(InvalidRequest):
    """The body is encoded or partial, so its bytes are not the client's text."""

    def __init__(self, status: int, message: str):
        super().__init__(message)
        self.status = status


class RouteRequest(typing.Protocol):
    params: dict[str, str]
    query: dict[str, list[str]]
    headers: dict[str, str]

    @property
    def body(self) -> bytes: ...

    def json(self) -> Any: ...


class Input:
    """A parameter that gets its value from the path, the query or the body."""

    def __init__(self, parameter: inspect.Parameter, shape: Shape, path: str):
        self.name = parameter.name
        self.shape = shape
        self._default = parameter.default
        self.is_required = parameter.default is parameter.empty
        self.is_raw = is_bytes(shape)
        inner = shape.inner()
        self._is_list = isinstance(inner, Collection) and inner.kind is list
        choices = leaves(inner.item if isinstance(inner, Collection) and self._is_list else inner)
        self._scalars = [choice for choice in choices if isinstance(choice, Scalar)]
        self.place = "body" if len(self._scalars) < len(choices) else "path" if "{%s}" % self.name in path else "query"

    def bind(self, request: RouteRequest, values: dict[str, Any]) -> None:
        texts = request.query.get(self.name)
        if self.place == "body":
            if texts:
                raise InvalidRequest("%s must be sent as the %s, not in the query" % (self.name, "body" if self.is_raw else "JSON body"))
            if request.body or self.is_required:
                try:
                    values[self.name] = self.shape.read(request.body, "the body") if self.is_raw else self.shape.read(request.json(), "$")
                except InvalidRequest as error:
                    error.args = (re.sub(r"^(the length of )?\$ ", r"\1the request's body ", str(error)),)
                    raise
                except RecursionError:
                    raise InvalidRequest("the request's body is nested too deeply") from None
            return
        if self.place == "path":
            if texts and texts != [request.params[self.name]]:
                raise InvalidRequest("%s is given in both the path and the query" % self.name)
            texts = [request.params[self.name]]
        if not texts:
            if self.is_required:
                raise InvalidRequest("missing required parameter %s" % self.name)
            return
        if len(texts) > 1 and not self._is_list:
            raise InvalidRequest("%s is given more than once" % self.name)
        given = [self._from_text(text) for text in texts]
        values[self.name] = self.shape.read(given if self._is_list else given[0], self.name)

    def _from_text(self, text: str) -> Any:
        """If a union allows both, "5" is a number, but "007" and the PG ID "1.10" stay text, because a number would change them."""
        if len(self._scalars) == 1:
            return self._scalars[0].from_text(text)
        fitting = []
        for scalar in self._scalars:
            try:
                fitting.append(plain(scalar.read(scalar.from_text(text), self.name)))
            except InvalidRequest:
                continue
        exact = [value for value in fitting if not isinstance(value, str) and str(value).lower() == text]
        return (exact or [value for value in fitting if isinstance(value, str)] or fitting or [text])[0]

    def describe(self, named: Named) -> dict[str, Any]:
        schema = self.shape.schema(named, is_input=True)
        if self.place == "body" and not self.is_raw:
            return {"required": self.is_required, "schema": schema}
        choices = [choice for choice in schema.pop("anyOf", []) if choice.get("type") != "null"]  # A URL has no null.
        if choices:
            schema.update(choices[0] if len(choices) == 1 else {"anyOf": choices})
        if self.is_raw:
            return {"required": self.is_required, "media": BINARY, "schema": schema}
        if isinstance(default := plain(self._default), (str, int, bool)):
            schema["default"] = default
        return {"name": self.name, "in": self.place, "required": self.is_required, "schema": schema}


def names_in_body(request: RouteRequest) -> typing.Collection[str]:
    """The members of a JSON object or the fields of a form."""
    try:
        body = request.json()
    except UnreadableBody:
        raise
    except InvalidRequest:
        if not request.headers.get("content-type", "").lower().startswith("application/x-www-form-urlencoded"):
            return ()
        from urllib.parse import unquote_plus
        return {unquote_plus(field.partition("=")[0]) for field in request.body.decode("latin-1").split("&")}
    return body if isinstance(body, dict) else ()
