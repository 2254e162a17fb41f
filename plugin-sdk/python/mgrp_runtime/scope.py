"""What there is one of for each module. A process has one scope, unless modules share it: see `sharing`."""

from __future__ import annotations

import logging

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Optional


class Scope:
    # `host` and `logs` import this module, so it cannot name their types. `host.current()` returns the typed host.
    host: Any = None
    log: Any = None
    exit_handlers: Optional[list[Callable[[], object]]] = None  # None if all those of the process are the module's.
    loop: Any = None  # Set by `event_loop` for the first coroutine.
    lost_commands: Any = None  # Set only while the runner loads the module.
    load_notes: tuple[str, ...] = ()  # What the loader has noticed, for the declarations.

    def private_plugin(self, name: str, path: str, entry: Optional[str]) -> Any:
        """The loader that keeps this module apart from others in the process; None if it has the process to itself."""
        return None

    def documents(self) -> dict[Any, Any]:
        """Where parsed documents are kept."""
        return {}

    def follow_log(self, log: Any) -> None:
        """The root logger lets through what `log` does, so that a filtered record costs nothing."""
        logging.getLogger().setLevel(log.level)

    def use_log(self, log: Any) -> None:
        self.log = log
        logging.getLogger().addHandler(log)


_ONLY = Scope()
current: Callable[[], Scope] = lambda: _ONLY
