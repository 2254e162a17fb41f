"""What all faults have in common."""

from dataclasses import dataclass
from typing import Callable, NamedTuple, Sequence

from .site import Site


class Place(NamedTuple):
    """Where a fault strikes. The two faults of an incident have different hosts and monitors."""

    host: str
    osds: list[str]
    monitor: str
    # On the host that neither fault has.
    distant_osd: str

    @property
    def osd(self) -> str:
        return self.osds[0]


@dataclass(frozen=True)
class Cause:
    """What a correct diagnosis reports. score.py has the rules."""

    # Finding IDs, separated by spaces.
    ids: str
    culprits: Sequence[str]
    # Whether Ceph shows the symptom yet. It never depends on `diagnose`.
    has_symptom: Callable[[], object] = lambda: True
    # Other subjects that stand for all the culprits.
    aliases: Sequence[str] = ()
    # A regular expression for the change that the diagnosis must give as evidence.
    change: str = ""


@dataclass(frozen=True)
class Fault:
    """Faults are combined unless one `breaks` what the other `needs` to have a symptom. Both list words of faults.py."""

    inject: Callable[[Site, Place], Cause]
    needs: str = ""
    breaks: str = ""

    @property
    def name(self) -> str:
        return self.inject.__name__.replace("_", "-")

    def hides(self, other: "Fault") -> bool:
        return bool(set(self.breaks.split()) & {"quorum", *other.needs.split()})
