"""Gives Ceph's balancer the three fields of `pg_stats` that it reads.

Each plan and each evaluation keeps its own copy of that document, which has about 100 fields for each PG.
"""

from __future__ import annotations

import functools

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Callable

_WHOLE = "pg_stats"
_SELECTION = "pg_stats num_bytes num_objects pgid"


class _Whole:
    """The whole document, for a version of the balancer that reads more. It is fetched on first use."""

    def __init__(self, fetch: Callable[[], Any]) -> None:
        self._fetch = fetch

    @functools.cached_property
    def document(self) -> Any:
        return self._fetch()

    @functools.cached_property
    def pgs(self) -> dict[str, Any]:
        return {pg["pgid"]: pg for pg in self.document[_WHOLE]}


class _Part(dict):  # type: ignore[type-arg]
    """Some members of an object in the document. Looking up another one reads the whole document."""

    __slots__ = ("_whole", "_pgid")

    def __init__(self, whole: _Whole, pgid: str, /, **members: Any) -> None:
        super().__init__(members)
        self._whole = whole
        self._pgid = pgid

    def _complete(self) -> Any:
        return self._whole.document

    def __missing__(self, key: str) -> Any:
        return self._complete()[key]

    def get(self, key: str, default: Any = None) -> Any:
        try:
            return self[key]
        except KeyError:
            return default


class _Pg(_Part):
    __slots__ = ()

    def _complete(self) -> Any:
        return self._whole.pgs[self._pgid]


class _Sums(_Part):
    __slots__ = ()

    def _complete(self) -> Any:
        return self._whole.pgs[self._pgid]["stat_sum"]


def _as_pg(whole: _Whole, row: dict[str, Any]) -> _Pg:
    # The balancer adds these numbers up, and `pg_stats` has zeros for a PG that no OSD has reported.
    sums = _Sums(whole, row["pgid"], num_bytes=row["num_bytes"] or 0, num_objects=row["num_objects"] or 0)
    return _Pg(whole, row["pgid"], pgid=row["pgid"], stat_sum=sums)


def apply(cls: Any) -> None:
    """Call this with the class of Ceph's balancer."""
    plain = cls.get

    def get(self: Any, data_name: str, *args: Any, **kwargs: Any) -> Any:
        selected = plain(self, _SELECTION) if data_name == _WHOLE else None
        if selected is None:
            return plain(self, data_name, *args, **kwargs)
        whole = _Whole(lambda: plain(self, _WHOLE))
        return _Part(whole, "", pg_stats=[_as_pg(whole, row) for row in selected[_WHOLE]])

    cls.get = get
