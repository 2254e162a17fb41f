"""Copies and stores values as the host does."""

from typing import Any, Dict, Optional

from ..wire import decode, encode


def through_json(value: Any) -> Any:
    return decode(encode(value).decode())


def put(values: Dict[str, str], key: str, value: Optional[str]) -> None:
    if value is None:
        values.pop(key, None)
    else:
        values[key] = value
