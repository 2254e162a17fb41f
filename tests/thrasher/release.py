"""Selects the Ceph release whose programs and librados this process uses."""

import os
import sys
from pathlib import Path

HELPERS = Path(__file__).resolve().parents[1] / "assets/ceph"
NAMES = {16: "pacific", 20: "tentacle"}
_MARKER = "THRASHER_RELEASE"
_HOST_RELEASE = 16


def current() -> int:
    return int(os.environ.get(_MARKER, _HOST_RELEASE))


def enter(release: int) -> None:
    """Restarts this program in a private mount namespace that has the release's /usr. Call it first."""
    if release == current():
        return
    root = _root_of(release)
    if not (root / "usr/bin/ceph-osd").exists():
        sys.exit(f"Ceph {release} is not installed in {root}: run other-release.sh setup")
    os.environ[_MARKER] = str(release)
    script = str(HELPERS / "other-release.sh")
    os.execv(script, [script, "python", str(root), "/usr/bin/python3", "-B", *sys.argv])


def on_host(*command: str) -> list[str]:
    """Wraps a command so that it sees the host's /usr, where mgrp finds .NET and its libraries."""
    if current() == _HOST_RELEASE:
        return list(command)
    return ["unshare", "-m", "--", "/bin/sh", "-c", 'umount -l /usr && exec "$@"', "sh", *command]


def with_dotnet(mount_point: Path, *command: str) -> list[str]:
    """Wraps a command so that it sees the release's /usr, and the host's .NET in an empty folder."""
    if current() == _HOST_RELEASE:
        return list(command)
    script = """
        mount --bind "$(dirname "$(realpath "$(command -v dotnet)")")" "$0"
        mount --bind "$1/usr" /usr
        shift
        DOTNET_ROOT=$0 PATH=$0:$PATH exec "$@"
    """
    return on_host("/bin/bash", "-ec", script, str(mount_point), str(_root_of(current())), *command)


def _root_of(release: int) -> Path:
    return Path(os.environ.get("MGRP_CEPH_ROOTS", "/tmp"), f"ceph{release}")
