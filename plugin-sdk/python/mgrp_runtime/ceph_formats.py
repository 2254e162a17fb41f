"""Chooses between the `object_format` of the installed Ceph and that of the SDK."""

from __future__ import annotations

import logging
import os
import re

from . import scope
from .commands import is_for_ceph_mgr

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import ModuleType
    from typing import Iterator

# Ceph's decorators can neither await a handler nor return the tables of `mgrp`, and its file lacks the two names.
_ONLY_IN_SDK = r"\basync def\b|\b(?:from|import) mgrp\b|\bdefault_format\b|\bsimplify\b"
# Ceph has added these since the file's first release.
_ADDED_LATER = r"\b(?:ConstantResponderBase|EmptyResponder|ErrorResponseHandler|StatusValue\w+|mgr_status_value|sort_json|sort_yaml)\b"


def import_original() -> ModuleType | None:
    """Ceph's file, if this process runs a module for ceph-mgr and the file has everything that the module's code names."""
    folder = os.environ.get("MGRP_PATH")
    is_shared = type(scope.current()) is not scope.Scope  # The other modules of the process would get the file too.
    if not folder or is_shared or not is_for_ceph_mgr():
        return None
    sources = "\n".join(_read_sources(folder))
    if re.search(_ONLY_IN_SDK, sources):
        return None
    from .ceph_names import import_ceph_file
    has_names = "".join(rf"(?=.*\b{name}\b)" for name in {"Responder", *re.findall(_ADDED_LATER, sources)})
    try:
        return import_ceph_file("object_format", rf"(?s)\A{has_names}", "object_format")
    except ImportError as e:  # It needs PyYAML, which the module's interpreter may lack.
        logging.getLogger("mgrp").debug("using the SDK's object_format, because Ceph's does not load: %s", e)
        return None


def _read_sources(folder: str) -> Iterator[str]:
    for parent, folders, files in os.walk(folder):
        folders[:] = [name for name in folders if name.isidentifier() and name not in ("tests", "venv", "node_modules")]
        for path in (os.path.join(parent, name) for name in files if name.endswith(".py")):
            if os.path.isfile(path) and os.access(path, os.R_OK):
                with open(path, encoding="utf-8", errors="replace") as file:
                    yield file.read()
