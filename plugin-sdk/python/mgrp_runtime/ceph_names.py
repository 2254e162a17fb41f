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


def find_utility(name: str) -> Any:
    """A name of Ceph's mgr_util. That file needs many libraries, so it is not imported for a name that it does not mention."""
    directory = None if name.startswith("__") else ceph_directory()
    path = os.path.join(directory, "mgr_util.py") if directory else ""
    if os.path.isfile(path):
        with open(path, encoding="utf-8", errors="replace") as file:
            is_mentioned = name in re.findall(r"\w+", file.read())
        if is_mentioned:
            return getattr(_import_utilities(path), name)
    raise AttributeError(f"neither the SDK's mgr_util nor that of an installed Ceph has '{name}'")


@functools.lru_cache(None)
def _import_utilities(path: str) -> ModuleType:
    # It keeps its name, so that pickle finds its classes through the SDK's mgr_util.
    spec = importlib.util.spec_from_file_location("mgr_util", path)
    assert spec is not None and spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def add_shared_registry(mgr_module: Any) -> None:
    """Ceph 20.2 dropped `CLICommand`, `CLIReadCommand` and `CLIWriteCommand`, which the modules of earlier releases use."""
    if hasattr(mgr_module, "CLICommand") or not hasattr(mgr_module, "CLICommandBase"):
        return
    registry = mgr_module.CLICommandBase.make_registry_subtype("CLICommand")
    vars(mgr_module).update(CLICommand=registry, CLIReadCommand=registry.Read, CLIWriteCommand=registry.Write)
    mgr_module.MgrModule.CLICommand = registry
