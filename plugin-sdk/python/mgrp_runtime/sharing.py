"""Many modules in the one interpreter of mgrp-shared. Each has its own runner and connection, and a thread belongs to who started it."""

from __future__ import annotations

import atexit
import builtins
import ctypes
import functools
import importlib
import io
import json
import logging
import os
import socket
import sys
import threading
from contextlib import suppress
from typing import Any, Callable, NoReturn, Optional

from . import bindings, commands, scope, shared_fork
from .breakpoints import refuse_breakpoint
from .import_paths import pth_directories
from .loader import Plugin
from .logs import HostLogHandler
from .own_files import OwnFiles
from .runner import Runner
from .stacks import threads_in_package

_SDK = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
_SET_THREAD_NAME = 15  # PR_SET_NAME
_KILLED, _ABORTED = 137, 134

_libc = ctypes.CDLL(None)
_import = builtins.__import__
_register, _unregister = atexit.register, atexit.unregister
_here = threading.local()
_tenants: dict[str, Tenant] = {}
_documents: dict[Any, Any] = {}


class _PrivatePlugin(Plugin):
    """Imported below its tenant's name, and on nobody's path: two plugins may each have a `table.py`."""

    def put_on_path(self, sdk: str, for_ceph_mgr: bool) -> None:
        self.folders = [folder for folder in (self.path, os.path.join(self.path, "site-packages")) if os.path.isdir(folder)]
        self.folders += [path for libraries in self.folders[1:] for path in pth_directories(libraries)]
        self.names = {file.partition(".")[0] for folder in self.folders for file in os.listdir(folder)
                      if file.endswith((".py", ".pyc", ".so")) or os.path.isdir(os.path.join(folder, file))}
        self.own_files = OwnFiles(self.path, self.name)
        self._for_ceph_mgr = for_ceph_mgr
        self.sources.install([self.path])  # No other directory, because the modules share those imports, but not a cache.
        importlib.invalidate_caches()

    def private_name(self, name: str) -> Optional[str]:
        top, dot, rest = name.partition(".")
        if top in self.names and not self.own_files.yields_to_library(top):
            sys.modules[self.name].__path__ = self.folders
            return f"{self.name}.{name}"
        return self.name + dot + rest if top == os.path.basename(self.path) else None

    def forget(self) -> None:
        self.sources.uninstall()
        for name in list(sys.modules):
            if name.partition(".")[0] == self.name:
                del sys.modules[name]


class Tenant(scope.Scope):
    """One run of a module. `name` is that of its threads, by which the host tells who computes."""

    def __init__(self, name: str, environment: str, write: Callable[[int, str], None], exited: Callable[[int], None]):
        self.name = name
        self.write = write
        self.commands: dict[type, dict[str, Any]] = {}
        self.threads: set[int] = set()
        self.exit_handlers = []
        self.code: Optional[_PrivatePlugin] = None
        self._environment: dict[str, str] = json.loads(environment)
        self._exited = exited
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self._runner = Runner(self._socket, _SDK, self.exit)
        _tenants[name] = self
        threading.Thread(target=self.enter, args=(lambda: self._serve(self._environment),), daemon=True).start()

    def private_plugin(self, name: str, path: str, entry: Optional[str]) -> Plugin:
        self.code = _PrivatePlugin(self.name, path, entry, self._environment)
        return self.code

    def documents(self) -> dict[Any, Any]:
        """Parsed once for all. Each still asks the host, which knows who may read what."""
        return _documents

    def use_log(self, log: HostLogHandler) -> None:
        self.log = log

    def follow_log(self, log: HostLogHandler) -> None:
        logging.getLogger().setLevel(min(logging.getLogger().level, log.level))

    def enter(self, run: Callable[[], None]) -> None:
        _here.tenant = self
        _libc.prctl(_SET_THREAD_NAME, self.name.encode())
        self.threads.add(threading.get_ident())
        try:
            run()
        finally:
            self.threads.discard(threading.get_ident())

    def end(self, code: int = _KILLED) -> None:
        """Its threads end at their next line of Python; one that waits, when it wakes."""
        if shared_fork.is_child() or _tenants.pop(self.name, None) is None:
            return
        self._exited(code)
        with suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)
        self._runner.close()
        if self.code is not None:
            self.code.forget()
        # The runner's own threads end by themselves, and might be holding a lock that all need.
        for ident in threads_in_package(self.name):
            if ident in self.threads and ident != threading.get_ident():
                ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(ident), ctypes.py_object(SystemExit))

    def exit(self, code: int) -> NoReturn:
        self.end(code)
        raise SystemExit(code)

    def _serve(self, environment: dict[str, str]) -> None:
        try:
            self._socket.connect(environment["MGRP_SOCKET"])
            self._runner.greet(environment["MGRP_TOKEN"], environment["MGRP_MODULE"])
            self._runner.run()
        finally:
            self.end(1)


def _tenant() -> Optional[Tenant]:
    return getattr(_here, "tenant", None)


class _Output(io.TextIOBase):
    def __init__(self, number: int):
        self._number = number

    def write(self, text: str) -> int:
        data = text.encode(errors="backslashreplace")
        if (tenant := _tenant()) and not shared_fork.is_child():
            tenant.write(self._number, data.decode())
        else:
            os.write(2, data)
        return len(text)


class _Log(logging.Handler):
    def handle(self, record: logging.LogRecord) -> bool:
        log = scope.current().log
        return log is not None and record.levelno >= log.level and log.handle(record)


class _Commands:
    """In the place of a class's registry of commands."""

    def __init__(self, registry: type):
        self._registry = registry

    def __get__(self, instance: Any, owner: type) -> dict[str, Any]:
        tenant = _tenant()
        return tenant.commands.setdefault(self._registry, {}) if tenant else {}


def _import_privately(name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0) -> Any:
    tenant = _tenants.get(str(globals.get("__name__")).partition(".")[0]) if globals and level == 0 else None
    if tenant is None or tenant.code is None or (private := tenant.code.private_name(name)) is None:
        return _import(name, globals, locals, fromlist, level)
    module = _import(private, globals, locals, fromlist, 0)
    return module if fromlist else sys.modules[private.rsplit(".", name.count("."))[0]]


def _exit_handlers_of_caller() -> Optional[list[Any]]:
    """A handler of a library that all modules share, such as multiprocessing, must not run when one of them stops."""
    tenant = _tenants.get(str(sys._getframe(2).f_globals.get("__name__")).partition(".")[0])
    return None if tenant is None else tenant.exit_handlers


def _register_at_exit(function: Callable[..., Any], /, *args: Any, **kwargs: Any) -> Callable[..., Any]:
    if (handlers := _exit_handlers_of_caller()) is None:
        return _register(function, *args, **kwargs)
    handlers.append(functools.update_wrapper(lambda: function(*args, **kwargs), function, (), ()))
    return function


def _unregister_at_exit(function: Callable[..., Any]) -> None:
    if (handlers := _exit_handlers_of_caller()) is None:
        _unregister(function)
    else:
        handlers[:] = [handler for handler in handlers if handler.__wrapped__ != function]


def end(name: str) -> None:
    if tenant := _tenants.get(name):
        tenant.end()


def install() -> None:
    """Once, before the first tenant."""
    start, leave, nobody = threading.Thread.start, os._exit, scope.Scope()

    def start_for_tenant(thread: Any) -> None:
        if tenant := _tenant():
            enter, run = tenant.enter, thread.run
            thread.run = lambda: enter(run)
        start(thread)

    def exit_tenant(code: int) -> NoReturn:
        tenant = _tenant()
        if tenant and not shared_fork.is_child():
            tenant.exit(code)
        leave(code)

    for owner, name, value in [
            (threading.Thread, "start", start_for_tenant), (builtins, "__import__", _import_privately),
            (os, "_exit", exit_tenant), (os, "abort", lambda: exit_tenant(_ABORTED)), (sys, "breakpointhook", refuse_breakpoint),
            (atexit, "register", _register_at_exit), (atexit, "unregister", _unregister_at_exit),
            (sys, "stdout", _Output(1)), (sys, "stderr", _Output(2)), (scope, "current", lambda: _tenant() or nobody),
            *((registry, "COMMANDS", _Commands(registry)) for registry in (commands.CLICommandBase, commands.CLICommand))]:
        setattr(owner, name, value)
    logging.getLogger().addHandler(_Log())
    sys.path.append(bindings.STAND_INS)
    shared_fork.install()
    sys.setswitchinterval(0.001)
