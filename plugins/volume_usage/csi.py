"""Finds the Kubernetes objects of a volume in what ceph-csi stores in the cluster."""

import re
from typing import Any, Mapping

import rados

from .volume import Owner

_PREFIX = "csi.storage.k8s.io/"
# A storage class can change the name's prefix, but the name always ends with the UUID that the journal uses.
_UUID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$")


def find_owner(name: str, metadata: Mapping[str, str], journal: Any) -> Owner:
    """`metadata` is that of the image or subvolume, and `journal` is the I/O context that has ceph-csi's journal."""
    # ceph-csi stores a VolumeSnapshot of an image as another image.
    namespace = metadata.get(_PREFIX + "pvc/namespace") or metadata.get(_PREFIX + "volumesnapshot/namespace")
    if namespace:
        return Owner(namespace, metadata.get(_PREFIX + "pvc/name"), metadata.get(_PREFIX + "pv/name"))

    # Without its option --setmetadata, ceph-csi writes only the journal, which lacks the claim's name.
    uuid = _UUID.search(name)
    entry = _read_journal(journal, f"csi.volume.{uuid[0]}") if uuid else {}
    return Owner(namespace=entry.get("csi.volume.owner"), persistent_volume=entry.get("csi.volname"))


def _read_journal(journal: Any, entry: str) -> dict[str, str]:
    try:
        with rados.ReadOpCtx() as read:
            values, _ = journal.get_omap_vals_by_keys(read, ("csi.volname", "csi.volume.owner"))
            journal.operate_read_op(read, entry)
            return {key: value.decode(errors="replace") for key, value in values if value}
    except (rados.ObjectNotFound, rados.PermissionError):
        # The volume is not ceph-csi's, or the operator has not given the module access to the journal.
        return {}
