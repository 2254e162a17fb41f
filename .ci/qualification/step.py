"""The rows of the table of steps, and their selection by name."""
from __future__ import annotations

from dataclasses import dataclass
from enum import Enum, auto
from pathlib import Path
from typing import Callable, Optional, Sequence, Union


class Uses(Enum):
    """What a step shares with others."""

    LOOPBACK = auto()
    # It downloads packages, and then creates a network of its own for its daemons.
    DOWNLOADS = auto()
    # It downloads packages, so it cannot have its own network, and its ports are the machine's.
    NETWORK = auto()
    # It downloads packages and writes to the checkout, but opens no port.
    BUILD = auto()
    # It needs an idle machine, or leaves no CPU time for others.
    MACHINE = auto()


@dataclass(frozen=True)
class Step:
    name: str
    command: Sequence[Union[str, Path]]
    minutes: float
    needs: Sequence[str] = ()
    after: Sequence[Step] = ()
    # Its test results are checked as well as its exit code.
    is_dotnet_test: bool = False
    # False if an earlier pass proves nothing, because other work can overwrite the step's output.
    is_resumable: bool = True
    uses: Uses = Uses.LOOPBACK
    # A whole run starts with it and its prerequisites, so that the likeliest failures show first.
    is_early: bool = False


@dataclass(frozen=True)
class Group:
    """Steps that are known only after a build. The name of each starts with the group's name."""

    name: str
    expand: Callable[[], list[Step]]
    after: Sequence[Step] = ()


Row = Union[Step, Group]


def is_within(name: str, prefix: str) -> bool:
    return f'{name}/'.startswith(f'{prefix.rstrip("/")}/')


@dataclass(frozen=True)
class Selection:
    prefixes: Sequence[str] = ()
    shard: Optional[tuple[int, int]] = None

    def includes(self, row: Row) -> bool:
        if isinstance(row, Group) and any(is_within(prefix, row.name) for prefix in self.prefixes):
            return True
        return self.includes_name(row.name)

    def includes_name(self, name: str) -> bool:
        return not self.prefixes or any(is_within(name, prefix) for prefix in self.prefixes)

    def unmatched(self, rows: Sequence[Row]) -> list[str]:
        return [prefix for prefix in self.prefixes if not any(map(Selection([prefix]).includes, rows))]

    def ordered(self, steps: Sequence[Step]) -> list[Step]:
        def position(step: Step) -> int:
            return next((index for index, prefix in enumerate(self.prefixes) if is_within(step.name, prefix)), 0)

        return sorted(steps, key=position)

    def share_of(self, steps: list[Step]) -> list[Step]:
        number, count = self.shard or (1, 1)
        return steps[number - 1::count]
