"""The procedures of docs/operators/guard.md, the loops that they replace, and the faults that happen during them."""

import random
import re
from dataclasses import dataclass
from pathlib import Path

from ..topology import Topology
from ..waiting import Failure

TOPOLOGY = Topology((2, 1, 1, 1))
HOSTS = {
    "h0": ["osd.0", "osd.1"],
    "h1": ["osd.2", "mgr.x", "mon.a"],
    "h2": ["osd.3", "mgr.y", "mon.b"],
    "h3": ["osd.4", "mon.c"],
}
_MANUAL = Path(__file__).resolve().parents[3] / "docs/operators/guard.md"
_REBOOT = "Rolling reboot"
_REPLACEMENT = "Replace a disk"
_REPLACEMENT_IN_PLACE = "Replace a disk without a drain"
_REMOVAL = "Remove a host"
# By the manual's heading, the least and the most of the raw capacity that is used. The drains fit at these levels.
_FILL = {_REBOOT: (0.4, 0.68), _REPLACEMENT: (0.4, 0.46), _REMOVAL: (0.4, 0.46), _REPLACEMENT_IN_PLACE: (0.5, 0.68)}
UPGRADE = "apt-get -y upgrade && shutdown -r +1"
UNGUARDED = {
    "reboot with a grep loop": """
        ceph osd set noout
        for host in h0 h3; do
            ssh $host reboot
            while ceph pg stat | grep -qE 'degraded|recover'; do sleep 10; done
        done
        ceph osd unset noout""",
    "removal with a grep loop": """
        ceph osd out 0 2
        while ceph pg stat | grep -qE 'degraded|remapped'; do sleep 10; done
        ssh h0 systemctl stop ceph-osd@0
        ssh h1 systemctl stop ceph-osd@2
        ceph osd down 0 2
        for id in 0 2; do ceph osd destroy $id --force; done""",
}
FAULTS = ("no fault", "an OSD crashes", "an OSD freezes", "the manager fails over", "an OSD dies for good")
NO_SPACE = "the data does not fit"
_LITTLE_SPACE = "the data fits only while the OSD keeps its CRUSH weight"
# The OSD to replace and the used share of the capacity. With so few PGs, the outcome depends on both.
_TIGHT = {NO_SPACE: (0, 0.68), _LITTLE_SPACE: (1, 0.64)}
_NO_BOOT_ID = "guard gets no boot ID"
_CASES = [
    *((name, fault) for fault in FAULTS for name in _FILL),
    (_REPLACEMENT, NO_SPACE), (_REMOVAL, NO_SPACE), (_REBOOT, _NO_BOOT_ID), (_REPLACEMENT, _LITTLE_SPACE),
]
CASE_COUNT = len(_CASES)


@dataclass
class Case:
    """The fault happens `fault_delay` seconds after guard number `fault_guard` has started, counted from 1."""

    name: str
    script: str
    chance: random.Random
    fault: str = FAULTS[0]
    fault_guard: int = 0
    fault_delay: float = 0
    victim: str = ""
    fill: float = 0

    @property
    def can_finish(self) -> bool:
        """With a host's only OSD dead, too few hosts are left to reboot or remove another one."""
        return self.fault != NO_SPACE and (self.fault != "an OSD dies for good" or self.name not in (_REBOOT, _REMOVAL))


def _read_procedure(heading: str, variables: str) -> str:
    """Returns the first script under a heading of the manual, with its line of example values replaced."""
    pattern = rf"^## {heading}\n[^#]*?^```sh\n(set -e\n)\w+=[^\n]*(.*?)^```"
    if not (block := re.search(pattern, _MANUAL.read_text(), re.MULTILINE | re.DOTALL)):
        raise Failure(f"{_MANUAL} has no script under '{heading}' that starts with 'set -e' and its variables")
    return block[1] + variables + block[2]


def guarded_case(seed: int, number: int) -> Case:
    chance = random.Random(f"{seed}/{number}")
    name, fault = _CASES[number]
    if fault in _TIGHT:
        osd, fill = _TIGHT[fault]
        return Case(name, _read_procedure(name, f"host=h0 id={osd}"), chance, fault, fill=fill)
    hosts = chance.sample(list(HOSTS), 2)
    script = _read_procedure(name, f"hosts='{' '.join(hosts)}' host=h0 id={chance.randrange(2)}")
    # A dead OSD's data must fit on the others too.
    fill = 0.4 if fault == "an OSD dies for good" else chance.uniform(*_FILL[name])
    victim = chance.choice([daemons[0] for host, daemons in HOSTS.items() if host not in ("h0", hosts[1])])
    # An OSD that dies while other copies are down blocks I/O whatever guard does, so it dies during the wait before the stop.
    latest = 15 if name in (_REPLACEMENT, _REMOVAL) else 2
    if name == _REBOOT:
        script = script.replace("ssh $host reboot", f"ssh $host '{UPGRADE}'")
        latest = 40 if fault == "the manager fails over" else latest
    if fault == _NO_BOOT_ID:
        return Case(name, re.sub('--boot-id-command ".*"', "", script), chance, fault, fill=fill)
    return Case(name, script, chance, fault, 3 if name == _REBOOT else 2, chance.uniform(0, latest), victim, fill)
