"""Makes the SDK and the plugin importable, and has what the tests on running clusters share."""

import os
import sys
import time
import unittest
from pathlib import Path

PLUGIN = Path(__file__).resolve().parents[1]
ROOT = PLUGIN.parents[1]
sys.path[:0] = [str(ROOT / "plugin-sdk/python"), str(PLUGIN.parent)]

MGRP = os.environ.get("MGRP")
needs_mgrp = unittest.skipUnless(MGRP, "MGRP does not name the executable")
full_tier = unittest.skipUnless(MGRP and os.environ.get("MGRP_TESTS") == "full", "needs MGRP and MGRP_TESTS=full")


def eventually(read, is_done=bool, timeout=120):
    deadline = time.monotonic() + timeout
    while not is_done(value := read()):
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out with {value!r}")
        time.sleep(1)
    return value


def ids(entries):
    return {entry["id"] for entry in entries}
