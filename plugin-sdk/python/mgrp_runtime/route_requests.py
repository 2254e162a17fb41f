"""Runs the host's `route` requests on the right thread, and sends their responses."""

from __future__ import annotations

import contextlib
import errno
import functools
import logging
import threading
import time

from . import event_loop, flow
from .cancellation import Cancellation
from .errors import HostError, StreamError, describe
from .loader import trimmed_traceback
from .replies import encode_objects
from .wire import Connection, encode
from .workers import Workers

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Collection, Iterator, Sequence

    from .streamed_bodies import AsyncItems, StreamedBody
    from .streams import IncomingStream, OutgoingStream

MAX_STREAMS = 1024  # More than the host's limit of open streams, because a handler can outlive its stream.
_MAX_MESSAGE_LENGTH = 16 * 1024
_MAX_TRACEBACK_LENGTH = 128 * 1024
_NOT_STARTED = b'{"status":503,"not_started":true}'

log = logging.getLogger("mgrp")


class RouteCall:
    """One request, from its arrival until its response is complete."""

    outgoing: OutgoingStream | None = None
    producer: Cancellation | None = None  # That of the task which sends an async body.
    is_wanted = True
    is_cancelled = False

    def __init__(self, number: int, incoming: IncomingStream | None, is_streaming: bool, deadline_ms: float | None):
        self.number = number
        self.handler = Cancellation(deadline_ms)
        self.is_streaming = is_streaming
        self._incoming = self._body = incoming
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

    async def read_part(self) -> bytes:
        """The next part of a body that is a stream. It is empty at the end."""
        assert self._body is not None
        return await self._body.read_part()

    def cancel(self) -> None:
        self.is_cancelled = True
        if self.outgoing is not None:  # First, because a generator that returns when it sees the event must not end the stream.
            self.outgoing.abort("the request was cancelled")
        for event in self._events:
            event.set()
        if self.producer is not None:
            self.producer.cancel()
        self.close_request()

    def close_request(self) -> None:
        incoming, self._incoming = self._incoming, None
        if incoming is not None:
            incoming.cancel("the response is over")
            incoming.on_abort = lambda: None


def abort_stream(stream: OutgoingStream, error: BaseException) -> None:
    if isinstance(error, StreamError):
        stream.abort(str(error))
        return
    trace = trimmed_traceback(error)[:_MAX_TRACEBACK_LENGTH]
    if not stream.abort(describe(error)[:_MAX_MESSAGE_LENGTH], traceback=trace):
        log.error("the body of a route's response failed after it was cancelled:\n%s", trace)


class RouteRequests:
    """`turn` runs the module's commands and ordinary handlers. Streams and the handlers of `streaming` routes get their own threads.

    An async stream is a task on the module's event loop instead.
    """

    def __init__(self, connection: Connection, turn: Workers, handle: Callable[[str, Any], dict[str, Any]],
                 fail: Callable[[int, BaseException], None], flush_metrics: Callable[[], None]):
        self.connection = connection
        self._turn = turn
        self._handle = handle
        self.fail = fail
        self.flush_metrics = flush_metrics
        self._calls: dict[int, RouteCall] = {}
        self._places = threading.BoundedSemaphore(MAX_STREAMS)

    def start(self, number: int, params: dict[str, Any], streaming: Collection[str]) -> None:
        key = "%s %s" % (params["method"], params["route"])
        latest_start = time.monotonic() + params.get("start_within_ms", float("inf")) / 1000
        call = params["call"] = self.accept(number, params, key in streaming)
        submit = self._start_thread if call.is_streaming else self._turn.submit
        if not submit(lambda: self._run(call, key, params, latest_start)):
            self.refuse(call)

    def accept(self, number: int, params: dict[str, Any], is_streaming: bool) -> RouteCall:
        """The host can cancel the call until `finish`."""
        call = self._calls[number] = RouteCall(number, params.pop("stream", None), is_streaming, params.get("deadline_ms"))
        return call

    def cancel(self, number: int) -> None:
        if (call := self._calls.get(number)) is not None:
            call.is_wanted = False
            call.cancel()
            call.handler.cancel()

    def close(self) -> None:
        for number in list(self._calls):
            self.cancel(number)

    def _run(self, call: RouteCall, key: str, params: dict[str, Any], latest_start: float) -> None:
        try:
            if time.monotonic() > latest_start:  # Its client may have left or timed out, which only the host knows.
                self.connection.answer(call.number, _NOT_STARTED)
            elif call.is_wanted:
                try:
                    result = self._handle(key, params)
                finally:
                    self.flush_metrics()
                if "stream" in result:
                    self._start_stream(call, result.pop("stream"), result, params.get("within") or ())
                    return
                if call.is_wanted and "body" in result:
                    body = result.pop("body")
                    self.connection.answer_with_body(call.number, result, body)
                elif call.is_wanted:
                    self.connection.answer(call.number, encode_objects(result))
        except BaseException as error:
            if call.is_wanted:
                self.fail(call.number, error)
        self.finish(call)

    def _start_stream(self, call: RouteCall, body: StreamedBody | AsyncItems, result: dict[str, Any], within: Sequence[int]) -> None:
        from .streamed_bodies import AsyncItems
        if isinstance(body, AsyncItems):
            self._start_task(call, body, result, within)
        elif call.is_streaming:
            self._send_stream(call, body, result)
        elif not self._start_thread(functools.partial(self._send_stream, call, body, result)):
            body.close()
            self.refuse(call)

    def _start_task(self, call: RouteCall, body: AsyncItems, result: dict[str, Any], within: Sequence[int]) -> None:
        loop = event_loop.current()
        with flow.triggered_by(trigger="route"):
            context = flow.call(flow.for_task, flow.Flow(within, is_request=True))
        if self._places.acquire(blocking=False):
            loop.start(lambda: self._send_async_stream(call, body, result), context, self._places.release)
        else:
            event_loop.finish(body.close())
            self.refuse(call)

    def _send_stream(self, call: RouteCall, body: StreamedBody, result: dict[str, Any]) -> None:
        if (stream := self.open_stream(call, result)) is not None:
            with self._writing(stream):
                body.write_to(stream, stream.wait_for_reader())
                body.close()
        with self._closing(call):
            body.close()

    async def _send_async_stream(self, call: RouteCall, body: AsyncItems, result: dict[str, Any]) -> None:
        from asyncio import CancelledError

        from .loop_thread import cancellable
        call.producer = producer = Cancellation()
        if (stream := self.open_stream(call, result)) is not None:
            with self._writing(stream):
                try:
                    await cancellable(body.write_to(stream), producer)
                except CancelledError:
                    stream.check()  # While the stream is open, the cancellation is the module's own, and so a failure.
                    raise
                await body.close()
        with self._closing(call):
            await body.close()

    def open_stream(self, call: RouteCall, result: dict[str, Any]) -> OutgoingStream | None:
        try:
            if call.is_wanted:
                head = b'{"jsonrpc":"2.0","id":%d,"result":%s}' % (call.number, encode(result))
                call.outgoing = self.connection.streams.open(head, call.cancel)
        except Exception as error:
            with contextlib.suppress(HostError):
                self.fail(call.number, error)
        if call.is_cancelled:
            call.cancel()
        return call.outgoing

    @contextlib.contextmanager
    def _writing(self, stream: OutgoingStream) -> Iterator[None]:
        """Ends the stream, or aborts it if its body fails."""
        try:
            yield
            self.flush_metrics()
        except BaseException as error:
            abort_stream(stream, error)
        else:
            stream.end()

    @contextlib.contextmanager
    def _closing(self, call: RouteCall) -> Iterator[None]:
        call.cancel()
        self.finish(call)
        try:
            yield
        except Exception:
            log.exception("the body of a route's response cannot be closed")

    def _start_thread(self, job: Callable[[], None]) -> bool:
        """A pool would queue the job when it has no thread, and an event stream can keep its thread for days."""
        def run() -> None:
            try:
                job()
            finally:
                self._places.release()

        if not self._places.acquire(blocking=False):
            return False
        try:
            threading.Thread(target=run, name="mgr.stream", daemon=True).start()
        except RuntimeError:
            self._places.release()
            return False
        return True

    def refuse(self, call: RouteCall, reason: str = "this runner has too many requests in progress") -> None:
        self.connection.fail(call.number, reason, data={"errno": -errno.EAGAIN})
        self.finish(call)

    def finish(self, call: RouteCall) -> None:
        self._calls.pop(call.number, None)
        call.close_request()
