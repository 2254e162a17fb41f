"""Checks a command's arguments and an option's value against their declarations, as the host does before the module sees them."""

from __future__ import annotations

import re
from typing import Any, Mapping, Sequence

from ..settings import typed

# Clients add these to any command.
_COMMON = ("format", "target", "width")
_NUMBERS = {"CephInt": (int, "a whole number"), "CephFloat": (float, "a number")}


def bind(commands: Sequence[Mapping[str, Any]], prefix: str, given: Mapping[str, Any]) -> dict[str, Any]:
    """The arguments with their declared types. Raises ValueError with what the operator would read.

    Unlike the host, this also refuses an undeclared argument: in a test it is a typing mistake.
    """
    command, declared = _find(commands, prefix)
    bound = {name: value for name, value in given.items() if value is not None}
    for name in bound:
        if name not in declared and name not in _COMMON:
            raise ValueError("'%s' has no argument '%s'" % (prefix, name))
    for name, fields in declared.items():
        is_required = fields.get("req", "true").lower() == "true"
        if name not in bound:
            if is_required:
                raise ValueError("the argument '%s' (%s) is missing" % (name, fields.get("type")))
            continue
        try:
            bound[name] = _read(fields, bound[name], is_required)
        except ValueError as error:
            reason = "the value is invalid" if name in command.get("secret_args", ()) else error
            raise ValueError("%s (argument '%s')" % (reason, name)) from None
    return bound


def check_option(options: Sequence[Mapping[str, Any]], name: str, text: str | None) -> None:
    """Raises ValueError if `ceph config set` would refuse the value."""
    option = next((option for option in options if option["name"] == name.rpartition("/")[2]), None)
    if option is None:
        raise ValueError("the module has no option '%s'" % name)
    if text is None:
        return
    shown = "***" if option.get("secret") else text
    try:
        value = typed(option["type"], text)
    except ValueError:
        raise ValueError("option '%s': '%s' is not of type %s" % (name, shown, option["type"])) from None
    if option.get("enum_allowed") and text not in map(str, option["enum_allowed"]):
        raise ValueError("option '%s': '%s' is not one of %s" % (name, shown, option["enum_allowed"]))
    if isinstance(value, (int, float)) and not isinstance(value, bool):
        low = typed(option["type"], str(option["min"])) if "min" in option else 0 if option["type"] == "uint" else value
        high = typed(option["type"], str(option["max"])) if "max" in option else value
        if not low <= value <= high:
            raise ValueError("option '%s': '%s' is out of range" % (name, shown))


def _find(commands: Sequence[Mapping[str, Any]], prefix: str) -> tuple[Mapping[str, Any], dict[str, dict[str, str]]]:
    for command in commands:
        words = command["cmd"].split()
        if " ".join(word for word in words if "=" not in word and word != "--") == prefix:
            arguments = [dict(field.partition("=")[::2] for field in word.split(",")) for word in words if "=" in word]
            return command, {fields["name"]: fields for fields in arguments}
    raise ValueError("no such command: '%s'" % prefix)


def _read(fields: dict[str, str], value: Any, is_required: bool) -> Any:
    if fields.get("n", "1") == "1":
        return _read_one(fields, value)
    values = [_read_one(fields, member) for member in (value if isinstance(value, list) else [value])]
    if is_required and not values:
        raise ValueError("the list is empty")
    return values


def _read_one(fields: dict[str, str], value: Any) -> Any:
    kind = fields.get("type")
    if kind in _NUMBERS:
        return _read_number(fields, value)
    if kind == "CephBool":
        word = str(value).lower()
        if word not in ("true", "false", "1", "0", "--" + fields["name"].replace("_", "-")):
            raise ValueError("%r is neither true nor false" % (value,))
        return word not in ("false", "0")
    if kind == "CephOsdName" and isinstance(value, int):
        return value
    if not isinstance(value, str):
        raise ValueError("%r is not text" % (value,))
    if kind == "CephChoices" and value not in fields["strings"].split("|"):
        raise ValueError("%r is not one of %s" % (value, fields["strings"].replace("|", ", ")))
    if fields.get("goodchars") and not re.fullmatch(fields["goodchars"] + "*", value):
        raise ValueError("%r may contain only %s" % (value, fields["goodchars"]))
    return value


def _read_number(fields: dict[str, str], value: Any) -> Any:
    convert, expected = _NUMBERS[fields["type"]]
    try:
        number = convert(str(value))
    except ValueError:
        raise ValueError("%r is not %s" % (value, expected)) from None
    low, _, high = fields.get("range", "").partition("|")
    if (low and number < float(low)) or (high and number > float(high)):
        raise ValueError("%s is out of range; the allowed range is %s" % (number, "%s to %s" % (low, high) if high else low + " or more"))
    return number
