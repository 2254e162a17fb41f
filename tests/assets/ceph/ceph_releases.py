"""Where the releases of Ceph are installed, for the Python tests that run real-cluster.sh."""

import os
import unittest
from pathlib import Path

RELEASES = {"16.2": Path("/"), "20.2": Path(os.environ.get("MGRP_CEPH_ROOTS", "/tmp"), "ceph20")}


def require_release(release: str) -> None:
    """Skips the test if the release is missing. In CI it fails instead, because all releases are installed there."""
    if not (RELEASES[release] / "usr/bin/ceph-osd").exists():
        problem = AssertionError if os.environ.get("CI") == "true" else unittest.SkipTest
        raise problem(f"Ceph {release} is not installed in {RELEASES[release]}")
