"""Cluster documents, parsed once per version."""

from __future__ import annotations

import gc
import json
import marshal
import threading

from .wire import decode

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, Optional, Tuple

_LARGE = 256 * 1024
_KEPT = 64
# Parsing this much takes about a second, and keeping a second copy would count against the module's memory limit.
_HUGE = 32 * 1024 * 1024

# The C parser holds the interpreter lock to the end, so the runner could not answer the host's pings. A hook lets other threads run.
_decode_huge = json.JSONDecoder(object_hook=lambda members: members).decode


def _build(parse: "Callable[[Any], Any]", data: "str | bytes") -> "Any":
    """The collector would walk every object again and again while a large document is built, so it waits."""
    pause = len(data) > _LARGE and gc.isenabled()
    if pause:
        gc.disable()
    try:
        return parse(data)
    finally:
        if pause:
            gc.enable()


def read_json(path: str) -> "Any":
    with open(path, "rb") as f:
        text = f.read().decode()
    return _build(_decode_huge if len(text) > _HUGE else decode, text)


def with_changes(value: "Dict[str, Any]", changes: "Dict[str, Any]") -> "Dict[str, Any]":
    """The next version of a document. What did not change is the same object in both, and the older one stays as it is."""
    value = dict(value)
    value.update(changes.get("set") or {})
    for name, elements in (changes.get("items") or {}).items():
        items = list(value[name])
        for index, element in elements:
            if index == len(items):
                items.append(element)
            else:
                items[index] = element
        value[name] = items
    return value


class Documents:
    """Answers `get` from the copy in hand whenever the host says that it is still current.

    Shared: everybody gets the same object, to be treated as read-only. Private: each caller gets its own.
    """

    _lock = threading.Lock()  # one for all, for they may have one `kept`

    def __init__(self, request: "Callable[[str, Any], Any]", shared: bool, kept: "Optional[Dict[Any, Any]]" = None):
        self._request = request
        self._shared = shared
        self._kept: "Dict[Any, Tuple[int, Any, Optional[bytes]]]" = {} if kept is None else kept

    def get(self, method: str, params: "Dict[str, Any]", key: "Any", mutable: bool) -> "Any":
        private = mutable or not self._shared
        kept = self._kept.get(key)
        previous_version, previous_value, previous_copy = kept or (0, None, None)
        if previous_value is None and previous_copy is None:
            kept = None  # Only its version was recorded.
        for _ in range(4):
            if kept is not None:
                more = dict(params, have=kept[0])
                if kept[1] is not None and method == "get":
                    more["changes"] = True
                answer = self._request(method, more)
                if answer.get("unchanged"):
                    return self._hand_out(key, kept, private)
            else:
                answer = self._request(method, params)
            version = answer.get("version") or 0
            path = answer.get("path")
            changes = answer.get("changes")
            if changes is not None:
                value = with_changes(kept[1], changes)
            elif path is None:
                value = answer.get("value")
            else:
                try:
                    value = read_json(path)
                except FileNotFoundError:
                    kept = None  # a newer version has replaced the file meanwhile: ask again
                    continue
            if private and answer.get("size", 0) > _HUGE:
                with self._lock:
                    self._kept.pop(key, None)
                return value
            if not version:
                return value
            if path is not None and not self._shared and previous_copy is None and version != previous_version:
                # Copying a large document pays only for a module that reads one version twice, and this one has not done so yet.
                self._keep(key, (version, None, None))
                return value
            fresh = (version, None, marshal.dumps(value)) if private and not self._shared else (version, value, None)
            self._keep(key, fresh)
            return value if fresh[1] is None else self._hand_out(key, fresh, private)
        raise FileNotFoundError("%s: the document's file was replaced four times while it was being read" % (params,))

    def _hand_out(self, key: "Any", kept: "Tuple[int, Any, Optional[bytes]]", private: bool) -> "Any":
        if not private:
            return kept[1]
        packed = kept[2]
        if packed is None:
            packed = marshal.dumps(kept[1])
            self._keep(key, (kept[0], kept[1], packed))
        return _build(marshal.loads, packed)

    def _keep(self, key: "Any", entry: "Tuple[int, Any, Optional[bytes]]") -> None:
        with self._lock:
            current = self._kept.get(key)
            if current is not None and current[0] > entry[0]:
                return  # another thread has fetched a newer one
            self._kept.pop(key, None)
            while len(self._kept) >= _KEPT:
                del self._kept[next(iter(self._kept))]
            self._kept[key] = entry
