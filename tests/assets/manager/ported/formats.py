"""A module for ceph-mgr 18.2 and later, which uses `object_format` and `_end_positional_`."""

import errno
import functools
import json
from typing import Any, Optional

import mgr_module
from object_format import (ConstantResponderBase, EmptyResponder, ErrorResponse, ErrorResponseBase, ErrorResponseHandler,
                           ObjectFormatAdapter, Responder, UnsupportedFormat)

if hasattr(mgr_module, "CLICommandBase"):
    Command = mgr_module.CLICommandBase.make_registry_subtype("Command")
else:
    Command = mgr_module.CLICommand


class Outcome:
    def to_simplified(self):
        return [{"state": "rejected", "path": "/archive"}]

    def mgr_return_value(self):
        return -errno.EIO

    def mgr_status_value(self):
        return "1 export was not applied"


class Export:
    def to_simplified(self):
        return {"from": "simplified"}

    def to_json(self):
        return {"from": "json"}

    def to_yaml(self):
        return {"from": "yaml"}


class Text(ObjectFormatAdapter):
    def format_plain(self):
        return " ".join(self.obj)

    def valid_formats(self):
        return ["plain", "json", "xml"]


class Partial(ErrorResponseBase):
    def format_response(self):
        return -errno.EAGAIN, "half", "try again"


class Done(ConstantResponderBase):
    def mgr_body_value(self):
        return "done"

    def mgr_status_value(self):
        return "as always"


ERRORS = {
    "default": lambda: ErrorResponse("invalid name"),
    "missing": lambda: ErrorResponse("no such share", -errno.ENOENT),
    "wrapped": lambda: ErrorResponse.wrap(OSError(errno.ENOSPC, "full")),
    "twice": lambda: ErrorResponse.wrap(ErrorResponse("first", -errno.EBUSY), -errno.EIO),
    "partial": Partial,
    "format": lambda: UnsupportedFormat("toml"),
    "bug": lambda: ValueError("it is a bug"),
}


class Module(mgr_module.MgrModule):
    """Each result is annotated, because ceph-mgr otherwise declares the last required argument as optional."""

    CLICommand = Command
    added = []

    @Command("formats rm")
    def rm(self, name: str, _end_positional_: int = 0, group: Optional[str] = None) -> Any:
        """Only the first argument is positional"""
        return 0, repr((name, group)), ""

    @Command("formats add")
    @Responder()
    def add(self, name: str) -> Any:
        """Make a change"""
        self.added.append(name)
        return {"name": name, "added": True}

    @Command("formats added", "r")
    def list_added(self) -> Any:
        """List the changes"""
        return 0, json.dumps(self.added), ""

    @Command("formats apply")
    @Responder()
    def apply(self) -> Any:
        """Fail with a result"""
        return Outcome()

    @Command("formats simple", "r")
    @Responder()
    def simple(self) -> Any:
        """An object that has three forms"""
        return Export()

    @Command("formats compatible", "r")
    @Responder(functools.partial(ObjectFormatAdapter, compatible=True, json_indent=None))
    def compatible(self) -> Any:
        """The same object through to_json and to_yaml"""
        return Export()

    @Command("formats text", "r")
    @Responder(Text)
    def text(self) -> Any:
        """Another formatter"""
        return ["a", "b"]

    @Command("formats raise")
    @Responder()
    def raise_error(self, kind: str) -> Any:
        """Raise an exception below Responder"""
        raise ERRORS[kind]()

    @Command("formats handled")
    @ErrorResponseHandler()
    def handled(self, kind: str) -> Any:
        """Raise an exception below ErrorResponseHandler"""
        raise ERRORS[kind]()

    @Command("formats bare")
    def bare(self) -> Any:
        """Raise an ErrorResponse without a decorator"""
        raise ErrorResponse("no such share", -errno.ENOENT)

    @Command("formats empty")
    @EmptyResponder()
    def empty(self, result: Optional[str] = None) -> Any:
        """Return nothing, or something by mistake"""
        return result

    @Command("formats constant")
    @Done()
    def constant(self) -> Any:
        """The reply is constant"""
        return 5

    @Command("formats error", "r")
    def error(self) -> Any:
        """The members of an ErrorResponse"""
        error = ErrorResponse("gone", -errno.ENOENT)
        return 0, repr((error, error.errno, error.mgr_return_value(), error.status, error.return_value)), ""
