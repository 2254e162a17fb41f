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
    `decimals` rounds a "number" or "percent" column to a fixed number of digits. With `total`, the table ends with the column's sum.
    """

    def __init__(self, key: str, kind: Literal["text", "number", "bytes", "percent", "duration", "time"] = "text",
                 title: str | None = None, *, decimals: int | None = None, total: bool = False):
        if kind not in _KINDS:
            raise ValueError("the column '%s' has the kind %r; use one of %s" % (key, kind, ", ".join(_KINDS)))
        self.key = key
        self.kind = kind
        self.title = title
        self.decimals = decimals
        self.total = total

    def to_wire(self) -> dict[str, Any]:
        column = {"key": self.key, "kind": self.kind, "title": self.title, "decimals": self.decimals, "total": self.total or None}
        return {name: value for name, value in column.items() if value is not None}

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
    """Rows that a command or a route returns: `Table(["pool", Column("used", "bytes")], rows)`.

    A column can be just its key. A row is a sequence of cells, or a mapping by key. Any cell can be None. `title` is printed
    above the table.
    """

    def __init__(self, columns: Iterable[Column | str], rows: Iterable[Sequence[Any] | Mapping[str, Any]] = (), *, title: str = ""):
        self.title = title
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
        table = {"columns": [column.to_wire() for column in self.columns], "rows": self.rows}
        return {**table, "title": self.title} if self.title else table


class Tables:
    """Several tables in one reply, by their keys in JSON: `Tables({"ranks": ranks, "pools": pools})`.

    A table without a title has its key as the title.
    """

    def __init__(self, tables: Mapping[str, Table]):
        if isinstance(tables, (list, tuple)) and any(isinstance(table, Table) for table in tables):
            raise TypeError('Tables needs a key for each table: Tables({"ranks": ranks, "pools": pools})')
        self.tables: dict[str, Table] = dict(tables)
        for key, table in self.tables.items():
            if not isinstance(table, Table):
                raise TypeError("the entry '%s' of Tables must be a Table, not %s" % (key, type(table).__name__))


def members_of(result: Table | Tables) -> dict[str, Any]:
    """The member of a handler's result that the host renders."""
    if isinstance(result, Table):
        return {"table": result.to_wire()}
    return {"tables": [dict(table.to_wire(), key=key) for key, table in result.tables.items()]}


def needs_rendering(result: Table | Tables) -> bool:
    """Whether its JSON is more than its rows, because the host adds totals and rounds."""
    tables = [result] if isinstance(result, Table) else result.tables.values()
    return any(column.total or column.decimals is not None for table in tables for column in table.columns)


def json_default(value: Any) -> Any:
    """The `default` of a JSON encoder, which writes a table as its rows."""
    if isinstance(value, Table):
        return [{column.key: cell for column, cell in zip(value.columns, row)} for row in value.rows]
    if isinstance(value, Tables):
        return value.tables
    raise TypeError("Object of type %s is not JSON serializable" % type(value).__name__)
