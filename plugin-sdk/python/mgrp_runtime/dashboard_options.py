"""Ceph's dashboard sets only the options that the manager map lists, and reports success for the others.

ceph-mgr lists a module together with its options. mgrp lists it first, and adds its options when it has loaded the module.
"""

from __future__ import annotations

import functools
import importlib
import json
import time

from .host import current

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable

_TIMEOUT_SECONDS = 30
_POLL_SECONDS = 0.25


def apply() -> None:
    try:
        controller = importlib.import_module("dashboard.controllers.mgr_modules").MgrModules
    except (ImportError, AttributeError):  # It is another module of that name.
        return
    plain = controller.set

    @functools.wraps(plain)
    def set_when_listed(self: Any, module_name: str, config: Any, *args: Any, **kwargs: Any) -> Any:
        wait_until_listed(module_name, config)
        return plain(self, module_name, config, *args, **kwargs)

    controller.set = set_when_listed


def wait_until_listed(module: str, options: Iterable[str]) -> None:
    """Returns when the manager map has each of these options that the module declares."""
    deadline = time.monotonic() + _TIMEOUT_SECONDS
    while missing := _find_unlisted(module, options):
        # In this order, because a module declares its options while it starts. 'module options' loads a disabled module.
        if _query("module info", module)["state"] not in ("discovered", "starting"):
            missing &= {option["name"] for option in _query("module options", module) if not option.get("secret")}
        if not missing:
            return
        if time.monotonic() > deadline:
            raise TimeoutError("nothing was changed, because the monitors do not know these options of module '%s' yet: %s; try again"
                               % (module, ", ".join(sorted(missing))))
        time.sleep(_POLL_SECONDS)


def _find_unlisted(module: str, options: Iterable[str]) -> set[str]:
    """Empty for an unknown module, which the dashboard refuses itself."""
    for listed in current().get("mgr_map")["available_modules"]:
        if listed["name"] == module:
            return set(options).difference(listed["module_options"])
    return set()


def _query(prefix: str, module: str) -> Any:
    code, output, problem = current().mon_command(prefix, module=module, format="json")
    if code != 0:
        raise RuntimeError("nothing was changed, because '%s %s' has failed: %s" % (prefix, module, problem))
    return json.loads(output)
