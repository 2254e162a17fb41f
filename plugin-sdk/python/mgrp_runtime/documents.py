"""Cluster documents, parsed once per version."""

from __future__ import annotations

import marshal
import threading

from . import attribution, idle_memory
from .json_files import collector_paused, read_json
from .read_only import ReadOnlyDict, ReadOnlyList, freeze, guard_heaps, thaw

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, Optional

_KEPT = 64
_ATTEMPTS = 4
# Parsing this much takes about a second, and keeping a second copy would count against the module's memory limit.
_HUGE = 32 * 1024 * 1024


def with_changes(value: "Dict[str, Any]", changes: "Dict[str, Any]") -> "Dict[str, Any]":
    """The next version of a document. What did not change is the same object in both, and the older one stays as it is."""
    value = attribution.call(dict, value)
    value.update(freeze(changes.get("set") or {}))
    for name, elements in (changes.get("items") or {}).items():
        items = attribution.call(list, value[name])
        for index, element in freeze(elements):
            if index == len(items):
                items.append(element)
            else:
                items[index] = element
        value[name] = attribution.call(ReadOnlyList, items)
    return attribution.call(ReadOnlyDict, value)


class _Copy:
    """One version of a document: the shared `value`, the `packed` form from which private copies are made, both or neither."""

    __slots__ = ("version", "size", "value", "packed")

    def __init__(self, version: int, size: int, value: "Any" = None, packed: "Optional[bytes]" = None):
        self.version = version
        self.size = size  # Of its JSON file; 0 if it arrived in a message.
        self.value = value
        self.packed = packed

    def serves(self, private: bool) -> bool:
        return (self.value is not None or self.packed is not None) and not (private and self.size > _HUGE)

    def hand_out(self, private: bool) -> "Any":
        if not private:
            return self.value
        if self.packed is None:
            self.packed = marshal.dumps(thaw(self.value))
        with collector_paused(len(self.packed)):
            return attribution.unpack(self.packed)


class Documents:
    """Answers `get` from the copy in hand whenever the host says that it is still current.

    Shared: everybody gets the same read-only object. Private: each caller gets its own.
    No local variable refers to a cached copy during a wait, because that would keep it in memory while its successor is parsed.
    """

    _lock = threading.Lock()  # one for all, for they may have one `kept`
    _large_parse = threading.Lock()

    def __init__(self, request: "Callable[[str, Any], Any]", shared: bool, kept: "Optional[Dict[Any, Any]]" = None):
        self._request = request
        self._shared = shared
        if shared:
            guard_heaps()
        self._kept: "Dict[Any, _Copy]" = {} if kept is None else kept

    def get(self, method: str, params: "Dict[str, Any]", key: "Any", mutable: bool) -> "Any":
        private = mutable or not self._shared
        question = self._question(method, params, key, private)
        have = question.get("have")
        answer = self._request(method, question)
        if answer.get("unchanged") or answer.get("changes") is not None:
            value = self._from_cache(key, have, answer, private)
            if value is not None:
                return value
            answer = self._request(method, params)  # The copy was released or replaced meanwhile.
        if answer.get("size", 0) < idle_memory.LARGE_BYTES:
            return self._load(method, params, key, have, answer, private)
        with self._large_parse:
            return self._load(method, params, key, have, answer, private)

    def _question(self, method: str, params: "Dict[str, Any]", key: "Any", private: bool) -> "Dict[str, Any]":
        kept = self._kept.get(key)
        if kept is None or not kept.serves(private):
            return params
        if kept.value is not None and method == "get":
            return dict(params, have=kept.version, changes=True)
        return dict(params, have=kept.version)

    def _from_cache(self, key: "Any", have: "Optional[int]", answer: "Dict[str, Any]", private: bool) -> "Any":
        """The document that `answer` names, or a later version that another thread has fetched. None if it has to be read."""
        kept = self._kept.get(key)
        if kept is None or not kept.serves(private):
            return None
        version = have if answer.get("unchanged") else answer.get("version")
        if not version:
            return None
        if kept.version == have and answer.get("changes") is not None:
            kept = _Copy(version, kept.size, with_changes(kept.value, answer["changes"]))
        elif kept.version < version or (kept.version > version and kept.version == have):
            return None
        self._keep(key, kept)
        return kept.hand_out(private)

    def _load(self, method: str, params: "Dict[str, Any]", key: "Any", have: "Optional[int]", answer: "Dict[str, Any]",
              private: bool) -> "Any":
        for _ in range(_ATTEMPTS):
            if answer.get("path") is None:
                return self._adopt(key, answer, answer.get("value"), private, is_reused=True)
            value = self._from_cache(key, have, answer, private)
            if value is not None:
                return value
            is_reused = self._is_reused(key, answer.get("version"))
            if answer.get("size", 0) >= idle_memory.LARGE_BYTES:
                _forget(self._kept, key)
                idle_memory.trim()
            try:
                value = read_json(answer["path"])
            except FileNotFoundError:
                answer = self._request(method, params)  # a newer version has replaced the file meanwhile
                continue
            return self._adopt(key, answer, value, private, is_reused)
        raise FileNotFoundError("%s: the document's file was replaced four times while it was being read" % (params,))

    def _is_reused(self, key: "Any", version: "Optional[int]") -> bool:
        """Copying a large document pays only for a module that has read one version twice."""
        kept = self._kept.get(key)
        return kept is not None and (kept.packed is not None or kept.version == version)

    def _adopt(self, key: "Any", answer: "Dict[str, Any]", value: "Any", private: bool, is_reused: bool) -> "Any":
        version, size = answer.get("version") or 0, answer.get("size", 0)
        if not version or (private and size > _HUGE):
            return value if private else freeze(value)
        if not self._shared:
            self._keep(key, _Copy(version, size, packed=marshal.dumps(value) if is_reused else None))
            return value
        packed = marshal.dumps(value) if private else None
        with collector_paused(size):
            fresh = _Copy(version, size, freeze(value), packed)
        self._keep(key, fresh)
        return fresh.hand_out(private)

    def _keep(self, key: "Any", entry: _Copy) -> None:
        kept = self._kept
        with self._lock:
            current = kept.get(key)
            if current is not None and current.version > entry.version:
                return  # another thread has fetched a newer one
            kept.pop(key, None)
            while len(kept) >= _KEPT:
                del kept[next(iter(kept))]
            kept[key] = entry
        if entry.size >= idle_memory.LARGE_BYTES:
            idle_memory.release_later((id(kept), key), lambda: _forget(kept, key))


def _forget(kept: "Dict[Any, _Copy]", key: "Any") -> None:
    with Documents._lock:
        forgotten = kept.pop(key, None)
    del forgotten  # Freeing a large document takes a while, so it happens outside the lock.
