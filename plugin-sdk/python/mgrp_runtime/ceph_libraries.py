"""The libraries that most of Ceph's modules import. Their fork server loads them once, so that the runners share them."""

from __future__ import annotations

import contextlib
import importlib
import os
import sys

from . import lazy_imports
from .import_paths import keep_forking

# None of these may start a thread or keep a file open when it is imported.
_COMMON = ("mgr_module", "hashlib", "pickle", "prettytable", "uuid", "yaml", "ceph.deployment.drive_group")

# Two or three of the default modules import each of these. The SDK's substitutes would hide a package that is installed later.
_IF_INSTALLED = ("calendar", "ceph.cephadm.images", "natsort", "object_format", "pathlib", "rbd")


def _import_all(names: tuple[str, ...], path: list[str]) -> None:
    before, sys.path[:] = sys.path[:], path
    for name in names:
        with contextlib.suppress(Exception):  # A module that needs it imports it again, and reports the error.
            importlib.import_module(name)
    sys.path[:] = before


def _version_of(file: str) -> tuple[int, int] | None:
    try:
        status = os.stat(file)
    except OSError:
        return None
    return status.st_ino, status.st_ctime_ns


def prefer_standard_distutils() -> None:
    """Where setuptools is installed, `import distutils` loads all of it, which is nine tenths of the start of Ceph's `volumes` module."""
    redirection = sys.modules.get("_distutils_hack")
    # Python 3.12 has no distutils, and Debian packages most of it separately.
    is_installed = os.path.exists(os.path.join(os.path.dirname(os.__file__), "distutils", "util.py"))
    if is_installed and redirection is not None and hasattr(redirection, "remove_shim"):
        redirection.remove_shim()


class CephLibraries:
    """Imports them from the same places as a runner whose plugin is in `directory`."""

    def __init__(self, directory: str, sdk: str):
        prefer_standard_distutils()
        known = set(sys.modules)
        installed = [directory, *(entry for entry in sys.path if entry != sdk)]
        _import_all(_COMMON, [*installed, sdk, os.path.join(sdk, "standins")])
        _import_all(_IF_INSTALLED, installed)
        keep_forking()
        lazy_imports.defer_kubernetes()
        files = [getattr(sys.modules[name], "__file__", None) for name in set(sys.modules) - known]
        # One string, because using the scattered originals would write to their pages, and each runner would keep its own copy of those.
        self._files = "\0".join(filter(None, files))
        self._versions = self._read_versions()

    def have_changed(self) -> bool:
        """After a package upgrade, a module's new code must not run on the old libraries."""
        return self._read_versions() != self._versions

    def _read_versions(self) -> list[tuple[int, int] | None]:
        return [_version_of(file) for file in self._files.split("\0")]
