"""From a Python signature to Ceph's argument declarations, and from a command's values back to Python's."""

from __future__ import annotations

import enum
import sys
import types
import typing
from collections import abc

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable, Dict, List, Optional, Tuple

_PLAIN = {str: "CephString", int: "CephInt", float: "CephFloat", bool: "CephBool"}
_LISTS = (list, typing.List, abc.Sequence, typing.Sequence, abc.Iterable)
_NONE = type(None)


class Argument:
    """Describes a command's argument for its help, the console's form and the OpenAPI document.

    Put it in the parameter's type hint: `pool: Annotated[str, Argument("The pool to show", example="rbd")]`. The example is a value as
    it is typed on a command line. The values of a list are separated by spaces.
    """

    def __init__(self, desc: str, *, example: str = ""):
        self.desc = desc
        self.example = example


class UnresolvedHint(TypeError):
    """A type hint names something that is not defined, or not yet."""


class Parameter(typing.NamedTuple):
    name: str
    hint: "Any"
    optional: bool
    positional: bool = True
    help: "Optional[Argument]" = None


def parameters(func: "Callable[..., Any]", declares_format: bool = False) -> "List[Parameter]":
    """The parameters of a command's function, with their type hints resolved, followed by the `extra_args` of its decorators.

    The extra ones are keyword-only. That leaves `format` undeclared, unless `declares_format` is set.
    """
    found = _own_parameters(func)
    extras: "Dict[str, Any]" = {}
    while hasattr(func, "__wrapped__"):
        extras.update(getattr(func, "extra_args", {}))
        func = func.__wrapped__
    names = {parameter.name for parameter in found}
    return found + [Parameter(name, hint, True, declares_format and name == "format") for name, hint in extras.items() if name not in names]


def _own_parameters(func: "Callable[..., Any]") -> "List[Parameter]":
    """A decorator in between may say what the signature is, with `__signature__` or the usual `functools.wraps`."""
    signature = getattr(func, "__signature__", None)
    inner = func
    while signature is None and hasattr(inner, "__wrapped__"):
        inner = inner.__wrapped__
        signature = getattr(inner, "__signature__", None)
    hints = _hints(inner)
    helps = {name: _help_in(hint) for name, hint in _hints(inner, include_extras=True).items()}
    if signature is not None:
        return [Parameter(p.name, _resolved(hints.get(p.name, p.annotation), p.empty), p.default is not p.empty,
                          p.kind is not p.KEYWORD_ONLY, helps.get(p.name))
                for p in signature.parameters.values() if p.kind not in (p.VAR_POSITIONAL, p.VAR_KEYWORD)]
    code = inner.__code__
    count = code.co_argcount
    names = code.co_varnames[:count + code.co_kwonlyargcount]
    first_default = count - len(inner.__defaults__ or ())
    keyword_defaults = inner.__kwdefaults__ or {}
    return [Parameter(name, hints.get(name), index >= first_default if index < count else name in keyword_defaults,
                      index < count, helps.get(name))
            for index, name in enumerate(names)]


def accepts(func: "Callable[..., Any]", name: str) -> bool:
    """Whether the function has the parameter, or takes any keyword."""
    while hasattr(func, "__wrapped__"):
        func = func.__wrapped__
    code = func.__code__
    return bool(code.co_flags & 0x08) or name in code.co_varnames[:code.co_argcount + code.co_kwonlyargcount]


def signature_of(func: "Callable[..., Any]") -> "Any":
    """Like `inspect.signature`, which from Python 3.14 fails for an annotation that names something undefined."""
    import inspect
    if sys.version_info < (3, 14):
        return inspect.signature(func)
    import annotationlib
    return inspect.signature(func, annotation_format=annotationlib.Format.FORWARDREF)


def _hints(func: "Any", include_extras: bool = False) -> "Dict[str, Any]":
    try:
        return typing.get_type_hints(func, include_extras=include_extras)
    except NameError:
        pass  # The hints of the result and of `self` are not needed, and may name a class that is defined later.
    needed = {name: p.annotation for name, p in signature_of(func).parameters.items()
              if p.annotation is not p.empty and name not in ("self", "mgr", "_")}
    try:
        return typing.get_type_hints(types.SimpleNamespace(__annotations__=needed), func.__globals__, include_extras=include_extras)
    except NameError as e:
        raise UnresolvedHint("%s: a type hint could not be resolved: %s" % (func.__qualname__, e)) from None


def _help_in(hint: "Any") -> "Optional[Argument]":
    """Searches nested hints too, because Python before 3.11 wraps a hint in Optional if the default is None."""
    hint = _without_alias(hint)
    return hint if isinstance(hint, Argument) else next(filter(None, map(_help_in, typing.get_args(hint))), None)


def _resolved(hint: "Any", empty: "Any") -> "Any":
    return None if hint is empty else hint


def _without_alias(hint: "Any") -> "Any":
    """What a `type` statement of Python 3.12 has defined, with the arguments of a generic alias filled in."""
    origin = typing.get_origin(hint)
    if type(hint).__name__ == "TypeAliasType":
        return _without_alias(hint.__value__)
    if type(origin).__name__ == "TypeAliasType":
        given = dict(zip(origin.__type_params__, typing.get_args(hint)))
        value = origin.__value__
        variables = getattr(value, "__parameters__", ())
        return _without_alias(value[tuple(given[variable] for variable in variables)] if variables else given.get(value, value))
    return hint


def without_none(hint: "Any") -> "Tuple[Any, bool]":
    """Optional[T] as (T, True); anything else as (itself, False). Aliases are replaced by what they stand for."""
    hint = _without_alias(hint)
    if typing.get_origin(hint) is typing.Annotated:  # get_type_hints does not remove one inside an alias.
        return without_none(typing.get_args(hint)[0])
    if _is_union(hint):
        kinds = [kind for kind in typing.get_args(hint) if kind is not _NONE]
        if len(kinds) != 1:
            raise TypeError("a command argument must have one type, or be Optional of one type; got %s" % hint)
        return without_none(kinds[0])[0], True
    return hint, False


def _is_union(hint: "Any") -> bool:
    return typing.get_origin(hint) is typing.Union or type(hint).__name__ == "UnionType"


def to_argdesc(hint: "Any", attributes: "Dict[str, str]", has_default: bool = False) -> str:
    """One argument in Ceph's words, such as `name=person,req=false,type=CephString`."""
    hint, nullable = without_none(hint)
    if has_default or nullable:
        attributes["req"] = "false"
    origin = typing.get_origin(hint)
    if origin in _LISTS or hint in (list, typing.List):
        attributes["n"] = "N"
        return to_argdesc((typing.get_args(hint) or (str,))[0], attributes)
    if origin is tuple:
        members = typing.get_args(hint)
        attributes["n"] = "N" if members[-1:] == (Ellipsis,) else str(len(members))
        return to_argdesc(members[0], attributes)
    if origin is typing.Literal:
        return _choices(typing.get_args(hint), attributes)
    if isinstance(hint, type) and issubclass(hint, enum.Enum):
        return _choices([member.value for member in hint], attributes)
    if callable(getattr(hint, "argdesc", None)):  # an instance of ceph_argparse's own types
        return hint.argdesc(attributes)
    name = _PLAIN.get(hint)
    if name is None:
        raise TypeError("%s: a command's argument can be str, int, float, bool, an Enum, a Literal, or a List or Optional "
                        "of these; not %s" % (attributes.get("name", "argument"), hint))
    attributes["type"] = name
    return _join(attributes)


def _choices(values: "Any", attributes: "Dict[str, str]") -> str:
    attributes["strings"] = "|".join(str(value) for value in values)
    attributes["type"] = "CephChoices"
    return _join(attributes)


def _join(attributes: "Dict[str, str]") -> str:
    return ",".join("%s=%s" % item for item in attributes.items())


def cast_to(hint: "Any", value: "Any") -> "Any":
    """A value from the command line as the hint wants it. Raises ValueError when it cannot be."""
    hint, nullable = without_none(hint)
    if value is None and nullable:
        return None
    if hint is bool:
        if isinstance(value, str):
            word = value.lower()
            if word not in ("true", "false", "1", "0", "yes", "no", "on", "off"):
                raise ValueError("%r is neither true nor false" % value)
            return word in ("true", "1", "yes", "on")
        return bool(value)
    if hint in _PLAIN:
        return hint(value)
    origin = typing.get_origin(hint)
    if origin in _LISTS or hint in (list, typing.List):
        members = typing.get_args(hint) or (str,)
        return [cast_to(members[0], v) for v in (value if isinstance(value, (list, tuple)) else [value])]
    if origin is tuple:
        member = typing.get_args(hint)[0]
        return tuple(cast_to(member, v) for v in value)
    if origin is typing.Literal:
        for allowed in typing.get_args(hint):
            if value == allowed or str(value) == str(allowed):
                return allowed
        raise ValueError("%r is not one of %s" % (value, ", ".join(str(a) for a in typing.get_args(hint))))
    if isinstance(hint, type) and issubclass(hint, enum.Enum):
        for member in hint:
            if value == member.value or str(value) == str(member.value):
                return member
        raise ValueError("%r is not one of %s" % (value, ", ".join(str(m.value) for m in hint)))
    return value
