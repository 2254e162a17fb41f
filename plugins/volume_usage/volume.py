"""What the module knows about one volume."""

import errno
import time
import traceback
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from typing import Callable, Generator, NamedTuple, Optional, Union

from .bounds import Cause, Part, causes_of_sum

UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
IN_TRASH = "in the trash"


class Role(Enum):
    """What ceph-csi has created a volume for. SNAPSHOT and TEMPORARY are its helper images."""

    VOLUME = auto()
    SNAPSHOT = auto()
    TEMPORARY = auto()
    OTHER = auto()


@dataclass(frozen=True)
class Owner:
    """The Kubernetes objects that a volume belongs to. All are None for a volume that ceph-csi did not create."""

    namespace: Optional[str] = None
    claim: Optional[str] = None
    persistent_volume: Optional[str] = None


@dataclass(frozen=True)
class Volume:
    """An RBD image or a CephFS subvolume. A value that is unknown is None, and `note` then gives the reason."""

    # The name within the pool or file system: [RBD_NAMESPACE/]IMAGE or [GROUP/]SUBVOLUME.
    name: str
    # What the volume's own metadata or journal entry names.
    owner: Owner = Owner()
    used: Optional[int] = None
    # An image's provisioned size, or a subvolume's quota.
    size: Optional[int] = None
    # Without hidden snapshots.
    snapshots: Optional[int] = None
    # Programs alert on a note, so other information belongs in `remark`.
    note: Optional[str] = None
    # Whether reading it failed, as opposed to having no value that can be read.
    has_failed: bool = False
    measured_at: float = field(default_factory=time.time)
    # The part of `used` that only snapshots hold. If it is unknown, `used` is a lower bound.
    in_snapshots: Optional[int] = None
    data_pool: Optional[str] = None
    role: Role = Role.OTHER
    is_trashed: bool = False
    created_at: Optional[float] = None
    # The addresses of the clients that have the image open.
    clients: Optional[tuple[str, ...]] = None
    hidden_snapshots: Optional[int] = None
    remark: Optional[str] = None
    # The claim that the volume was created for. A helper image does not name it in `owner`.
    created_for: Optional[Owner] = None
    # Whether the same refresh will report it again with its `created_for`.
    is_provisional: bool = False
    # The prefix of the image's objects, if only a listing can measure it.
    listing_prefix: Optional[str] = None
    # When the listing that gave `used` began.
    listed_at: Optional[float] = None
    # The traceback of the failure, for the log.
    trace: Optional[str] = None
    # The prefix of an image's objects. It distinguishes the image from a later one with the same name.
    object_prefix: Optional[str] = None
    # Why the current data may take less space than its objects suggest.
    data_cause: Optional[Cause] = None
    has_clones: bool = False
    has_journal: bool = False
    # Whether a snapshot of a directory above the subvolume includes it.
    has_parent_snapshots: bool = False
    # Ceph keeps this image in the trash, but it has the data of a live volume.
    is_migration_source: bool = False
    # Whether it is a non-primary mirrored image; None if that cannot be read.
    is_replica: Optional[bool] = False

    @property
    def belongs_to(self) -> Owner:
        return self.created_for or self.owner

    @property
    def is_helper(self) -> bool:
        return self.role in (Role.SNAPSHOT, Role.TEMPORARY)

    @property
    def is_lower_bound(self) -> bool:
        return self.used is not None and self.in_snapshots is None and bool(self.snapshots or self.has_parent_snapshots)

    @property
    def current_part(self) -> Part:
        return (self.used or 0) - (self.in_snapshots or 0), frozenset([self.data_cause] if self.data_cause else [])

    @property
    def snapshot_part(self) -> Part:
        return self.in_snapshots or 0, frozenset([Cause.SNAPSHOTS] if self.in_snapshots else [])

    @property
    def used_part(self) -> Part:
        causes = causes_of_sum([self.current_part, self.snapshot_part])
        return self.used or 0, causes | {Cause.CLONES} if self.has_clones and self.used else causes

    @property
    def part_for_snapshots(self) -> Part:
        """What a total counts as snapshots, which includes all of the image of a VolumeSnapshot."""
        return self.used_part if self.role is Role.SNAPSHOT else self.snapshot_part


class Count(NamedTuple):
    """What a listing has found out about an image. If `used` is None, `remark` gives the reason."""

    name: str
    # It distinguishes the image from a later one with the same name.
    prefix: Optional[str]
    used: Optional[int] = None
    in_snapshots: Optional[int] = None
    remark: Optional[str] = None
    listed_at: Optional[float] = None
    # Whether the same listing will report the image again.
    is_provisional: bool = False

    def apply(self, volume: Volume) -> Volume:
        if self.used is None:
            return replace(volume, remark=self.remark)
        note = volume.note if volume.has_failed else IN_TRASH if volume.is_trashed else None
        return replace(volume, used=self.used, in_snapshots=self.in_snapshots, note=note, remark=self.remark, listed_at=self.listed_at)


class Sample(NamedTuple):
    """Whether an image's current objects, which add up to `size`, are full. They are if there is no cause."""

    name: str
    prefix: str
    size: int
    cause: Optional[Cause]

    def apply(self, volume: Volume) -> Volume:
        # Objects that were full do not show that those of a later refresh are.
        is_valid = volume.object_prefix == self.prefix and (self.cause or volume.current_part[0] == self.size)
        return replace(volume, data_cause=self.cause) if is_valid else volume


# A listing yields counts, samples, and the cost of each of its steps, in listed objects.
ListingStep = Union[Count, Sample, int]
Listing = Callable[[], Generator[ListingStep, None, None]]
# A refresh yields volumes, and then a listing if some of them need one.
Step = Union[Volume, Listing]


def unreadable(name: str, error: Exception) -> Volume:
    trace = "".join(traceback.format_exception(type(error), error, error.__traceback__))
    return Volume(name, note=f"cannot be read: {explain(error)}", has_failed=True, trace=trace)


def explain(error: Exception) -> str:
    text = str(error) or type(error).__name__
    if getattr(error, "errno", None) == errno.EPERM:
        # A client keeps the OSD capabilities with which it has connected.
        return f"{text}; check the capabilities of client.mgrp-reader.volume_usage, and then reload the module"
    return text
