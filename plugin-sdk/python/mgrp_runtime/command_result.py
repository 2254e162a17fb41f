"""The result of a command that a module sends to a daemon."""

import errno
import threading
from typing import Optional, Tuple


class CommandResult:
    """Receives the reply of `send_command`. `wait()` returns (retval, stdout, stderr)."""

    def __init__(self, tag: Optional[str] = None):
        self.ev: threading.Event = threading.Event()
        self.outs: str = ""
        self.outb: str = ""
        self.r: int = 0
        self.tag: str = tag or ""

    def complete(self, r: int, outb: str, outs: str) -> None:
        self.r, self.outb, self.outs = r, outb, outs
        self.ev.set()

    def wait(self, timeout: Optional[float] = None) -> Tuple[int, str, str]:
        if not self.ev.wait(timeout):
            return -errno.ETIMEDOUT, "", "no response within %g seconds" % (timeout or 0)
        return self.r, self.outb, self.outs
