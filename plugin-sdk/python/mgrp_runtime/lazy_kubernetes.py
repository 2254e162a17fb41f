"""Imports the generated classes of the Kubernetes client when they are first used.

Its packages import about 800 classes, each from its own file. Ceph's `rook` module uses a few dozen of them.
"""

from __future__ import annotations

import importlib
import re
import sys
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Sequence
    from types import ModuleType

_PACKAGES = ("kubernetes.client", "kubernetes.client.api", "kubernetes.client.models")
_GENERATED_IMPORT = r"(?m)^from (kubernetes\.client\.(?:api|models)\.\w+) import (\w+)$"


def install() -> None:
    sys.meta_path.insert(sys.meta_path.index(PathFinder), _Finder())


class _Finder:
    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path) if name in _PACKAGES else None
        if spec is not None and isinstance(spec.loader, SourceFileLoader):
            spec.loader = _Loader(name, spec.loader.path)
        return spec


class _Loader(SourceFileLoader):
    def exec_module(self, module: ModuleType) -> None:
        source = self.get_source(self.name) or ""
        origins = {name: origin for origin, name in re.findall(_GENERATED_IMPORT, source)}
        rest = re.sub(_GENERATED_IMPORT, "", source)
        if {"__getattr__", *origins} & set(re.findall(r"\w+", rest)):
            super().exec_module(module)  # This version of the package does more than list its classes.
            return
        _import_on_access(module, origins)
        exec(compile(rest, self.path, "exec", dont_inherit=True), vars(module))


def _import_on_access(package: ModuleType, origins: dict[str, str]) -> None:
    """`origins` has the module of each class. The omitted imports would also have made the package's submodules its attributes."""
    prefix = package.__name__ + "."
    submodules = {origin.removeprefix(prefix).partition(".")[0] for origin in origins.values() if origin.startswith(prefix)}

    def list_names() -> list[str]:
        return sorted({*vars(package), *origins, *submodules})

    def find(name: str) -> object:
        if name in origins:
            return vars(package).setdefault(name, getattr(importlib.import_module(origins[name]), name))
        if name in submodules:
            return importlib.import_module(prefix + name)
        if name == "__all__":
            return [public for public in list_names() if not public.startswith("_")]
        raise AttributeError(f"module {package.__name__!r} has no attribute {name!r}")

    vars(package).update(__getattr__=find, __dir__=list_names)
