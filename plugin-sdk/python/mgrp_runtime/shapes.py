"""From a type annotation to its JSON Schema, and to the function that checks and converts a client's value."""

from __future__ import annotations

import enum
import math
import re
import sys
import typing
from collections import abc
from typing import Any, Callable

from .argtypes import Argument, _is_union, _without_alias
from .findings import Findings
from .json_values import is_dataclass, library_schema, plain
from .tables import Table, Tables

Schema = typing.Dict[str, Any]
_NONE = type(None)
_KINDS = {str: "string", int: "integer", float: "number", bool: "boolean", _NONE: "null"}
_EXPECTED = {str: "a string", int: "a whole number", float: "a number", bool: "true or false", _NONE: "null"}
_SEQUENCES = (list, abc.Sequence)
_MAPPINGS = (dict, abc.Mapping)
# A generic class can refer to ever larger instances of itself.
_MAX_CLASSES = 500
_MAX_HINT_LENGTH = 200


class InvalidRequest(ValueError):
    """The client's mistake. Unless the handler catches it, the client gets `status`."""

    status = 400


class Field:
    """Describes and limits a value in a route's request: `gib: Annotated[int, Field(minimum=1)]`.

    The lengths apply to a string, bytes or a list, and `pattern` must match a whole string. A value that breaks a limit gives status 400.
    """

    def __init__(self, desc: str = "", *, minimum: float | None = None, maximum: float | None = None,
                 min_length: int | None = None, max_length: int | None = None, pattern: str | None = None):
        self.desc = desc
        self.minimum = minimum
        self.maximum = maximum
        self.min_length = min_length
        self.max_length = max_length
        self.pattern = pattern
        self._matches = None if pattern is None else re.compile(pattern, re.ASCII).fullmatch

    def _check(self, value: Any, path: str) -> None:
        if isinstance(value, (str, bytes, list)):
            _check_range(len(value), self.min_length, self.max_length, "the length of " + path)
        elif isinstance(value, (int, float)):
            _check_range(value, self.minimum, self.maximum, path)
        if isinstance(value, str) and self._matches is not None and not self._matches(value):
            raise InvalidRequest("%s must match %s" % (path, self.pattern))

    def _keywords(self, schema: Schema) -> Schema:
        unit = "Items" if schema.get("type") == "array" else "Length"
        keywords = {"minimum": self.minimum, "maximum": self.maximum, "min" + unit: self.min_length, "max" + unit: self.max_length,
                    "pattern": self.pattern and "^(?:%s)$" % self.pattern}
        return {name: value for name, value in keywords.items() if value is not None}


def _check_range(value: float, least: float | None, most: float | None, subject: str) -> None:
    if least is not None and value < least:
        raise InvalidRequest("%s must be at least %s" % (subject, least))
    if most is not None and value > most:
        raise InvalidRequest("%s must be at most %s" % (subject, most))


class Named:
    """The schemas of the classes that a module's routes use."""

    def __init__(self) -> None:
        self.schemas: dict[str, Schema] = {}
        self._names: dict[tuple[Any, bool], str] = {}

    def refer(self, hint: Any, is_input: bool, describe: Callable[[], Schema]) -> Schema:
        key = _key_of(hint), is_input
        if key not in self._names:
            name = _name_of(hint) + ("Input" if is_input else "")
            name += str(len(self.schemas)) if name in self.schemas else ""
            self._names[key] = name
            self.schemas[name] = {}  # Reserves the name while the members are described.
            self.schemas[name] = describe()
        return {"$ref": "#/components/schemas/" + self._names[key]}


def _name_of(hint: Any) -> str:
    name = getattr(typing.get_origin(hint) or hint, "__name__", "Value")
    arguments = "And".join(one[:1].upper() + one[1:] for one in map(_name_of, typing.get_args(hint)))
    return name + "Of" + arguments if arguments else name


class Shape:
    """Any JSON value. Its subclasses narrow that."""

    def read(self, value: Any, path: str) -> Any:
        """Convert a value of a JSON body."""
        return value

    def schema(self, named: Named, is_input: bool) -> Schema:
        return {}

    def parts(self) -> list[Shape]:
        return []

    def inner(self) -> Shape:
        """The shape without its limits, and without None."""
        return self

    def member(self, key: str | int) -> Shape | None:
        """The shape that reads this member of an object or this item of a list. None if it is ignored."""
        return self


class Opaque(Shape):
    """A type that no request can give. `aliases` are those that contain the hint."""

    def __init__(self, hint: Any, aliases: tuple[Any, ...] = ()):
        self.hint = hint
        self._aliases = aliases

    def schema(self, named: Named, is_input: bool) -> Schema:
        if is_input:
            return {"type": "string", "format": "binary"} if self.hint is bytes else {}
        origin, arguments = typing.get_origin(self.hint) or self.hint, typing.get_args(self.hint)
        if not isinstance(origin, type):
            return {}
        if origin in _MAPPINGS and arguments:
            return Collection(dict, shape_of(arguments[-1], {}, self._aliases)).schema(named, is_input)
        if origin is tuple and arguments[1:] == (Ellipsis,):
            return Collection(list, shape_of(arguments[0], {}, self._aliases)).schema(named, is_input)
        if _is_record(origin) and len(repr(self.hint)) <= _MAX_HINT_LENGTH and len(named.schemas) < _MAX_CLASSES:
            return _record_shape(self.hint, {}).schema(named, is_input)
        if issubclass(origin, (Table, Tables, Findings)):
            return {"type": ["array", "object"] if issubclass(origin, Table) else "object"}  # A table with a total is an object.
        return library_schema(origin)


class Scalar(Shape):
    def __init__(self, kind: type):
        self.kind = kind

    def read(self, value: Any, path: str) -> Any:
        if self.kind is float and type(value) is int and abs(value) < 1e308:
            return float(value)
        if self.kind is int and type(value) is float and value.is_integer() and abs(value) < 2 ** 53:  # A larger one may be rounded.
            return int(value)
        if type(value) is not self.kind or (isinstance(value, float) and not math.isfinite(value)):
            raise InvalidRequest("%s must be %s" % (path, _EXPECTED[self.kind]))
        return value

    def from_text(self, text: str) -> Any:
        """The JSON value for a part of a URL. A text that is none stays as it is, so that `read` refuses it."""
        if self.kind is bool:
            return {"true": True, "false": False}.get(text.lower(), text)
        if self.kind in (int, float) and re.fullmatch(r"-?[0-9]{1,100}(\.[0-9]+)?([eE][-+]?[0-9]+)?", text):
            return int(text) if text.lstrip("-").isdigit() else float(text)
        return text

    def schema(self, named: Named, is_input: bool) -> Schema:
        schema = {"type": _KINDS[self.kind]}
        return {"anyOf": [schema, {"type": "null"}]} if self.kind is float and not is_input else schema  # NaN is sent as null.

    def member(self, key: str | int) -> Shape | None:
        return None


class Choice(Scalar):
    """A Literal or an Enum. `pairs` has each JSON value with its value in Python."""

    def __init__(self, pairs: list[tuple[Any, Any]]):
        super().__init__(type(pairs[0][0]))
        self.pairs = pairs

    def read(self, value: Any, path: str) -> Any:
        for sent, meant in self.pairs:
            if sent == value and type(sent) is type(value):
                return meant
        raise InvalidRequest("%s must be one of %s" % (path, ", ".join(str(sent) for sent, _ in self.pairs)))

    def allows(self, value: Any) -> bool:
        return any(sent == value and type(sent) is type(value) for sent, _ in self.pairs)

    def from_text(self, text: str) -> Any:
        kinds = dict.fromkeys(type(sent) for sent, _ in self.pairs)
        return next(filter(self.allows, (Scalar(kind).from_text(text) for kind in kinds)), text)

    def schema(self, named: Named, is_input: bool) -> Schema:
        values = [sent for sent, _ in self.pairs]
        return {"type": _KINDS[self.kind], "enum": values} if all(type(one) is self.kind for one in values) else {"enum": values}


class Collection(Shape):
    """A list, or a dictionary with texts as keys."""

    def __init__(self, kind: type, item: Shape):
        self.kind = kind
        self.item = item

    def read(self, value: Any, path: str) -> Any:
        if self.kind is list and isinstance(value, list):
            return [self.item.read(item, "%s[%d]" % (path, index)) for index, item in enumerate(value)]
        if self.kind is dict and isinstance(value, dict):
            return {key: self.item.read(item, "%s.%s" % (path, key)) for key, item in value.items()}
        raise InvalidRequest("%s must be %s" % (path, "a list" if self.kind is list else "an object"))

    def schema(self, named: Named, is_input: bool) -> Schema:
        item = self.item.schema(named, is_input)
        return {"type": "array", "items": item} if self.kind is list else {"type": "object", "additionalProperties": item}

    def parts(self) -> list[Shape]:
        return [self.item]

    def member(self, key: str | int) -> Shape | None:
        return self.item if isinstance(key, int) == (self.kind is list) else None


class Either(Shape):
    def __init__(self, choices: list[Shape]):
        self._choices = sorted(choices, key=lambda choice: isinstance(choice, Scalar) and choice.kind is _NONE)
        self._containers = [choice for choice in self._choices if not isinstance(choice.inner(), Scalar)]

    def read(self, value: Any, path: str) -> Any:
        choices = self._choices
        if len(self._containers) > 1 and isinstance(value, (dict, list)):
            choices = self._find_complete_choices(value, path)
        elif type(value) is int:  # A float would round a large number.
            choices = sorted(choices, key=lambda choice: getattr(choice.inner(), "kind", None) in (float, _NONE))
        errors = []
        for choice in choices:
            try:
                return choice.read(value, path)
            except InvalidRequest as error:
                errors.append(error)
        raise errors[0]

    def _find_complete_choices(self, value: Any, path: str) -> list[Shape]:
        """A class ignores unknown members, so it must not get a value with a member that another choice would read."""
        used = {choice: set(_read_members(leaves(choice), value, ())) for choice in self._containers}
        complete = [choice for choice in used
                    if all(used[other] <= used[choice] or _has_other_tag(other, choice, value) for other in used)]
        if not complete:
            disputed = {".".join(map(str, member)) for one in used.values() for other in used.values() for member in one - other}
            raise InvalidRequest("%s mixes the members of different types: %s" % (path, ", ".join(sorted(disputed)[:10])))
        return complete

    def schema(self, named: Named, is_input: bool) -> Schema:
        return {"anyOf": [choice.schema(named, is_input) for choice in self._choices]}

    def parts(self) -> list[Shape]:
        return self._choices

    def without_none(self) -> Shape:
        others = [choice for choice in self._choices if not (isinstance(choice, Scalar) and choice.kind is _NONE)]
        return self if len(others) == len(self._choices) else others[0] if len(others) == 1 else Either(others)

    def inner(self) -> Shape:
        return self if (rest := self.without_none()) is self else rest.inner()


class Limited(Shape):
    def __init__(self, shape: Shape, field: Field):
        self._shape = shape
        self._field = field

    def find_useless_limit(self) -> str | None:
        """The name of a limit that does not apply to the type."""
        inner = self._shape.inner()
        kind = inner.kind if isinstance(inner, (Scalar, Collection)) else bytes if is_bytes(inner) else None
        if kind is None:
            return None
        sized = (str, bytes, list)
        kinds = {"minimum": (int, float), "maximum": (int, float), "min_length": sized, "max_length": sized, "pattern": (str,)}
        return next((name for name, fitting in kinds.items() if getattr(self._field, name) is not None and kind not in fitting), None)

    def read(self, value: Any, path: str) -> Any:
        result = self._shape.read(value, path)
        self._field._check(value, path)
        return result

    def schema(self, named: Named, is_input: bool) -> Schema:
        schema = self._shape.schema(named, is_input)
        # A result is not checked, so its schema must not promise the limits.
        for choice in schema.get("anyOf", [schema]) if is_input else ():
            choice.update(self._field._keywords(choice) if choice.get("type") != "null" else {})
        return dict(schema, description=self._field.desc) if self._field.desc else schema

    def parts(self) -> list[Shape]:
        return [self._shape]

    def inner(self) -> Shape:
        return self._shape.inner()


class Record(Shape):
    """A dataclass or a TypedDict."""

    def __init__(self, hint: Any, known: dict[Any, Shape]):
        known[_key_of(hint)] = self
        self._hint = hint
        self.cls = cls = typing.get_origin(hint) or hint
        hints = {name: _member_hint(hint, name) for base in reversed(cls.__mro__) for name in getattr(base, "__annotations__", {})}
        if is_dataclass(cls):
            import dataclasses
            fields = dataclasses.fields(cls)
            self._outputs = self._always = [field.name for field in fields]
            self._inputs = [field.name for field in fields if field.init]
            self._required = [field.name for field in fields
                              if field.init and field.default is dataclasses.MISSING and field.default_factory is dataclasses.MISSING]
        else:
            # With postponed annotations, the class does not see Required and NotRequired.
            marks = {name: getattr(typing.get_origin(member), "_name", None) for name, member in hints.items()}
            self._outputs = self._inputs = list(hints)
            self._required = self._always = [name for name, mark in marks.items() if mark == "Required"
                                             or (mark != "NotRequired" and name in getattr(cls, "__required_keys__", ()))]
        self._members = {name: shape_of(hints[name], known) for name in self._outputs}

    def read(self, value: Any, path: str) -> Any:
        if not isinstance(value, dict):
            raise InvalidRequest("%s must be an object" % path)
        for name in self._required:
            if name not in value:
                raise InvalidRequest("%s lacks '%s'" % (path, name))
        members = {name: self._members[name].read(value[name], "%s.%s" % (path, name)) for name in self._inputs if name in value}
        try:
            return self.cls(**members)
        except ValueError as error:
            raise InvalidRequest("%s is invalid: %s" % (path, error)) from None

    def schema(self, named: Named, is_input: bool) -> Schema:
        def describe() -> Schema:
            members, required = (self._inputs, self._required) if is_input else (self._outputs, self._always)
            properties = {member: self._members[member].schema(named, is_input) for member in members}
            return {"type": "object", "properties": properties, **({"required": required} if required else {})}
        return named.refer(self._hint, is_input, describe)

    def parts(self) -> list[Shape]:
        return list(self._members.values())

    def member(self, key: str | int) -> Shape | None:
        return self._members[key] if isinstance(key, str) and key in self._inputs else None


def leaves(shape: Shape) -> list[Shape]:
    """The choices of a union, or else the shape itself, without limits and without None."""
    inner = shape.inner()
    return [leaf for part in inner.parts() for leaf in leaves(part)] if isinstance(inner, Either) else [inner]


def is_bytes(shape: Shape) -> bool:
    return isinstance(inner := shape.inner(), Opaque) and inner.hint is bytes


def _read_members(shapes: list[Shape], value: Any, path: tuple[Any, ...]) -> abc.Iterator[tuple[Any, ...]]:
    """The paths of the value's members, at every depth, that one of the shapes would read."""
    for key, item in value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ():
        readers = {leaf for shape in shapes if (member := shape.member(key)) for leaf in leaves(member)}
        if readers:
            yield (*path, key)
            yield from _read_members(list(readers), item, (*path, key))


def _has_other_tag(shape: Shape, rival: Shape, value: Any) -> bool:
    """Whether a Literal or an Enum that both classes have, such as `kind`, shows that the value is not meant for `shape`."""
    ours, theirs = shape.inner(), rival.inner()
    if not (isinstance(ours, Record) and isinstance(theirs, Record) and isinstance(value, dict)):
        return False
    tags = [(member.inner(), other.inner(), item) for key, item in value.items()
            if (member := ours.member(key)) and (other := theirs.member(key))]
    return any(isinstance(tag, Choice) and isinstance(other, Choice) and other.allows(item) and not tag.allows(item)
               for tag, other, item in tags)


def resolve(annotation: Any, namespace: dict[str, Any], local: dict[str, Any] | None = None) -> Any:
    """One annotation at a time, because another one can name a class that is imported only for type checkers."""
    try:
        if sys.version_info < (3, 10):
            from .union_syntax import evaluate
            annotation = evaluate(annotation, namespace, local or {})
        holder = type("Holder", (), {"__annotations__": {"value": annotation}})
        return typing.get_type_hints(holder, namespace, local or {}, include_extras=True)["value"]
    except (NameError, AttributeError, TypeError, SyntaxError):
        return Unresolved


def _member_hint(hint: Any, name: str) -> Any:
    """The type of a class's member, with the arguments of a generic class filled in."""
    cls = typing.get_origin(hint) or hint
    owner = next(base for base in cls.__mro__ if name in getattr(base, "__annotations__", {}))
    if owner is cls:
        local = {one.__name__: one for one in (owner, *getattr(owner, "__type_params__", ()))}
        member = resolve(owner.__annotations__[name], getattr(sys.modules.get(owner.__module__), "__dict__", {}), local)
    else:
        bases = (*vars(cls).get("__orig_bases__", ()), *cls.__bases__)
        base = next(base for base in bases if owner in getattr(typing.get_origin(base) or base, "__mro__", ()))
        member = _member_hint(base, name)
        if not typing.get_args(base):
            return member
    given = dict(zip(getattr(cls, "__parameters__", ()), typing.get_args(hint)))
    if isinstance(member, typing.TypeVar):
        return given.get(member, member)
    variables = getattr(member, "__parameters__", ()) if given and typing.get_origin(member) else ()
    try:
        return member[tuple(given.get(variable, variable) for variable in variables)] if variables else member
    except TypeError:  # A variable can stand for several types.
        return member


class Unresolved:
    """Stands for an annotation that cannot be evaluated."""


def alternatives(hint: Any) -> list[Any]:
    hint = _without_alias(hint)
    return [one for part in typing.get_args(hint) for one in alternatives(part)] if _is_union(hint) else [hint]


def shape_of(hint: Any, known: dict[Any, Shape], aliases: tuple[Any, ...] = ()) -> Shape:
    """`known` has the classes that were met before, so that a class can contain itself. `aliases` are those that contain the hint."""
    hint = _NONE if hint is None else getattr(hint, "__supertype__", hint)
    if (meaning := _without_alias(hint)) is not hint:
        return Opaque(hint) if hint in aliases else shape_of(meaning, known, (*aliases, hint))
    origin, arguments = typing.get_origin(hint) or hint, typing.get_args(hint)
    if origin is typing.Annotated:
        shape = shape_of(arguments[0], known, aliases)
        for mark in arguments[1:]:
            if isinstance(mark, (Field, Argument)):
                shape = Limited(shape, mark if isinstance(mark, Field) else Field(mark.desc))
        return shape
    if getattr(origin, "_name", None) in ("Required", "NotRequired", "ReadOnly"):
        return shape_of(arguments[0], known)
    if _is_union(hint):
        return Either([shape_of(argument, known, aliases) for argument in arguments])
    if origin in _SEQUENCES:
        return Collection(list, shape_of(arguments[0] if arguments else Any, known, aliases))
    if origin in _MAPPINGS:
        is_text = not arguments or arguments[0] in (str, Any)
        return Collection(dict, shape_of(arguments[1] if arguments else Any, known, aliases)) if is_text else Opaque(hint, aliases)
    if origin is typing.Literal:
        return _choice(hint, arguments)
    if hint in (Any, object):
        return Shape()
    return _class_shape(hint, known) if isinstance(origin, type) and origin is hint else Opaque(hint, aliases)


def _choice(hint: Any, values: abc.Iterable[Any]) -> Shape:
    pairs = [(plain(value), value) for value in values]
    return Choice(pairs) if pairs and all(type(sent) in _KINDS for sent, _ in pairs) else Opaque(hint)


def _class_shape(cls: type, known: dict[Any, Shape]) -> Shape:
    if cls in _KINDS:
        return Scalar(cls)
    if issubclass(cls, enum.Enum) and not issubclass(cls, enum.Flag):
        return _choice(cls, cls)
    return _record_shape(cls, known) if _is_record(cls) else Opaque(cls)


def _is_record(cls: type) -> bool:
    is_typed_dict = issubclass(cls, dict) and hasattr(cls, "__required_keys__")
    return (is_typed_dict or is_dataclass(cls)) and not issubclass(cls, (Table, Tables, Findings, enum.Enum))


def _key_of(hint: Any) -> Any:
    """The arguments of a generic class may not be hashable."""
    return (typing.get_origin(hint), repr(hint)) if typing.get_origin(hint) else hint


def _record_shape(hint: Any, known: dict[Any, Shape]) -> Shape:
    key = _key_of(hint)
    try:
        return known.get(key) or Record(hint, known)
    except NameError:  # From Python 3.14, reading the annotations evaluates them.
        known[key] = Opaque(Unresolved)
        return known[key]


def find(shape: Shape, matches: Callable[[Shape], bool]) -> Shape | None:
    """The first match among the shape and all its parts."""
    pending = [shape]
    for one in pending:
        if matches(one):
            return one
        pending.extend(part for part in one.parts() if part not in pending)
    return None
