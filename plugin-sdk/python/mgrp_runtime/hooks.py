"""Calls a module's constructor and hooks, whose form depends on the release of Ceph that the module was written for."""

from __future__ import annotations

import functools
import sys
import threading

from . import event_loop
from .host import current

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def construct(cls: Any, name: str) -> Any:
    from ceph_module import BaseMgrModule
    code = getattr(cls.__init__, "__code__", None)
    # Kraken's one argument is the handle, which is the name. Its module can have its own mgr_module or the SDK's.
    is_kraken = not issubclass(cls, BaseMgrModule) or (code is not None and code.co_argcount == 2 and not code.co_flags & 0x04)
    return event_loop.construct(cls, lambda: cls(name) if is_kraken else cls(name, None, None))


def construct_standby(cls: Any, active: Any, name: str) -> Any:
    if not getattr(cls, "MODULE_OPTIONS", None) and not current().is_ceph_module:
        cls.MODULE_OPTIONS = list(active.MODULE_OPTIONS)
    cls._register_options(name)
    return event_loop.construct(cls, lambda: cls(name, None))


def call_command(module: Any, cmd: dict[str, Any], inbuf: Any) -> Any:
    handler = getattr(module, "_handle_command", None)
    if handler is not None:
        return event_loop.finish(handler(inbuf, cmd))
    handler = module.handle_command  # Kraken's mgr_module has this alone, with or without inbuf.
    return event_loop.finish(handler(cmd) if handler.__code__.co_argcount == 2 else handler(inbuf, cmd))


def await_below_ceph_responders(cls: type) -> None:
    """A module in Ceph's directory has Ceph's `object_format`, whose decorators would take a coroutine for the command's result."""
    formats = getattr(sys.modules.get("object_format"), "__dict__", None)
    if formats is None or formats.get("finish") is event_loop.finish:
        return
    for wrapper in (member for base in cls.__mro__ for member in vars(base).values() if event_loop.is_async(member)):
        while (inner := getattr(wrapper, "__wrapped__", None)) is not None:
            for cell in wrapper.__closure__ or () if getattr(wrapper, "__globals__", None) is formats else ():
                if cell.cell_contents is inner:
                    cell.cell_contents = _finishing(inner)
            wrapper = inner


def _finishing(function: Any) -> Any:
    return functools.wraps(function)(lambda *args, **kwargs: event_loop.finish(function(*args, **kwargs)))


def notify_of_config(module: Any) -> None:
    """`_config_notify` is mgr_module's own, which calls the module's hook. Kraken has neither."""
    hook: Any = getattr(module, "config_notify", None)
    outer = getattr(module, "_config_notify", hook)
    if outer is None:
        return
    if outer is hook or not event_loop.is_async(hook):
        event_loop.finish_hook(outer(), "config_notify")
        return
    # Ceph's mgr_module drops the hook's result. The module's own tasks may call the hook meanwhile, and need the coroutine.
    thread = threading.get_ident()
    module.config_notify = lambda *args, **kwargs: (
        event_loop.finish_hook(hook(), "config_notify") if threading.get_ident() == thread else hook(*args, **kwargs))
    try:
        outer()
    finally:
        del module.config_notify
