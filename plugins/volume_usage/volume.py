"""What the module knows about one volume."""

import errno
import time
import traceback
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from typing import Optional, Union

UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"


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
    owner: Owner = Owner()
    used: Optional[int] = None
    # An image's provisioned size, or a subvolume's quota.
    size: Optional[int] = None
    snapshots: Optional[int] = None
    note: Optional[str] = None
    # Whether reading it failed, as opposed to having no value that can be read.
    has_failed: bool = False
    measured_at: float = field(default_factory=time.time)
    # The part of `used` that only snapshots hold. If it is unknown, `used` is a lower bound.
    in_snapshots: Optional[int] = None
    data_pool: Optional[str] = None
    role: Role = Role.OTHER
    is_trashed: bool = False
    has_parent: bool = False
    created_at: Optional[float] = None
    # The addresses of the clients that have the image open.
    clients: Optional[tuple[str, ...]] = None
    # Whether the same refresh will report it again with better values.
    is_provisional: bool = False
    # The traceback of the failure, for the log.
    trace: Optional[str] = None

    @property
    def is_helper(self) -> bool:
        return self.role in (Role.SNAPSHOT, Role.TEMPORARY)

    @property
    def is_lower_bound(self) -> bool:
        return self.used is not None and self.in_snapshots is None and bool(self.snapshots)


# A refresh yields volumes, and the cost of each step of a scan, in listed objects.
Step = Union[Volume, int]


def unreadable(name: str, error: Exception) -> Volume:
    return failed(Volume(name), error)


def failed(volume: Volume, error: Exception) -> Volume:
    trace = "".join(traceback.format_exception(type(error), error, error.__traceback__))
    return replace(volume, note=f"cannot be read: {explain(error)}", has_failed=True, is_provisional=False, trace=trace)


def explain(error: Exception) -> str:
    text = str(error) or type(error).__name__
    if getattr(error, "errno", None) == errno.EPERM:
        # A client keeps the OSD capabilities with which it has connected.
        return f"{text}; check the capabilities of client.mgrp-reader.volume_usage, and then reload the module"
    return text
