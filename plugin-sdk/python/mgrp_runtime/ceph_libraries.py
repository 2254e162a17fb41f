"""The libraries that most of Ceph's modules import. Their fork server loads them once, so that the runners share them."""

from __future__ import annotations

import contextlib
import importlib
import os
import sys

# None of these may start a thread or keep a file open when it is imported.
_COMMON = ("mgr_module", "hashlib", "pickle", "prettytable", "uuid", "yaml", "ceph.deployment.drive_group")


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
        known, path = set(sys.modules), sys.path[:]
        sys.path[:] = [directory, *(entry for entry in path if entry != sdk), sdk, os.path.join(sdk, "standins")]
        for name in _COMMON:
            with contextlib.suppress(Exception):  # A module that needs it imports it again, and reports the error.
                importlib.import_module(name)
        sys.path[:] = path
        files = [getattr(sys.modules[name], "__file__", None) for name in set(sys.modules) - known]
        self._versions = {file: _version_of(file) for file in files if file}

    def have_changed(self) -> bool:
        """After a package upgrade, a module's new code must not run on the old libraries."""
        return any(_version_of(file) != version for file, version in self._versions.items())
