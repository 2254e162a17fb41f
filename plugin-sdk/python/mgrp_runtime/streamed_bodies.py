"""Writes the file, iterator or events that a route has returned to a stream."""

from __future__ import annotations

import io
import os
import stat
import sys
from typing import Any, Callable

from .server_events import EventStream, ServerEvent
from .streams import PART_BYTES, OutgoingStream

_PIPE_PROBLEM = ("a route has returned a pipe or socket, which also ends when its writer fails; "
                 "return a generator that yields its data, and then checks the program's exit status")


class StreamedBody:
    """Owns what the handler has returned. `file` is the result's member of that name."""

    file: dict[str, float] | None = None

    def __init__(self, source: Any):
        self._source = source

    def write_to(self, stream: OutgoingStream, first_credit: dict[str, int]) -> None:
        raise NotImplementedError

    def close(self) -> None:
        source, self._source = self._source, None
        if hasattr(source, "close"):
            source.close()


class _Items(StreamedBody):
    def __init__(self, source: Any, encode: Callable[[Any], Any]):
        super().__init__(source)
        self._encode = encode

    def write_to(self, stream: OutgoingStream, first_credit: dict[str, int]) -> None:
        for item in self._source:
            stream.write(self._encode(item))


class AsyncItems:
    """Owns an async iterable, which is sent by a task."""

    file = None

    def __init__(self, source: Any, encode: Callable[[Any], Any]):
        self._source = source
        self._encode = encode

    async def write_to(self, stream: OutgoingStream) -> None:
        import asyncio
        await stream.wait_for_reader_async()
        async for item in self._source:
            await stream.write_async(self._encode(item))
            await asyncio.sleep(0)  # A generator that never waits would otherwise keep the loop for as long as its client is fast.

    async def close(self) -> None:
        source, self._source = self._source, None
        close = getattr(source, "aclose", None) or getattr(source, "close", None)
        if close is not None and hasattr(result := close(), "__await__"):
            await result


def _encode_chunk(item: Any) -> Any:
    if isinstance(item, str):
        return item.encode("utf-8", "replace")
    if not isinstance(item, (bytes, bytearray, memoryview)):
        raise TypeError("the items of a streamed response must be bytes or str, not %s" % type(item).__name__)
    return item


def _encode_event(item: Any) -> bytes:
    if not isinstance(item, (str, ServerEvent)):
        raise TypeError("the items of an EventStream must be str or ServerEvent, not %s; to send JSON, yield ServerEvent(value)"
                        % type(item).__name__)
    return (ServerEvent(item) if isinstance(item, str) else item).to_wire()


class _SizedFile(StreamedBody):
    """The host selects the range."""

    def __init__(self, source: Any, total: int, **more: float):
        super().__init__(source)
        self._start = source.tell()
        if 0 < total <= self._start:
            raise ValueError("a route has returned a file that is at its end; call seek(0) first")
        self._size = max(0, total - self._start)
        self.file = {"size": self._size, **more}

    def write_to(self, stream: OutgoingStream, first_credit: dict[str, int]) -> None:
        left = first_credit.get("length", self._size)
        self._source.seek(self._start + first_credit.get("offset", 0))
        buffer = memoryview(bytearray(min(left, PART_BYTES)))
        while left > 0:
            if not (count := self._source.readinto(buffer[:left])):
                raise OSError("the file has become shorter while it was sent; %d bytes are missing" % left)
            stream.write(buffer[:count])
            left -= count


class _OtherFile(StreamedBody):
    def write_to(self, stream: OutgoingStream, first_credit: dict[str, int]) -> None:
        # `read1` returns what has arrived, but the base class only has one that fails.
        has_read1 = hasattr(self._source, "read1") and getattr(type(self._source), "read1", None) is not io.BufferedIOBase.read1
        read = self._source.read1 if has_read1 else self._source.read
        while (data := read(PART_BYTES)) != b"":
            if not isinstance(data, (bytes, bytearray)):
                raise TypeError("the file of a response must be binary and blocking, but a read returned %s" % type(data).__name__)
            stream.write(data)


def open_body(source: Any) -> StreamedBody | AsyncItems:
    if isinstance(source, EventStream):
        return AsyncItems(source.events, _encode_event) if _is_async(source.events) else _Items(source.events, _encode_event)
    if isinstance(source, getattr(sys.modules.get("asyncio"), "StreamReader", ())):
        raise TypeError(_PIPE_PROBLEM)
    if _is_async(source):
        return AsyncItems(source, _encode_chunk)
    if not callable(getattr(source, "read", None)):
        return _Items(source, _encode_chunk)
    try:
        return _open_file(source)
    except BaseException:
        source.close()
        raise


def _is_async(source: Any) -> bool:
    return hasattr(source, "__aiter__") and not hasattr(source, "__iter__")


def _open_file(source: Any) -> StreamedBody:
    file = _without_wrapper(source)
    if isinstance(file, io.TextIOBase):
        raise TypeError("a route has returned a text file; open it with the mode 'rb', or return a str")
    if isinstance(file, io.IOBase) and not file.readable():
        raise TypeError("a route has returned a file that is not open for reading")
    if type(file) is io.BytesIO:
        with file.getbuffer() as content:
            total = len(content)
        return _SizedFile(source, total)
    # `fileno` proves nothing: that of a GzipFile is the compressed file.
    raw = file.raw if type(file) in (io.BufferedReader, io.BufferedRandom) else file
    if type(raw) is not io.FileIO:
        return _OtherFile(source)
    file.flush()
    status = os.fstat(raw.fileno())
    if stat.S_ISFIFO(status.st_mode) or stat.S_ISSOCK(status.st_mode):
        raise TypeError(_PIPE_PROBLEM)
    # Devices and the files in /proc have content, but the size 0.
    return _SizedFile(source, status.st_size, modified_ms=status.st_mtime_ns / 1e6) if status.st_size else _OtherFile(source)


def _without_wrapper(source: Any) -> Any:
    tempfile = sys.modules.get("tempfile")
    return source.file if tempfile and isinstance(source, tempfile._TemporaryFileWrapper) else source
