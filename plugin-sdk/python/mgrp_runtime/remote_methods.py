"""Decides which methods another module may call. Python modules do not declare them."""

from __future__ import annotations

import errno

from .ceph_members import CephMember
from .errors import ProtocolFailure

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

# Their methods act with the called module's capabilities, and read its secrets.
_SDK_PACKAGES = ("mgr_module", "ceph_module", "mgrp_runtime", "builtins")


def find(module: object, module_name: str, name: str, scope: str | None) -> Callable[..., Any]:
    """The bound method. `scope` is "public", "own", or None for any attribute, as in ceph-mgr."""
    classes = [cls for cls in type(module).__mro__ if name in vars(cls)]
    if scope is not None and classes:
        if _is_sdk(classes[0]):
            raise ProtocolFailure("module %s only inherits '%s' from the SDK; other modules can call only its own methods"
                                  % (module_name, name), errno=-errno.EACCES)
        if scope != "own" and not _is_public(name, classes):
            raise ProtocolFailure("'%s' is not a public method of module %s; to call it, add \"remote\": [\"%s.%s\"] to the capabilities"
                                  % (name, module_name, module_name, name), errno=-errno.EACCES)
    method: Callable[..., Any] | None = getattr(module, name, None) if scope is None or classes else None
    if not callable(method):
        raise ProtocolFailure("module %s has no method '%s'" % (module_name, name), errno=-errno.EOPNOTSUPP)
    return method


def _is_sdk(cls: type) -> bool:
    return cls.__module__.partition(".")[0] in _SDK_PACKAGES


def _is_public(name: str, classes: list[type]) -> bool:
    overrides_sdk = any(_is_sdk(cls) and not isinstance(vars(cls)[name], CephMember) for cls in classes)
    is_admin_command = getattr(vars(classes[0])[name], "_mgrp_admin_command", False)
    return not (name.startswith("_") or overrides_sdk or is_admin_command)
