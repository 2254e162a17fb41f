"""One request to a mounted application, and the rules for its response that ASGI and WSGI share."""

from __future__ import annotations

import contextlib
import logging
from contextvars import Context
from typing import TYPE_CHECKING, Any, Callable, Iterable

from . import flow
from .errors import HostError, ProtocolFailure, StreamError
from .loader import trimmed_traceback
from .route_requests import RouteRequests, abort_stream

if TYPE_CHECKING:
    from .streams import OutgoingStream

_WHOLE_BODY_BYTES = 1024 * 1024
_STATUSES_WITHOUT_BODY = (204, 304)

log = logging.getLogger("mgrp")


class MountedRequest:
    """The response is one frame if its first part completes it, and otherwise a stream. One thread or event loop writes it.

    A cancelled request also gets a response, because only that shows the host that the application is free again.
    """

    head: dict[str, Any] | None = None
    bytes_left: int | None = None
    """None if the response has no content-length."""
    has_body = True
    is_complete = False

    def __init__(self, routes: RouteRequests, number: int, params: dict[str, Any], done: Callable[[MountedRequest], None]):
        self.params = params
        self.call = routes.accept(number, params, is_streaming=True)
        self._routes = routes
        self._done = done

    @property
    def caller(self) -> str:
        return self.params.get("caller") or ""

    @property
    def key_kind(self) -> str:
        return self.params.get("key_kind") or "unknown"

    def create_context(self) -> Context:
        """What runs in it acts for this request."""
        return flow.for_request("route", self.params.get("within") or ())

    def set_head(self, status: int, pairs: Iterable[tuple[str, str]]) -> None:
        headers: dict[str, str] = {}
        for name, value in pairs:
            name = name.lower()
            headers[name] = headers[name] + ", " + value if name in headers else value
        self.has_body = status not in _STATUSES_WITHOUT_BODY
        length = headers.get("content-length") if self.has_body else None
        if length is not None and not length.strip().isdecimal():
            raise ValueError("the content-length of a response must be a number, not %.60r" % length)
        self.bytes_left = None if length is None else int(length)
        self.head = {"status": status, "headers": headers}

    def send_part(self, data: bytes, is_last: bool) -> OutgoingStream | None:
        """Sends `data` if it is the whole body. Otherwise, the caller writes it to the returned stream, and then calls `end_part`."""
        assert self.head is not None
        if self.call.outgoing is not None and not self.is_complete:
            self.call.outgoing.check()
        if self.bytes_left is not None:
            left = self.bytes_left - len(data)
            if left < 0 or (is_last and left > 0):
                raise RuntimeError("the body of the response is %s than its content-length" % ("longer" if left < 0 else "shorter"))
            self.bytes_left, is_last = left, left == 0
        if self.is_complete or not (data or is_last or self.has_body):
            return None
        if self.call.outgoing is not None or not is_last or len(data) > _WHOLE_BODY_BYTES:
            return self.open_stream()
        self._routes.flush_metrics()
        self._routes.connection.answer_with_body(self.call.number, self.head, data)
        self.is_complete = True
        self.call.cancel()
        return None

    def end_part(self, stream: OutgoingStream, is_last: bool) -> None:
        if is_last or self.bytes_left == 0:
            self._routes.flush_metrics()
            self.is_complete = True
            stream.end()

    def open_stream(self) -> OutgoingStream:
        """Sends the head, unless that has happened. Raises a StreamError if the host no longer wants it."""
        assert self.head is not None
        stream = self.call.outgoing or self._routes.open_stream(self.call, self.head)
        if stream is None:
            raise StreamError("the request was cancelled")
        return stream

    def refuse(self, reason: str) -> None:
        """Instead of calling the application."""
        with contextlib.suppress(HostError):
            self._routes.refuse(self.call, reason)
        self._done(self)

    def close(self, error: BaseException | None) -> None:
        """The application has returned or raised `error`, or was not called because the request was cancelled."""
        try:
            if error is None and not self.is_complete:
                error = (StreamError("the request was cancelled") if self.call.is_cancelled
                         else RuntimeError("the application returned without completing its response"))
            if error is not None:
                with contextlib.suppress(HostError):  # The connection is closed.
                    self._report(error)
        finally:
            if not self.call.is_cancelled:
                self.call.cancel()
            self._routes.finish(self.call)
            self._done(self)

    def _report(self, error: BaseException) -> None:
        call = self.call
        if call.outgoing is not None and not self.is_complete:
            abort_stream(call.outgoing, StreamError(str(error)) if isinstance(error, ProtocolFailure) else error)
            return
        if (self.is_complete or not call.is_wanted) and not isinstance(error, (StreamError, ProtocolFailure)):
            log.error("the application at %s failed in a %s request:\n%s",
                      self.params["route"], self.params["method"], trimmed_traceback(error).rstrip())
        if self.is_complete:
            return
        if isinstance(error, StreamError):
            head = {"status": 400, "headers": {"content-type": "text/plain; charset=utf-8"}}
            self._routes.connection.answer_with_body(call.number, head, str(error).encode())
        else:
            self._routes.flush_metrics()
            self._routes.fail(call.number, error)
