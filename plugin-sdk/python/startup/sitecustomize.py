"""Python runs this file when a child of a module starts. That may be any version of Python, so the syntax must stay old."""

import os
import sys

_startup = os.path.dirname(os.path.abspath(__file__))
sys.path[:] = [path for path in sys.path if path != _startup]

# This file hides the installation's own.
_this = sys.modules.pop("sitecustomize")
try:
    __import__("sitecustomize")
except ImportError:
    pass
finally:
    sys.modules.setdefault("sitecustomize", _this)

# An installed tool, such as /usr/bin/ceph, keeps its own libraries although it may have the same interpreter.
if sys.executable == os.environ.get("MGRP_PYTHON") and os.path.dirname(sys.argv[0]) not in filter(None, os.get_exec_path()):
    sys.path.append(os.path.dirname(_startup))
    from mgrp_runtime.loader import Plugin
    Plugin.join_parent(os.path.dirname(_startup))
