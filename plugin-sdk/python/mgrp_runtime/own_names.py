"""Leaves the names that the SDK adds to `MgrModule` to a module that already uses them for something else."""

from __future__ import annotations

import sys

from .ceph_members import CephMember
from .host import current

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

# The members of the SDK's MgrModule that no release of Ceph has, and the properties that only some have.
ADDED = frozenset("""
    CLICommand MODULE_OPTION_DEFAULTS NOTIFY_TYPES cephfs data_dir db db_ready export_state get_config get_config_json get_counter_table
    import_state render_template set_config set_config_json""".split())

if TYPE_CHECKING:
    from functools import cached_property as assignable_property
else:
    class assignable_property:
        """Like `property`, but a value that the module assigns replaces it."""

        def __init__(self, getter: Callable[[Any], Any]) -> None:
            self._getter = getter
            self.__doc__ = getter.__doc__

        def __get__(self, module: object, owner: type | None = None) -> Any:
            return self if module is None else self._getter(module)

__all__ = ["ADDED", "assignable_property", "is_hook", "prefer_mixins"]


def prefer_mixins(cls: type, base: type) -> None:
    """In `class Module(MgrModule, Mixin)`, an added member would hide the mixin's."""
    for mixin in cls.__mro__[cls.__mro__.index(base):]:
        for name, member in () if mixin in base.__mro__ else vars(mixin).items():
            owner = next(known for known in cls.__mro__ if name in vars(known))
            if owner in base.__mro__ and (name in ADDED or isinstance(vars(owner)[name], CephMember)):
                setattr(cls, name, member)


def is_hook(cls: Any, name: str, arguments: int) -> bool:
    """ceph-mgr has no such hook, so a module for it may have a command or a helper with other parameters under this name."""
    if not current().is_ceph_module:
        return True
    registries = [getattr(owner, "CLICommand", None) for owner in (cls, sys.modules.get("mgr_module"))]
    commands = [command for registry in registries for command in getattr(registry, "COMMANDS", {}).values()]
    if any(getattr(command.func, "__name__", None) == name for command in commands):
        return False
    import inspect
    try:
        inspect.signature(getattr(cls, name)).bind(*[None] * (1 + arguments))
    except (TypeError, ValueError):
        return False
    return True
