"""What goes wrong between a module and its host, as exceptions and as protocol errors."""

from __future__ import annotations

import errno

CALL_FAILED = -32000
PARSE_ERROR = -32700
METHOD_NOT_FOUND = -32601
BAD_PARAMS = -32602


class HostError(RuntimeError):
    """The host refused or could not do a call. `errno` is positive, as in OSError (13 = not allowed by the manifest)."""

    def __init__(self, message: str, errno: int = errno.EIO, code: int = CALL_FAILED):
        super().__init__(message)
        self.errno = errno
        self.code = code

    @staticmethod
    def from_wire(method: str, error: object) -> "HostError":
        if not isinstance(error, dict):
            return HostError("the manager responded to %s with a malformed error" % method)
        data = error.get("data")
        number = data.get("errno") if isinstance(data, dict) else None
        return HostError(str(error.get("message") or "%s failed" % method),
                         abs(number) if isinstance(number, int) else errno.EIO,
                         error.get("code", CALL_FAILED))


class CallRefused(HostError):
    """If a command does not catch it, the caller gets its errno and message, and no traceback."""


class StreamError(ConnectionAbortedError):
    """A streamed body was aborted or cancelled, which is not a failure of the module."""


class NoClusterAccess(RuntimeError):
    """A feature is unavailable, because it exists only in ceph-mgr, or because it needs a missing package or a real cluster."""


def extension_hint(e: BaseException) -> str:
    """The message for an import that lacks its extension for this Python; otherwise empty. A library's own can be pages long."""
    if not isinstance(e, (ImportError, AttributeError)) and not isinstance(e.__cause__, ImportError):
        return ""
    from .foreign_extensions import explain_foreign_extension
    return explain_foreign_extension(e) or ""


def describe(e: BaseException) -> str:
    """The exception's type and message; only its type if its `__str__` fails."""
    try:
        return "%s: %s" % (type(e).__name__, extension_hint(e) or e)
    except Exception:
        return type(e).__name__


class ProtocolFailure(Exception):
    """An error answer to the host, with its data."""

    def __init__(self, message: str, code: int = CALL_FAILED, **data: object):
        super().__init__(message)
        self.code = code
        self.data = data
