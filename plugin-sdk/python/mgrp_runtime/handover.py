"""The shutdown of a module, and the state that it passes to its successor in a reload."""

from __future__ import annotations

import errno

from .loader import trimmed_traceback
from .wire import Connection, encode

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Dict


def shut_down(module: Any, reason: str) -> None:
    """Call `shutdown`. It gets the reason only if it has a parameter of that name, because Ceph's modules have none."""
    shutdown = getattr(module, "shutdown", None)
    if shutdown is None:
        return
    function = shutdown
    while hasattr(function, "__wrapped__"):
        function = function.__wrapped__
    code = getattr(function, "__code__", None)
    if code is not None and "reason" in code.co_varnames[:code.co_argcount + code.co_kwonlyargcount]:
        shutdown(reason=reason)
    else:
        shutdown()


def respond_with_state(connection: Connection, request: int, module: Any, limit: int) -> None:
    """Respond to `shutdown` with the module's state, or with the reason why there is none."""
    try:
        result = encode({"state": module.export_state()})
    except BaseException as e:
        connection.fail(request, "%s: %s" % (type(e).__name__, e), data={"errno": -errno.EINVAL, "traceback": trimmed_traceback(e)})
        return
    if len(result) > limit:
        connection.fail(request, "export_state returned %d bytes, which is too large" % len(result), data={"errno": -errno.E2BIG})
    else:
        connection.answer(request, result)


def import_state(module: Any, state: Any) -> Dict[str, Any]:
    module.import_state(state)
    return {}
