"""What there is one of for each module. A process has one scope, unless modules share it: see `sharing`."""

from __future__ import annotations

import logging

from .loader import Plugin

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Optional
    from .host import Host
    from .logs import HostLogHandler


class Scope:
    host: Optional[Host] = None
    log: Optional[HostLogHandler] = None

    def plugin(self, name: str, path: str, entry: Optional[str]) -> Plugin:
        return Plugin(name, path, entry)

    def documents(self) -> dict[Any, Any]:
        """Where parsed documents are kept."""
        return {}

    def follow_log(self, log: HostLogHandler) -> None:
        """The root logger lets through what `log` does, so that a filtered record costs nothing."""
        logging.getLogger().setLevel(log.level)

    def use_log(self, log: HostLogHandler) -> None:
        self.log = log
        logging.getLogger().addHandler(log)


_ONLY = Scope()
current: Callable[[], Scope] = lambda: _ONLY
