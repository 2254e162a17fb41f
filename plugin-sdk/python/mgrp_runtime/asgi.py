"""An ASGI 3 server for the HTTP requests of a mount. They are tasks on the module's event loop."""

from __future__ import annotations

import asyncio
import contextlib
import time
from typing import Any, Callable, Mapping, NamedTuple
from urllib.parse import unquote

from . import event_loop
from .asgi_lifespan import Lifespan
from .cancellation import Cancellation
from .errors import StreamError
from .mounted_request import MountedRequest

# From version 2.4 on, Starlette does not listen for a disconnect, so an event stream would notice it only at its next event.
_SPEC_VERSION = "2.3"
# In that version, `send` ignores a disconnect. An application that never listens for one would then send an endless body forever.
_IGNORED_DISCONNECT_SECONDS = 1.0


class Caller(NamedTuple):
    """`scope["user"]`, with the members of Starlette's users."""

    identity: str
    display_name: str
    key_kind: str
    is_authenticated: bool = True


class Credentials(NamedTuple):
    """`scope["auth"]`, which Starlette's `requires` reads."""

    scopes: list[str]


class AsgiServer:
    def __init__(self, application: Callable[..., Any], module: Any, path: str):
        self._application = application
        self._module = module
        self._loop = event_loop.current().loop
        self._lifespan = Lifespan(application, module, path)
        self._exchanges: set[_Exchange] = set()  # The loop has only weak references to their tasks.

    def run(self, ready: Callable[[], None]) -> None:
        self._lifespan.run(ready)

    def handle(self, request: MountedRequest) -> None:
        self._loop.call_soon_threadsafe(self._begin, request, context=request.create_context())

    def stop(self) -> None:
        """Cancels the requests and background tasks that are left, and ends the lifespan."""
        def cancel_all() -> None:
            for exchange in self._exchanges:
                exchange.cancel_task()

        with contextlib.suppress(RuntimeError):  # The loop is closed.
            self._loop.call_soon_threadsafe(cancel_all)
        self._lifespan.stop()

    def _begin(self, request: MountedRequest) -> None:
        """The task reports its own failures, so it needs none of the callbacks that would cost the loop another iteration."""
        asyncio.Task(self._call(request), loop=self._loop)

    async def _call(self, request: MountedRequest) -> None:
        exchange = _Exchange(request, self._loop)
        self._exchanges.add(exchange)
        try:
            if request.call.is_wanted:
                await self._application(self._create_scope(request), exchange.receive, exchange.send)
        except BaseException as error:  # asyncio would let a SystemExit stop the loop.
            exchange.close(error)
        else:
            exchange.close(None)
        finally:
            self._exchanges.discard(exchange)

    def _create_scope(self, request: MountedRequest) -> dict[str, Any]:
        params, caller, kind = request.params, request.caller, request.key_kind
        url = params["mount"]
        path = url["base"] + url["path"]
        return {
            "type": "http", "asgi": {"version": "3.0", "spec_version": _SPEC_VERSION}, "http_version": "1.1",
            "method": params["method"], "scheme": url["scheme"], "root_path": url["base"], "path": unquote(path),
            "raw_path": path.encode(), "query_string": url["query"].encode(),
            "headers": [(name.encode(), value.encode("utf-8", "replace")) for name, value in params["headers"].items()],
            "client": None, "server": None, "state": self._lifespan.state.copy(),
            "user": Caller(caller, caller, kind), "auth": Credentials(["authenticated", kind]), "mgrp.module": self._module,
        }


class _Exchange:
    """The `receive` and `send` of one request. It is created in the request's task, and used only on the loop."""

    _has_read_body = False
    _is_body_incomplete = False
    _has_sent_last_part = False
    _is_task_cancelled = False
    _over: asyncio.Event | None = None
    _ignored_since: float | None = None

    def __init__(self, request: MountedRequest, loop: asyncio.AbstractEventLoop):
        self._request = request
        self._loop = loop
        self._task = asyncio.current_task()
        deadline = request.call.handler.deadline
        self._timer = None if deadline is None else loop.call_at(deadline, self._expire)

    async def receive(self) -> dict[str, Any]:
        call = self._request.call
        if not self._has_read_body and not call.is_cancelled:
            try:
                data = self._request.params.get("body", b"") if call.stream is None else await call.read_part()
            except StreamError:
                pass
            else:
                if not self._has_read_body:  # Another task may have got the end meanwhile.
                    self._has_read_body = call.stream is None or not data
                    return {"type": "http.request", "body": data, "more_body": not self._has_read_body}
        if not call.is_cancelled:
            await self._watch_for_end().wait()
        self._is_body_incomplete = call.stream is not None and not self._has_read_body and self._request.head is None
        return {"type": "http.disconnect"}

    async def send(self, message: Mapping[str, Any]) -> None:
        request, kind = self._request, message["type"]
        if self._has_sent_last_part:
            raise RuntimeError("the ASGI message '%s' was sent after the response was complete" % kind)
        expected = "http.response.start" if request.head is None else "http.response.body"
        if kind != expected:
            raise RuntimeError("the ASGI message '%s' was sent instead of '%s'" % (kind, expected))
        if request.head is None:
            headers = [(name.decode("latin-1"), value.decode("latin-1")) for name, value in message.get("headers", ())]
            request.set_head(int(message["status"]), headers)
            if request.bytes_left is None and request.has_body:  # The first event of a stream can come long after the deadline.
                self._loop.call_soon(self._send_head)
            return
        data, is_last = message.get("body", b""), not message.get("more_body", False)
        if type(data) is not bytes:
            data = _as_bytes(data)
        try:
            if (stream := request.send_part(data, is_last)) is not None:
                await stream.write_async(data)
                request.end_part(stream, is_last)
        except StreamError:
            self._ignored_since = self._ignored_since or time.monotonic()
            if not is_last and time.monotonic() - self._ignored_since > _IGNORED_DISCONNECT_SECONDS:
                raise
        self._has_sent_last_part = is_last
        if not is_last:
            await asyncio.sleep(0)  # A body that never waits would otherwise keep the loop for as long as its client is fast.

    def cancel_task(self) -> None:
        if self._task is not None and not self._is_task_cancelled:
            self._is_task_cancelled = True
            self._task.cancel()

    def close(self, error: BaseException | None) -> None:
        if self._timer is not None:
            self._timer.cancel()
        if self._is_task_cancelled and isinstance(error, asyncio.CancelledError):
            has_responded = self._request.is_complete or self._request.call.outgoing is not None
            error = event_loop.explain_cancellation(error, None if has_responded else self._request.call.handler)
        elif self._is_body_incomplete:  # Each framework has an exception of its own for that.
            error = StreamError("the request's body is incomplete")
        self._request.close(error)

    def _expire(self) -> None:
        """The deadline applies only until the head is sent."""
        if not self._request.is_complete and self._request.call.outgoing is None:
            self.cancel_task()

    def _send_head(self) -> None:
        if not self._request.call.is_cancelled:
            with contextlib.suppress(StreamError):
                self._request.open_stream()

    def _watch_for_end(self) -> asyncio.Event:
        """The event is set when the response is complete or the client has left. Most requests need none."""
        def set_from_any_thread() -> None:
            with contextlib.suppress(RuntimeError):  # The loop is closed.
                self._loop.call_soon_threadsafe(over.set)

        if self._over is None:
            over = self._over = asyncio.Event()
            call, watcher = self._request.call, Cancellation()
            watcher.on_cancel, call.producer = set_from_any_thread, watcher
            if call.is_cancelled:
                over.set()
        return self._over


def _as_bytes(data: Any) -> bytes:
    if not isinstance(data, (bytes, bytearray, memoryview)):
        raise TypeError("the body of an ASGI response must be bytes, not %s" % type(data).__name__)
    return bytes(data)
