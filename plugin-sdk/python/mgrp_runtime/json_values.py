"""Converts the common values that JSON lacks. It recognizes those of a library without importing that library."""

from __future__ import annotations

import enum
import json
import math
import sys
from typing import Any

_UNCHANGED = frozenset((str, int, bool, type(None)))


def is_dataclass(value: Any) -> bool:
    """Spares a module without dataclasses their import."""
    return hasattr(value, "__dataclass_fields__")


def plain(value: Any) -> Any:
    """The value with only what the JSON encoder knows. An unknown object stays as it is, so that the encoder names its type."""
    if type(value) in _UNCHANGED:
        return value
    if isinstance(value, enum.Enum):
        return value.value
    if isinstance(value, float):
        return value if math.isfinite(value) else None
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    if isinstance(value, dict):
        return {key if isinstance(key, (tuple, float)) else plain(key): plain(item) for key, item in value.items()}
    if is_dataclass(value):
        import dataclasses
        return {field.name: plain(getattr(value, field.name)) for field in dataclasses.fields(value)}
    return _from_library(value)


def _from_library(value: Any) -> Any:
    cls = type(value)
    if _is_instance(value, "decimal", "Decimal"):
        if not value.is_finite():
            return None
        return int(value) if value == value.to_integral_value() else float(value)
    if _is_instance(value, "datetime", "date") or _is_instance(value, "datetime", "time"):
        return value.isoformat()
    if _is_instance(value, "uuid", "UUID"):
        return str(value)
    if hasattr(cls, "__array_interface__") and hasattr(cls, "tolist"):  # A scalar or an array of NumPy.
        # Otherwise a time can become a bare number of nanoseconds, and a long double would stay one.
        kind = {"M": str, "m": str, "f": float}.get(value.dtype.kind)
        return plain((value if kind is None else value.astype(kind)).tolist())
    if hasattr(cls, "__pydantic_serializer__") and hasattr(cls, "model_dump"):
        return plain(value.model_dump(mode="json", by_alias=True))
    if hasattr(cls, "__json_encoder__") and hasattr(cls, "json"):  # pydantic 1
        return plain(json.loads(value.json(by_alias=True)))
    return value


def library_schema(cls: type) -> dict[str, Any]:
    """The JSON Schema of what `plain` makes of an instance. A time has no format, because it may lack the offset."""
    forms: dict[str, dict[str, Any]] = {
        "decimal.Decimal": {"type": ["number", "null"]},
        "datetime.date": {"type": "string", "format": "date"},
        "datetime.datetime": {"type": "string"},
        "datetime.time": {"type": "string"},
        "uuid.UUID": {"type": "string", "format": "uuid"},
    }
    return forms.get("%s.%s" % (cls.__module__, cls.__name__), {})


def _is_instance(value: Any, module: str, name: str) -> bool:
    return isinstance(value, getattr(sys.modules.get(module), name, ()))
