"""The streams of one connection, with their flow control (see frames.md in the runner protocol)."""

from __future__ import annotations

import contextlib
import io
import itertools
import json
import threading
from collections import deque
from typing import Any, Callable, Sequence

from . import frames
from .errors import HostError, StreamError
from .event_loop import refuse_on_loop

PART_BYTES = 256 * 1024
_WINDOW_BYTES = 4 * PART_BYTES
_MIN_COST = 16 * 1024
_READ_BUFFER_BYTES = 64 * 1024
_SPARE_BUFFERS = 8

SendFrame = Callable[[int, int, bytes, Any], None]


class _Changes(threading.Condition):
    """A condition that a task can also wait for, without a thread."""

    _futures: Sequence[Any] = ()

    def announce(self) -> None:
        self.notify_all()
        futures, self._futures = self._futures, ()
        for future in futures:
            with contextlib.suppress(RuntimeError):  # The loop is closed.
                future.get_loop().call_soon_threadsafe(_resolve, future)

    async def until(self, is_ready: Callable[[], object]) -> None:
        import asyncio
        while True:
            with self:
                if is_ready():
                    return
                future = asyncio.get_running_loop().create_future()
                self._futures = [*(other for other in self._futures if not other.done()), future]
            await future


def _resolve(future: Any) -> None:
    if not future.done():
        future.set_result(None)


class Streams:
    """The thread that reads the connection calls `receive`, which never waits for a stream."""

    def __init__(self, send_frame: SendFrame, closed: str | None):
        self.send_frame = send_frame
        self.incoming: dict[int, IncomingStream] = {}
        self.outgoing: dict[int, OutgoingStream] = {}
        self._numbers = itertools.count(1)
        self._opening = threading.Lock()  # The host gets the streams in the order of their numbers.
        self._closed = closed
        self.spare: deque[Any] = deque(maxlen=_SPARE_BUFFERS)

    def accept(self, number: int) -> IncomingStream:
        stream = self.incoming[number] = IncomingStream(self, number)
        return stream

    def open(self, head: bytes, on_over: Callable[[], None]) -> OutgoingStream:
        """Sends the message `head`, whose body is a new stream."""
        with self._opening:
            number = next(self._numbers)
            stream = self.outgoing[number] = OutgoingStream(self, number, on_over)
            self.send_frame(frames.MESSAGE, number, head, b"")
        if self._closed is not None:
            stream.abort(self._closed)
        return stream

    def rent(self, count: int) -> memoryview:
        """Room for a large part. New memory for each would cost more than receiving it, because of its page faults."""
        return memoryview(self.spare.pop() if self.spare else bytearray(PART_BYTES))[:count]

    def receive(self, kind: int, number: int, head: bytes, data: bytes | memoryview) -> None:
        if kind in (frames.CREDIT, frames.CANCEL):
            if (outgoing := self.outgoing.get(number)) is not None:
                outgoing.receive(kind, json.loads(head or b"{}"))
        elif (incoming := self.incoming.get(number)) is not None:
            incoming.receive(kind, head, data)

    def send_signal(self, kind: int, number: int, **head: Any) -> None:
        """Sends a frame without data. If the connection is gone, `close` fails the stream."""
        text = json.dumps(head, ensure_ascii=False).encode("utf-8", "replace") if head else b""
        with contextlib.suppress(HostError):
            self.send_frame(kind, number, text, b"")

    def close(self, reason: str) -> None:
        self._closed = reason
        for outgoing in list(self.outgoing.values()):
            outgoing.abort(reason)
        for incoming in list(self.incoming.values()):
            incoming.cancel(reason)
            incoming.on_abort()


class IncomingStream(io.RawIOBase):
    """The body of a request. Only its end gives an empty read, and everything else that stops it gives a StreamError."""

    def __init__(self, streams: Streams, number: int):
        self.on_abort: Callable[[], None] = lambda: None
        self._streams = streams
        self._number = number
        self._changed = _Changes()
        self._parts: deque[bytes | memoryview] = deque()
        self._offset = 0  # In the first part.
        self._has_ended = False
        self._has_granted = False
        self._consumed = 0
        self._error: str | None = None

    def buffered(self) -> io.BufferedReader:
        return io.BufferedReader(self, _READ_BUFFER_BYTES)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        refuse_on_loop("reading request.stream", "use 'async for chunk in request.chunks()'")
        return self._read_into(buffer)

    async def read_part(self) -> bytes:
        """What has arrived next, for one task. It is empty at the end."""
        self._open_window()
        await self._changed.until(self._is_ready)
        with self._changed:
            buffer = memoryview(bytearray(len(self._parts[0]) if self._parts else 0))
        return bytes(buffer[:self._read_into(buffer)])

    def _is_ready(self) -> bool:
        return bool(self._parts or self._has_ended or self._error)

    def _open_window(self) -> None:
        if not self._has_granted:
            self._has_granted = True
            self._grant(_WINDOW_BYTES)

    def _read_into(self, buffer: Any) -> int:
        self._open_window()
        with self._changed:
            while not self._is_ready():
                self._changed.wait()
            if self._error is not None:
                raise StreamError("the request's body is incomplete: " + self._error)
            if not self._parts:
                return 0
            part, target = self._parts[0], memoryview(buffer).cast("B")
            count = min(len(target), len(part) - self._offset)
            target[:count] = memoryview(part)[self._offset:self._offset + count]
            self._offset += count
            if self._offset == len(part):
                self._parts.popleft()
                if isinstance(part, memoryview):
                    self._streams.spare.append(part.obj)
                self._offset = 0
                self._consumed += max(len(part), _MIN_COST)
            granted = self._consumed if self._consumed >= PART_BYTES else 0
            self._consumed -= granted
        if granted:
            self._grant(granted)
        return count

    def close(self) -> None:
        # The garbage collector also calls this, possibly on a thread that is sending. By then, there is nothing left to send.
        self.cancel("the handler has closed it")
        super().close()

    def receive(self, kind: int, head: bytes, data: bytes | memoryview) -> None:
        if kind == frames.ABORT:
            self._fail(json.loads(head or b"{}").get("message") or "the manager has aborted it")
            self.on_abort()
            return
        with self._changed:
            if kind == frames.END:
                self._has_ended = True
                self._streams.incoming.pop(self._number, None)
            elif kind == frames.PART and self._error is None:
                self._parts.append(data)
            self._changed.announce()

    def cancel(self, reason: str) -> None:
        if self._fail(reason):
            self._streams.send_signal(frames.CANCEL, self._number, message=reason)

    def _fail(self, reason: str) -> bool:
        """Returns whether the host was still writing. A stream that was read to its end stays complete."""
        with self._changed:
            if self._error is None and (self._parts or not self._has_ended):
                self._error = reason
                self._parts.clear()
                self._changed.announce()
            return self._streams.incoming.pop(self._number, None) is not None

    def _grant(self, count: int) -> None:
        if self._number in self._streams.incoming:
            self._streams.send_signal(frames.CREDIT, self._number, bytes=count)


class OutgoingStream:
    """The body of a response. One thread or task writes it, and any thread can abort it."""

    def __init__(self, streams: Streams, number: int, on_over: Callable[[], None]):
        self._streams = streams
        self._number = number
        self._on_over = on_over
        self._changed = _Changes()
        self._credit = 0
        self._first_credit: dict[str, int] | None = None
        self._over: str | None = None

    def wait_for_reader(self) -> dict[str, int]:
        """Returns the head of the first credit, which has the range of a file."""
        with self._changed:
            while self._first_credit is None and self._over is None:
                self._changed.wait()
        self.check()
        return self._first_credit or {}

    async def wait_for_reader_async(self) -> None:
        await self._changed.until(lambda: self._first_credit is not None or self._over is not None)
        self.check()

    async def write_async(self, data: bytes | bytearray | memoryview) -> None:
        with memoryview(data) as whole, whole.cast("B") as view:
            for start in range(0, len(view), PART_BYTES):
                with view[start:start + PART_BYTES] as part:
                    await self._changed.until(lambda: self._credit >= max(len(part), _MIN_COST) or self._over is not None)
                    self.write(part)
        self.check()

    def check(self) -> None:
        if self._over is not None:
            raise StreamError("the response is over: " + self._over)

    def write(self, data: bytes | bytearray | memoryview) -> None:
        with memoryview(data) as whole, whole.cast("B") as view:  # Afterwards, the module can resize its bytearray again.
            for start in range(0, len(view), PART_BYTES):
                with view[start:start + PART_BYTES] as part:
                    self._pay(max(len(part), _MIN_COST))
                    self._streams.send_frame(frames.PART, self._number, b"", part)
        self.check()

    def end(self) -> None:
        if self._finish("it has ended"):
            self._streams.send_signal(frames.END, self._number)

    def abort(self, message: str, **details: str) -> bool:
        """Returns False if the stream was over already, so that the host does not get the message."""
        if was_open := self._finish(message):
            self._streams.send_signal(frames.ABORT, self._number, message=message, **details)
        return was_open

    def receive(self, kind: int, head: dict[str, Any]) -> None:
        if kind == frames.CANCEL:
            self._finish(head.get("message") or "the manager has cancelled it")
            return
        with self._changed:
            self._credit += head["bytes"]
            self._first_credit = self._first_credit or head
            self._changed.announce()

    def _pay(self, cost: int) -> None:
        with self._changed:
            while self._credit < cost and self._over is None:
                self._changed.wait()
            self._credit -= cost
        self.check()

    def _finish(self, reason: str) -> bool:
        with self._changed:
            if self._over is not None:
                return False
            self._over = reason
            self._changed.announce()
        self._streams.outgoing.pop(self._number, None)
        self._on_over()
        return True
