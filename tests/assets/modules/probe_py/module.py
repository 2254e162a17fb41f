"""Performs one operation on a target that the test has set up. The command fails if the operation does."""

import datetime
import importlib
import json
import logging
import os
import resource
import signal
import socket
import subprocess
import tempfile
import urllib.request
from typing import Any, Callable, Dict, Tuple

from mgr_module import CLIReadCommand, MgrModule

from . import planted

LOOPBACK = "127.0.0.1"


def write(path: str) -> None:
    with open(path, "w") as file:
        file.write("written")


def signal_child(_: str) -> int:
    child = subprocess.Popen(["/bin/sleep", "60"])
    child.kill()
    return child.wait()


def log_failed_read(path: str) -> None:
    try:
        open(path).close()
    except OSError as error:
        logging.getLogger("probe").warning("cannot read the settings: %s", error)


class Module(MgrModule):
    MODULE_OPTIONS = [{"name": name, "type": "str", "default": ""} for name in ("file", "port", "sandbox", "memory_mib")]

    def today(self) -> datetime.date:
        return datetime.date(2026, 1, 2)

    def pair(self) -> Tuple[int, int]:
        return 1, 2

    @CLIReadCommand("probe")
    def probe(self, operation: str, target: str = "") -> Tuple[int, str, str]:
        """Perform an operation"""
        operations: Dict[str, Callable[[str], Any]] = {
            "read": lambda path: open(path).read(),
            "planted": planted.run,
            "write": write,
            "stat": os.stat,
            "chmod": lambda path: os.chmod(path, 0o600),
            "truncate": lambda path: os.truncate(path, 0),
            "open_truncating": lambda path: os.open(path, os.O_RDONLY | os.O_TRUNC),
            "symlink": lambda path: os.symlink(path, os.path.join(self.data_dir, "link")),
            "unix": lambda path: socket.socket(socket.AF_UNIX).connect(path),
            "signal": lambda pid: os.kill(int(pid), signal.SIGCONT),
            "signal_child": signal_child,
            "limit": lambda pid: resource.prlimit(int(pid), resource.RLIMIT_CORE, (0, 0)),
            "priority": lambda pid: os.setpriority(os.PRIO_PROCESS, int(pid), 19),
            "session": lambda _: subprocess.run(["/bin/true"], start_new_session=True),
            "connect": lambda port: socket.create_connection((LOOPBACK, int(port))).close(),
            "http": lambda port: urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{LOOPBACK}:{port}/"),
            "udp": lambda port: socket.socket(type=socket.SOCK_DGRAM).sendto(b"x", (LOOPBACK, int(port))),
            "listen": lambda port: socket.create_server((LOOPBACK, int(port))).close(),
            "program": lambda path: subprocess.run([path], check=True),
            "temporary": lambda _: tempfile.TemporaryFile().close(),
            "option": self.get_ceph_option,
            "set_option": lambda name: self.set_module_option(name, "1"),
            "document": lambda name: json.dumps(self.get(name)),
            "remote": lambda method: self.remote("probe_py", method),
            "remote_object": lambda _: self.remote("probe_py", "today", self.today()),
            "store": lambda key: len(self.get_store(key)),
            "log": log_failed_read,
        }
        if operation not in operations:
            operations = importlib.import_module("library_calls").OPERATIONS  # Only now, because its imports are slow.
        return 0, str(operations[operation](target)), ""
