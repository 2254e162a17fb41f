"""Finds the sources whose volumes can have data in a pool. An image or a subvolume can store its data in another pool."""

from typing import NamedTuple, Optional

from .source import Source

# The type of a pool in the OSD map.
REPLICATED = 1


class Pools(NamedTuple):
    sources: list[Source]
    all_names: frozenset[str] = frozenset()
    # The pools with the application rbd, including the erasure-coded ones, which are not sources.
    rbd: frozenset[str] = frozenset()
    # The data pools of each file system, beginning with its default.
    of_file_system: dict[str, list[str]] = {}

    def data_pools(self) -> list[str]:
        in_use = {volume.data_pool for source in self.sources for volume in source.volumes if volume.data_pool}
        return sorted(self.rbd.union(in_use, *self.of_file_system.values()))

    def default_pool(self, source: Source) -> Optional[str]:
        pools = [source.name] if source.kind == "rbd" else self.of_file_system.get(source.name)
        return pools[0] if pools else None

    def sources_of(self, name: Optional[str]) -> list[Source]:
        """`name` is that of a pool or file system. None selects all sources."""
        return [source for source in self.sources if not name or source.name == name or self._may_use(source, name)]

    def is_source(self, name: str) -> bool:
        return any(source.name == name for source in self.sources)

    def _may_use(self, source: Source, pool: str) -> bool:
        if source.kind == "cephfs":
            return pool in self.of_file_system.get(source.name, [])
        if pool in self.rbd and not self.is_source(pool):
            return True
        if not source.refreshed_at and not source.problem:
            return pool in self.all_names and not any(pool in pools for pools in self.of_file_system.values())
        return any(volume.data_pool == pool for volume in source.volumes)
