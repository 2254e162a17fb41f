"""The files that carry a value that is too large for a message's line (see "Large messages" in the runner protocol)."""

from __future__ import annotations

import contextlib
import errno
import itertools
import os

from .errors import CALL_FAILED, HostError
from .json_files import read_json

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

_numbers = itertools.count(1)


def write(folder: str, value: bytes, extension: str = "json") -> str:
    """Writes an encoded value for the host, which deletes the file. Returns its path."""
    path = os.path.join(folder, f"{os.getpid()}.{next(_numbers)}.{extension}")
    try:
        with open(path, "xb") as file:
            file.write(value)
    except OSError as error:
        with contextlib.suppress(OSError):
            os.unlink(path)
        raise HostError(f"a message of {len(value)} bytes needs a file, which cannot be written: {error}", errno.EIO) from None
    return path


def load(message: dict[str, Any], notify: Callable[[str, Any], None]) -> None:
    """Replaces the file that a message names with its value. If that fails, the message gets an `error` instead."""
    member = "params" if "params_file" in message else "result"
    path = message.pop(member + "_file")
    try:
        message[member] = read_json(path)
    except (OSError, ValueError, MemoryError, RecursionError) as error:
        reason = f"the module cannot read a large message: {type(error).__name__}: {error}"
        message["error"] = {"code": CALL_FAILED, "message": reason, "data": {"errno": -errno.EIO}}
    notify("file_read", {"path": path})
