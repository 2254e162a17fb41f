"""Installs what is missing from the table of needs."""
from typing import Callable, Iterable, Sequence

from .needs import APT_INSTALL, NEEDS, Need

UNATTENDED = ('env', 'DEBIAN_FRONTEND=noninteractive')


def resolve(names: Iterable[str]) -> list[Need]:
    return list(dict.fromkeys(need for name in names for need in NEEDS[name]))


def find_missing(names: Iterable[str]) -> list[str]:
    return [f'{probe} (Debian package {need.package})' if need.package else probe
            for need in resolve(names) for probe in need.missing()]


class Installer:
    """Tries each need once. Only `find_missing` shows the result, because apt reports errors in a chroot even if it succeeds."""

    def __init__(self) -> None:
        self.tried: set[Need] = set()

    def install(self, names: Iterable[str], run: Callable[[Sequence[str]], object]) -> None:
        needs = [need for need in resolve(names) if need not in self.tried and need.missing()]
        self.tried.update(needs)
        if packages := [need.package for need in needs if need.package]:
            run(['apt-get', 'update', '-q'])
            run([*UNATTENDED, *APT_INSTALL, *packages])
        for need in needs:
            for command in need.commands:
                run([*UNATTENDED, *command])
