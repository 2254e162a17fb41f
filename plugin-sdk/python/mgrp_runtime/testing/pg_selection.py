"""Selects fields from the `pg_stats` of a fake cluster, as the host does from its PG map."""

from __future__ import annotations

import errno
from typing import Any, Dict, Optional

from ..errors import HostError
from ..pg_fields import PgStats

PREFIX = "pg_stats "


def select(name: str, document: Optional[Dict[str, Any]]) -> Optional[Dict[str, Any]]:
    fields = name[len(PREFIX):].split()
    if not fields:
        raise HostError("no field of the PG statistics was selected; name at least one, such as 'state'", errno.EINVAL)
    for field in fields:
        if field not in PgStats.__annotations__:
            raise HostError("the PG statistics have no field '%s'" % field, errno.EINVAL)
    if document is None:
        return None
    return {"pg_stats": [{field: _value(pg, field) for field in fields} for pg in document["pg_stats"]]}


def _value(pg: Dict[str, Any], field: str) -> Any:
    if pg.get("state") == "unknown" and field not in ("pgid", "state"):
        return None
    return pg.get(field, pg.get("stat_sum", {}).get(field))
