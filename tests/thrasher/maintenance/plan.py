"""The procedures of docs/operators/guard.md, the loops that they replace, and the faults that happen during them."""

import random
from dataclasses import dataclass

from ..topology import Topology

TOPOLOGY = Topology((2, 1, 1, 1))
HOSTS = {
    "h0": ["osd.0", "osd.1"],
    "h1": ["osd.2", "mgr.x", "mon.a"],
    "h2": ["osd.3", "mgr.y", "mon.b"],
    "h3": ["osd.4", "mon.c"],
}
GUARDED = {
    "rolling reboot": """
        ceph osd set noout
        for host in $hosts; do
            mgrp guard reboot $host -- ssh $host reboot || exit
        done
        ceph osd unset noout""",
    "disk replacement": """
        set -e
        ceph osd out $id
        mgrp guard remove osd.$id
        mgrp guard stop osd.$id -- ssh $host systemctl stop ceph-osd@$id
        mgrp guard osd destroy $id -- ceph osd destroy $id --yes-i-really-mean-it
        ssh $host ceph-volume lvm create --osd-id $id --data /dev/sdx
        ceph osd in $id""",
    "host removal": """
        set -e
        ceph osd crush reweight-subtree $host 0
        mgrp guard remove $host
        mgrp guard stop $host -- ssh $host systemctl disable --now ceph.target
        for id in $(ceph osd ls-tree $host); do
            mgrp guard osd purge $id -- ceph osd purge $id --yes-i-really-mean-it
        done
        ceph osd crush rm $host""",
}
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
CASE_COUNT = len(GUARDED) * len(FAULTS)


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

    @property
    def can_finish(self) -> bool:
        """With a host's only OSD dead, too few hosts are left to reboot or remove another one."""
        return self.fault != "an OSD dies for good" or self.name == "disk replacement"


def guarded_case(seed: int, number: int) -> Case:
    chance = random.Random(f"{seed}/{number}")
    name = list(GUARDED)[number % len(GUARDED)]
    fault = FAULTS[number // len(GUARDED)]
    hosts = chance.sample(list(HOSTS), 3)
    script = f"hosts='{' '.join(hosts)}' host=h0 id={chance.randrange(2)}{GUARDED[name]}"
    is_reboot = name == "rolling reboot"
    victim = chance.choice([daemons[0] for host, daemons in HOSTS.items() if host not in ("h0", hosts[1])])
    # An OSD that dies while a host is down blocks I/O whatever guard does, so in a reboot it dies during the first wait.
    latest = (40 if fault == "the manager fails over" else 2) if is_reboot else 15
    return Case(name, script, chance, fault, 2 if is_reboot else 1, chance.uniform(0, latest), victim)
