"""Counts the objects that hold an image's data, from its object maps or from a listing of its pool."""

import struct
import time
from dataclasses import dataclass
from typing import Any, Generator, Iterator, Mapping, NamedTuple, Optional, Sequence

import rados

OSD_TIMEOUT_S = 30
# A request for one object costs as much of `scan_rate` as this many listed names.
STAT_COST = 25
_BATCH = 1000
# An object map begins with the length and version of its header, and then has the number of objects.
_MAP_HEADER = struct.Struct("<10xQ")


class Usage(NamedTuple):
    total: int
    # The part that the image itself no longer has.
    in_snapshots: int


class TooManyObjects(Exception):
    pass


@dataclass(frozen=True)
class Layout:
    """Where an image stores its data."""

    pool: str
    namespace: str
    prefix: str
    object_size: int
    stripe_count: int
    # The ID and size of each snapshot, from the oldest to the newest, and then those of the image itself.
    states: Sequence[tuple[int, int]]

    def count_objects(self, size: int) -> int:
        return -(-size // (self.object_size * self.stripe_count)) * self.stripe_count

    def bytes_of(self, index: int, size: int) -> int:
        """An object counts in full, except for the part that lies beyond the end of the image."""
        rest = size - index * self.object_size
        return rest if self.stripe_count == 1 and 0 < rest < self.object_size else self.object_size


class Found:
    """The objects of one image that a listing has returned, with one bit for each."""

    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.bytes = 0
        self._limit = layout.count_objects(max(size for _, size in layout.states))
        self._bits = bytearray()

    def add(self, index: int) -> None:
        if not 0 <= index < self._limit:
            return
        place, bit = index // 8, 1 << index % 8
        if place >= len(self._bits):
            self._bits.extend(bytes(place + 1 - len(self._bits)))
        if not self._bits[place] & bit:
            self._bits[place] |= bit
            self.bytes += self.layout.bytes_of(index, self.layout.states[-1][1])

    def __iter__(self) -> Iterator[int]:
        return (place * 8 + bit for place, byte in enumerate(self._bits) if byte for bit in range(8) if byte >> bit & 1)


def read_maps(ioctx: Any, image_id: str, layout: Layout) -> Usage:
    """librbd compares only snapshots that have a name, and ceph-csi's are hidden. So this reads the maps' objects itself."""
    total = current = previous = 0
    for snapshot, size in layout.states:
        suffix = "" if snapshot == rados.LIBRADOS_SNAP_HEAD else f".{snapshot:016x}"
        length = (layout.count_objects(size) + 3) // 4
        content = ioctx.read(f"rbd_object_map.{image_id}{suffix}", _MAP_HEADER.size + length)
        length = min(length, (_MAP_HEADER.unpack_from(content)[0] + 3) // 4)

        # Each object has two bits: 0 if it is absent, 3 if it is unchanged since the previous snapshot, and otherwise 1 or 2.
        states = int.from_bytes(content[_MAP_HEADER.size:_MAP_HEADER.size + length], "little")
        mask = int.from_bytes(b"\x55" * length, "little")
        present = (states | states >> 1) & mask
        shared = states & states >> 1 & previous
        total += _add_up(present & ~shared, layout, size)
        current = _add_up(present, layout, size)
        previous = present
    return Usage(max(total, current), max(0, total - current))


def _add_up(objects: int, layout: Layout, size: int) -> int:
    total = bin(objects).count("1") * layout.object_size
    last = layout.count_objects(size) - 1
    # The first object of a byte is in its highest bits.
    if last >= 0 and objects >> (last // 4 * 8 + 6 - last % 4 * 2) & 1:
        total -= layout.object_size - layout.bytes_of(last, size)
    return total


def list_pool(ioctx: Any, images: Mapping[tuple[str, str], Found], limit: int) -> Iterator[int]:
    """Adds each object to its entry in `images`, whose keys are the namespace and prefix. Yields the cost of each step."""
    ioctx.set_namespace(rados.LIBRADOS_ALL_NSPACES)
    listing = ioctx.list_objects()
    count = 0
    while True:
        started = time.monotonic()
        try:
            entry = next(listing)
            prefix, _, index = entry.key.rpartition(".")
            if found := images.get((entry.nspace or "", prefix)):
                found.add(int(index, 16))
        except StopIteration:
            break
        except ValueError:
            pass  # The name is not UTF-8 or does not end with a number, so it is not that of an image's data.
        count += 1
        if count > limit:
            raise TooManyObjects
        if count % _BATCH == 0:
            yield _BATCH

    # Ceph's binding ends a listing silently at any error, and the remaining images would then seem to be empty.
    if time.monotonic() - started >= OSD_TIMEOUT_S - 1:
        raise TimeoutError("listing the pool's objects timed out")
    try:
        ioctx.stat("volume_usage.access_check")
    except rados.ObjectNotFound:
        pass
    yield count % _BATCH


def count_versions(ioctx: Any, found: Found) -> Generator[int, None, Usage]:
    """A listing omits the copies that snapshots keep of an object, so this asks for its version in each. Yields the cost."""
    layout = found.layout
    ioctx.set_namespace(layout.namespace)
    digits = 16 if layout.prefix.startswith("rbd_data.") else 12
    head = len(layout.states) - 1
    total = current = 0
    for index in found:
        name = f"{layout.prefix}.{index:0{digits}x}"
        versions: dict[int, Optional[int]] = {}
        spans = [(0, head)]
        while spans:
            first, last = spans.pop()
            for state in {first, last} - versions.keys():
                versions[state] = _read_version(ioctx, name, layout.states[state][0])
                yield STAT_COST
            # An object that has the same version in two snapshots also has it in those between them.
            if last - first > 1 and (versions[first] is None or versions[first] != versions[last]):
                middle = (first + last) // 2
                spans += [(first, middle), (middle, last)]

        newest_states = {version: state for state, version in sorted(versions.items()) if version is not None}
        total += sum(layout.bytes_of(index, layout.states[state][1]) for state in newest_states.values())
        current += 0 if versions[head] is None else layout.bytes_of(index, layout.states[head][1])
    return Usage(total, total - current)


def _read_version(ioctx: Any, name: str, snapshot: int) -> Optional[int]:
    ioctx.set_read(snapshot)
    try:
        ioctx.stat(name)
    except rados.ObjectNotFound:
        return None
    return int(ioctx.get_last_version())
