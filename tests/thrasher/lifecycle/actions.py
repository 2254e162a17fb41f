"""Carries out transitions. An action raises Refused if its command was refused or interrupted."""

import threading
import time
from typing import Callable

from ..admin import Refused
from . import processes
from .commands import until_accepted
from .generator import Transition
from .hosts import Hosts
from .probes import Probe


class Actions:
    def __init__(self, hosts: Hosts, probes: dict[str, Probe]) -> None:
        self._hosts = hosts
        self._host_lock = threading.Lock()
        self._crash_lock = threading.Lock()
        # Each takes the name of the module, or of the active host.
        self._handlers: dict[str, Callable[[str], object]] = {
            "reload": self._reload,
            "crash": lambda module: until_accepted(lambda: self._crash(module)),
            "memory-limit": self._exceed_memory_limit,
            "disable": self._disable,
            "upgrade": lambda module: probes[module].upgrade(),
            "rollback": lambda module: probes[module].roll_back(),
            "broken-upgrade": lambda module: probes[module].upgrade_to_broken(),
            "restart": lambda host: self._restart(host, hosts.daemons.stop),
            "kill": lambda host: self._restart(host, hosts.daemons.kill),
            "failover": self._fail_over,
            "frozen-failover": self._fail_over_frozen,
        }

    def perform(self, transition: Transition) -> None:
        time.sleep(transition.delay)
        if transition.module:
            self._handlers[transition.kind](transition.module)
            return
        with self._host_lock:
            self._handlers[transition.kind](until_accepted(self._hosts.active))

    def interrupt_monitor(self, delay: float, seconds: float) -> None:
        time.sleep(delay)
        self._hosts.has_monitor = False
        self._hosts.cluster.stop_monitor()
        time.sleep(seconds)
        self._hosts.cluster.start_monitor()
        self._hosts.has_monitor = True

    def _pid_of(self, module: str) -> int:
        status = self._hosts.modules().get(module, {})
        if not status.get("pid"):
            raise Refused(f"{module} has no process, and is {status.get('state')}: {status.get('reason')}")
        return int(status["pid"])

    def _reload(self, module: str) -> None:
        until_accepted(self._hosts.modules)
        self._hosts.run("module reload", module=module)

    def _crash(self, module: str) -> None:
        """With the lock, two crashes never count the same process."""
        with self._crash_lock:
            processes.kill(self._pid_of(module))

    def _end_run(self, module: str, cause: Callable[[], None], undo: Callable[[], None]) -> None:
        def end() -> None:
            with processes.awaiting_exit(self._pid_of(module)):
                until_accepted(cause)

        until_accepted(end)
        until_accepted(undo)

    def _exceed_memory_limit(self, module: str) -> None:
        self._end_run(module, lambda: self._hosts.set_option(module, "memory_mib", 1),
                      lambda: self._hosts.configure("config rm", who="mgr", name=f"mgr/{module}/memory_mib"))

    def _disable(self, module: str) -> None:
        self._end_run(module, lambda: self._hosts.configure("mgr module disable", module=module), lambda: self._hosts.enable(module))

    def _restart(self, host: str, end: Callable[[str], None]) -> None:
        end(host)
        self._hosts.start(host)

    def _fail_over(self, host: str) -> None:
        self._hosts.configure("mgr fail", who=host.removeprefix("mgr."))

    def _fail_over_frozen(self, host: str) -> None:
        """The modules of the frozen manager keep running, and their calls reach it when it has been replaced."""
        self._hosts.daemons.freeze(host)
        try:
            self._fail_over(host)
            time.sleep(3)
        finally:
            self._hosts.start(host)
