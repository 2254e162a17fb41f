"""Enforces a plugin's plugin.json in a test, with the rules and messages of the host."""

from __future__ import annotations

import errno
import json
import os
import re
from typing import Any, Mapping

from ..errors import HostError
from .levels import EXCLUDES_FIRST, RULES

_STRING = r'("(?:[^"\\]|\\.)*")'
_CAPABILITIES = ("documents", "commands", "store", "remote", "options", "health", "progress", "cluster_log", "rados", "call_routes")

_DOCUMENT_OF_CALL = {
    "get_counters": "counters", "get_counter": "counters", "get_counter_table": "counters", "get_perf_schema": "counters",
    "get_server": "servers", "get_metadata": "metadata", "get_daemon_status": "metadata",
    "get_placement": "osd_map", "get_upmaps": "osd_map", "perf_query_add": "perf_queries",
}
_FLAG_OF_CALL = {
    "set_health_checks": ("health", "raise health checks"),
    "cluster_log": ("cluster_log", "write to the cluster log"),
    "call_route": ("call_routes", "call the routes of other modules"),
    **dict.fromkeys(("progress_update", "progress_complete", "progress_clear"), ("progress", "report progress")),
    **dict.fromkeys(("get_rados", "register_client", "unregister_client"), ("rados", "connect to the cluster with librados")),
}


class Manifest:
    """A directory without plugin.json is a module of ceph-mgr, which may do everything."""

    def __init__(self, folder: str, module: str):
        self._module = module
        path = os.path.join(folder, "plugin.json")
        fields = _read(path) if os.path.exists(path) else {"compatibility": "ceph-mgr"}
        self.is_unrestricted = "compatibility" in fields
        self.entry: str | None = fields.get("entry")
        self._keeps_ports = fields.get("keep_ports") is True
        self.limits: dict[str, Any] = fields.get("limits") or {}
        self._granted: dict[str, Any] = fields.get("capabilities") or {}
        for name, value in self.limits.items():
            if type(value) not in (int, float):
                raise ValueError("%s: limits.%s must be a number, without quotes: %.60r" % (path, name, value))
        for name, value in self._granted.items():
            if name not in _CAPABILITIES:
                raise ValueError("%s: capabilities.%s: unknown field; valid fields are %s" % (path, name, ", ".join(_CAPABILITIES)))
            if not isinstance(value, list if name in _CAPABILITIES[:5] else bool):
                raise ValueError("%s: capabilities.%s has the wrong type: %.60r" % (path, name, value))

    def check(self, method: str, params: Mapping[str, Any]) -> None:
        """Raises HostError with errno 13 if the manifest does not allow the call."""
        if method == "listen" and not self._keeps_ports:
            raise HostError("'listen' needs \"keep_ports\": true in the module's plugin.json", errno.EACCES)
        if self.is_unrestricted or (method == "get" and params["name"] == "mon_connection"):
            return
        if method == "get" or method in _DOCUMENT_OF_CALL:
            name = _DOCUMENT_OF_CALL.get(method) or params["name"]
            name = "pg_stats" if name.startswith("pg_stats ") else name
            kinds = [kind for kind in ("device", "daemon_options") if name.startswith(kind + " ")]
            self._require("documents", name, "read '%s'" % name, kinds)
        elif method == "send_command":
            prefix = params["cmd"].get("prefix", "")
            words = prefix.split(" ")
            self._require("commands", prefix, "send '%s'" % prefix, [" ".join(words[:count]) for count in range(1, len(words))])
        elif method == "set_store":
            key = params["key"].removeprefix("x/")  # the fake manager's ID, in a localized key
            self._require("store", key, "write the key '%s'" % params["key"], [key[:length] for length in range(1, len(key))])
        elif method == "remote":
            target = "%s.%s" % (params["module"], params["method"])
            self._require("remote", target, "call " + target, [params["module"] + ".*"])
        elif method in ("get_module_option", "set_module_option") and params["module"] != self._module:
            verb = "read" if method == "get_module_option" else "change"
            self._require("options", params["module"], "%s options of module '%s'" % (verb, params["module"]), [])
        elif method in _FLAG_OF_CALL:
            flag, action = _FLAG_OF_CALL[method]
            if not self._granted.get(flag):
                raise self._denial(action, '"%s": true' % flag)

    def _require(self, capability: str, name: str, action: str, wider: list[str]) -> None:
        if not {"*", name, *wider} & set(self._granted.get(capability, ())):
            raise self._denial(action, '"%s": ["%s"]' % (capability, name))

    def _denial(self, action: str, entry: str) -> HostError:
        return HostError("module '%s' may not %s; add %s to \"capabilities\" in its plugin.json" % (self._module, action, entry),
                         errno.EACCES)


def level_rules(folder: str) -> list[str]:
    """The Python rules of a plugin's level, as a cluster that has not run it before applies them."""
    path = os.path.join(folder, "plugin.json")
    try:
        fields = _read(path)
    except (OSError, ValueError):
        fields = {}  # Only a strict test needs a valid manifest.
    required = (fields.get("requires") or {}).get("mgrp", "")
    level = fields.get("level", "0.7" if re.search(EXCLUDES_FIRST, required) else "0.6")
    if level not in list(RULES):
        raise ValueError("%s: level must be one of the strings %s" % (path, ", ".join(RULES)))
    return RULES[level]


def _read(path: str) -> dict[str, Any]:
    """Like the host, this accepts a byte order mark, comments and trailing commas."""
    try:
        with open(path, encoding="utf-8-sig") as file:
            text = re.sub(_STRING + r"|//[^\n]*|/\*[\s\S]*?\*/", lambda found: found[1] or " ", file.read())
        fields = json.loads(re.sub(_STRING + r"|,(?=\s*[\]}])", lambda found: found[1] or "", text))
    except ValueError as error:
        raise ValueError("%s is not JSON in UTF-8: %s" % (path, error)) from None
    if not isinstance(fields, dict):
        raise ValueError("%s must contain a JSON object" % path)
    return fields
