"""`@route`: HTTP handlers that the `rest` module serves with its own port, certificate and keys."""

from __future__ import annotations

import base64
import errno
import functools
import inspect
import io
import json as jsonlib
import sys
import threading
import types
from typing import IO, Any, AsyncIterator, BinaryIO, Callable, Iterator, Mapping, Sequence, TypeVar

from .errors import StreamError
from .event_loop import finish
from .findings import Findings
from .handlers import Handler, Handlers, description
from .host import current
from .json_values import is_dataclass, plain
from .replies import deliberate_error, encode_objects, to_reply
from .route_inputs import UnreadableBody
from .route_signature import RouteSignature
from .server_events import EventStream
from .shapes import InvalidRequest, Named
from .tables import Table, Tables, json_default, members_of, needs_rendering

_F = TypeVar("_F", bound=Callable[..., Any])
_METHODS = ("GET", "POST", "PUT", "PATCH", "DELETE")
_NO_JSON: Any = object()
_STATUS_BY_ERRNO = {
    errno.EINVAL: 400, errno.EPERM: 403, errno.EACCES: 403, errno.ENOENT: 404, errno.EEXIST: 409, errno.EBUSY: 409,
    errno.EOPNOTSUPP: 501, errno.EAGAIN: 503, errno.ETIMEDOUT: 504,
}


class Request:
    """An authenticated HTTP request."""

    def __init__(self, params: Mapping[str, Any]):
        self.method: str = params["method"]
        self.path: str = params["path"]
        """The path below the module's routes."""
        self.params: dict[str, str] = params.get("params") or {}
        """The values of the path's placeholders: `{"id": "3"}` for /osds/{id}."""
        self.query: dict[str, list[str]] = params.get("query") or {}
        self.headers: dict[str, str] = params.get("headers") or {}
        """The names are in lowercase."""
        self.caller: str = params.get("caller") or ""
        """The identity of the API key. By default, it is the name of the key."""
        self.key_kind: str = params.get("key_kind") or "unknown"
        """The kind of that key: "full", "read_only", "module", "module_admin" or, if not reported, "unknown"."""
        self._body: bytes = params.get("body", b"")
        self._call = params.get("call")

    @functools.cached_property
    def body(self) -> bytes:
        """The body as bytes. A route with `max_body_bytes` has only `stream`."""
        if self._call is not None and self._call.is_streaming:
            raise RuntimeError("this route has max_body_bytes, so it must read its body from request.stream")
        return self._body

    @functools.cached_property
    def stream(self) -> BinaryIO:
        """The body as a binary file, which is readable until the response is complete.

        If the body is cut off, a read raises a ConnectionAbortedError, so an empty read means that the body is complete.
        """
        return (self._call and self._call.stream) or io.BufferedReader(io.BytesIO(self._body))  # type: ignore[arg-type]

    async def chunks(self) -> AsyncIterator[bytes]:
        """The body for async code: `async for chunk in request.chunks()`. It fails like `stream` if the body is cut off."""
        if self._call is None or self._call.stream is None:
            if data := self.stream.read():
                yield data
        elif "stream" in vars(self):
            raise RuntimeError("request.stream may have buffered a part of the body; use either request.stream or request.chunks()")
        else:
            while data := await self._call.read_part():
                yield data

    @functools.cached_property
    def cancelled(self) -> threading.Event:
        """Set when the request's stream is aborted, and when a streamed response is over for any reason, such as a disconnect."""
        return threading.Event() if self._call is None else self._call.create_event()

    @property
    def text(self) -> str:
        """The body as UTF-8. Raises a ValueError for invalid text, which becomes status 400 if it is not caught.

        So does a body with a `content-range`. For a body with a `content-encoding`, the status is 415.
        """
        body = self.body
        if (encoding := self.headers.get("content-encoding", "")).strip().lower() not in ("", "identity"):
            raise UnreadableBody(415, "this route does not accept a body with the content-encoding '%.60s'" % encoding)
        if "content-range" in self.headers:
            raise UnreadableBody(400, "this route does not accept a body with a content-range")
        try:
            return body.decode("utf-8-sig")
        except UnicodeDecodeError:
            raise InvalidRequest("the request's body is not UTF-8") from None

    def json(self) -> Any:
        """The parsed `text`. Raises a ValueError for invalid JSON, which becomes status 400 if it is not caught."""
        text = self.text
        try:
            return jsonlib.loads(text)
        except (ValueError, RecursionError) as error:
            raise InvalidRequest("the request's body is not valid JSON: %s" % error) from None


class Response:
    """A response with a status or headers of its own. Give either `body` or `json`.

    A file, an iterator or an `EventStream` is streamed, as if the `route` had returned it.
    """

    def __init__(self, body: str | bytes | IO[bytes] | io.IOBase | Iterator[bytes | str] | AsyncIterator[bytes | str] | EventStream = "",
                 *, status: int = 200, headers: Mapping[str, str] | None = None, json: Any = _NO_JSON):
        if json is not _NO_JSON and body:
            raise ValueError("a Response has either a body or json, not both")
        if not isinstance(body, (str, bytes, bytearray)) and not _is_stream(body):
            raise TypeError("the body of a Response must be str or bytes, a binary file, an iterator or an EventStream, not %s; "
                            "pass other values as json=" % type(body).__name__)
        if not 200 <= status <= 599:
            raise ValueError("the status of a Response must be from 200 to 599, not %r" % status)
        self.status: int = int(status)
        self.headers: dict[str, str] = {name.lower(): str(value) for name, value in (headers or {}).items()}
        self._content = body
        self._findings = json.to_wire() if isinstance(json, Findings) else None
        # The manager adds the rendered findings to this object.
        self._json = json if self._findings is None else {"items": self._findings["items"]}

    @property
    def body(self) -> bytes:
        if self._json is not _NO_JSON:
            return jsonlib.dumps(plain(self._json), default=json_default).encode()
        if not isinstance(self._content, (str, bytes, bytearray)):
            raise TypeError("the body of this Response is a stream, which only its client can read")
        return self._content.encode() if isinstance(self._content, str) else bytes(self._content)

    @property
    def text(self) -> str:
        return self.body.decode()

    def json(self) -> Any:
        return jsonlib.loads(self.body)

    def to_wire(self, has_objects: bool = False) -> dict[str, Any]:
        """The result of `route`. It has a `body` or a `stream` for a frame, or else the `json` that the host renders."""
        result: dict[str, Any] = {"status": self.status, "headers": self.headers}
        if self._findings is not None:
            return dict(result, json=self._json, findings=self._findings)
        if isinstance(self._json, (Table, Tables)) and needs_rendering(self._json):
            return dict(result, json=self._json, **members_of(self._json))
        media = None
        if self._json is not _NO_JSON:
            result["body"], media = encode_objects(plain(self._json) if has_objects else self._json), "application/json"
        elif isinstance(self._content, str):
            result["body"], media = self._content.encode("utf-8", "replace"), "text/plain; charset=utf-8"
        elif isinstance(self._content, (bytes, bytearray)):
            result["body"] = self._content
        else:
            from .streamed_bodies import open_body
            stream = result["stream"] = open_body(self._content)
            media = "text/event-stream" if isinstance(self._content, EventStream) else None
            if stream.file is not None:
                result["file"] = stream.file
        if media is not None and not (self.headers and "content-type" in map(str.lower, self.headers)):
            result["headers"] = {**self.headers, "content-type": media}
        return result


def route(method: str, path: str, *, perm: str | None = None, responses: Mapping[int, Any] | None = None,
          max_body_bytes: int | None = None, body_headers: Sequence[str] = ()) -> Callable[[_F], _F]:
    """Serve the method under /api/v2/module/NAME/routes: `@route("GET", "/osds/{id}")`.

    The method can take a `Request`. It returns a `Response`, text, bytes, None for status 204, what a command returns, or any
    other value as JSON. An `ErrorResponse` gives the status for its errno value. Any other exception gives status 500,
    and its traceback goes to the module's log. `perm` is what the caller's key needs: by default "r" for GET, and "rw" for the other
    methods. "admin" allows only an administrator's keys. If the method is also a command, the default is "admin" for the
    command's permission "*", and "rw" for any other except "r".

    Annotated parameters are read from the path, the query and the body. One of the type `bytes` gets the raw body. A method that
    returns a `Response` lists the type of the body for each of its statuses in `responses`, for the OpenAPI document:
    `{201: Share, 304: None}`.

    To stream the response, return an open binary file, a plain or async iterator of bytes or str, or an `EventStream`. The SDK closes
    it. A regular file is sent from its current position, and supports `Range`. A generator starts after the status was sent, so an
    exception in it aborts the transfer. With `max_body_bytes`, the method reads a body of up to that size from `request.stream` or
    `request.chunks()`. Such a method, and every generator, runs at the same time as the module's other handlers. A request to it with
    "Content-Range" or "Content-Encoding" is refused, unless the method implements that header and lists it in `body_headers`.
    """
    verb = str(method).upper()
    if verb not in _METHODS:
        raise ValueError("the method of a route must be one of %s, not %r" % (", ".join(_METHODS), method))
    if not path.startswith("/"):
        raise ValueError("the path of a route must start with a slash: %r" % path)
    if perm not in (None, "r", "rw", "admin"):
        raise ValueError("the perm of a route must be 'r', 'rw' or 'admin', not %r" % perm)
    if not all(isinstance(status, int) and 200 <= status <= 599 for status in responses or ()):
        raise ValueError("the keys of a route's responses must be statuses from 200 to 599, not %r" % list(responses or ()))
    if max_body_bytes is not None and (type(max_body_bytes) is not int or max_body_bytes < 1):
        raise ValueError("the max_body_bytes of a route must be a positive int, not %r" % (max_body_bytes,))

    def decorate(function: _F) -> _F:
        declaration: dict[str, Any] = {"method": verb, "path": path, "desc": description(function), "perm": perm}
        if max_body_bytes is not None:
            declaration["max_body_bytes"] = max_body_bytes
        if body_headers:
            declaration["body_headers"] = [body_headers] if isinstance(body_headers, str) else list(body_headers)
        _Route("%s %s" % (verb, path), declaration, responses).mark(function)
        return function
    return decorate


def call_route(module: str, method: str, path: str, *, query: Mapping[str, Sequence[str]] | None = None,
               headers: Mapping[str, str] | None = None, body: bytes = b"", caller: str = "", may_write: bool = False,
               key_kind: str | None = None) -> Response:
    """Call a route of another module, as `rest` does. Needs the capability "call_routes", and raises HostError on failure.

    `path` is percent-encoded. A route with the permission "admin" needs `may_write` and the `key_kind` "full" or "module_admin".
    """
    result = current().call_route({
        "module": module, "method": method.upper(), "path": path,
        "query": {name: [values] if isinstance(values, str) else list(values) for name, values in (query or {}).items()},
        "headers": {name.lower(): value for name, value in (headers or {}).items()},
        "body_base64": base64.b64encode(body).decode(), "caller": caller, "may_write": may_write,
        **({} if key_kind is None else {"key_kind": key_kind})})
    return Response(base64.b64decode(result["body_base64"]), status=result["status"], headers=result.get("headers"))


def _is_stream(value: Any) -> bool:
    """A value that is sent as JSON can also have members named `read` and `close`."""
    if isinstance(value, (dict, list, tuple)) or is_dataclass(value):
        return False
    is_file = callable(getattr(value, "read", None)) and callable(getattr(value, "close", None))
    return is_file or isinstance(value, EventStream) or hasattr(type(value), "__next__") or hasattr(type(value), "__anext__")


def _status_response(status: int, message: str) -> Response:
    """The header makes the host send it as problem details."""
    return Response(status=status, headers={"x-mgrp-error": "1"}, json={"error": message})


def _error_response(retval: int, message: str) -> Response:
    return _status_response(_STATUS_BY_ERRNO.get(-retval, 500), message)


def _is_command_result(result: Any) -> bool:
    return isinstance(result, tuple) and len(result) == 3 and isinstance(result[0], int)


def _to_response(result: Any) -> Response:
    if _is_command_result(result):
        reply = to_reply(result)
        if "failure" in reply:
            raise TypeError(reply["failure"] + " To send three values as JSON, a route must return a list.")
        if reply["retval"] != 0:
            return _error_response(-abs(reply["retval"]), reply["stderr"])
        result = result[1] or None
    if isinstance(result, Response):
        return result
    if result is None:
        return Response(status=204)
    if isinstance(result, (str, bytes, bytearray)) or _is_stream(result):
        return Response(result)
    return Response(json=result)


def _command_permissions(cls: type, method: str) -> set[str]:
    """The permissions of the commands that the method implements, in the class or in one of its bases."""
    members = [vars(base)[method] for base in cls.__mro__ if method in vars(base)]
    functions = [inspect.unwrap(getattr(member, "__func__", member)) for member in members]
    # Ceph's own mgr_module can replace the SDK's, and since 20.2 a class can have its own registry.
    registries = [getattr(owner, "CLICommand", None) for owner in (cls, sys.modules.get("mgr_module"))]
    return {command.perm for registry in registries for command in getattr(registry, "COMMANDS", {}).values()
            if inspect.unwrap(command.func) in functions}


class _Route(Handler):
    kind = "route"

    def __init__(self, key: str, declaration: dict[str, Any], responses: Mapping[int, Any] | None):
        super().__init__(key, declaration)
        self._responses = responses
        self._signatures: dict[Any, RouteSignature] = {}  # By function, because a subclass can override the method.

    def _signature(self, method: Callable[..., Any]) -> RouteSignature:
        function = getattr(method, "__func__", method)
        if (signature := self._signatures.get(function)) is None:
            signature = self._signatures[function] = RouteSignature(
                method, self.declaration["path"], self._responses, "max_body_bytes" in self.declaration)
        return signature

    def _signature_in(self, cls: type, method: str) -> RouteSignature | None:
        member = getattr(cls, method)
        is_instance_method = isinstance(inspect.getattr_static(cls, method), types.FunctionType)
        return self._signature(types.MethodType(member, cls) if is_instance_method else member) if callable(member) else None

    def check(self, cls: type, method: str) -> None:
        signature = self._signature_in(cls, method) if "max_body_bytes" in self.declaration else None
        if signature is not None and (problem := signature.find_streaming_problem()) is not None:
            raise TypeError("the route %s has max_body_bytes, so %s" % (method, problem))

    def review(self, cls: type, method: str, warnings: list[str], notes: list[str]) -> None:
        if (signature := self._signature_in(cls, method)) is None:
            return
        if signature.problem is not None:
            warnings.append("the route %s cannot be called: %s" % (method, signature.problem))
        warnings.extend("in the route %s, %s" % (method, warning) for warning in signature.warnings)
        if (name := signature.mistaken_for_request) is not None:
            notes.append("'%s' of the route %s gets the Request; to get {%s} of the path, write %s: str" % (name, method, name, name))
        if signature.unbound and not _command_permissions(cls, method):
            notes.append("'%s' of the route %s keeps its default, and a request that sends it gets status 400; to read it, annotate "
                         "it with a Field, as in Annotated[TYPE, Field()]" % (signature.unbound[0], method))

    def declare(self, cls: type, method: str) -> dict[str, Any]:
        needed = _command_permissions(cls, method)
        is_read = self.declaration["method"] == "GET" and needed <= {"r"}
        return dict(self.declaration, perm=self.declaration["perm"] or ("admin" if "*" in needed else "r" if is_read else "rw"))

    def call(self, method: Callable[..., Any], params: dict[str, Any]) -> dict[str, Any]:
        signature = self._signature(method)
        try:
            result = finish(signature.call(method, lambda: Request(params)))
        except InvalidRequest as error:
            result = _status_response(error.status, str(error))
        except StreamError as error:
            result = _status_response(400, str(error))
        except Exception as error:
            if (refusal := deliberate_error(error)) is None:
                raise
            result = _error_response(*refusal)
        return _to_response(result).to_wire(signature.returns_objects)


def describe_routes(cls: type, handlers: Handlers) -> dict[str, Any]:
    """The result of the host's `describe_routes`."""
    named = Named()
    routes = {handler.key: signature.describe(handler.declaration["method"], named) for handler, method in handlers.all()
              if isinstance(handler, _Route) and (signature := handler._signature_in(cls, method))}
    return {"routes": routes, "schemas": named.schemas}
