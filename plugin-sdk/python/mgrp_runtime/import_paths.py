"""The directories that a plugin imports from besides its own: its packed libraries, and Ceph's modules."""

from __future__ import annotations

import importlib.util
import os
import re
import sys
from importlib.machinery import ModuleSpec, PathFinder

_INSTALLED_CEPH_MODULES = "/usr/share/ceph/mgr"
_UTILITIES = r"^from mgr_util import (?:\(([^)]*)\)|((?:\\\n|.)*))"
_IMPORT = r"^[ \t]*(?:from|import)[ \t]+([A-Za-z_]\w*)"
_MOST_FILES = 200


def read_pth_files(libraries: str) -> list[str]:
    """Process the .pth files of a site-packages directory, as Python does at startup. Returns the directories that they name."""
    if not any(name.endswith(".pth") for name in os.listdir(libraries)):
        return []
    import site
    before = set(sys.path)
    site.addsitedir(libraries)
    return [path for path in sys.path if path not in before and path != libraries]


def pth_directories(libraries: str) -> list[str]:
    """The directories that the .pth files name. Their `import` lines are not run, because they would affect a shared interpreter."""
    found = []
    for name in sorted(os.listdir(libraries)):
        if name.endswith(".pth"):
            with open(os.path.join(libraries, name), encoding="utf-8-sig", errors="replace") as file:
                found += [os.path.normpath(os.path.join(libraries, line.rstrip())) for line in file if line.strip()]
    return [path for path in found if os.path.isdir(path) and path != libraries]


def ceph_directory() -> str | None:
    """The directory that has Ceph's modules and its mgr_module.py."""
    candidates = [os.environ.get("MGRP_CEPH_MODULES"), _INSTALLED_CEPH_MODULES]
    return next((path for path in candidates if path and os.path.exists(os.path.join(path, "mgr_module.py"))), None)


class CephFiles:
    """A finder for the files in Ceph's directory. It comes last, so that Ceph's `stats` or `progress` hides no file and no library."""

    def __init__(self, directory: str, own_name: str) -> None:
        self.directory = directory
        self._own_name = own_name
        self.modules: list[str] = []
        """Those of Ceph's modules that it has found."""

    def find_spec(self, name: str, path: object = None, target: object = None) -> ModuleSpec | None:
        if path is not None or name == self._own_name:
            return None
        if os.path.exists(os.path.join(self.directory, name, "module.py")):
            self.modules.append(name)
        return PathFinder.find_spec(name, [self.directory])


def forget_imports(*folders: str) -> None:
    """Unload the files of these folders, so that they can be imported again."""
    prefixes = tuple(folder + os.sep for folder in folders)
    for name, module in list(sys.modules.items()):
        if str(getattr(module, "__dict__", {}).get("__file__")).startswith(prefixes):
            del sys.modules[name]


def find_ceph_imports(folder: str, directory: str) -> tuple[list[str], list[str]]:
    """The plugin's imports of the modules in Ceph's `directory`, such as `orchestrator`, and of names that the SDK's mgr_util lacks."""
    sources = _read_sources(folder)
    names = sorted(set(re.findall(_IMPORT, sources, re.MULTILINE)) - {os.path.basename(folder)})
    modules = [name for name in names if os.path.exists(os.path.join(directory, name, "module.py"))]
    return ([f"import {name}" for name in modules if name not in sys.modules and not importlib.util.find_spec(name)],
            [f"from mgr_util import {name}" for name in _missing_utilities(sources)])


def _read_sources(folder: str) -> str:
    sources = []
    for name in [name for name in sorted(os.listdir(folder)) if name.endswith(".py")][:_MOST_FILES]:
        path = os.path.join(folder, name)
        if os.path.isfile(path) and os.access(path, os.R_OK):
            with open(path, encoding="utf-8-sig", errors="replace") as file:
                sources.append(file.read())
    return "\n".join(sources)


def _missing_utilities(sources: str) -> list[str]:
    """The SDK's mgr_util lacks the parts for TLS and CephFS. Its source is searched, so that it need not be imported."""
    imports = re.sub(r"#.*|\bas\s+\w+", "", "\n".join(map("".join, re.findall(_UTILITIES, sources, re.MULTILINE))))
    spec = importlib.util.find_spec("mgr_util") if imports else None
    if spec is None or spec.origin is None:
        return []
    with open(spec.origin, encoding="utf-8", errors="replace") as file:
        return sorted(set(re.findall(r"\w+", imports)) - set(re.findall(r"\w+", file.read())))


def keep_forking() -> None:
    """From Python 3.14 on, multiprocessing starts workers that import the module by its name, which only the loader knows."""
    if sys.version_info >= (3, 14):
        import multiprocessing.context as contexts
        # Only the default changes: set_start_method would forbid the module to call it.
        contexts._default_context._default_context = contexts._default_context.get_context("fork")
