"""The PG mappings of one OSDMap object.

Ceph's modules ask for one PG at a time, because in ceph-mgr that is a function call. Here it would be a round trip, so after a few such
questions whole pools are fetched and kept. An OSDMap never changes, so they stay valid.
"""

from __future__ import annotations

import errno

from .errors import HostError
from .host import current

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Dict, List, Mapping, Optional

SINGLE_REQUESTS = 4
"""A module that asks for no more PGs than this does not pay for a whole pool."""


class PoolMappings:
    """All PGs of a pool. Most have an acting set equal to the up set, led by its first OSD; only `others` need a full entry."""

    def __init__(self) -> None:
        self.up: List[List[int]] = []
        self.others: Dict[int, Dict[str, Any]] = {}

    def group(self, seed: int) -> Dict[str, Any]:
        """A copy, which the module may change."""
        if seed in self.others:
            other = self.others[seed]
            return dict(other, up=other["up"][:], acting=other["acting"][:])
        if not 0 <= seed < len(self.up):
            return _unmapped()
        up = self.up[seed]
        return {"up": up[:], "up_primary": up[0], "acting": up[:], "acting_primary": up[0]}


class PgMappings:
    def __init__(self, epoch: int, draft: Mapping[str, Any]) -> None:
        self._epoch = epoch
        self._draft = draft
        self._pools: Dict[int, PoolMappings] = {}
        self._single_requests = 0

    def group(self, pool: int, seed: int) -> Dict[str, Any]:
        known = self._pools.get(pool)
        if known is not None:
            return known.group(seed)
        if self._single_requests >= SINGLE_REQUESTS:
            return self.pool(pool).group(seed)
        self._single_requests += 1
        reply = self._request(pool, {"seed": seed}) if 0 <= seed < 2 ** 32 else None
        return _unmapped() if reply is None else dict(reply["groups"][0])

    def pool(self, pool: int) -> PoolMappings:
        """Empty for a pool that does not exist."""
        if pool not in self._pools:
            self._pools[pool] = self._fetch(pool)
        return self._pools[pool]

    def _fetch(self, pool: int) -> PoolMappings:
        mappings = PoolMappings()
        while True:
            page = self._request(pool, {"first": len(mappings.up)})
            if page is None:
                return mappings
            mappings.up += page["up"]
            mappings.others.update((int(seed), group) for seed, group in page["others"].items())
            if not page["up"] or len(mappings.up) >= page["pg_num"]:
                return mappings

    def _request(self, pool: int, selection: Mapping[str, int]) -> Optional[Dict[str, Any]]:
        try:
            return current().placement(pool, self._draft, self._epoch, selection)
        except HostError as error:
            if error.errno == errno.ENOENT:
                return None
            if error.errno == errno.EOPNOTSUPP:
                raise NotImplementedError("PG mappings are not available: %s" % error) from None
            raise


def _unmapped() -> Dict[str, Any]:
    return {"up": [], "up_primary": -1, "acting": [], "acting_primary": -1}
