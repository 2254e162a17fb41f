"""Recognizes the crashes that Ceph's daemons also have without mgrp."""

import re
from collections import Counter
from typing import NamedTuple, Optional

from .waiting import Failure

# The summary of .ci/qualify repeats the lines that start with this.
REPORT_PREFIX = "Ceph's own crash: "
KILL_POINT = re.compile(r"kill_(\w+)_at !=")
# Ends a crash loop. One return of an OSD can take a crash for each PG that has split.
MAX_PER_DAEMON = 20

_FAULT = re.compile("FAILED ceph_assert|ceph_abort_msg|Assertion .* failed")
_RELEASE = re.compile(r"^ ceph version (\d+\.\d+)\.", re.MULTILINE)
_ASSERTION = re.compile(r"In function '[^(\n]*?(?P<function>[\w:~]+)\(.*\n.*?(?P<fault>(?:ceph_assert|ceph_abort_msg)\(.*)")
# The first frame is the signal handler.
_SIGNAL = re.compile(r"Caught signal \((?P<fault>Segmentation fault)\).*\n(?:.*\n){3} 2: (?:\((?P<function>[\w:~]+)\()?")
# The fault is in one of the functions that this one calls, so it names the crash from any of the first frames.
_CALLER = re.compile(r"^ [2-6]: \((?P<function>MDCache::kick_find_ino_peers)\(", re.MULTILINE)


class Signature(NamedTuple):
    kind: str
    release: str
    fault: str
    function: str


# Add a signature only after it has occurred with `--daemons ceph`.
_KNOWN = {
    # An OSD returns after a PG split whose maps were trimmed. histories/split-in-trimmed-maps.txt reproduces it.
    Signature("osd", "16.2", "ceph_assert(p != pg_slots.end())", "OSDShard::register_and_wake_split_child"): "Ceph issue 63881",
    # A peer reconnects to the reused port of an MDS that is still starting.
    Signature("mds", "16.2", "Segmentation fault", "ProtocolV2::handle_auth_request"): "also seen under ceph-mon",
    Signature("mds", "20.2", "Segmentation fault", "ProtocolV2::handle_auth_request"): "also seen under ceph-mon",
    Signature("mds", "16.2", "Segmentation fault", "MDCache::kick_find_ino_peers"): "also seen under ceph-mon",
}


class Crash(Failure):
    """A daemon exited on its own. `output` is what it has printed since its last start."""

    def __init__(self, daemon: str, status: int, output: str) -> None:
        lines = output.splitlines()
        assertions = list(filter(_FAULT.search, lines))
        traces = [lines[index:index + 12] for index, line in enumerate(lines) if "Caught signal" in line]
        details = assertions[:1] or (traces[0] if traces else lines[-20:])
        super().__init__("\n".join([f"{daemon} crashed with status {status}", *details]))
        self.daemon = daemon
        self.signature = _find_signature(daemon, output)


class CephCrashes:
    """In a control, no daemon is mgrp's, so every crash with a signature is Ceph's own."""

    def __init__(self) -> None:
        self.is_control = False
        self.seen_in_control: set[Signature] = set()
        self._counts: Counter[str] = Counter()

    def accept(self, crash: Crash) -> bool:
        """Reports the crash if it is Ceph's own, and returns whether the run can continue."""
        if not (signature := crash.signature) or KILL_POINT.search(signature.fault):
            return False
        if self.is_control:
            self.seen_in_control.add(signature)
        if signature not in _KNOWN and signature not in self.seen_in_control:
            return False
        evidence = _KNOWN.get(signature, "seen in the control under ceph-mon")
        print(f"{REPORT_PREFIX}{crash.daemon} of {signature.release}, {signature.fault} in {signature.function} ({evidence})", flush=True)
        self._counts[crash.daemon] += 1
        return self._counts[crash.daemon] <= MAX_PER_DAEMON


def _find_signature(daemon: str, output: str) -> Optional[Signature]:
    place = (_ASSERTION if _FAULT.search(output) else _SIGNAL).search(output)
    release = _RELEASE.search(output)
    if not place or not release:
        return None
    caller = _CALLER.search(output, place.start()) if place["fault"] == "Segmentation fault" else None
    function = (caller or place)["function"]
    return Signature(daemon.partition(".")[0], release[1], place["fault"], function) if function else None
