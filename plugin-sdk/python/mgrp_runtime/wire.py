"""One connection to the host: JSON-RPC 2.0 in both directions, one message a line or a frame."""

from __future__ import annotations

import errno
import itertools
import json
import os
import select
import socket
import sys
import threading
from _thread import allocate_lock

from . import attribution, flow, frames, idle_memory, message_files
from .errors import CALL_FAILED, PARSE_ERROR, HostError
from .kept_sockets import KeptSockets
from .tables import json_default

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, List, Optional

    from .streams import Streams

MESSAGE_BYTES = 16 * 1024 * 1024
_DESCRIPTOR_BYTES = 4
_ATTACHED_BYTES = socket.CMSG_LEN(_DESCRIPTOR_BYTES)
_CLOSE_ON_EXEC, _WAIT_FOR_ALL = int(socket.MSG_CMSG_CLOEXEC), int(socket.MSG_WAITALL)  # Combining enum members is slow.
_READ_BYTES = 65536
_FRAMED_BODY_BYTES = 1024 * 1024
# A debugger also pauses the thread that reads the responses.
CALL_TIMEOUT = 30 * 86400.0 if "MGRP_DEBUG" in os.environ else 120.0

# The host applies the called module's own deadline to the first two, and Ceph's modules have none.
# A transaction waits for the earlier ones, each of which has a timeout.
_CALLS_WITHOUT_TIMEOUT = ("remote", "call_route", "begin_transaction")
_HEAD_BYTES = 128  # More than a message needs around its parameters or result.

# For the action log.
_TRIGGERED_CALLS = ("send_command", "remote", "set_module_option", "start_job", "begin_transaction")

# The compact form costs less to write and to read; NaN is not JSON and would make the host hang up.
_write = json.JSONEncoder(separators=(",", ":"), allow_nan=False, ensure_ascii=False, default=json_default).encode
decode = json.JSONDecoder().decode


def encode(value: "Any") -> bytes:
    """JSON in UTF-8. Half of a surrogate pair, which UTF-8 cannot say, becomes a question mark."""
    return _write(value).encode("utf-8", "replace")


class _Call:
    """A request that waits for its answer: the lock is free once `result` or `error` is there."""

    __slots__ = ("method", "lock", "result", "error", "done")

    def __init__(self, method: str, done: "Optional[Callable[[Any, Any], None]]"):
        self.method = method
        self.result: "Any" = None
        self.error: "Any" = None
        self.done = done
        self.lock = allocate_lock()
        self.lock.acquire()


class Connection:
    """Sends from any thread; `run` reads, on the one thread that calls it, until the other side is gone."""

    def __init__(self, sock: socket.socket, on_message: "Callable[[str, Any, Optional[int]], None]"):
        self._sock = sock
        self._readable = select.poll()
        self._readable.register(sock, select.POLLIN)
        self._on_message = on_message
        self._send_lock = allocate_lock()
        self._ids = itertools.count(1)
        self._calls: "Dict[int, _Call]" = {}
        self._closed = False
        self._reader = 0
        self.message_bytes = MESSAGE_BYTES
        self.message_dir: "Optional[str]" = None
        self.sockets = KeptSockets(self.request)
        self._streams: "Optional[Streams]" = None
        self._streams_lock = allocate_lock()
        self._streams_closed: "Optional[str]" = None

    @property
    def streams(self) -> "Streams":
        """Created on first use, because most modules have none."""
        if self._streams is None:
            from .streams import Streams
            with self._streams_lock:
                self._streams = self._streams or Streams(self.send_frame, self._streams_closed)
        return self._streams

    def close_streams(self, reason: str) -> None:
        """Aborts the open streams, and every later response that is a stream."""
        with self._streams_lock:
            self._streams_closed = reason
        if self._streams is not None:
            self._streams.close(reason)

    # -- towards the host

    def request(self, method: str, params: "Any", timeout: float = CALL_TIMEOUT) -> "Any":
        """Call the host and wait. Raises HostError when it refuses, or does not answer in time."""
        if threading.get_ident() == self._reader:
            raise RuntimeError("%s cannot be called on the thread that reads responses: it would deadlock" % method)
        call = _Call(method, None)
        number = self._start(call, params)
        if not call.lock.acquire(timeout=-1 if method in _CALLS_WITHOUT_TIMEOUT else timeout):
            self._calls.pop(number, None)
            raise HostError("the manager did not respond to %s within %g seconds" % (method, timeout), errno.ETIMEDOUT)
        if call.error is not None:
            raise HostError.from_wire(method, call.error)
        return attribution.adopt(call.result)

    def post(self, method: str, params: "Any", done: "Callable[[Any, Any], None]") -> None:
        """Call the host and go on; `done(result, error)` runs on the reading thread and must not wait."""
        self._start(_Call(method, done), params)

    def notify(self, method: str, params: "Any") -> None:
        self._send(self._line(b'"method":%s,"params' % encode(method), encode(params), method))

    def answer(self, number: int, result: bytes) -> None:
        """Respond with a result that is encoded already, or with an error if it is too large to send."""
        try:
            line = self._line(b'"id":%d,"result' % number, result, "the response")
        except HostError as e:
            self.fail(number, str(e), data={"errno": -e.errno})
        else:
            self._send(line)

    def answer_with_body(self, number: int, result: "Dict[str, Any]", body: bytes) -> None:
        """Respond to `route` with a whole body."""
        head = b'{"jsonrpc":"2.0","id":%d,"result":%s}' % (number, encode(result))
        fits = frames.HEADER.size + len(head) + len(body) <= self.message_bytes
        if fits and len(body) <= _FRAMED_BODY_BYTES:
            self.send_frame(frames.MESSAGE, 0, head, body)
            return
        idle_memory.note_value(len(body))
        try:
            if self.message_dir is None:
                raise HostError("the response would send %d bytes; the limit for one message is %d"
                                % (len(head) + len(body), self.message_bytes), errno.E2BIG)
            path = message_files.write(self.message_dir, body, "body")
        except HostError as e:
            if not fits:
                self.fail(number, str(e), data={"errno": -e.errno})
                return
        else:
            head, body = encode({"jsonrpc": "2.0", "id": number, "result": dict(result, body_file=path)}), b""
        self.send_frame(frames.MESSAGE, 0, head, body)

    def send_frame(self, kind: int, stream: int, head: bytes, data: "Any") -> None:
        """One write, which does not copy `data`."""
        start = frames.HEADER.pack(frames.MARK, kind, stream, len(head), len(data)) + head
        try:
            with self._send_lock:
                sent = self._sock.sendmsg((start, data))
                if sent < len(start) + len(data):  # A signal has interrupted it.
                    self._sock.sendall((start + data)[sent:])
        except OSError as e:
            raise HostError("the connection to the host is closed: %s" % e, errno.EPIPE) from None

    def fail(self, number: "Optional[int]", message: str, code: int = CALL_FAILED,
             data: "Optional[Dict[str, Any]]" = None) -> None:
        error: "Dict[str, Any]" = {"code": code, "message": message}
        if data:
            error["data"] = data
        self._send(encode({"jsonrpc": "2.0", "id": number, "error": error}))

    def _start(self, call: _Call, params: "Any") -> int:
        number = next(self._ids)
        if call.method in _TRIGGERED_CALLS:
            params = dict(params, **flow.trigger())
        line = self._line(b'"id":%d,"method":%s,"params' % (number, encode(call.method)), encode(params), call.method)
        self._calls[number] = call
        if self._closed:
            self._calls.pop(number, None)
            raise HostError("the connection to the host is closed", errno.EPIPE)
        try:
            self._send(line)
        except BaseException:
            self._calls.pop(number, None)
            raise
        return number

    def _line(self, head: bytes, value: bytes, subject: str) -> bytes:
        """`head` ends in the middle of the value's name, which gets a suffix if the value goes into a file."""
        idle_memory.note_value(len(value))
        if len(value) + _HEAD_BYTES <= self.message_bytes:
            return b'{"jsonrpc":"2.0",%s":%s}' % (head, value)
        if self.message_dir is None:
            raise HostError("%s would send %d bytes; the limit for one message is %d"
                            % (subject, len(value), self.message_bytes), errno.E2BIG)
        return b'{"jsonrpc":"2.0",%s_file":%s}' % (head, encode(message_files.write(self.message_dir, value)))

    def _send(self, line: bytes) -> None:
        try:
            with self._send_lock:
                self._sock.sendall(line + b"\n")
        except OSError as e:
            raise HostError("the connection to the host is closed: %s" % e, errno.EPIPE) from None

    # -- from the host

    def run(self) -> None:
        """Read and dispatch until the host closes the connection."""
        self._reader = threading.get_ident()
        data, start = b"", 0
        try:
            while True:
                if start == len(data):
                    data, start = self._receive(), 0
                data, start = self._read_frame(data, start) if data[start] == frames.MARK else self._read_line(data, start)
        except EOFError:
            return
        finally:
            self._reader = 0
            self.close()

    def close(self) -> None:
        """Close, and wake everybody who waits for an answer."""
        self._closed = True
        self.sockets.withdraw()
        try:
            self._sock.close()
        except OSError:
            pass
        self.close_streams("the connection to the host is closed")
        gone = {"code": CALL_FAILED, "message": "the connection to the host is closed", "data": {"errno": -errno.EPIPE}}
        for number in list(self._calls):
            call = self._calls.pop(number, None)
            if call is not None:
                self._complete(call, None, gone)

    def _read_line(self, data: bytes, start: int) -> "tuple[bytes, int]":
        """Handles the line that begins at `start`. Returns the data that was received last, and the position after the line in it."""
        parts: "List[bytes]" = []
        waiting = 0
        while (end := data.find(b"\n", start)) < 0:
            parts.append(data[start:])
            waiting += len(parts[-1])
            if waiting > self.message_bytes + _READ_BYTES:
                raise HostError("the host sent a line longer than %d bytes" % self.message_bytes, errno.E2BIG)
            data, start = self._receive(), 0
        line = b"".join([*parts, data[start:end]]) if parts else data[start:end]
        parts.clear()
        if line:
            self._dispatch(line)
        return data, end + 1

    def _read_frame(self, data: bytes, start: int) -> "tuple[bytes, int]":
        """As `_read_line`."""
        while len(data) - start < frames.HEADER.size:
            data, start = data[start:] + self._receive(), 0
        _, kind, stream, head_bytes, data_bytes = frames.HEADER.unpack_from(data, start)
        if head_bytes + data_bytes > self.message_bytes:
            raise HostError("the host sent a frame longer than %d bytes" % self.message_bytes, errno.E2BIG)
        head, start = self._take(data, start + frames.HEADER.size, head_bytes)
        if kind == frames.PART and self._streams is not None and data_bytes >= _READ_BYTES:
            part = self._streams.rent(data_bytes)
            start = self._take_into(data, start, part)
            self._streams.receive(kind, stream, head, part)
            return data, start
        body, start = self._take(data, start, data_bytes)
        if kind == frames.MESSAGE:
            self._dispatch(head, {"stream": self.streams.accept(stream)} if stream else {"body": body})
        elif self._streams is not None:
            self._streams.receive(kind, stream, head, body)
        return data, start

    def _take(self, data: bytes, start: int, count: int) -> "tuple[bytes, int]":
        """Returns `count` bytes from `start`, and the position after them. It receives what `data` lacks, and nothing more."""
        if start + count <= len(data):
            return data[start:start + count], start + count
        target = memoryview(bytearray(count))
        end = self._take_into(data, start, target)
        return bytes(target), end

    def _take_into(self, data: bytes, start: int, target: memoryview) -> int:
        filled = min(len(target), len(data) - start)
        target[:filled] = memoryview(data)[start:start + filled]
        start += filled
        while filled < len(target):
            filled += self._read_socket(self._sock.recvmsg_into, [target[filled:]], _WAIT_FOR_ALL)
        return start

    def _receive(self) -> bytes:
        return self._read_socket(self._sock.recvmsg, _READ_BYTES, 0)

    def _read_socket(self, read: "Any", target: "Any", flags: int) -> "Any":
        """`read` is `recvmsg` or `recvmsg_into`. Raises EOFError when the connection is closed."""
        try:
            # Linux wakes a thread that waits in recvmsg whenever the host reads from this socket. It does not wake one that waits in poll.
            self._readable.poll()
            received, attached, _, _ = read(target, _ATTACHED_BYTES, flags | _CLOSE_ON_EXEC)
        except OSError:
            raise EOFError from None
        if not received:
            raise EOFError
        for _, kind, content in attached:
            if kind == socket.SCM_RIGHTS and len(content) == _DESCRIPTOR_BYTES:
                self.sockets.receive(int.from_bytes(content, sys.byteorder))
        return received

    def _dispatch(self, line: bytes, body: "Optional[Dict[str, Any]]" = None) -> None:
        """`body` has the members that a frame adds to the parameters."""
        idle_memory.note_value(len(line))
        try:
            message = decode(line.decode())
        except (ValueError, RecursionError) as e:
            self.fail(None, "not JSON: %s" % e, PARSE_ERROR)
            return
        if not isinstance(message, dict):
            self.fail(None, "not a message: expected an object", PARSE_ERROR)
            return
        method = message.get("method")
        if "params_file" in message or "result_file" in message:
            message_files.load(message, self.notify)
            if method is not None and "error" in message:
                if "id" not in message:
                    raise HostError.from_wire(method, message["error"])  # Without this change, the module would keep stale data.
                self._send(encode({"jsonrpc": "2.0", "id": message["id"], "error": message["error"]}))
                return
        if method is not None:
            if body is not None and isinstance(message.get("params"), dict):
                message["params"].update(body)
            self._on_message(method, message.get("params"), message.get("id"))
            return
        call = self._calls.pop(message.get("id"), None)  # type: ignore[arg-type]
        if call is not None:
            self._complete(call, message.get("result"), message.get("error"))

    @staticmethod
    def _complete(call: _Call, result: "Any", error: "Any") -> None:
        call.result, call.error = result, error
        if call.done is not None:
            call.done(result, error)
        call.lock.release()
