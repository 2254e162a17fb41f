"""Lets a child process that runs `sys.executable` import what the module can import. The child's side is `startup/sitecustomize.py`."""

from __future__ import annotations

import json
import os
import sys

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

_STARTUP = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "startup")


def share_imports(**plugin: object) -> None:
    """The libraries themselves are not put into PYTHONPATH, where they would also replace those of a tool such as Ceph's `ceph`."""
    others = [path for path in os.environ.get("PYTHONPATH", "").split(os.pathsep) if path and path != _STARTUP]
    os.environ.update(PYTHONPATH=os.pathsep.join([_STARTUP, *others]), MGRP_PYTHON=sys.executable, MGRP_IMPORTS=json.dumps(plugin))


def read_shared() -> Any:
    """In the child, the arguments of `share_imports`."""
    return json.loads(os.environ["MGRP_IMPORTS"])
