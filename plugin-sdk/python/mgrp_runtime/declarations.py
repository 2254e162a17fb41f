"""What a module class says about itself, in the words of the protocol."""

from __future__ import annotations

import enum

from . import read_only_methods, scope
from .commands import is_for_ceph_mgr
from .event_loop import finish
from .handlers import Handlers
from .own_names import is_hook

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Dict, List, Sequence

# Modules older than NOTIFY_TYPES are told of everything, as they were.
_ALL_NOTIFY_TYPES = ["mon_map", "osd_map", "fs_map", "service_map", "mon_status", "health", "pg_summary", "clog", "command"]
_OPTION_FIELDS = ("desc", "long_desc", "min", "max", "enum_allowed", "tags", "see_also", "runtime", "secret")


class Declarations:
    """Reads a module class once; `wire` is the answer to `initialize`."""

    def __init__(self, cls: "Any", name: str):
        self._cls = cls
        self.warnings: "List[str]" = []
        self.notes: "List[str]" = list(scope.current().load_notes)
        for register in ("_register_options", "_register_commands"):
            method = getattr(cls, register, None)
            if method is not None:
                method(name)
        self.options = self._options()
        self.handlers = Handlers(cls)
        for handler, handled in self.handlers.all():
            handler.review(cls, handled, self.warnings, self.notes)
        self.serves = self._overrides("serve")

    def can_run(self) -> "Any":
        check = getattr(self._cls, "can_run", None)
        if check is None:
            return True, ""
        try:
            can, reason = finish(check())
        except Exception as e:
            return False, "can_run() failed: %s: %s" % (type(e).__name__, e)
        return bool(can), str(reason or "")

    def wire(self, can_run: bool, reason: str, metrics: "Sequence[Dict[str, Any]]" = ()) -> "Dict[str, Any]":
        return {
            "commands": self._commands(),
            "options": self.options,
            "notify_types": self._notify_types(),
            "schedules": self.handlers.declarations("schedule"),
            "jobs": self.handlers.declarations("job"),
            "routes": self.handlers.declarations("route"),
            **({"mounts": mounts} if (mounts := self.handlers.declarations("mount")) else {}),
            "metrics": list(metrics),
            "can_run": can_run,
            "can_run_reason": reason,
            "serve": self.serves,
            "exports_state": self._overrides("export_state") and is_hook(self._cls, "export_state", arguments=0),
            "imports_state": self._overrides("import_state") and is_hook(self._cls, "import_state", arguments=1),
            # MgrModule has no default: it would hide a mixin's method of this name, and close an existing one to other modules.
            "migrates_store": callable(getattr(self._cls, "migrate_store", None)),
            **read_only_methods.declaration(self._cls),
            "warnings": self.warnings,
            **({"notes": self.notes} if self.notes else {}),
        }

    def _commands(self) -> "List[Dict[str, Any]]":
        commands = []
        signatures = set()
        for entry in getattr(self._cls, "COMMANDS", None) or ():
            if not isinstance(entry, dict) or not isinstance(entry.get("cmd"), str):
                self.warnings.append("an entry of COMMANDS has no 'cmd' and was left out: %.80r" % (entry,))
                continue
            # Ceph's influx declares its commands both in the list and with decorators, which loses nothing.
            signature = tuple(frozenset(word.split(",")) for word in entry["cmd"].split())
            if signature in signatures and is_for_ceph_mgr():
                continue
            signatures.add(signature)
            commands.append({"cmd": entry["cmd"].strip(), "desc": entry.get("desc") or "", "perm": entry.get("perm") or "rw",
                             "poll": entry.get("poll") in (True, "true", "True")})
            if entry.get("secret_args"):
                commands[-1]["secret_args"] = list(entry["secret_args"])
            if entry.get("arg_help"):
                commands[-1]["arg_help"] = entry["arg_help"]
            commands[-1].update(_unknown_properties(entry, ("cmd", "desc", "perm", "poll", "secret_args", "arg_help")))
        return commands

    def _options(self) -> "List[Dict[str, Any]]":
        options = []
        for entry in getattr(self._cls, "MODULE_OPTIONS", None) or getattr(self._cls, "OPTIONS", None) or ():
            default = entry.get("default")
            if default is not None and ("type" not in entry or isinstance(default, (list, dict, tuple, set))):
                default = str(default)  # as ceph-mgr does: the dashboard of 20.2 has a list of clusters as a text
            option = {"name": entry["name"], "type": entry.get("type") or "str", "default": _plain(default)}
            for field in _OPTION_FIELDS:
                if entry.get(field) is not None:
                    option[field] = _plain(entry[field])
            # Ceph's Option class copies vars(), which includes __class__.
            option.update(_unknown_properties(entry, ("name", "type", "default", "level", "__class__") + _OPTION_FIELDS))
            options.append(option)
        return options

    def _notify_types(self) -> "List[str]":
        declared = getattr(self._cls, "NOTIFY_TYPES", None)
        if declared:
            return [str(kind.value) if isinstance(kind, enum.Enum) else str(kind) for kind in declared]
        if self._overrides("notify"):
            self.notes.append("%s has notify() but no NOTIFY_TYPES: it is notified of everything. "
                              "List the types that it needs, for example NOTIFY_TYPES = [NotifyType.osd_map]." % self._cls.__name__)
            return list(_ALL_NOTIFY_TYPES)
        return []

    def _overrides(self, method: str) -> bool:
        """Whether the module has its own, rather than the empty one of mgr_module."""
        own = getattr(self._cls, method, None)
        return own is not None and getattr(own, "__module__", None) not in ("mgr_module", "ceph_module")


def _unknown_properties(entry: "Dict[Any, Any]", valid: "Sequence[str]") -> "Dict[str, Any]":
    """Reports the properties that this SDK does not read. The manager decides which are misspellings."""
    def scalar(value: object) -> object:
        return value[:200] if isinstance(value, str) else bool(value)

    unknown = {str(name): [scalar(item) for item in value] if isinstance(value, (list, tuple, set)) else scalar(value)
               for name, value in entry.items() if name not in valid}
    return {"unknown_properties": unknown, "valid_properties": list(valid)} if unknown else {}


def _plain(value: "Any") -> "Any":
    if isinstance(value, enum.Enum):
        value = value.value
    if isinstance(value, (list, tuple, set, frozenset)):
        return [_plain(v) for v in value]
    return value if isinstance(value, (str, int, float, bool, type(None))) else str(value)
