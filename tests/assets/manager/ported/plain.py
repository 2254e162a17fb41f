"""A module for ceph-mgr 16.2 and later. Its commands print their arguments, or fail."""

import enum
import errno
import json
from typing import Any, List, Optional

import mgr_module

if hasattr(mgr_module, "CLICommandBase"):
    Command = mgr_module.CLICommandBase.make_registry_subtype("Command")
else:
    Command = mgr_module.CLICommand


class Speed(enum.Enum):
    fast = "fast"
    safe = "safe"


def show(*values):
    return 0, repr(values), ""


class Module(mgr_module.MgrModule):
    """Each result is annotated, because ceph-mgr otherwise declares the last required argument as optional."""

    CLICommand = Command

    @Command("plain drop")
    def drop(self, name: str, force: bool = False, group: Optional[str] = None) -> Any:
        """A flag among the arguments"""
        return show(name, force, group)

    @Command("plain ls", "r")
    def ls(self, pool: Optional[str] = None, format: str = "plain", limit: int = 0) -> Any:
        """The format among the arguments"""
        return show(pool, format, limit)

    @Command("plain note")
    def note(self, text: str = "", dry_run: Optional[str] = None) -> Any:
        """An argument with an underscore"""
        return show(text, dry_run)

    @Command("plain move")
    def move(self, speed: Speed, osds: List[int]) -> Any:
        """A choice and a list"""
        return show(speed.value, osds)

    @Command("plain refuse")
    def refuse(self) -> Any:
        """Return an error"""
        return -errno.EBUSY, "half", "the pool is busy"

    @Command("plain bug")
    def bug(self) -> Any:
        """Raise a ValueError"""
        return json.loads("")
