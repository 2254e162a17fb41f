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

LIBRARIES_FIRST = "libraries_first"

_MAX_FILES = 1000
_OTHER_CODE = ("site-packages", "node_modules", "tests", "__pycache__")


class OwnFiles:
    """A finder that loads each file once, and decides between a file and a library of the same name."""

    def __init__(self, folder: str, package: str, libraries_first: bool) -> None:
        self.folder = folder
        self.package = package
        self._libraries_first = libraries_first
        self._contested: list[str] = []
        self._preloaded: set[str] = set()
        self._names = {file.partition(".")[0] for file in os.listdir(folder)}
        self._yields: dict[str, bool] = {}
        self._preferred = [folder]

    def install(self, ahead: list[str]) -> None:
        """`ahead` has the directories that always come before the plugin's."""
        self._preferred = [*ahead, self.folder]
        self._preloaded = self._names & sys.modules.keys()
        finders: list[Any] = [finder for finder in sys.meta_path if not isinstance(finder, OwnFiles)]  # tests load many plugins
        finders.insert(finders.index(PathFinder), self)
        sys.meta_path[:] = finders

    def yields_to_library(self, name: str) -> bool:
        """Whether `import name` means a library, although the plugin has a file of that name."""
        if name in self._names and name not in self._yields:
            is_library = name in sys.builtin_module_names or self._find_library(name) is not None
            self._yields[name] = is_library and not self._has_only_bare_imports(name)
            if self._yields[name] and not self._libraries_first and self._can_mean_own_file(name):
                self._yields[name] = False
                self._contested.append(name)
        return self._yields.get(name, False)

    def level_uses(self) -> dict[str, list[str]]:
        """The imports that would mean a library at a later level, including those that have not run yet."""
        if not self._libraries_first:
            for name in filter(self._is_source, sorted(self._names - self._preloaded)):
                self.yields_to_library(name)
        return {LIBRARIES_FIRST: [f"import {name}" for name in self._contested]} if self._contested else {}

    def find_spec(self, name: str, path: object = None, target: ModuleType | None = None) -> ModuleSpec | None:
        top, _, rest = name.partition(".")
        is_bare = top != self.package
        if target is not None or (is_bare and top not in self._names):
            return None
        if is_bare and self.yields_to_library(top):
            return None if rest or self._libraries_first else self._find_library(name)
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

    def _can_mean_own_file(self, name: str) -> bool:
        # The analysis imports these two itself.
        if not self._is_source(name) or self._is_source("ast") or self._is_source("symtable"):
            return False
        from .bare_imports import can_mean_own_file
        return can_mean_own_file(os.path.join(self.folder, name), self._read_sources(skipped=()))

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
        sources = "\n".join(text for _, text in self._read_sources(skipped=(own, own + ".py")))
        has_bare, has_relative = (re.search(rf"^[ \t\ufeff]*({pattern})", sources, re.MULTILINE) for pattern in (bare, relative))
        return has_bare is not None and has_relative is None

    def _read_sources(self, skipped: tuple[str, ...]) -> Iterator[tuple[str, str]]:
        paths = [self.folder]
        for count, path in enumerate(paths):
            if count >= _MAX_FILES or path in skipped or not os.access(path, os.R_OK):
                continue
            if os.path.isdir(path) and not os.path.exists(os.path.join(path, "pyvenv.cfg")):
                paths += [os.path.join(path, name) for name in sorted(os.listdir(path)) if name not in _OTHER_CODE and name[0] != "."]
            elif path.endswith(".py") and os.path.isfile(path):
                with open(path, encoding="utf-8", errors="replace") as file:
                    yield path, file.read()


class _Alias:
    """A loader that gives a loaded module a second name."""

    def __init__(self, module: ModuleType) -> None:
        self._module = module

    def create_module(self, spec: ModuleSpec) -> None:
        """Python creates a placeholder, so that the real module keeps its attributes."""

    def exec_module(self, placeholder: ModuleType) -> None:
        sys.modules[placeholder.__name__] = self._module
