"""Marks the members of the .NET SDK as shipped."""
from pathlib import Path

HEADER = '#nullable enable'


def read(file: Path) -> set[str]:
    return set(file.read_text(encoding='utf-8-sig').splitlines()) - {HEADER, ''}


def write(file: Path, members: set[str]) -> None:
    file.write_text('\n'.join([HEADER, *sorted(members)]) + '\n', encoding='utf-8')


def ship(sdk: Path, released: set[str]) -> None:
    """Members that were added after the released commit stay unshipped."""
    for shipped in sdk.glob('*/PublicAPI.Shipped.txt'):
        for unshipped in shipped.parent.rglob('PublicAPI.Unshipped.txt'):
            if moved := read(unshipped) & released:
                write(shipped, read(shipped) | moved)
                write(unshipped, read(unshipped) - moved)
