"""What was acknowledged, and what a read may therefore return."""

import itertools
import time
from typing import Any, Callable, Iterable, Iterator

from ..admin import Refused
from .commands import until_accepted

_DELIVERY_SECONDS = 15


class Setting:
    """One value with one writer. If `is_delayed`, a write is acknowledged before it reaches the module, as by `config set`."""

    def __init__(self, name: str, values: Iterable[Any], write: Callable[[Any], object], read: Callable[[], Any],
                 is_delayed: bool = False) -> None:
        self.name = name
        self.writes = 0
        # The last acknowledged value, and then those of failed writes, which may have taken effect.
        self.allowed: list[Any] = []
        self._values = itertools.cycle(values)
        self._write = write
        self._read = read
        self._is_delayed = is_delayed

    def change(self) -> None:
        value = next(self._values)
        try:
            self._write(value)
        except Refused:
            self.allowed.append(value)
            raise
        self.allowed = [value]
        self.writes += 1

    def find_problems(self) -> Iterator[str]:
        deadline = time.monotonic() + (_DELIVERY_SECONDS if self._is_delayed else 0)
        while (value := until_accepted(self._read)) not in self.allowed:
            if time.monotonic() >= deadline:
                yield f"{self.name} is {value!r}, but {self.allowed[0]!r} was acknowledged"
                self.allowed.append(value)  # Each loss is reported once.
                return
            time.sleep(0.1)


class Subject:
    """The model of one module."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.settings: list[Setting] = []
        self.runs_on_standby = False

    def install(self) -> None:
        """Enables the module, and fills `settings`."""

    def start_work(self) -> None:
        """Runs just before the module's transitions."""

    def running_work(self) -> Iterator[str]:
        """Names the kinds of work that are in progress, for the statistics."""
        yield from ()

    def check_latency(self) -> Iterator[str]:
        """Runs after the transitions, while the module may still be restarting."""
        yield from ()

    def find_problems(self) -> Iterator[str]:
        """Runs when the module is running again."""
        for setting in self.settings:
            yield from setting.find_problems()
        yield from self.check_work()

    def check_work(self) -> Iterator[str]:
        """Yields the problems of work that has ended."""
        yield from ()

    def unfinished_work(self) -> str:
        """Names the work that has not been seen to end."""
        return ""

    def sessions(self) -> dict[str, int]:
        """The sessions of the daemons that the module uses, with each client's PID."""
        return {}

    def statistics(self) -> dict[str, float]:
        return {"settings": len(self.settings), "acknowledged writes": sum(setting.writes for setting in self.settings)}
