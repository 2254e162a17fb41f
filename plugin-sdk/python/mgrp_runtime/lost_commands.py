"""Finds the mistakes that drop a command without raising an exception."""

from __future__ import annotations

import os
import sys
from types import CodeType, FunctionType

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterator

_MAX_MESSAGES = 20
_DECORATORS = {"CLICommand", "CLIReadCommand", "CLIWriteCommand"}
_SDK = os.path.dirname(__file__) + os.sep


class LostCommands:
    """Compares the command decorators that a plugin creates while it loads with the commands that it declares."""

    def __init__(self, plugin_path: str):
        self._folder = plugin_path + os.sep
        self._decorators: list[tuple[Any, str]] = []
        self._callers: set[object] = set()

    def add(self, decorator: Any) -> None:
        """Called by a decorator's constructor. Those of libraries and other modules are ignored."""
        frame = sys._getframe()
        while frame.f_back is not None and frame.f_code.co_filename.startswith(_SDK):
            frame = frame.f_back
        self._callers.add(frame.f_code)
        file = frame.f_code.co_filename
        if file.startswith(self._folder):
            self._decorators.append((decorator, "%s:%d" % (file[len(self._folder):], frame.f_lineno)))

    def find(self, cls: Any, module: object, commands: list[dict[str, Any]]) -> list[str]:
        """`module` is the instance of `cls`, or None. `commands` are the declarations that the host gets."""
        declared = {_prefix(command["cmd"]) for command in commands}
        messages = [*self._undeclared(cls, declared), *self._replaced(), *self._nested(cls), *_unread_lists(cls, module, declared)]
        return list(dict.fromkeys(messages))[:_MAX_MESSAGES]

    def _undeclared(self, cls: Any, declared: set[str]) -> Iterator[str]:
        for decorator, place in self._decorators:
            if not isinstance(decorator.prefix, str):
                name = getattr(decorator.prefix, "__name__", "the method")
                yield "%s: %s is not a command, because its decorator has no prefix; add one in parentheses" % (place, name)
            elif _prefix(decorator.prefix) not in declared:
                yield "%s: the command '%s' is lost, because %s" % (place, decorator.prefix, _cause(cls, decorator))

    def _nested(self, cls: Any) -> Iterator[str]:
        """A command that is indented too far is part of the method above it, so its decorator has not run."""
        for method in vars(cls).values():
            code = getattr(getattr(method, "__wrapped__", method), "__code__", None) if isinstance(method, FunctionType) else None
            if code is None or code in self._callers or not code.co_filename.startswith(self._folder):
                continue
            for line, name in _inner_commands(code) if _DECORATORS.intersection(code.co_names) else ():
                place = "%s:%d" % (code.co_filename[len(self._folder):], line)
                yield "%s: %s is not a command, because it is inside %s; indent it less" % (place, name, code.co_name)

    def _replaced(self) -> Iterator[str]:
        earlier: dict[str, tuple[Any, str]] = {}
        for decorator, place in self._decorators:
            if decorator.func is None or not isinstance(decorator.prefix, str):
                continue
            function, first_place = earlier.get(decorator.prefix, (None, place))
            if first_place != place and not _overrides(decorator.func, function):
                yield "%s: the command '%s' replaces the one at %s; give each its own prefix" % (place, decorator.prefix, first_place)
            earlier[decorator.prefix] = decorator.func, place


def _inner_commands(code: CodeType) -> Iterator[tuple[int, str]]:
    """Reads the source, because the compiler drops a function that follows a `return`."""
    import ast
    import inspect

    try:
        tree = ast.parse("if True:\n" + inspect.getsource(code))  # A method is indented.
    except (OSError, SyntaxError):
        return
    for node in ast.walk(tree):
        if isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef)) and node.name != code.co_name:
            for decorator in node.decorator_list:
                if any(name in ast.unparse(decorator) for name in _DECORATORS):
                    yield code.co_firstlineno + decorator.lineno - 2, node.name


def _prefix(signature: str) -> str:
    return " ".join(word for word in signature.split() if "=" not in word)


def _cause(cls: Any, decorator: Any) -> str:
    registry = type(decorator)
    if decorator.func is None:
        return "its decorator is not applied to a method; put '@' before it"
    if registry.__name__ != "CLICommand" and registry is not getattr(cls, "CLICommand", None):
        return "%s does not name its registry; add 'CLICommand = %s' to the class" % (cls.__name__, registry.__name__)
    return "it is declared after the import; declare it in the body of the class"


def _overrides(function: object, earlier: object) -> bool:
    """A method of the same name in another class replaces a command on purpose."""
    owner, _, name = getattr(function, "__qualname__", "").rpartition(".")
    earlier_owner, _, earlier_name = getattr(earlier, "__qualname__", "").rpartition(".")
    is_same_file = getattr(function, "__module__", None) == getattr(earlier, "__module__", None)
    return name == earlier_name and not (is_same_file and owner == earlier_owner)


def _unread_lists(cls: Any, module: object, declared: set[str]) -> Iterator[str]:
    for owner in (sys.modules.get(cls.__module__), cls, module):
        for name, entries in list(getattr(owner, "__dict__", {}).items()):
            if name.upper() not in ("COMMANDS", "COMMAND", "COMANDS", "MODULE_COMMANDS") or not isinstance(entries, (list, tuple)):
                continue
            for entry in entries:
                is_command = isinstance(entry, dict) and isinstance(entry.get("cmd"), str) and ("perm" in entry or "desc" in entry)
                if is_command and _prefix(entry["cmd"]) not in declared:
                    yield "the command '%s' in %s is lost; list it as COMMANDS in the body of the class" % (_prefix(entry["cmd"]), name)
