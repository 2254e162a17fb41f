"""The parent of a module's runners under --debug. The debugger stays attached to it, and debugpy adds each child to the session.

The host's first request is `listen`, with the port. The other requests and the events are those of mgrp-shared.
"""

from __future__ import annotations

import io
import json
import os
import subprocess
import sys
import threading
from typing import IO

_RUNNER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "mgrp_runner.py")
_MAX_TEXT_LENGTH = 8192

_output_lock = threading.Lock()
_runners: dict[int, subprocess.Popen[bytes]] = {}

# debugpy may print to stdout, and copies sys.stdout to the debugger's console.
_events = os.fdopen(os.dup(1), "w")
os.dup2(2, 1)


def _send(run: int, **event: object) -> None:
    with _output_lock:
        print(json.dumps({"id": run, **event}), file=_events, flush=True)


def _forward(run: int, stream: int, pipe: IO[bytes]) -> None:
    with io.TextIOWrapper(pipe, encoding="utf-8", errors="replace") as lines:
        while text := lines.readline(_MAX_TEXT_LENGTH):
            _send(run, stream=stream, text=text)


def _watch(run: int, runner: subprocess.Popen[bytes]) -> None:
    pipes = enumerate([runner.stdout, runner.stderr], start=1)
    readers = [threading.Thread(target=_forward, args=(run, stream, pipe), daemon=True) for stream, pipe in pipes]
    for reader in readers:
        reader.start()
    code = runner.wait()
    for reader in readers:
        reader.join(0.2)  # A child of the module may keep the pipe open.
    del _runners[run]
    _send(run, exit=code, **({"signal": -code} if code < 0 else {}))


def _start(run: int, environment: dict[str, str]) -> None:
    # Debian's debugpy would log a hundred lines at each start, because it packages pydevd separately.
    environment = {**os.environ, **environment, "PYTHONWARNINGS": "ignore:incompatible copy of pydevd"}
    runner = _runners[run] = subprocess.Popen(
        [sys.executable, "-X", "frozen_modules=off", _RUNNER], env=environment, cwd=environment["MGRP_PATH"],
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    _send(run, pid=runner.pid)
    threading.Thread(target=_watch, args=(run, runner), daemon=True).start()


def main() -> None:
    requests = map(json.loads, sys.stdin)
    first = next(requests)
    try:
        import debugpy
    except ImportError:
        _send(first["id"], refused=f"--debug needs debugpy; install it with '{sys.executable} -m pip install debugpy' "
                                   "or as the package python3-debugpy, or choose another interpreter with --python")
        return
    debugpy.listen(("127.0.0.1", first["listen"]))
    _send(first["id"], exit=0)
    for request in requests:
        if "environment" in request:
            if request["wait_for_debugger"]:
                debugpy.wait_for_client()
            _start(request["id"], request["environment"])
        elif runner := _runners.get(request["id"]):
            runner.kill()


if __name__ == "__main__":
    main()
