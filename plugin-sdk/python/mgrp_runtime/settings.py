"""The module's options and its key-value store: local copies that the host keeps current."""

from __future__ import annotations

import bisect
import logging
import threading

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, Iterable, List, Mapping, Optional

_TRUE = frozenset(("1", "true", "yes", "on"))
_FALSE = frozenset(("0", "false", "no", "off", ""))
_SIZES = {"k": 10, "m": 20, "g": 30, "t": 40, "p": 50, "e": 60}
_SECONDS = {"s": 1, "m": 60, "h": 3600, "d": 86400, "w": 604800}


class StoredText(str):
    """An option's stored text, with the host's normalized text for each type where that differs."""

    normalized: "Mapping[str, str]"
    problem: "Optional[str]"
    """The host's message if the option's declaration does not allow the text."""


def stored_text(text: str, normalized: "Optional[Mapping[str, str]]", problem: "Optional[str]" = None) -> str:
    if not normalized and problem is None:
        return text
    stored = StoredText(text)
    stored.normalized = normalized or {}
    stored.problem = problem
    return stored


def stored_texts(params: "Mapping[str, Any]", member: str) -> "Dict[str, str]":
    """The options in a message of the host."""
    normalized = params.get("normalized") or {}
    invalid = params.get("invalid") or {}
    return {name: stored_text(text, normalized.get(name), invalid.get(name)) for name, text in (params.get(member) or {}).items()}


def typed(kind: str, text: str) -> "Any":
    """An option's stored text as its declared type. Raises ValueError when the text does not fit."""
    # The host has applied Ceph's rules. The rest of this function also accepts some texts that Ceph rejects, such as "yes".
    if isinstance(text, StoredText):
        text = text.normalized.get(kind, str(text))
    if kind in ("int", "uint"):
        return int(text, 0)
    if kind == "float":
        return float(text)
    if kind == "bool":
        word = text.strip().lower()
        if word in _TRUE:
            return True
        if word in _FALSE:
            return False
        raise ValueError("not a boolean: %r" % text)
    if kind == "size":
        return _scaled(text.strip().lower().rstrip("b").rstrip("i"), {k: 1 << v for k, v in _SIZES.items()})
    if kind in ("secs", "millisecs"):
        return _scaled(text.strip().lower(), _SECONDS)
    return text


def _scaled(text: str, units: "Mapping[str, int]") -> "Any":
    factor = units.get(text[-1:])
    if factor is not None:
        text = text[:-1].strip()
    try:
        return int(text, 0) * (factor or 1)
    except ValueError:
        return float(text) * (factor or 1)


class _PendingWrites:
    """The writes of one key that have no response yet, and how often the host has pushed that key meanwhile."""

    count = 0
    pushes = 0


class LocalCopy:
    """Text by key. Own writes show as soon as the host has accepted them, and never hide a later change."""

    def __init__(self, values: "Mapping[str, str]"):
        self._values: "Dict[str, Any]" = dict(values)
        self._lock = threading.Lock()
        self._sorted: "Optional[List[str]]" = None  # Built by the first listing, so that a start does not pay for it.
        self._writing: "Dict[str, _PendingWrites]" = {}

    def get(self, key: str) -> "Optional[str]":
        return self._values.get(key)

    def prefix(self, prefix: str) -> "Dict[str, str]":
        with self._lock:
            if self._sorted is None:
                self._sorted = sorted(self._values)
            keys = self._sorted
            first = end = bisect.bisect_left(keys, prefix)
            while end < len(keys) and keys[end].startswith(prefix):
                end += 1
            return {key: self._values[key] for key in keys[first:end]}

    def changed(self, values: "Mapping[str, str]", removed: "Iterable[str]") -> None:
        """What the host says the values are now."""
        changes = {**values, **dict.fromkeys(removed)}
        with self._lock:
            self._keep(changes)
            for key in changes:
                if key in self._writing:
                    self._writing[key].pushes += 1

    def write(self, key: str, value: "Optional[str]", call: "Callable[[Callable[[Any], None]], None]") -> None:
        """Send a write through `call`, which is given what to do at the moment the host accepts it."""
        with self._lock:
            pending = self._writing.setdefault(key, _PendingWrites())
            pending.count += 1
            pushes = pending.pushes
        is_waiting = True

        def accepted(result: "Any") -> None:
            with self._lock:
                # What the host has pushed since is at least as new as this write. After a timeout, its pushes are no longer counted.
                if is_waiting and pending.pushes == pushes:
                    self._keep({key: (result or {}).get("value", value)})

        try:
            call(accepted)
        finally:
            with self._lock:
                is_waiting = False
                pending.count -= 1
                if pending.count == 0:
                    del self._writing[key]

    def _keep(self, changes: "Dict[str, Optional[str]]") -> None:
        """None removes a key. `get` takes no lock, so all values change in one `update`, which other threads cannot interrupt."""
        if self._sorted is not None:
            for key, value in changes.items():
                if value is not None and key not in self._values:
                    bisect.insort(self._sorted, key)
                elif value is None and key in self._values:
                    del self._sorted[bisect.bisect_left(self._sorted, key)]
        self._values.update(changes)
        for key, value in changes.items():
            if value is None:
                del self._values[key]


class Options(LocalCopy):
    """The module's stored options, as their declared types."""

    def __init__(self, values: "Mapping[str, str]", mgr_id: str, module: str, is_ceph_module: bool):
        super().__init__(values)
        self._module = module
        self._is_ceph_module = is_ceph_module
        self._mgr_id = mgr_id
        self._types: "Dict[str, str]" = {}
        self._secrets: "List[str]" = []

    def declare(self, options: "Iterable[Mapping[str, Any]]") -> None:
        for option in options:
            self._types[option["name"]] = option.get("type") or "str"
            if option.get("secret"):
                self._secrets.append(option["name"])

    def is_secret(self, name: str) -> bool:
        return name in self._secrets

    def value(self, name: str, localized: bool = False, real_times: bool = False) -> "Any":
        """The stored value, or None when none is stored. ceph-mgr's times are real numbers.

        An invalid value raises RuntimeError. A module for ceph-mgr expects no error, and gets None instead.
        """
        key = "%s/%s" % (self._mgr_id, name)
        text = self.get(key) if localized else None
        if text is None:
            key, text = name, self.get(name)
            if text is None:
                return None
        if isinstance(text, StoredText) and text.problem is not None:
            raise RuntimeError(text.problem)
        kind = self._types.get(name, "str")
        try:
            return float(typed(kind, text)) if real_times and kind in ("secs", "millisecs") else typed(kind, text)
        except ValueError:
            pass  # Its message has the value, which may be a secret.
        if self._is_ceph_module:
            logging.getLogger("mgrp").warning(
                "the stored value %r of option %s is not of type %s; using the default",
                "***" if name in self._secrets else text, name, kind)
            return None
        # The host checks the values only after the module has loaded.
        full_key = "mgr/%s/%s" % (self._module, key)
        remedy = "module secret set %s %s -i FILE" % (self._module, key) if name in self._secrets else (
            "config set mgr %s VALUE --force" % full_key)
        raise RuntimeError("the option %s has an invalid value; expected the type %s; correct it with 'ceph %s'" % (full_key, kind, remedy))
