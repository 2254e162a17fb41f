"""Imports of a plugin's own files by a bare name, as in `import table`."""

from __future__ import annotations

import os
import re
import sys
from importlib.machinery import EXTENSION_SUFFIXES, ModuleSpec, PathFinder

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import ModuleType
    from typing import Any, Iterator

_MAX_FILES = 1000
_OTHER_CODE = ("site-packages", "node_modules", "tests", "__pycache__")


class OwnFiles:
    """A finder that loads each file once, and decides between a file and a library of the same name."""

    def __init__(self, folder: str, package: str) -> None:
        self.folder = folder
        self.package = package
        self._names = {file.partition(".")[0] for file in os.listdir(folder)}
        self._yields: dict[str, bool] = {}
        self._preferred = [folder]

    def install(self, ahead: list[str]) -> None:
        """`ahead` has the directories that always come before the plugin's."""
        self._preferred = [*ahead, self.folder]
        finders: list[Any] = sys.meta_path
        finders.insert(finders.index(PathFinder), self)

    def yields_to_library(self, name: str) -> bool:
        """Whether `import name` means a library, although the plugin has a file of that name."""
        if name in self._names and name not in self._yields:
            is_library = name in sys.builtin_module_names or self._find_library(name) is not None
            self._yields[name] = is_library and not self._has_only_bare_imports(name)
        return self._yields.get(name, False)

    def find_spec(self, name: str, path: object = None, target: ModuleType | None = None) -> ModuleSpec | None:
        top, _, rest = name.partition(".")
        is_bare = top != self.package
        if target is not None or (is_bare and top not in self._names):
            return None
        if is_bare and self.yields_to_library(top):
            return None
        loaded = sys.modules.get(f"{self.package}.{name}" if is_bare else rest)
        if loaded is not None and self._is_file_of(loaded, name if is_bare else rest):
            loader: Any = _Alias(loaded)
            return ModuleSpec(name, loader, origin=loaded.__file__)
        return PathFinder.find_spec(name, self._preferred + sys.path) if is_bare and not rest else None

    def _find_library(self, name: str) -> ModuleSpec | None:
        return PathFinder.find_spec(name, [path for path in sys.path if os.path.abspath(path) != self.folder])

    def _is_source(self, name: str) -> bool:
        own = os.path.join(self.folder, name)
        return name != "" and (os.path.exists(own + ".py") or os.path.exists(os.path.join(own, "__init__.py")))

    def _is_file_of(self, module: ModuleType, name: str) -> bool:
        stem = os.path.join(self.folder, *name.split("."))
        return str(getattr(module, "__file__", "")).startswith((stem + ".", stem + os.sep))

    def _has_only_bare_imports(self, name: str) -> bool:
        """Without a relative import the file would be unused, so a bare import in another file must mean it."""
        own = os.path.join(self.folder, name)
        if not self._is_source(name):
            return any(os.path.exists(own + suffix) for suffix in EXTENSION_SUFFIXES)  # anything else is data
        word = re.escape(name) + r"\b"
        package = re.escape(os.path.basename(self.folder))
        relative = rf"(from|import) +(\.+|{package}\.){word}|from +(\.+|{package}) +import *(\([^)]*|[^#\n]*)\b{word}"
        bare = rf"(from +|import +([\w. ]+, *)*){word}" + ("" if os.path.isdir(own) else r"(?!\.)")
        sources = "\n".join(self._read_sources(skipped=(own, own + ".py")))
        has_bare, has_relative = (re.search(rf"^[ \t]*({pattern})", sources, re.MULTILINE) for pattern in (bare, relative))
        return has_bare is not None and has_relative is None

    def _read_sources(self, skipped: tuple[str, ...]) -> Iterator[str]:
        paths = [self.folder]
        for count, path in enumerate(paths):
            if count >= _MAX_FILES or path in skipped or not os.access(path, os.R_OK):
                continue
            if os.path.isdir(path) and not os.path.exists(os.path.join(path, "pyvenv.cfg")):
                paths += [os.path.join(path, name) for name in sorted(os.listdir(path)) if name not in _OTHER_CODE and name[0] != "."]
            elif path.endswith(".py") and os.path.isfile(path):
                with open(path, encoding="utf-8-sig", errors="replace") as file:
                    yield file.read()


class _Alias:
    """A loader that gives a loaded module a second name."""

    def __init__(self, module: ModuleType) -> None:
        self._module = module

    def create_module(self, spec: ModuleSpec) -> None:
        """Python creates a placeholder, so that the real module keeps its attributes."""

    def exec_module(self, placeholder: ModuleType) -> None:
        sys.modules[placeholder.__name__] = self._module
