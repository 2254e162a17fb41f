"""A WSGI server (PEP 3333) for the requests of a mount."""

from __future__ import annotations

import io
import sys
from typing import Any, Callable, Iterable
from urllib.parse import unquote

from .errors import StreamError
from .mounted_request import MountedRequest
from .route_requests import MAX_STREAMS
from .workers import Workers

_UNPREFIXED_HEADERS = {"content-type": "CONTENT_TYPE", "content-length": "CONTENT_LENGTH"}


class WsgiServer:
    """Each request has a thread until its response has ended, so an event stream delays no other request."""

    def __init__(self, application: Callable[..., Any], module: Any):
        self._application = application
        self._module = module
        self._workers = Workers("mgr.wsgi", MAX_STREAMS)

    def run(self, ready: Callable[[], None]) -> None:
        ready()

    def handle(self, request: MountedRequest) -> None:
        self._workers.submit(lambda: request.create_context().run(self._call, request))

    def stop(self) -> None:
        self._workers.close()

    def _call(self, request: MountedRequest) -> None:
        try:
            if request.call.is_wanted:
                response = _Response(request)
                body = self._application(_create_environ(request, self._module), response.start)
                try:
                    response.send(body)
                finally:
                    if hasattr(body, "close"):
                        body.close()
        except BaseException as error:
            request.close(error)
        else:
            request.close(None)


class _Response:
    def __init__(self, request: MountedRequest):
        self._request = request

    def start(self, status: str, headers: list[tuple[str, str]], exc_info: Any = None) -> Callable[[bytes], None]:
        request = self._request
        if exc_info and (request.is_complete or request.call.outgoing is not None):
            try:
                raise exc_info[1].with_traceback(exc_info[2])
            finally:
                del exc_info  # Its traceback refers to this frame.
        if request.head is not None and not exc_info:
            raise RuntimeError("start_response was called twice without exc_info")
        if not isinstance(status, str) or not status.partition(" ")[0].isdecimal():
            raise TypeError("the status of a WSGI response must be a str such as '200 OK', not %.60r" % (status,))
        for name, value in headers:
            if not isinstance(name, str) or not isinstance(value, str):
                raise TypeError("the name and the value of the WSGI response's header %.60r must be str" % (name,))
        request.set_head(int(status.partition(" ")[0]), headers)
        return self._write

    def send(self, body: Iterable[bytes]) -> None:
        if isinstance(body, (list, tuple)) and len(body) == 1:
            self._write(self._fit(body[0]), is_last=True)
            return
        for part in body:
            if data := self._fit(part):
                self._write(data)
            if self._request.is_complete:
                return
            if self._request.call.is_cancelled:
                raise StreamError("the request was cancelled")
        self._write(b"", is_last=True)

    def _fit(self, part: bytes) -> bytes:
        """The specification tells a server to drop what exceeds the content-length."""
        return _checked(part)[:self._request.bytes_left]

    def _write(self, data: bytes, is_last: bool = False) -> None:
        if self._request.head is None:
            raise RuntimeError("the WSGI application has not called start_response")
        if (stream := self._request.send_part(_checked(data), is_last)) is not None:
            stream.write(data)
            self._request.end_part(stream, is_last)


def _checked(data: bytes) -> bytes:
    if not isinstance(data, bytes):
        raise TypeError("the parts of a WSGI response must be bytes, not %s" % type(data).__name__)
    return data


def _create_environ(request: MountedRequest, module: Any) -> dict[str, Any]:
    params = request.params
    url, headers = params["mount"], params["headers"]
    name, colon, port = headers["host"].rpartition(":")
    if not colon or not port.isdecimal():
        name, port = headers["host"], "443" if url["scheme"] == "https" else "80"
    environ = {
        "REQUEST_METHOD": params["method"], "SCRIPT_NAME": url["base"], "PATH_INFO": unquote(url["path"], "latin-1"),
        "QUERY_STRING": url["query"], "REQUEST_URI": url["base"] + url["path"] + ("?" + url["query"] if url["query"] else ""),
        "SERVER_NAME": name, "SERVER_PORT": port, "SERVER_PROTOCOL": "HTTP/1.1", "REMOTE_USER": _as_latin1(request.caller),
        "wsgi.version": (1, 0), "wsgi.url_scheme": url["scheme"], "wsgi.errors": sys.stderr,
        "wsgi.input": request.call.stream or io.BytesIO(params.get("body", b"")),
        # Werkzeug reads a body without a length only with this key. Without it, Werkzeug turns an incomplete body into status 400.
        **({} if "content-length" in headers else {"wsgi.input_terminated": True}),
        "wsgi.multithread": True, "wsgi.multiprocess": False, "wsgi.run_once": False,
        "mgrp.key_kind": request.key_kind, "mgrp.module": module,
    }
    for header, value in headers.items():
        if "_" not in header:  # It would replace the header that has a hyphen in that place.
            environ[_UNPREFIXED_HEADERS.get(header) or "HTTP_" + header.upper().replace("-", "_")] = _as_latin1(value)
    return environ


def _as_latin1(text: str) -> str:
    """Each character of a WSGI string is one byte."""
    return text if text.isascii() else text.encode("utf-8", "replace").decode("latin-1")
