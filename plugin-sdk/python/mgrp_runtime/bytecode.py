"""Gives Python's finders a loader that keeps bytecode in the module's private cache, and never runs that of an edited file.

Python trusts a file in `__pycache__` if the source has the same size and second, which a quick edit keeps. An entry of the private cache
is valid only for the content that it was compiled from.
"""

from __future__ import annotations

import contextlib
import marshal
import os
import sys
from importlib import machinery
from importlib.util import cache_from_source, source_hash

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping
    from types import CodeType
    from typing import Any

CACHE_VARIABLE = "MGRP_CACHE_DIR"

_HASH_BYTES = 8


class SourceFiles:
    """How one module's source files are loaded. The module can write `cache`, so nothing may use this before its sandbox is set up.

    `folder` is the plugin's directory, or None if it is installed by the system. `on_read` gets each file of code that is read.
    """

    def __init__(self, cache: str | None, folder: str | None = None, on_read: Callable[[str, bytes], None] | None = None) -> None:
        self.on_read = on_read
        self._cache = cache
        self._editable = _prefixes([folder, os.path.realpath(folder)] if folder else [])
        self._libraries = tuple(os.path.join(prefix, "site-packages", "") for prefix in self._editable)
        self._roots: tuple[str, ...] = ()
        self._standard_hook = machinery.FileFinder.path_hook(
            (machinery.ExtensionFileLoader, machinery.EXTENSION_SUFFIXES),
            (self.create_loader, machinery.SOURCE_SUFFIXES),  # type: ignore[arg-type]
            (machinery.SourcelessFileLoader, machinery.BYTECODE_SUFFIXES))

    def install(self, directories: Iterable[str]) -> None:
        """Use the loader in the plugin's directory and below these. Anything else, such as a zip file, is left to Python's hooks."""
        roots = _prefixes(directories)
        self._roots = self._editable + roots
        sys.path_hooks.insert(0, self._create_finder)
        for path in list(sys.path_importer_cache):
            if path + os.sep in roots or (path + os.sep).startswith(self._editable):
                sys.path_importer_cache.pop(path, None)

    def uninstall(self) -> None:
        with contextlib.suppress(ValueError):
            sys.path_hooks.remove(self._create_finder)

    def create_loader(self, name: str, path: str) -> machinery.SourceFileLoader:
        return _Loader(name, path, self)

    def trusts_pycache(self, source: str) -> bool:
        """In a plugin, only the bytecode that pip has left is used, and only if it was written after the last change of its source."""
        path = os.path.abspath(source)
        if not path.startswith(self._libraries):
            return not path.startswith(self._editable)
        try:
            compiled, edited = os.stat(cache_from_source(path)), os.stat(path)
        except OSError:
            return False
        return compiled.st_mtime_ns > edited.st_mtime_ns and compiled.st_ctime_ns > edited.st_ctime_ns

    def find_or_compile(self, source: bytes, path: str, compile_source: Callable[[], CodeType]) -> CodeType:
        """An entry has the hashes of the source and of the code, and then the code. The hashes depend on Python's bytecode version."""
        if not self._cache:
            return compile_source()
        entry = os.path.join(self._cache, f"{_hash(os.fsencode(path)).hex()}.{sys.flags.optimize}.code")
        key = _hash(source)
        code = _read_entry(entry, key)
        if code is None:
            code = compile_source()
            _write_entry(entry, key, code)
        return code

    def _create_finder(self, path: str) -> Any:
        if not (os.path.abspath(path) + os.sep).startswith(self._roots):
            raise ImportError("not a directory of this module")
        return self._standard_hook(path)


class _Loader(machinery.SourceFileLoader):
    def __init__(self, name: str, path: str, files: SourceFiles) -> None:
        super().__init__(name, path)
        self._files = files

    def get_data(self, path: str) -> bytes:
        data = super().get_data(path)
        if self._files.on_read is not None and path.endswith((self.path, ".pyc")):  # pkgutil also reads data files this way.
            self._files.on_read(path, data)
        return data

    def path_stats(self, path: str) -> Mapping[str, Any]:
        if not self._files.trusts_pycache(path):
            raise OSError("its bytecode may be outdated")  # Python then reads the source.
        return super().path_stats(path)

    def set_data(self, path: str, data: Any, *, _mode: int = 0o666) -> None:
        """Nothing is written next to a source file, where another module or version could read it."""

    def source_to_code(self, data: Any, path: Any, *more: Any, **options: Any) -> CodeType:  # type: ignore[override]
        standard = super().source_to_code
        if options or not isinstance(data, bytes):
            return standard(data, path, *more, **options)
        return self._files.find_or_compile(data, path, lambda: standard(data, path, *more))


def _hash(data: Any) -> bytes:
    digest: Any = source_hash(data)  # Older type stubs declare an int.
    return bytes(digest)


def _prefixes(directories: Iterable[str]) -> tuple[str, ...]:
    return tuple(os.path.join(directory, "") for directory in directories)


def _read_entry(path: str, key: bytes) -> CodeType | None:
    try:
        with open(path, "rb", buffering=0) as file:
            entry = memoryview(file.read())
    except OSError:
        return None
    data = entry[2 * _HASH_BYTES:]
    if entry[:2 * _HASH_BYTES] != key + _hash(data):
        return None
    code: CodeType = marshal.loads(data)
    return code


def _write_entry(path: str, key: bytes, code: CodeType) -> None:
    """A full disk or a second writer can leave a damaged entry. Its hash is then wrong, and the next start replaces it."""
    data = marshal.dumps(code)
    with contextlib.suppress(OSError), open(path, "wb") as file:
        file.write(key + _hash(data) + data)
