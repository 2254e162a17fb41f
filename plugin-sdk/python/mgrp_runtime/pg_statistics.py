"""Reads some fields of the PGs' statistics."""

from __future__ import annotations

import errno
from typing import Sequence

from .errors import HostError
from .host import current
from .pg_fields import PgField, PgStats


def pg_stats(*fields: PgField) -> Sequence[PgStats]:
    """Returns the named fields of every PG, such as `pg_stats("pgid", "state")`. Needs `pg_stats` in the `documents` capability.

    It costs a small part of `get("pg_stats")`. A value that no OSD has reported is None, and an unknown field raises an error.
    The result is read-only.
    """
    for field in fields:
        if not isinstance(field, str):
            raise TypeError("pg_stats takes each field as a separate string, as in pg_stats('pgid', 'state'), not %r" % (field,))
    document = current().get("pg_stats " + " ".join(fields))
    if document is None:
        raise HostError("the manager has no PG statistics", errno.ENOENT)
    pgs: Sequence[PgStats] = document["pg_stats"]
    return pgs
