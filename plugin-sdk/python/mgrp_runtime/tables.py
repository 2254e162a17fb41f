"""A command's result as rows. The host renders it in the format that the caller asked for."""

from __future__ import annotations

import math
from collections.abc import Mapping

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable, Literal, Sequence

_KINDS = ("text", "number", "bytes", "percent", "duration", "time")


class Column:
    """A column of a `Table`. `key` names it in JSON, YAML and XML; `title` defaults to the key in uppercase.

    A "percent" cell is a fraction, so 0.5 is 50%. A "duration" is seconds or a timedelta. A "time" is seconds since 1970 or a datetime.
    """

    def __init__(self, key: str, kind: Literal["text", "number", "bytes", "percent", "duration", "time"] = "text",
                 title: str | None = None):
        if kind not in _KINDS:
            raise ValueError("the column '%s' has the kind %r; use one of %s" % (key, kind, ", ".join(_KINDS)))
        self.key = key
        self.kind = kind
        self.title = title

    def to_wire(self) -> dict[str, str]:
        column = {"key": self.key, "kind": self.kind}
        return column if self.title is None else dict(column, title=self.title)

    def cell(self, value: Any) -> Any:
        """The value as the host expects it."""
        if value is None:
            return None
        if self.kind == "text":
            return value if isinstance(value, (str, bool, int)) else str(value)
        if self.kind == "time" and hasattr(value, "timestamp"):
            value = value.timestamp()
        elif self.kind == "duration" and hasattr(value, "total_seconds"):
            value = value.total_seconds()
        if isinstance(value, bool) or not hasattr(value, "__float__"):
            raise TypeError("the column '%s' has the kind '%s' and needs numbers, not %.60r" % (self.key, self.kind, value))
        if hasattr(value, "__index__"):
            return int(value)
        return float(value) if math.isfinite(value) else None  # JSON has no NaN


class Table:
    """Rows that a command returns, directly or through `@Responder()`: `Table(["pool", Column("used", "bytes")], rows)`.

    A column can be just its key. A row is a sequence of cells, or a mapping by key. Any cell can be None.
    """

    def __init__(self, columns: Iterable[Column | str], rows: Iterable[Sequence[Any] | Mapping[str, Any]] = ()):
        self.columns: list[Column] = [column if isinstance(column, Column) else Column(column) for column in columns]
        keys = [column.key for column in self.columns]
        if not keys or len(set(keys)) != len(keys):
            raise ValueError("a Table needs at least one column, and each needs its own key; got %r" % keys)
        self.rows: list[list[Any]] = []
        for row in rows:
            self.add_row(row)

    def add_row(self, row: Sequence[Any] | Mapping[str, Any]) -> None:
        """Append a row. A key that a mapping lacks gives an empty cell."""
        cells = [row.get(column.key) for column in self.columns] if isinstance(row, Mapping) else row
        if isinstance(cells, str) or len(cells) != len(self.columns):
            raise ValueError("a row of this Table needs %d cells; got %.80r" % (len(self.columns), row))
        self.rows.append([column.cell(cell) for column, cell in zip(self.columns, cells)])

    def to_wire(self) -> dict[str, Any]:
        return {"columns": [column.to_wire() for column in self.columns], "rows": self.rows}
