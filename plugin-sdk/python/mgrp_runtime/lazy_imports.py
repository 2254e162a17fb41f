"""Imports two large libraries of Ceph's modules when they are first used.

The packages of the Kubernetes client import about 800 classes, each from its own file. `rook` uses a few dozen of them.
`telemetry` always runs and imports `requests`, which takes 10 MiB. It needs that library only to send a report.
"""

from __future__ import annotations

import contextlib
import importlib
import importlib.util
import re
import sys
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import ModuleType

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

_PACKAGES = ("kubernetes.client", "kubernetes.client.api", "kubernetes.client.models")
_GENERATED_IMPORT = r"(?m)^from (kubernetes\.client\.(?:api|models)\.\w+) import (\w+)$"


def defer_kubernetes() -> None:
    sys.meta_path.insert(sys.meta_path.index(PathFinder), _Finder())


@contextlib.contextmanager
def defer_library(name: str) -> Iterator[None]:
    """In this block, `import NAME` gives a placeholder that forwards to the library. A missing library fails as usual."""
    if name in sys.modules or importlib.util.find_spec(name) is None:
        yield
        return
    placeholder = sys.modules[name] = ModuleType(name)

    def withdraw() -> None:
        if sys.modules.get(name) is placeholder:
            del sys.modules[name]

    def forward(attribute: str) -> object:
        withdraw()
        return getattr(importlib.import_module(name), attribute)

    vars(placeholder)["__getattr__"] = forward
    try:
        yield
    finally:
        withdraw()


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
