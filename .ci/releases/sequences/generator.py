"""Generates the sequence of a seed. It never sees a result, so every build gets the same steps."""
import random
from typing import Callable, Optional

from .steps import Package, Sequence, Step

OPTIONS = ('days', 'count')
KEYS = ('a', 'b', 'c')
# A failing serve must be noticed within this time, also on a busy machine.
WATCH = '--watch-seconds 3'


def generate(seed: int) -> Sequence:
    """An even seed uses only what 0.8.0 knows."""
    since = '0.9.0' if seed % 2 else '0.8.0'
    return Sequence(seed, since, Generator(random.Random(seed), is_limited=since == '0.8.0').generate())


class Generator:
    def __init__(self, source: random.Random, is_limited: bool) -> None:
        self.random = source
        self.is_limited = is_limited
        self.level = source.choice([None, '0.8'] if is_limited else [None, '0.8', '0.9', '0.9'])
        self.packages: list[Package] = []
        self.steps: list[Step] = []
        self.numbers = iter(range(10, 1000))

    def generate(self) -> list[Step]:
        self.install()
        self.write()
        moves: dict[Callable[[], None], float] = {
            self.upgrade: 5, self.apply: 2, self.rollback: 0.5, self.write: 1.5, self.configure: 1, self.override: 0.2,
            self.reinstall: 0.7, self.pause: 0.7, self.purge: 0.6, self.transfer: 0 if self.is_limited else 2,
        }
        length = self.random.randint(6, 10)
        while len(self.steps) < length:
            self.random.choices(list(moves), list(moves.values()))[0]()
        return self.steps

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def maybe(self, probability: float, *choices: str) -> tuple[str, ...]:
        known = [flag for flag in choices if not self.is_limited or flag in ('--force', '--no-enable', '--dry-run', 'enabled: false')]
        return (self.random.choice(known),) if known and self.chance(probability) else ()

    def values(self, names: tuple[str, ...]) -> dict[str, Optional[str]]:
        """Every value is new, so that a result shows which step it came from."""
        return {name: str(next(self.numbers)) for name in self.random.sample(names, self.random.randint(1, 2))}

    def package_options(self) -> dict[str, Optional[str]]:
        if self.is_limited or self.chance(0.6):
            return {}
        return {self.random.choice(OPTIONS): None} if self.chance(0.2) else self.values(OPTIONS)

    def package(self) -> Package:
        """Mostly a new version, and otherwise one that was used before."""
        if not self.packages:
            self.packages.append(Package('1.0.0', self.random.choice([1, 1, 1, 2]), self.level))
        elif self.chance(0.3 if len(self.packages) > 1 else 0.05):
            return self.random.choice([*self.packages[:-1], *self.packages])
        else:
            migrates = self.chance(0.55)
            fault = self.random.choice([*[''] * 8, 'load', 'serve', 'serve', *(['migration'] * 5 if migrates else [])])
            if self.chance(0.1):
                self.level = '0.8' if self.is_limited else '0.9'
            self.packages.append(Package(f'{len(self.packages) + 1}.0.0', self.packages[-1].store_version + migrates, self.level, fault))
        return self.packages[-1]

    def install(self) -> None:
        if self.chance(0.2):
            self.steps.append(Step('apply', self.package(), values=self.values(OPTIONS)))
            return
        flags = self.maybe(0.15, '--no-enable') + self.maybe(0.4 if self.packages else 0, '--force', '--restore-data')
        self.steps.append(Step('install', self.package(), flags, self.package_options()))
        if '--no-enable' in flags:
            self.steps.append(Step('enable'))

    def upgrade(self) -> None:
        watch = '--watch-seconds 0' if self.chance(0.2) else WATCH
        flags = (watch, *self.maybe(0.3, '--force', '--restore-data', '--no-data-copy'), *self.maybe(0.05, '--dry-run'))
        self.steps.append(Step('upgrade', self.package(), flags, self.package_options()))
        self.regret()

    def apply(self) -> None:
        flags = self.maybe(0.3, 'force: true', 'restore_data: true', 'no_data_copy: true') + self.maybe(0.1, 'enabled: false')
        self.steps.append(Step('apply', self.package(), flags, self.values(OPTIONS) if self.chance(0.8) else {}))
        self.regret()

    def regret(self) -> None:
        """Most rollbacks follow an upgrade, some after the options or the data have changed again."""
        if self.chance(0.55):
            for move in (self.configure, self.write):
                if self.chance(0.4):
                    move()
            self.rollback()

    def rollback(self) -> None:
        self.steps.append(Step('rollback', flags=self.maybe(0.5, '--force', '--restore-data', '--restore-data', '--no-data-copy')))

    def write(self) -> None:
        self.steps.append(Step('write', values=self.values(KEYS)))

    def configure(self) -> None:
        self.steps.append(Step('config', values={self.random.choice(OPTIONS): None} if self.chance(0.2) else self.values(OPTIONS)))

    def override(self) -> None:
        self.steps.append(Step('override', values={self.random.choice(OPTIONS): str(next(self.numbers))}))

    def reinstall(self) -> None:
        self.steps.append(Step('remove', flags=self.maybe(0.2, '--force')))
        self.install()

    def pause(self) -> None:
        self.steps.append(Step('disable'))
        self.random.choice([self.upgrade, self.rollback, self.configure if self.is_limited else self.transfer])()
        self.steps.append(Step('enable'))

    def purge(self) -> None:
        self.steps += [Step('disable'), Step('purge'), Step('enable')] if self.chance(0.85) else [Step('purge')]

    def transfer(self) -> None:
        self.steps.append(Step('export', flags=self.maybe(0.2, '--copy 1')))
        self.random.choice([self.write, self.write, self.upgrade, self.rollback, self.purge])()
        self.steps.append(Step('import', flags=self.maybe(0.2, '--no-data-copy')))
