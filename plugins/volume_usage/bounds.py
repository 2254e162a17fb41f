"""Why a size can be higher than what a deletion frees, and how a table shows that."""

from enum import Enum
from typing import Iterable, Mapping, Optional

# A part of a sum that is at most this large does not make the sum an upper bound.
TOLERANCE = 0.02


class Cause(Enum):
    """The names, in lower case, are values of a metric's label."""

    SPARSE = "objects count in full, but some have holes or zeros"
    SPARSE_CLONE = "a clone's objects count in full, but some were discarded or have holes or zeros"
    COMPRESSION = "the pool may have compressed the data"
    NOT_SAMPLED = "objects count in full, and have not been checked for holes"
    SNAPSHOTS = "a snapshot's copy of an object counts in full, but shares the unchanged parts"
    CLONES = "a deletion frees nothing while clones or VolumeSnapshots need the data"
    ALLOCATION = "the pool allocates less than this"


# A number of bytes, and why it may be too high. It has no cause if it is right.
Part = tuple[int, frozenset[Cause]]


def causes_of_sum(parts: Iterable[Part]) -> frozenset[Cause]:
    total = doubtful = 0
    found: set[Cause] = set()
    for size, causes in parts:
        total += size
        if size and causes:
            doubtful += size
            found |= causes
    return frozenset(found if doubtful > TOLERANCE * total else ())


def describe(by_column: Mapping[str, frozenset[Cause]], *remarks: Optional[str]) -> dict[str, Optional[str]]:
    """Returns the cells `upper_bound`, which names the columns, and `remark`, which has the causes after the other remarks."""
    texts = [cause.value for cause in Cause if any(cause in causes for causes in by_column.values())]
    explanation = f"upper bound: {'; '.join(texts)}" if texts else None
    return {
        "upper_bound": ", ".join(column for column, causes in by_column.items() if causes) or None,
        "remark": "; ".join(filter(None, [*remarks, explanation])) or None,
    }
