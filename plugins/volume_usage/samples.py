"""Checks whether an image's objects are full. Object maps and listings show only that an object exists."""

import random
from bisect import bisect_right
from itertools import accumulate
from typing import Any, Generator, Iterator

import rados

from .objects import STAT_COST, Layout, ObjectBits

# BlueStore allocates no less than this.
_BLOCK = 4096
# The count of an image with 9.1% of holes is 10% too high. This many blocks miss all those holes in at most 1 of 440 images.
_BLOCKS = 64
_OBJECTS = 16
_BITS_SET = bytes(bin(byte).count("1") for byte in range(256))


def has_holes(ioctx: Any, layout: Layout, objects: ObjectBits, size: int) -> Generator[int, None, bool]:
    """`size` is the sum of the objects. librados cannot tell a hole from zeros, so both count. Yields the cost of each step."""
    ioctx.set_namespace(layout.namespace)
    for name, offset in _pick(layout, objects, size, _BLOCK, _BLOCKS):
        yield STAT_COST
        try:
            if not any(ioctx.read(name, _BLOCK, offset)):
                return True
        except rados.ObjectNotFound:
            return True
    return False


def has_empty_objects(ioctx: Any, layout: Layout, objects: ObjectBits, size: int) -> Generator[int, None, bool]:
    """librbd keeps an empty object for each one that a clone has discarded, to hide the parent's data. Yields the cost."""
    ioctx.set_namespace(layout.namespace)
    for name, _ in _pick(layout, objects, size, layout.object_size, _OBJECTS):
        yield STAT_COST
        try:
            if not ioctx.stat(name)[0]:
                return True
        except rados.ObjectNotFound:
            return True
    return False


def _pick(layout: Layout, objects: ObjectBits, size: int, unit: int, count: int) -> Iterator[tuple[str, int]]:
    """Divides the data into `count` equal ranges, and yields the object and offset of a random unit in each."""
    ends = list(accumulate(objects.bits.translate(_BITS_SET)))
    units = -(-size // unit)
    count = min(count, units)
    # An unchanged image gets the same sample, so that its mark does not come and go.
    dice = random.Random(layout.prefix)
    for part in dice.sample(range(count), count):
        rank, offset = divmod(dice.randrange(units * part // count, units * (part + 1) // count) * unit, layout.object_size)
        place = bisect_right(ends, rank)
        indexes = list(objects.indexes_at(place))
        yield layout.name_of(indexes[rank - ends[place] + len(indexes)]), offset
