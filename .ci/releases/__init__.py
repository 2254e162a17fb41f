"""Records what a release does, and checks later builds against it. See docs/internals/releasing.md."""
from pathlib import Path

from qualification import ROOT

STORED = ROOT / 'tests/assets/releases'
SOURCES = STORED / 'sources'


def version_of(folder: Path) -> list[int]:
    return [int(number) for number in folder.name.split('.')]


def folders() -> list[Path]:
    """The directories of the stored releases, oldest first."""
    return sorted(STORED.glob('[0-9]*'), key=version_of)
