"""The command decorators of mgr_module: `@CLICommand`, `@CLIReadCommand`, and the registries of 20.2."""

from __future__ import annotations

import errno
import functools
from typing import Any, Callable, ClassVar, Dict, List, NamedTuple, Optional, Sequence, Tuple, Type, TypeVar

from . import argtypes, scope
from .event_loop import finish

HandlerFuncType = Callable[..., Tuple[int, str, str]]
_F = TypeVar("_F", bound=Callable[..., Any])
_Registry = TypeVar("_Registry", bound="CLICommandBase")

_END_POSITIONAL = "_end_positional_"

ERROR_MSG_EMPTY_INPUT_FILE = "Empty input file"
ERROR_MSG_NO_INPUT_FILE = "Input file not specified"


class HandleCommandResult(NamedTuple):
    """A command's reply. `retval` is 0 or a negative errno value, `stdout` has the data, and `stderr` a message for the operator."""

    retval: int = 0
    stdout: str = ""
    stderr: str = ""


def is_for_ceph_mgr() -> bool:
    """Whether the calling module is written for ceph-mgr. A unit test can import a module without a host."""
    host = scope.current().host
    return host is not None and bool(host.is_ceph_module)


def _has_implicit_named_arguments() -> bool:
    """From 17.2 on, ceph-mgr ends the positional arguments at a `bool` or at `format`."""
    return is_for_ceph_mgr() and scope.current().host.release != "pacific"


def _named_argdesc(name: str, hint: Any, has_default: bool) -> Optional[str]:
    """The declaration of a keyword-only parameter, or None if it is not an argument."""
    if name in ("format", "prefix"):  # Every request can have these fields.
        return None
    try:
        # Ceph's CLI fails on a named argument that is declared as required, so `_arguments` reports a missing one.
        return argtypes.to_argdesc(hint, {"name": name, "positional": "false"}, has_default=True)
    except TypeError:
        if not has_default:
            raise
        return None  # ceph-mgr accepts any type here, and only Python code can pass such a value.


class CLICommandBase:
    """A decorator that declares a method as a command. The docstring is the help text, and the parameters are the arguments.

    - `str`, `int`, `float` and `bool` take one value.
    - `Literal["a", "b"]` or an `Enum` takes one of the listed values.
    - `List[T]` and `Sequence[T]` take all remaining values.
    - `Optional[T]`, or a parameter with a default, is optional.
    - `Annotated[T, mgrp.Argument(...)]` adds a description and an example.
    - A keyword-only parameter is a named argument, which is given as `--NAME VALUE`. `*, format: str = "plain"` receives `-f`.
    - `inbuf: str` receives the contents of the file passed with `-i`.

    The manager validates the arguments before it calls the module. Those named in `secret_args` are kept out of logs. Each registry
    class has its own commands, and `make_registry_subtype` creates a new one.
    """

    COMMANDS: ClassVar[Dict[str, "CLICommandBase"]] = {}
    KNOWN_ARGS = ("_", "self", "mgr", "inbuf", "return")

    def __init__(self, prefix: str, perm: str = "rw", poll: bool = False, *, secret_args: Sequence[str] = ()):
        self.prefix = prefix
        self.secret_args = [secret_args] if isinstance(secret_args, str) else list(secret_args)
        self.perm = perm
        self.poll = poll
        self.func: Optional[Callable[..., Any]] = None
        self.desc = ""
        self.args = ""
        self.arg_spec: Dict[str, Any] = {}
        self._is_described = False
        self._optional: Dict[str, bool] = {}
        self._arg_help: Dict[str, Dict[str, str]] = {}
        if lost_commands := scope.current().lost_commands:
            lost_commands.add(self)

    @classmethod
    def Read(cls: Type[_Registry], prefix: str, poll: bool = False, **options: Any) -> _Registry:
        """A command that only reads."""
        return cls(prefix, "r", poll, **options)

    @classmethod
    def Write(cls: Type[_Registry], prefix: str, poll: bool = False, **options: Any) -> _Registry:
        """A command that changes something."""
        return cls(prefix, "w", poll, **options)

    @classmethod
    def make_registry_subtype(cls, name: str) -> "Type[CLICommandBase]":
        """A registry for one module. Name it in the class: `class Module(MgrModule): CLICommand = MyCLICommand`."""
        return type(name, (cls,), {"COMMANDS": {}})

    def __call__(self, func: _F) -> _F:
        self.desc = " ".join((func.__doc__ or "").split())
        self.func = func
        self._is_described = False
        try:
            self._describe()
        except argtypes.UnresolvedHint:
            pass  # The file may define the type further down. `dump_cmd` tries again, after the import.
        if self.perm == "*":
            setattr(func, "_mgrp_admin_command", True)  # read by remote_methods
        self._takes_inbuf = argtypes.accepts(func, "inbuf")
        self.COMMANDS[self.prefix] = self
        return func

    def _describe(self) -> None:
        func = self.func
        if self._is_described or func is None:
            return
        described = []
        self._needs_inbuf = False
        is_implicit, by_name = _has_implicit_named_arguments(), False
        for name, hint, optional, positional, argument in argtypes.parameters(func, declares_format=is_implicit):
            if name in self.KNOWN_ARGS:
                # behind another decorator, that one decides what a missing file means
                self._needs_inbuf |= name == "inbuf" and not optional and not hasattr(func, "__wrapped__")
                continue
            if name == _END_POSITIONAL:
                by_name = True
                continue
            if hint is None:
                raise TypeError("command '%s': the argument '%s' of %s has no type hint; write for example '%s: str'"
                                % (self.prefix, name, func.__qualname__, name))
            self.arg_spec[name] = hint
            self._optional[name] = optional
            if positional:
                by_name |= is_implicit and (name == "format" or argtypes.without_none(hint)[0] is bool)
                argdesc = argtypes.to_argdesc(hint, {"name": name, "positional": "false"} if by_name else {"name": name}, optional)
            else:
                argdesc = _named_argdesc(name, hint, optional) or ""
            if argdesc:
                described.append(argdesc)
                if argument is not None:
                    self._arg_help[name] = {"desc": argument.desc, "example": argument.example}
        for name in self.secret_args:
            if name not in self.arg_spec:
                raise TypeError("command '%s': secret_args names '%s', which is not an argument of %s"
                                % (self.prefix, name, func.__qualname__))
        self.args = " ".join(described)
        self._is_described = True

    def call(self, mgr: Any, cmd_dict: Dict[str, Any], inbuf: Optional[str] = None) -> Any:
        """Run the command with the arguments that the caller gave."""
        self._describe()
        try:
            kwargs = self._arguments(cmd_dict)
        except ValueError as e:
            return HandleCommandResult(-errno.EINVAL, "", str(e))
        if inbuf:
            if not self._takes_inbuf:
                return HandleCommandResult(-errno.EINVAL, "", "'%s' takes no input file (-i)" % self.prefix)
            kwargs["inbuf"] = inbuf
        elif self._needs_inbuf:
            return HandleCommandResult(-errno.EINVAL, "", "'%s' needs an input file: -i FILE" % self.prefix)
        assert self.func is not None
        return self.func(mgr, **kwargs)

    def _arguments(self, cmd_dict: Dict[str, Any]) -> Dict[str, Any]:
        kwargs: Dict[str, Any] = {}
        by_name = False  # from the first name=value on, as in Ceph, values are taken by the name they carry
        for name, hint in self.arg_spec.items():
            value = cmd_dict.get(name)
            if value is None:
                continue
            target = name
            if isinstance(value, str) and "=" in value and name not in self.secret_args:
                key, text = value.split("=", 1)
                # ceph-mgr converts hyphens only after a first name that matches exactly.
                if by_name or (key if is_for_ceph_mgr() else key.replace("-", "_")) in self.arg_spec:
                    by_name = True
                    target, value = key.replace("-", "_"), text
            kind = self.arg_spec.get(target)
            if kind is None:
                raise ValueError("'%s' has no argument '%s'" % (self.prefix, target))
            try:
                kwargs[target] = argtypes.cast_to(kind, value)
            except (TypeError, ValueError) as e:
                raise ValueError("%s: %s" % (target, "the value is invalid" if target in self.secret_args else e)) from None
        for name, optional in self._optional.items():
            if name not in kwargs and not optional:
                if argtypes.without_none(self.arg_spec[name])[1]:
                    kwargs[name] = None
                else:
                    raise ValueError("'%s' needs the argument '%s'" % (self.prefix, name))
        return kwargs

    def dump_cmd(self) -> Dict[str, Any]:
        self._describe()
        command = {"cmd": ("%s %s" % (self.prefix, self.args)).rstrip(), "desc": self.desc, "perm": self.perm, "poll": self.poll}
        if self._arg_help:
            command["arg_help"] = self._arg_help
        return dict(command, secret_args=self.secret_args) if self.secret_args else command

    @classmethod
    def dump_cmd_list(cls) -> List[Dict[str, Any]]:
        return [command.dump_cmd() for command in cls.COMMANDS.values()]


class CLICommand(CLICommandBase):
    """The registry that modules of 16.2 and 18.2 share. `@CLICommand("prefix", perm="rw")`."""

    COMMANDS: ClassVar[Dict[str, CLICommandBase]] = {}


def CLIReadCommand(prefix: str, poll: bool = False, *, secret_args: Sequence[str] = ()) -> CLICommand:
    """A command that only reads: `@CLIReadCommand("hello say")`."""
    return CLICommand(prefix, "r", poll, secret_args=secret_args)


def CLIWriteCommand(prefix: str, poll: bool = False, *, secret_args: Sequence[str] = ()) -> CLICommand:
    """A command that changes something: `@CLIWriteCommand("hello forget")`."""
    return CLICommand(prefix, "w", poll, secret_args=secret_args)


def CLICheckNonemptyFileInput(desc: str = "input") -> Callable[[_F], _F]:
    """A decorator that fails a command with EINVAL if the caller passed no file with `-i`, or an empty one."""

    def decorate(func: _F) -> _F:
        @functools.wraps(func)
        def check(*args: Any, **kwargs: Any) -> Any:
            text = kwargs.get("inbuf")
            if text is None:
                return HandleCommandResult(-errno.EINVAL, "", "%s: give the file with the %s as -i FILE"
                                           % (ERROR_MSG_NO_INPUT_FILE, desc))
            if isinstance(text, str):
                text = text.rstrip("\r\n")
            if not text or not text.strip():
                return HandleCommandResult(-errno.EINVAL, "", "%s: it should contain the %s" % (ERROR_MSG_EMPTY_INPUT_FILE, desc))
            kwargs["inbuf"] = text
            return func(*args, **kwargs)
        return check  # type: ignore[return-value]
    return decorate


class Command(Dict[str, Any]):
    """An entry for a COMMANDS list that carries its handler; `register` puts it into the registry of `CLICommand`."""

    def __init__(self, prefix: str, handler: HandlerFuncType, perm: str = "rw", poll: bool = False):
        super().__init__(perm=perm, poll=poll)
        self.prefix = prefix
        self.handler = handler

    def register(self, instance: Any = None) -> HandlerFuncType:
        handler = self.handler

        @functools.wraps(handler)
        def run(mgr: Any, *args: Any, **kwargs: Any) -> HandleCommandResult:
            return HandleCommandResult(*finish(handler(instance or mgr, *args, **kwargs)))

        return CLICommand(self.prefix, self["perm"], self["poll"])(run)
