"""What the module knows about one volume."""

import errno
import time
from dataclasses import dataclass, field
from typing import Optional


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


def unreadable(name: str, error: Exception) -> Volume:
    return Volume(name, note=f"cannot be read: {explain(error)}", has_failed=True)


def explain(error: Exception) -> str:
    text = str(error) or type(error).__name__
    if getattr(error, "errno", None) == errno.EPERM:
        # A client keeps the OSD capabilities with which it has connected.
        return f"{text}; check the capabilities of client.mgrp-reader.volume_usage, and then reload the module"
    return text
