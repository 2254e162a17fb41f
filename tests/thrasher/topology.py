"""The daemons of a cluster and their CRUSH locations."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Topology:
    """`hosts` has the OSD count of h0, h1 and so on. In a stretch cluster, the hosts alternate between dc0 and dc1."""

    hosts: tuple[int, ...] = (2, 2, 2)
    monitor_count: int = 3
    manager_count: int = 2
    stretch: bool = False
    mds_count: int = 0

    @property
    def monitors(self) -> list[str]:
        return [f"mon.{name}" for name in "abcde"[:self.monitor_count]]

    @property
    def managers(self) -> list[str]:
        return [f"mgr.{name}" for name in "xyz"[:self.manager_count]]

    @property
    def osds(self) -> list[str]:
        return [f"osd.{number}" for number in range(sum(self.hosts))]

    @property
    def metadata_servers(self) -> list[str]:
        return [f"mds.{name}" for name in "mnopq"[:self.mds_count]]

    @property
    def daemons(self) -> list[str]:
        return self.monitors + self.managers + self.osds + self.metadata_servers

    @property
    def fast_osds(self) -> list[str]:
        """The device class `fast`. A pool on it can lose all its OSDs while other OSDs keep running."""
        return [self.osds_of(host)[0] for host in range(min(3, len(self.hosts)))]

    def osds_of(self, host: int) -> list[str]:
        first = sum(self.hosts[:host])
        return self.osds[first:first + self.hosts[host]]

    def location(self, osd: str) -> str:
        host = next(host for host in range(len(self.hosts)) if osd in self.osds_of(host))
        site = f" datacenter=dc{host % 2}" if self.stretch else ""
        return f"root=default{site} host=h{host}"
