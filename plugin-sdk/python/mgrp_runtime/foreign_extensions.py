"""Explains an import that has failed because its extension is built for another Python or CPU, so that Python ignores the file."""

from __future__ import annotations

import glob
import itertools
import os
import re
import sys
import traceback
from importlib.machinery import EXTENSION_SUFFIXES

_MAX_CAUSES = 10
_MAX_DIRECTORIES = 200


def explain_foreign_extension(error: BaseException) -> str | None:
    """The reason and the remedy; None if the error has another cause. A library may have wrapped the import's error in its own."""
    cause: BaseException | None = error
    for _ in range(_MAX_CAUSES):
        if cause is None:
            break
        file = _find_foreign_file(cause) if isinstance(cause, ImportError) else None
        if file is not None:
            return _describe(file)
        # Code that handles a missing optional extension may fail for an unrelated reason, with that import as the context.
        cause = cause.__cause__ or (cause.__context__ if isinstance(cause, ImportError) else None)
    file = _find_unused_extension(error)
    return None if file is None else "%s; a possible cause is that %s" % (error, _describe(file))


def _describe(file: str) -> str:
    return ("the extension %s is built for %s, but this host has %s; install the libraries and pack the module again with the "
            "host's Python" % (os.path.basename(file), _platform_of(file), _platform_of(EXTENSION_SUFFIXES[0])))


def _find_unused_extension(error: BaseException) -> str | None:
    """A package that works without its extension may lack the names that it takes from there, such as yaml's CSafeLoader."""
    missing = re.match(r"(?:cannot import name '\w+' from|module) '(\w+)", str(error))
    package = sys.modules.get(missing.group(1)) if missing else None
    directories = itertools.chain.from_iterable(os.walk(root) for root in getattr(package, "__path__", ()))
    for directory, _, names in itertools.islice(directories, _MAX_DIRECTORIES):
        for name in sorted(names):
            build = re.fullmatch(r"(\w+)\.cpython-3.*\.so", name)
            if build and not any(build.group(1) + suffix in names for suffix in EXTENSION_SUFFIXES):
                return os.path.join(directory, name)
    return None


def _find_foreign_file(error: ImportError) -> str | None:
    member = re.match(r"cannot import name '(\w+)'", str(error))
    parts = [*(error.name or "").split("."), *(member.groups() if member else ())]

    # A package whose import has failed is no longer in sys.modules, so its directory is taken from the code that imported.
    importers = [os.path.dirname(frame.f_code.co_filename) for frame, _ in traceback.walk_tb(error.__traceback__)]
    stems = [os.path.join(root, *parts) for root in sys.path] + [os.path.join(folder, parts[-1]) for folder in importers[-1:]]
    for stem in stems:
        if any(os.path.exists(stem + suffix) for suffix in (".py", *EXTENSION_SUFFIXES)):
            return None
        files = sorted(glob.glob(glob.escape(stem) + ".cpython-3*.so"))
        if files:
            return files[0]
    return None


def _platform_of(file: str) -> str:
    tag = re.search(r"\.cpython-3(\d+[a-z]*)-([^/]+)\.so$", file)
    return "Python 3.%s on %s" % tag.groups() if tag else "another Python"
