"""Finds the Kubernetes objects of a volume in what ceph-csi stores in the cluster."""

import re
from typing import Any, Mapping, NamedTuple, Optional

import rados

from .volume import UUID, Owner, Role

_PREFIX = "csi.storage.k8s.io/"
# A storage class can change the name's prefix, but the name always ends with the UUID that the journal uses.
_NAME = re.compile(rf"(?P<volume>.*(?P<uuid>{UUID}))(?P<temporary>-temp)?")


class Identity(NamedTuple):
    role: Role
    # What the volume's own metadata or journal entry names.
    owner: Owner
    # As far as the volume itself shows it. The rest of a helper image's comes from the volume that it serves.
    created_for: Owner
    # The name of the volume that a helper image was created for.
    serves: Optional[str] = None


def identify(name: str, metadata: Mapping[str, str], journal: Any) -> Identity:
    """`metadata` is that of the image or subvolume, and `journal` is the I/O context that has ceph-csi's journal."""
    snapshot_namespace = metadata.get(_PREFIX + "volumesnapshot/namespace")
    named = Owner(metadata.get(_PREFIX + "pvc/namespace") or snapshot_namespace,
                  metadata.get(_PREFIX + "pvc/name"), metadata.get(_PREFIX + "pv/name"))
    owner = named if named.namespace else Owner()
    parts = _NAME.fullmatch(name)
    if not parts:
        return Identity(Role.OTHER, owner, owner)
    if parts["temporary"]:
        # Any metadata was copied from the clone's source, which is another claim.
        return Identity(Role.TEMPORARY, owner, Owner(), parts["volume"])

    # Without its option --setmetadata, ceph-csi writes only the journal, which lacks the claim's name.
    entry = {} if owner.claim else _read_journal(journal, f"csi.volume.{parts['uuid']}")
    journaled = Owner(entry.get("csi.volume.owner", named.namespace), None, entry.get("csi.volname"))
    if not owner.namespace:
        owner = journaled
    if not name.startswith("csi-snap-") and (named.claim or entry or name.startswith("csi-vol-")):
        return Identity(Role.VOLUME, owner, named if named.claim else journaled)

    # ceph-csi stores a VolumeSnapshot of an image as another image.
    entry = _read_journal(journal, f"csi.snap.{parts['uuid']}")
    if entry or snapshot_namespace or name.startswith("csi-snap-"):
        return Identity(Role.SNAPSHOT, owner, Owner(named.namespace or entry.get("csi.volume.owner")), entry.get("csi.source"))
    return Identity(Role.OTHER, owner, owner)


def _read_journal(journal: Any, entry: str) -> dict[str, str]:
    try:
        with rados.ReadOpCtx() as read:
            values, _ = journal.get_omap_vals_by_keys(read, ("csi.volname", "csi.volume.owner", "csi.source"))
            journal.operate_read_op(read, entry)
            return {key: value.decode(errors="replace") for key, value in values if value}
    except (rados.ObjectNotFound, rados.PermissionError):
        # The volume is not ceph-csi's, or the operator has not given the module access to the journal.
        return {}
