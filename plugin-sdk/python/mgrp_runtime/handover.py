"""The shutdown of a module, and the state that it passes to its successor in a reload."""

from __future__ import annotations

import errno

from .errors import ProtocolFailure, describe
from .event_loop import finish, finish_hook
from .loader import trimmed_traceback
from .wire import encode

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
        finish_hook(shutdown(reason=reason), "shutdown")
    else:
        finish_hook(shutdown(), "shutdown")


def export_state(module: Any, limit: int) -> bytes | ProtocolFailure:
    """The response to `shutdown`: the module's state, or the reason why there is none."""
    try:
        result = encode({"state": finish(module.export_state())})
    except BaseException as e:
        return ProtocolFailure(describe(e), errno=-errno.EINVAL, traceback=trimmed_traceback(e))
    if len(result) > limit:
        return ProtocolFailure("export_state returned %d bytes, which is too large" % len(result), errno=-errno.E2BIG)
    return result


def import_state(module: Any, state: Any) -> Dict[str, Any]:
    finish_hook(module.import_state(state), "import_state")
    return {}
