"""A python3 that has the SDK loaded and forks a runner for each module, so that they share its memory and its start.

The host writes a JSON line for each: `{"id", "environment", "stdout", "stderr", "sandbox"}`, with the paths of its pipes. It reads
`{"id", "pid"}` and later `{"id", "exit", "signal"}`, or `{"id", "refused"}` if this Python cannot set up a sandbox. This process ends with
its stdin, and never has a second thread: a fork would copy that one's locks.

With the directory of Ceph's modules as its argument, it also loads their common libraries. It exits with 0 when those have changed on
disk, or when it has had no runner for a while. The host then starts another fork server when it needs one.
"""

from __future__ import annotations

import gc
import importlib
import json
import os
import select
import signal
import sys

import mgrp_runner
from mgrp_runtime.ceph_libraries import CephLibraries

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    from mgrp_runtime.sandbox import Sandbox

_IDLE_SECONDS = 10
_CEPH_MODULES = sys.argv[1] if len(sys.argv) > 1 else None


def _overwrite(field: int, words: list[str]) -> None:
    """Changes the arguments (48) or the environment (50) that /proc shows. The host finds a module's strays by the second."""
    with open("/proc/self/stat", "rb") as stat:
        start, end = map(int, stat.read().rpartition(b")")[2].split()[field - 3:field - 1])
    with open("/proc/self/mem", "r+b", buffering=0) as memory:
        memory.seek(start)
        memory.write(os.fsencode("\0".join(words))[:end - start - 1].ljust(end - start, b"\0"))


def _set_environment(variables: dict[str, str]) -> None:
    os.environ.clear()
    os.environ.update(variables)  # Now the C library has copies, and the old place is free.
    _overwrite(50, [f"{name}={value}" for name, value in variables.items() if name != "MGRP_TOKEN"])


def _create_sandbox(rules: dict[str, Any] | None) -> Sandbox | None:
    if rules is None:
        return None
    from mgrp_runtime import sandbox  # Only now, because ctypes costs memory and may be missing.
    return sandbox.Sandbox(rules)


def _grant(sandbox: Sandbox, child: int, stderr: int) -> None:
    try:
        sandbox.grant()
    except OSError as error:
        os.write(stderr, os.fsencode("%s\n" % error.strerror))
        os.kill(child, signal.SIGKILL)


def _unload_shadowed(folder: str, ahead: set[str]) -> None:
    """What was loaded ahead must not hide the plugin's file of that name: Ceph's modules have an mgr_module of their own."""
    places = [folder, os.path.join(folder, "site-packages")]
    if os.path.exists(os.path.join(folder, "__init__.py")) and os.path.dirname(folder) != _CEPH_MODULES:
        places.append(os.path.dirname(folder))
    own = {file.removesuffix(".py") for place in places if os.path.isdir(place) for file in os.listdir(place)}
    for package in own & ahead:
        for name in ahead:
            if name.partition(".")[0] == package:
                del sys.modules[name]


def _become_runner(environment: dict[str, str], outputs: list[int], ahead: set[str], sandbox: Sandbox | None) -> None:
    os.setsid()
    signal.set_wakeup_fd(-1)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    opened = [os.open(os.devnull, os.O_RDONLY), *outputs]
    for number, file in enumerate(opened):
        os.dup2(file, number)
    kept = -1 if sandbox is None else sandbox.ruleset
    os.closerange(3, max(3, kept))
    os.closerange(max(3, kept + 1), max(opened) + 1)
    folder = environment["MGRP_PATH"]
    os.chdir(folder)
    _set_environment(environment)
    _overwrite(48, ["mgrp_runner.py", environment["MGRP_MODULE"]])
    _unload_shadowed(folder, ahead)
    gc.enable()
    mgrp_runner.main(sandbox)


def _tell(**news: int) -> None:
    os.write(1, json.dumps(news).encode() + b"\n")


def main() -> None:
    _set_environment(dict(os.environ))  # Where that is forbidden it ends here, and the host starts each runner itself.
    gc.disable()
    importlib.import_module("mgrp_runtime.breakpoints")
    importlib.import_module("mgrp_runtime.runner")
    importlib.import_module("mgrp_runtime.shared_memory")
    needed = set(sys.modules)
    if not _CEPH_MODULES:
        importlib.import_module("mgr_module")
    sys.dont_write_bytecode = True  # Until here, Python has saved the SDK's bytecode if it may write there.
    libraries = CephLibraries(_CEPH_MODULES, mgrp_runner.SDK) if _CEPH_MODULES else None
    importlib.import_module("inspect")
    ahead = set(sys.modules) - needed
    gc.freeze()  # A collection would write to every object, and each child would get a copy of it.

    woken, waker = os.pipe2(os.O_NONBLOCK)
    signal.set_wakeup_fd(waker)
    signal.signal(signal.SIGCHLD, lambda *_: None)
    runs: dict[int, int] = {}
    rest = b""
    while True:
        ready = select.select([0, woken], [], [], None if runs else _IDLE_SECONDS)[0]
        if woken in ready:
            os.read(woken, 4096)
            while runs and (ended := os.waitpid(-1, os.WNOHANG))[0]:
                code = os.waitstatus_to_exitcode(ended[1])
                _tell(id=runs.pop(ended[0]), exit=code, **({"signal": -code} if code < 0 else {}))
            continue
        if not ready or not (more := os.read(0, 65536)):
            return
        if libraries is not None and libraries.have_changed():
            return
        *lines, rest = (rest + more).split(b"\n")
        for order in map(json.loads, lines):
            try:
                sandbox = _create_sandbox(order.get("sandbox"))
            except (ImportError, OSError):
                _tell(id=order["id"], refused=1)
                continue
            outputs = [os.open(order[name], os.O_WRONLY) for name in ("stdout", "stderr")]
            if (pid := os.fork()) == 0:
                return _become_runner(order["environment"], outputs, ahead, sandbox)
            if sandbox is not None:
                _grant(sandbox, pid, outputs[1])
            runs[pid] = order["id"]
            _tell(id=order["id"], pid=pid)
            for output in outputs:
                os.close(output)


if __name__ == "__main__":
    main()
