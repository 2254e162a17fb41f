"""Runs the host's `route` requests on the right thread, and sends their responses."""

from __future__ import annotations

import contextlib
import errno
import logging
import threading
import time

from .errors import HostError, StreamError, describe
from .loader import trimmed_traceback
from .replies import encode_objects
from .wire import Connection, encode
from .workers import Workers

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Collection

    from .streamed_bodies import StreamedBody
    from .streams import IncomingStream, OutgoingStream

_STREAM_THREADS = 1024  # More than the host's limit of open streams, because a handler can outlive its stream.
_MAX_MESSAGE_LENGTH = 16 * 1024
_MAX_TRACEBACK_LENGTH = 128 * 1024
_NOT_STARTED = b'{"status":503,"not_started":true}'

log = logging.getLogger("mgrp")


class RouteCall:
    """One request, from its arrival until its response is complete."""

    outgoing: OutgoingStream | None = None
    is_wanted = True
    is_cancelled = False

    def __init__(self, number: int, incoming: IncomingStream | None, is_streaming: bool):
        self.number = number
        self.is_streaming = is_streaming
        self._incoming = incoming
        self.stream = None if incoming is None else incoming.buffered()
        self._events: list[threading.Event] = []
        if incoming is not None:
            incoming.on_abort = self.cancel

    def create_event(self) -> threading.Event:
        """An event that `cancel` sets. Most handlers need none, and it costs as much as parsing a small request."""
        event = threading.Event()
        self._events.append(event)
        if self.is_cancelled:
            event.set()
        return event

    def cancel(self) -> None:
        self.is_cancelled = True
        if self.outgoing is not None:  # First, because a generator that returns when it sees the event must not end the stream.
            self.outgoing.abort("the request was cancelled")
        for event in self._events:
            event.set()
        self.close_request()

    def close_request(self) -> None:
        incoming, self._incoming = self._incoming, None
        if incoming is not None:
            incoming.cancel("the response is over")
            incoming.on_abort = lambda: None


class RouteRequests:
    """`turn` runs the module's commands and ordinary handlers. Streams and the handlers of `streaming` routes get their own threads."""

    def __init__(self, connection: Connection, turn: Workers, handle: Callable[[str, Any], dict[str, Any]],
                 fail: Callable[[int, BaseException], None], flush_metrics: Callable[[], None]):
        self._connection = connection
        self._turn = turn
        self._handle = handle
        self._fail = fail
        self._flush_metrics = flush_metrics
        self._calls: dict[int, RouteCall] = {}
        self._threads = threading.BoundedSemaphore(_STREAM_THREADS)

    def start(self, number: int, params: dict[str, Any], streaming: Collection[str]) -> None:
        key = "%s %s" % (params["method"], params["route"])
        latest_start = time.monotonic() + params.get("start_within_ms", float("inf")) / 1000
        call = params["call"] = self._calls[number] = RouteCall(number, params.pop("stream", None), key in streaming)
        submit = self._start_thread if call.is_streaming else self._turn.submit
        if not submit(lambda: self._run(call, key, params, latest_start)):
            self._refuse(call)

    def cancel(self, number: int) -> None:
        if (call := self._calls.get(number)) is not None:
            call.is_wanted = False
            call.cancel()

    def close(self) -> None:
        for number in list(self._calls):
            self.cancel(number)

    def _run(self, call: RouteCall, key: str, params: dict[str, Any], latest_start: float) -> None:
        try:
            if time.monotonic() > latest_start:  # Its client may have left or timed out, which only the host knows.
                self._connection.answer(call.number, _NOT_STARTED)
            elif call.is_wanted:
                try:
                    result = self._handle(key, params)
                finally:
                    self._flush_metrics()
                if "stream" in result:
                    self._start_stream(call, result.pop("stream"), result)
                    return
                if call.is_wanted and "body" in result:
                    body = result.pop("body")
                    self._connection.answer_with_body(call.number, result, body)
                elif call.is_wanted:
                    self._connection.answer(call.number, encode_objects(result))
        except BaseException as error:
            if call.is_wanted:
                self._fail(call.number, error)
        self._finish(call)

    def _start_stream(self, call: RouteCall, body: StreamedBody, result: dict[str, Any]) -> None:
        if call.is_streaming:
            self._send_stream(call, body, result)
        elif not self._start_thread(lambda: self._send_stream(call, body, result)):
            body.close()
            self._refuse(call)

    def _send_stream(self, call: RouteCall, body: StreamedBody, result: dict[str, Any]) -> None:
        try:
            if call.is_wanted:
                head = b'{"jsonrpc":"2.0","id":%d,"result":%s}' % (call.number, encode(result))
                self._write(call, body, self._connection.streams.open(head, call.cancel))
        except Exception as error:
            with contextlib.suppress(HostError):
                if call.outgoing is None:
                    self._fail(call.number, error)
        finally:
            call.cancel()
            self._finish(call)
            try:
                body.close()
            except Exception:
                log.exception("the body of a route's response cannot be closed")

    def _write(self, call: RouteCall, body: StreamedBody, stream: OutgoingStream) -> None:
        call.outgoing = stream
        if call.is_cancelled:
            call.cancel()
        try:
            body.write_to(stream, stream.wait_for_reader())
            body.close()
            self._flush_metrics()
        except StreamError as error:
            stream.abort(str(error))
        except BaseException as error:
            trace = trimmed_traceback(error)[:_MAX_TRACEBACK_LENGTH]
            if not stream.abort(describe(error)[:_MAX_MESSAGE_LENGTH], traceback=trace):
                log.error("the body of a route's response failed after it was cancelled:\n%s", trace)
        else:
            stream.end()

    def _start_thread(self, job: Callable[[], None]) -> bool:
        """A pool would queue the job when it has no thread, and an event stream can keep its thread for days."""
        def run() -> None:
            try:
                job()
            finally:
                self._threads.release()

        if not self._threads.acquire(blocking=False):
            return False
        try:
            threading.Thread(target=run, name="mgr.stream", daemon=True).start()
        except RuntimeError:
            self._threads.release()
            return False
        return True

    def _refuse(self, call: RouteCall) -> None:
        self._connection.fail(call.number, "this runner has too many requests in progress", data={"errno": -errno.EAGAIN})
        self._finish(call)

    def _finish(self, call: RouteCall) -> None:
        self._calls.pop(call.number, None)
        call.close_request()
