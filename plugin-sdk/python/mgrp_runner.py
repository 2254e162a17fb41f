"""The Python runner of MgrPlatform: `python3 mgrp_runner.py`, with the four MGRP_ variables in its environment.

The host starts it. By hand, or under a debugger: `mgrp ceph module attach NAME` prints the variables.
"""

from __future__ import annotations

import faulthandler
import os
import signal
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from mgrp_runtime.sandbox import Sandbox

SDK = os.path.dirname(os.path.abspath(__file__))


def main(sandbox: Sandbox | None = None) -> None:
    if sys.version_info < (3, 9):
        sys.exit("mgrp_runner.py needs Python 3.9 or later; this is %s" % sys.version.split()[0])
    missing = [name for name in ("MGRP_SOCKET", "MGRP_TOKEN", "MGRP_MODULE", "MGRP_PATH") if not os.environ.get(name)]
    if missing:
        sys.exit("mgrp_runner.py is started by the host. To start it by hand, set %s; "
                 "`mgrp ceph module attach NAME` prints the values." % ", ".join(missing))
    token = os.environ.pop("MGRP_TOKEN")
    for stream in (sys.stdout, sys.stderr):
        stream.reconfigure(encoding="utf-8", errors="backslashreplace", line_buffering=True)  # type: ignore[union-attr]
    # `kill -USR1` prints every thread's stack to the log, also when the interpreter hangs in foreign code.
    faulthandler.register(signal.SIGUSR1, all_threads=True)
    sys.dont_write_bytecode = True
    sys.setswitchinterval(0.001)  # a busy module must not keep a ping or a command waiting for long

    import socket
    from mgrp_runtime.breakpoints import refuse_breakpoint, stop_in_debugger
    from mgrp_runtime.runner import Runner

    started_by_host = "MGRP_RUN" in os.environ
    if started_by_host and "PYTHONBREAKPOINT" not in os.environ:
        sys.breakpointhook = stop_in_debugger if "MGRP_DEBUG" in os.environ else refuse_breakpoint

    sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 20)  # So that a part of a stream takes one write.
    try:
        sock.connect(os.environ["MGRP_SOCKET"])
    except OSError as e:
        sys.exit("cannot connect to the host at %s: %s. Is the manager running?" % (os.environ["MGRP_SOCKET"], e.strerror))
    runner = Runner(sock, SDK)
    runner.greet(token, os.environ["MGRP_MODULE"])
    if sandbox is not None:
        sandbox.confine(sock)  # While the manager prepares its first request, and before any code of the module.
    if "MGRP_SANDBOX" in os.environ:
        from mgrp_runtime import shared_memory
        shared_memory.install()
    try:
        runner.run()
    except KeyboardInterrupt:
        os._exit(130)


def _cache_sdk() -> None:
    """A fork server has loaded the SDK already. Without one, the interpreter may find no bytecode for its version."""
    if sys.version_info >= (3, 9):
        from mgrp_runtime import bytecode
        bytecode.SourceFiles(os.environ.get(bytecode.CACHE_VARIABLE)).install([SDK, os.path.join(SDK, "mgrp_runtime")])


if __name__ == "__main__":
    _cache_sdk()
    main()
