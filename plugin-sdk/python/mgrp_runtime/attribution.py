"""Makes a memory profile show the line of the module that asked for a document or parsed JSON, instead of a line of a library.

tracemalloc records only the innermost frame, because recording the twelve that lead to the module slows it fifty times. So a native call
that builds a value is made through a function whose code has the file and line of the module's innermost frame.
"""

from __future__ import annotations

import contextlib
import functools
import json
import marshal
import sys
import types

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Iterator

_MAX_COPY_BYTES = 1 << 20

# A caller that starts later in a text parses one of many values, and counting in the whole text for each would take quadratic time.
_MAX_COUNTED_START = 1024

_is_own_file: Callable[[str], bool] | None = None
_prepare: Callable[[int], None] = lambda objects: None


@contextlib.contextmanager
def enabled(is_own_file: Callable[[str], bool], prepare: Callable[[int], None]) -> Iterator[None]:
    """`prepare` is called before a native call, with about the number of objects that the call will create."""
    global _is_own_file, _prepare
    plain = json.JSONDecoder.raw_decode

    def raw_decode(self: Any, s: str, idx: int = 0) -> Any:
        objects = s.count(",") if isinstance(s, str) and idx <= _MAX_COUNTED_START else 0
        scanner: Any = types.SimpleNamespace(scan_once=functools.partial(call, self.scan_once, objects=objects))
        return plain(scanner, s, idx)

    _prepare, _is_own_file = prepare, is_own_file
    setattr(json.JSONDecoder, "raw_decode", raw_decode)
    try:
        yield
    finally:
        setattr(json.JSONDecoder, "raw_decode", plain)
        _prepare, _is_own_file = lambda objects: None, None
        _caller_at.cache_clear()


def call(function: Callable[..., Any], *args: Any, objects: int = 0) -> Any:
    """Calls a native function. During a memory profile, what it allocates counts for the module's line on this thread's stack."""
    if _is_own_file is None:
        return function(*args)
    _prepare(objects)
    caller = _find_caller()
    return function(*args) if caller is None else caller(function, args)


def bind(function: Callable[[Any], Any]) -> Callable[[Any], Any]:
    """`call` for a function that is called many times in a row. Outside a memory profile, it is that function itself."""
    caller = _find_caller()
    return function if caller is None else lambda argument: caller(function, (argument,))


def _find_caller() -> Any:
    is_own_file = _is_own_file
    if is_own_file is None:
        return None
    frame: types.FrameType | None = sys._getframe(1)
    while frame is not None and not is_own_file(frame.f_code.co_filename):
        frame = frame.f_back
    return frame and _caller_at(frame.f_code.co_filename, frame.f_lineno or frame.f_code.co_firstlineno)


def adopt(value: Any) -> Any:
    """During a memory profile, replaces a JSON value that another thread has parsed with a copy that counts for this thread."""
    if _is_own_file is None:
        return value
    packed = marshal.dumps(value)
    return unpack(packed) if len(packed) <= _MAX_COPY_BYTES else value


def unpack(packed: bytes) -> Any:
    """`marshal.loads` through `call`. A member of a document takes about ten bytes in that format."""
    return call(marshal.loads, packed, objects=len(packed) // 10)


@functools.lru_cache(maxsize=256)
def _caller_at(file: str, line: int) -> types.FunctionType:
    code = (lambda function, args: function(*args)).__code__
    return types.FunctionType(code.replace(co_filename=file, co_firstlineno=line), {})
