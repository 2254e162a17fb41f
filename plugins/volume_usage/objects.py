"""Counts the objects that hold an image's data, from its object maps or from a listing of its pool."""

import struct
import time
from dataclasses import dataclass
from typing import Any, Generator, Iterator, Mapping, NamedTuple, Optional, Sequence, Union

import rados

OSD_TIMEOUT_S = 30
# A request for one object costs as much of `scan_rate` as this many listed names.
STAT_COST = 25
_BATCH = 1000
# An object map begins with the length and version of its header, and then has the number of objects.
_MAP_HEADER = struct.Struct("<10xQ")
# The first object of a map's byte is in its highest bits.
_MAP_MASKS = (0x40, 0x10, 0x04, 0x01)
_LISTING_MASKS = tuple(1 << bit for bit in range(8))


class ObjectBits(NamedTuple):
    """A set of objects. Each byte has one object for each of `masks`, and no other bit is set."""

    bits: Union[bytes, bytearray]
    masks: Sequence[int]

    def indexes_at(self, place: int) -> Iterator[int]:
        return (place * len(self.masks) + number for number, mask in enumerate(self.masks) if self.bits[place] & mask)


class Usage(NamedTuple):
    total: int
    # The part that the image itself no longer has.
    in_snapshots: int
    current: ObjectBits


class _Version(NamedTuple):
    number: int
    is_empty: bool


class _Run(NamedTuple):
    """An object in a range of `Layout.states`."""

    object_index: int
    first: int
    last: int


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

    def name_of(self, index: int) -> str:
        digits = 16 if self.prefix.startswith("rbd_data.") else 12
        return f"{self.prefix}.{index:0{digits}x}"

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

    @property
    def objects(self) -> ObjectBits:
        return ObjectBits(self._bits, _LISTING_MASKS)

    def __iter__(self) -> Iterator[int]:
        objects = self.objects
        return (index for place, byte in enumerate(self._bits) if byte for index in objects.indexes_at(place))


def read_maps(ioctx: Any, image_id: str, layout: Layout, data_ioctx: Any) -> Usage:
    """librbd compares only snapshots that have a name, and ceph-csi's are hidden. So this reads the maps' objects itself."""
    total = current = present = unchanged = length = 0
    shared_bytes = []
    # As few objects as possible that the maps call unchanged, for all pairs of states that share any.
    runs: list[_Run] = []
    for state, (snapshot, size) in enumerate(layout.states):
        suffix = "" if snapshot == rados.LIBRADOS_SNAP_HEAD else f".{snapshot:016x}"
        length = (layout.count_objects(size) + 3) // 4
        content = ioctx.read(f"rbd_object_map.{image_id}{suffix}", _MAP_HEADER.size + length)
        length = min(length, (_MAP_HEADER.unpack_from(content)[0] + 3) // 4)

        # Each object has two bits: 0 if it is absent, 3 if it is unchanged since the previous snapshot, and otherwise 1 or 2.
        states = int.from_bytes(content[_MAP_HEADER.size:_MAP_HEADER.size + length], "little")
        shared = states & states >> 1 & present
        present = (states | states >> 1) & int.from_bytes(b"\x55" * length, "little")
        current = _add_up(present, layout, size)
        shared_bytes.append(_add_up(shared, layout, size))
        total += current - shared_bytes[-1]

        first = runs.pop().first if unchanged & shared else state - 1
        if unchanged := unchanged & shared or shared:
            place, bit = divmod(unchanged.bit_length() - 1, 8)
            runs.append(_Run(place * 4 + 3 - bit // 2, first, state))

    total += sum(shared_bytes[state] for state in _find_rollbacks(data_ioctx, layout, runs))
    return Usage(max(total, current), max(0, total - current), ObjectBits(present.to_bytes(length, "little"), _MAP_MASKS))


def _find_rollbacks(ioctx: Any, layout: Layout, runs: list[_Run]) -> Iterator[int]:
    """Yields the states that follow a rollback, whose maps compare the objects with an older snapshot than the previous one.

    A rollback gives every object a new version, so one object that the maps call unchanged reveals it.
    """
    ioctx.set_namespace(layout.namespace)
    for run in runs:
        try:
            versions = _read_versions(ioctx, layout, run)
        except rados.PermissionError:
            return  # The key may have been narrowed to the pool that lists the image, which still gives it a value.
        yield from (state for state, version in versions.items() if versions.get(state - 1, version) != version)


def _add_up(objects: int, layout: Layout, size: int) -> int:
    total = bin(objects).count("1") * layout.object_size
    last = layout.count_objects(size) - 1
    if last >= 0 and objects >> last // 4 * 8 & _MAP_MASKS[last % 4]:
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
    """A listing shows neither the copies that snapshots keep of an object, nor that it is empty. Yields the cost of asking for that."""
    layout = found.layout
    ioctx.set_namespace(layout.namespace)
    head = len(layout.states) - 1
    total = 0
    current = Found(layout)
    for index in found:
        versions = _read_versions(ioctx, layout, _Run(index, 0, head))
        yield STAT_COST * len(versions)
        newest_states = {version: state for state, version in sorted(versions.items()) if version and not version.is_empty}
        total += sum(layout.bytes_of(index, layout.states[state][1]) for state in newest_states.values())
        if head in newest_states.values():
            current.add(index)
    return Usage(total, total - current.bytes, current.objects)


def _read_versions(ioctx: Any, layout: Layout, run: _Run) -> dict[int, Optional[_Version]]:
    """Returns the object's version in the first and last state, and in the states on both sides of each change."""
    versions: dict[int, Optional[_Version]] = {}
    spans = [(run.first, run.last)]
    while spans:
        first, last = spans.pop()
        for state in {first, last} - versions.keys():
            versions[state] = _read_version(ioctx, layout.name_of(run.object_index), layout.states[state][0])
        # An object that has the same version in two snapshots also has it in those between them.
        if last - first > 1 and (versions[first] is None or versions[first] != versions[last]):
            middle = (first + last) // 2
            spans += [(first, middle), (middle, last)]
    return versions


def _read_version(ioctx: Any, name: str, snapshot: int) -> Optional[_Version]:
    ioctx.set_read(snapshot)
    try:
        size, _ = ioctx.stat(name)
    except rados.ObjectNotFound:
        return None
    return _Version(int(ioctx.get_last_version()), is_empty=not size)
