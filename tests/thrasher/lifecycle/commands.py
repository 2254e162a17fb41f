"""Sends commands to admin sockets, which also work during a monitor outage, and repeats refused commands."""

import base64
import json
import socket
import time
from pathlib import Path
from typing import Any, BinaryIO, Callable, TypeVar

from ..admin import Refused
from ..waiting import Failure

T = TypeVar("T")
TIMEOUT = 120


def send(path: Path, arguments: dict[str, Any], data: bytes = b"") -> bytes:
    request = {**arguments, "input_base64": base64.b64encode(data).decode(), "result_frame": True}
    try:
        with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rb") as stream:
            connection.settimeout(TIMEOUT)
            connection.connect(str(path))
            connection.sendall(json.dumps(request).encode() + b"\0")
            output = _read_frame(stream)
            result = json.loads(_read_frame(stream))
    except socket.timeout:
        raise Failure(f"{arguments} did not return from {path.stem} within {TIMEOUT} s") from None
    except OSError as error:
        raise Refused(f"{arguments['prefix']} got no reply from {path.stem}: {error}") from None
    if result["code"]:
        raise Refused(f"{arguments['prefix']} returned {result['code']}: {result['status']}")
    return output


def until_accepted(call: Callable[[], T]) -> T:
    deadline = time.monotonic() + TIMEOUT
    while True:
        try:
            return call()
        except Refused as refusal:
            if time.monotonic() > deadline:
                raise Failure(f"after {TIMEOUT} s, {refusal}") from None
            time.sleep(0.25)


def _read_frame(stream: BinaryIO) -> bytes:
    header = stream.read(4)
    length = int.from_bytes(header, "big")
    body = stream.read(length)
    if len(header) < 4 or len(body) < length:
        raise ConnectionError("the connection was closed")
    return body
