"""What a command returns, checked and converted for the host."""

from __future__ import annotations

import errno

from .errors import CallRefused, HostError
from .findings import Findings
from .host import current
from .tables import Table, Tables, members_of
from .wire import encode

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def to_reply(result: Any) -> dict[str, Any]:
    """A command's (retval, stdout, stderr), Table, Tables or Findings for the wire."""
    if isinstance(result, Findings):
        return {"retval": 0, "stdout": result.stdout, "stderr": "", "findings": result.to_wire()}
    if isinstance(result, (Table, Tables)):
        return {"retval": 0, "stdout": "", "stderr": "", **members_of(result)}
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


def encode_objects(value: Any) -> bytes:
    """JSON for a value that may need `plain`. Other values are encoded without a pass over them."""
    try:
        return encode(value)
    except (TypeError, ValueError):
        from .json_values import plain
        return encode(plain(value))


def _describe(value: Any) -> str:
    return "%s (%.60r)" % (type(value).__name__, value)


def _wrong(what: str) -> dict[str, Any]:
    return failed_reply(
        "The module %s. A command must return (int, str, str): retval, stdout, stderr; or a Table, Tables or Findings." % what)


def refused_reply(error: BaseException) -> bytes | None:
    """The reply to a command that has not caught a refusal. For a denial, the host's message is more useful than a traceback."""
    if _is_error_response(error) and not current().is_ceph_module:  # ceph-mgr returns its traceback.
        return encode(to_reply(error.format_response()))  # type: ignore[attr-defined]
    code = error.errno if isinstance(error, HostError) else getattr(error, "_mgrp_errno", 0)
    is_refusal = isinstance(error, CallRefused) or (code in (errno.EACCES, errno.EPERM) and not current().is_ceph_module)
    return encode(to_reply((-code, "", str(error)))) if is_refusal else None


def deliberate_error(error: BaseException) -> tuple[int, str] | None:
    """The negative errno value and the message of an exception that a module raises to refuse a request."""
    if isinstance(error, CallRefused):
        return -error.errno, str(error)
    if _is_error_response(error):
        retval, _, message = error.format_response()  # type: ignore[attr-defined]
        return -abs(retval), message
    return None


def _is_error_response(error: BaseException) -> bool:
    """Ceph's own object_format can replace the SDK's, and has its own class."""
    return any(cls.__name__ == "ErrorResponseBase" and cls.__module__ == "object_format" for cls in type(error).__mro__)


def failed_reply(message: str, trace: str | None = None) -> dict[str, Any]:
    """The reply to a command whose code has failed. The host logs and counts it."""
    text = (trace or message).encode("utf-8", "backslashreplace").decode()
    return {"retval": -errno.EINVAL, "stdout": "", "stderr": text, "failure": message}
