"""The steps of a sequence, and the state that is compared after each."""
from dataclasses import dataclass, field
from typing import Optional


@dataclass(frozen=True)
class Package:
    version: str
    store_version: int
    level: Optional[str]
    # Where the code raises an exception: 'load', 'migration', 'serve', or '' for nowhere.
    fault: str = ''

    def __str__(self) -> str:
        fault = f', fails in {self.fault}' if self.fault else ''
        return f'[{self.version}, store_version {self.store_version}, level {self.level or "none"}{fault}]'


@dataclass(frozen=True)
class Step:
    """For `apply`, the flags are lines of the module's entry."""
    action: str
    package: Optional[Package] = None
    flags: tuple[str, ...] = ()
    # The options that it sets, or the keys for `write`. None removes an option.
    values: dict[str, Optional[str]] = field(default_factory=dict)

    def __str__(self) -> str:
        values = [f'{name}={value or "(default)"}' for name, value in self.values.items()]
        return ' '.join([self.action, *([str(self.package)] if self.package else []), *self.flags, *values])


@dataclass(frozen=True)
class Sequence:
    seed: int
    # The oldest release that knows all of its commands, flags and levels.
    since: str
    steps: list[Step]

    @property
    def module(self) -> str:
        return f'seq{self.seed}'


@dataclass(frozen=True)
class Outcome:
    """A step's result, and the module's state once it has settled. The defaults are the state before the first step."""
    # 'OK', the name of an errno, or the exit code of `apply`.
    result: str = 'OK'
    version: Optional[str] = None
    previous_version: Optional[str] = None
    is_enabled: bool = False
    store_version: int = 1
    migrating_from: Optional[int] = None
    # The options in the section 'mgr'.
    options: dict[str, str] = field(default_factory=dict)
    # The options in the active manager's own section.
    overrides: dict[str, str] = field(default_factory=dict)
    data: dict[str, str] = field(default_factory=dict)
    # The version and the options that the running code reports; None if no code handles commands.
    serving: Optional[str] = None
    # What `export` has written.
    exported: Optional[str] = None
