"""The faults. Each one hits all banks, and returns those whose commit it found unfinished."""

import json
from typing import Callable

from ..lifecycle import processes
from ..lifecycle.commands import until_accepted
from ..lifecycle.hosts import Hosts, Managers
from ..waiting import in_background

# A seed shuffles these.
MANAGER_KINDS = ("kill", "kill", "crash", "failover", "reload")
SIDECAR_KINDS = ("kill",)
_RECORDS = "mgr/.changes/"


class Faults:
    def __init__(self, hosts: Hosts, modules: list[str]) -> None:
        self._hosts = hosts
        self._modules = modules
        self._handlers: dict[str, Callable[[], set[str]]] = {
            "kill": self._kill,
            "crash": lambda: self._in_each_module(self._crash),
            "failover": self._fail_over,
            "reload": lambda: self._in_each_module(self._reload),
        }

    def inject(self, kind: str) -> set[str]:
        return self._handlers[kind]()

    def unfinished(self) -> set[str]:
        """Returns the modules that have the record of a commit in the monitors. A sidecar stores nothing there."""
        keys = json.loads(self._hosts.cluster.admin.send({"prefix": "config-key dump", "key": _RECORDS}))
        return {key.removeprefix(_RECORDS).split("/")[0] for key in keys}

    def retry_failed(self) -> None:
        """A module that is killed often waits for up to a minute, which a reload cuts short."""
        for name, module in until_accepted(self._hosts.modules).items():
            if name in self._modules and module["state"] == "failed":
                self._reload(name)

    def _kill(self) -> set[str]:
        host = until_accepted(self._hosts.active)
        self._hosts.daemons.kill(host)
        # No manager is active yet, so nobody can have finished or begun a commit since the kill.
        unfinished = self.unfinished()
        if isinstance(self._hosts, Managers):
            self._fail(host)
        self._hosts.start(host)
        return unfinished

    def _fail_over(self) -> set[str]:
        host = until_accepted(self._hosts.active)
        unfinished = self.unfinished()
        self._fail(host)
        return unfinished

    def _fail(self, host: str) -> None:
        self._hosts.configure("mgr fail", who=host.removeprefix("mgr."))

    def _in_each_module(self, fault: Callable[[str], bool]) -> set[str]:
        def start(module: str) -> Callable[[], bool]:
            return in_background(lambda: until_accepted(lambda: fault(module))).result

        results = {module: start(module) for module in self._modules}
        return {module for module, was_unfinished in results.items() if was_unfinished()}

    def _crash(self, module: str) -> bool:
        pid = self._hosts.modules()[module]["pid"]
        was_unfinished = module in self.unfinished()
        processes.kill(pid)
        return was_unfinished

    def _reload(self, module: str) -> bool:
        was_unfinished = module in self.unfinished()
        self._hosts.run("module reload", module=module)
        return was_unfinished
