"""What git reports about the working tree."""
import hashlib
import os
import subprocess
from pathlib import Path

from . import ROOT

RELEASED_COMMITS = ROOT / '.ci/releases/commits.txt'


def git(root: Path, *arguments: str) -> bytes:
    return subprocess.check_output(['git', '-C', str(root), *arguments], timeout=300)


def list_files(root: Path, *options: str) -> list[str]:
    names = os.fsdecode(git(root, 'ls-files', '-z', '--exclude-standard', *options)).split('\0')
    return sorted(name for name in names if (root / name).is_file())


def files() -> list[str]:
    return list_files(ROOT, '--cached', '--others')


def releases() -> dict[str, str]:
    """The commit of each released version, oldest first."""
    return dict(line.split() for line in RELEASED_COMMITS.read_text().splitlines())


def revision(root: Path = ROOT) -> str:
    """The commit, followed by a hash of the uncommitted changes if there are any."""
    commit = git(root, 'rev-parse', 'HEAD').decode()[:12]
    changes = git(root, 'diff', '--binary', '--no-ext-diff', 'HEAD')
    for name in list_files(root, '--others'):
        changes += os.fsencode(name) + (root / name).read_bytes()
    return f'{commit}-modified-{hashlib.sha256(changes).hexdigest()[:8]}' if changes else commit
