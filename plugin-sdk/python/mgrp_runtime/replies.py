"""What a command returns, checked and converted for the host."""

from __future__ import annotations

import errno

from .errors import CallRefused
from .findings import Findings
from .tables import Table
from .wire import encode

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def to_reply(result: Any) -> dict[str, Any]:
    """A command's (retval, stdout, stderr), Table or Findings for the wire."""
    if isinstance(result, Findings):
        return {"retval": 0, "stdout": result.stdout, "stderr": "", "findings": result.to_wire()}
    if isinstance(result, Table):
        return {"retval": 0, "stdout": "", "stderr": "", "table": result.to_wire()}
    if not isinstance(result, (tuple, list)) or len(result) != 3:
        return _wrong("returned %s" % _describe(result))
    retval, stdout, stderr = result
    if not isinstance(retval, int):
        return _wrong("returned %s as its return value" % _describe(retval))
    reply: dict[str, Any] = {"retval": int(retval), "stdout": "", "stderr": ""}
    for name, text in (("stdout", stdout), ("stderr", stderr)):
        if isinstance(text, str):
            try:
                if not text.isascii():
                    text.encode()
                reply[name] = text
                continue
            except UnicodeEncodeError:
                text = text.encode("utf-8", "surrogateescape" if name == "stdout" else "backslashreplace")
        if not isinstance(text, (bytes, bytearray)):
            return _wrong("returned %s as its %s" % (_describe(text), name))
        try:
            reply[name] = bytes(text).decode()
        except UnicodeDecodeError:
            if name == "stderr":
                reply[name] = bytes(text).decode("utf-8", "backslashreplace")
            else:
                import base64
                del reply["stdout"]
                reply["stdout_base64"] = base64.b64encode(text).decode()
    return reply


def _describe(value: Any) -> str:
    return "%s (%.60r)" % (type(value).__name__, value)


def _wrong(what: str) -> dict[str, Any]:
    return {"retval": -errno.EINVAL, "stdout": "",
            "stderr": "The module %s. A command must return (int, str, str): retval, stdout, stderr; or a Table." % what}


def refused_reply(error: BaseException) -> bytes | None:
    return encode(to_reply((-error.errno, "", str(error)))) if isinstance(error, CallRefused) else None


def failed_reply(text: str) -> bytes:
    text = text.encode("utf-8", "backslashreplace").decode()
    return encode({"retval": -errno.EINVAL, "stdout": "", "stderr": text})
