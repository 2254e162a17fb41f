"""Finds out which of Ceph's Python bindings a module with a manifest lacks. A stand-in would hide that until the first use."""

from __future__ import annotations

import importlib.util
import os
import sys
from types import ModuleType

VARIABLE = "MGRP_BINDINGS"
"""It is set for a manifest with the capability `rados`: to REQUIRED, or to "optional" in the development tools and without a cluster."""

REQUIRED = "required"
NAMES = ("rados", "rbd", "cephfs")
STAND_INS = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "standins")


def has_rados() -> bool:
    """It is not imported, because librados costs memory and the module may never connect."""
    if "rados" in sys.modules:
        return not _is_stand_in(sys.modules["rados"])
    spec = importlib.util.find_spec("rados")
    return spec is not None and spec.origin is not None and os.path.dirname(spec.origin) != STAND_INS


def find_stand_ins(folder: str) -> list[str]:
    """The bindings for which the files in `folder` have imported a stand-in, or a name from one."""
    replaced = [name for name in NAMES if _is_stand_in(sys.modules.get(name))]
    if not replaced:
        return []
    used = set()
    for module in list(sys.modules.values()):
        if _file_of(module).startswith(folder + os.sep):
            # Not isinstance, which would evaluate a lazy proxy.
            values = list(vars(module).values())
            used |= {vars(value).get("__name__") for value in values if type(value) is ModuleType}
            used |= {value.__module__ for value in values if type(value) is type}
    return [name for name in replaced if name in used]


def _is_stand_in(module: object) -> bool:
    return os.path.dirname(_file_of(module)) == STAND_INS


def _file_of(module: object) -> str:
    return str(vars(module).get("__file__")) if type(module) is ModuleType else ""
