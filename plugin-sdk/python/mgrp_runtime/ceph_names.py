"""Fills the gaps between the SDK's files and those of the installed Ceph release, so that a module finds its names in either."""

from __future__ import annotations

import functools
import importlib.util
import os
import re

from .import_paths import ceph_directory

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import ModuleType
    from typing import Any

# Ceph's modules use these, and only one of 16.2 and 18.2 has them.
_RELEASE_METHODS = "get_all_perf_counters get_hostname get_rocksdb_version get_unlabeled_perf_counters osd_command tell_command".split()


def find_utility(name: str) -> Any:
    """A name of Ceph's mgr_util."""
    # It keeps its name, so that pickle finds its classes through the SDK's mgr_util.
    utilities = None if name.startswith("__") else import_ceph_file("mgr_util", r"\b%s\b" % re.escape(name), "mgr_util")
    if utilities is None:
        raise AttributeError(f"neither the SDK's mgr_util nor that of an installed Ceph has '{name}'")
    return getattr(utilities, name)


def import_ceph_file(stem: str, pattern: str, name: str) -> ModuleType | None:
    """Ceph's version of one of the SDK's files. These need many libraries, so one is imported only if it contains the pattern."""
    directory = ceph_directory()
    path = os.path.join(directory, stem + ".py") if directory else ""
    if not os.path.isfile(path):
        return None
    with open(path, encoding="utf-8", errors="replace") as file:
        return _import_once(path, name) if re.search(pattern, file.read()) else None


@functools.lru_cache(None)
def _import_once(path: str, name: str) -> ModuleType:
    spec = importlib.util.spec_from_file_location(name, path)
    assert spec is not None and spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def add_release_methods(mgr_module: Any) -> None:
    """The modules of 16.2 and 18.2 import with each other's mgr_module, and would fail only when they call one of these methods."""
    sdk = _import_once(os.path.join(os.path.dirname(os.path.dirname(__file__)), "mgr_module.py"), "sdk_mgr_module")
    for name in _RELEASE_METHODS:
        if not hasattr(mgr_module.MgrModule, name):
            setattr(mgr_module.MgrModule, name, getattr(sdk.MgrModule, name))


def add_shared_registry(mgr_module: Any) -> None:
    """Ceph 20.2 dropped `CLICommand`, `CLIReadCommand` and `CLIWriteCommand`, which the modules of earlier releases use."""
    if hasattr(mgr_module, "CLICommand") or not hasattr(mgr_module, "CLICommandBase"):
        return
    registry = mgr_module.CLICommandBase.make_registry_subtype("CLICommand")
    vars(mgr_module).update(CLICommand=registry, CLIReadCommand=registry.Read, CLIWriteCommand=registry.Write)
    mgr_module.MgrModule.CLICommand = registry
