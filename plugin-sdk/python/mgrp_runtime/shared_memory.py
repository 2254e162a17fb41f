"""Lets multiprocessing work in a sandbox. It normally uses /dev/shm, where the manager keeps the sockets and documents of all modules."""

from __future__ import annotations

import importlib.machinery
import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import ModuleType
    from typing import Any, Sequence


class _UnnamedSemaphore:
    """A SemLock in anonymous memory, which forked processes share. Its bound methods keep that memory alive."""

    def __init__(self, native: Any, kind: int, value: int, maxvalue: int):
        import ctypes
        import mmap
        self._memory = mmap.mmap(-1, mmap.PAGESIZE)
        address = ctypes.addressof(ctypes.c_char.from_buffer(self._memory))
        if ctypes.CDLL(None, use_errno=True).sem_init(ctypes.c_void_p(address), 1, value) != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        self._lock = native._rebuild(address, kind, maxvalue, None)

    def acquire(self, block: bool = True, timeout: float | None = None) -> bool:
        return bool(self._lock.acquire(block, timeout))

    def release(self) -> None:
        self._lock.release()

    def __enter__(self) -> bool:
        return self.acquire()

    def __exit__(self, *error: object) -> None:
        self.release()

    def __getattr__(self, name: str) -> Any:
        return getattr(self._lock, name)


class _SemaphoreFactory:
    """Replaces the class _multiprocessing.SemLock."""

    def __init__(self, native: Any):
        self._native = native

    def __call__(self, kind: int, value: int, maxvalue: int, name: str, unlink: bool) -> Any:
        try:
            return self._native(kind, value, maxvalue, name, unlink)
        except PermissionError:
            if not unlink:  # A process that is not forked opens the semaphore by its name.
                raise
        return _UnnamedSemaphore(self._native, kind, value, maxvalue)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._native, name)


def _adapt_locks(module: Any) -> None:
    module._multiprocessing.SemLock = _SemaphoreFactory(module._multiprocessing.SemLock)


def _adapt_heap(module: Any) -> None:
    module.Arena._dir_candidates = []  # Value, Array and Barrier then use TMPDIR.


_ADAPTERS = {"multiprocessing.synchronize": _adapt_locks, "multiprocessing.heap": _adapt_heap}


class _AdaptingLoader(importlib.machinery.SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        super().exec_module(module)
        _ADAPTERS[self.name](module)


class _Finder:
    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> importlib.machinery.ModuleSpec | None:
        spec = importlib.machinery.PathFinder.find_spec(name, path) if name in _ADAPTERS else None
        if spec is not None and isinstance(spec.loader, importlib.machinery.SourceFileLoader):
            spec.loader = _AdaptingLoader(name, spec.loader.path)
        return spec


def install() -> None:
    """Adapts multiprocessing when it is imported, because importing it now would slow down the start of every module."""
    sys.meta_path.insert(0, _Finder())
