"""The arguments and tables that the manager refuses. plugin-sdk/protocol/refusal-cases.json keeps this in step with it."""

from __future__ import annotations

import errno
import re
from typing import Any, Mapping

from ..errors import HostError


def check_call(method: str, params: Mapping[str, Any]) -> None:
    if method == "set_store":
        _check_length("a key", params["key"], 512)
    elif method == "set_health_checks":
        for code, check in params["checks"].items():
            _check_length("a health check code", code, 128)
            _check_choice(code + ": severity", check.get("severity"), ["warning", "error"])
    elif method == "cluster_log":
        _check_choice("level", params.get("level"), ["debug", "info", "sec", "warning", "error"])
        _check_length("a channel name", params.get("channel"), 128)
    elif method == "set_uri":
        if len(params.get("uri") or "") > 4096:
            raise HostError("a URI may have at most 4096 characters", errno.E2BIG)
        if "name" in params and not re.fullmatch("[a-z][a-z0-9_]{0,62}", params["name"]):
            raise HostError("a service name must be lowercase letters, digits and _", errno.EINVAL)


def checked_reply(reply: dict[str, Any]) -> dict[str, Any]:
    """The reply of a command, or the error that replaces it."""
    if "table" not in reply:
        return reply
    keys = [column["key"] for column in reply["table"]["columns"]]
    has_valid_keys = len(set(keys)) == len(keys) and all(1 <= len(key) <= 64 for key in keys)
    if has_valid_keys and 1 <= len(keys) <= 64 and len(keys) * len(reply["table"]["rows"]) <= 500_000:
        return reply
    problem = "a table must have 1 to 64 columns with distinct keys of 1 to 64 characters, and at most 500000 cells"
    return {"retval": -errno.EINVAL, "stdout": "", "stderr": problem}


def _check_length(what: str, text: str | None, limit: int) -> None:
    if text is not None and not 1 <= len(text) <= limit:
        raise HostError("%s must have 1 to %d characters" % (what, limit), errno.EINVAL)


def _check_choice(what: str, value: str | None, choices: list[str]) -> None:
    if value is not None and value not in choices:
        raise HostError("%s '%s' is not one of %s" % (what, value, ", ".join(choices)), errno.EINVAL)
