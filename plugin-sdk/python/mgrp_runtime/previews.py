"""The arguments and results of `PlacementModel.preview`."""

from typing import Any, Dict, List, Mapping, NamedTuple, Optional


class PreviewOsd(NamedTuple):
    """An empty OSD that a preview adds."""

    size: int
    """Its capacity."""
    crush_weight: float
    """Its weight in the CRUSH tree."""
    location: Dict[str, str]
    """The names of the buckets above it, by type. Missing buckets are created."""
    device_class: Optional[str] = None
    """Its device class."""
    fixed: int = 0
    """The usage that belongs to no PG, such as a DB device."""


class PreviewReason:
    """Why a change is not safe."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.severity: str = data["severity"]
        """`warning` or `unsafe`."""
        self.code: str = data["code"]
        """Such as `inactive`. Later releases can add codes."""
        self.text: str = data["text"]
        """A sentence."""
        self.remedy: Optional[str] = data["remedy"]
        """What to wait for or to start first; None if that is not known to help."""


class PreviewStep:
    """One command of a script."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.line: int = data["line"]
        """Its line, from 1."""
        self.command: str = data["command"]
        """Its text."""
        self.reply: str = data["reply"]
        """The status text with which Ceph would reply."""
        self.is_simulated: bool = data["is_simulated"]
        """Whether all of its effects are known."""
        self.verdict: str = data["verdict"]
        """The verdict on the state after it."""


class PreviewSpace:
    """The capacity of pools that use the same OSDs."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.pools: List[str] = data["pools"]
        """Their names."""
        self.stored: Optional[int] = data["stored"]
        """What they store."""
        self.usable: Optional[int] = data["usable"]
        """What they can store."""
        self.usable_balanced: Optional[int] = data["usable_balanced"]
        """What they could store if the OSDs were evenly full."""


class PreviewFailure:
    """A failure that the cluster does not survive."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.type: str = data["type"]
        """`osd`, a bucket type, or `machine` for OSDs with the same `hostname`."""
        self.name: str = data["name"]
        """What fails."""
        self.stopped_pgs: int = data["stopped_pgs"]
        """The number of PGs that stop serving I/O."""
        self.pools: List[str] = data["pools"]
        """The pools of those PGs."""
        self.is_expected: bool = data["is_expected"]
        """Whether the pools are expected to survive such a failure."""
        self.fullest_osd: Optional[int] = data["fullest_osd"]
        """The OSD that the recovery takes furthest above `backfillfull`; None if there is none."""
        self.fullest: Optional[float] = data["fullest"]
        """Its utilization, where 1 is full."""


class PreviewState:
    """The cluster without or with a change."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.inactive_pgs: int = data["inactive_pgs"]
        """The number of PGs that serve no I/O."""
        self.degraded_pgs: int = data["degraded_pgs"]
        """The number of PGs that lack a shard after all backfill."""
        self.fullest_osd: Optional[int] = data["fullest_osd"]
        """The fullest OSD after all backfill; None if it is unknown."""
        self.fullest: Optional[float] = data["fullest"]
        """Its utilization, where 1 is full."""
        self.most_pgs_osd: Optional[int] = data["most_pgs_osd"]
        """The OSD with the most PGs."""
        self.most_pgs: int = data["most_pgs"]
        """Their number."""
        self.free: Dict[str, Optional[int]] = data["free"]
        """By pool name, what clients can write."""
        self.space: List[PreviewSpace] = [PreviewSpace(item) for item in data["space"]]
        """The capacity of each group of pools."""
        self.failures_checked: Dict[str, int] = data["failures_checked"]
        """The number of simulated failures, by type."""
        self.failures: List[PreviewFailure] = [PreviewFailure(item) for item in data["failures"]]
        """Those that the cluster does not survive."""


class PreviewResult:
    """The assessment of a change. Sizes are in bytes."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.epoch: int = data["epoch"]
        """The OSD map that was used."""
        self.verdict: str = data["verdict"]
        """`safe`, `warning` or `unsafe`."""
        self.complete: bool = data["complete"]
        """Whether every command was simulated, with current statistics."""
        self.conditions: List[str] = data["conditions"]
        """Sentences on what is already down or recovering."""
        self.reasons: List[PreviewReason] = [PreviewReason(item) for item in data["reasons"]]
        """The unsafe ones first."""
        self.steps: List[PreviewStep] = [PreviewStep(item) for item in data["steps"]]
        """One for each command."""
        self.new_osds: List[int] = data["new_osds"]
        """The IDs of the added OSDs."""
        self.shards_moved: int = data["shards_moved"]
        """The number of shards that must be copied because of the change."""
        self.bytes_moved: Optional[int] = data["bytes_moved"]
        """Their size; None if it is unknown."""
        self.bytes_moved_if_held: Optional[int] = data["bytes_moved_if_held"]
        """An estimate of what still moves if upmaps keep every shard in place that may stay."""
        self.shards_pending: int = data["shards_pending"]
        """The number of shards whose pending backfill continues."""
        self.shards_cancelled: int = data["shards_cancelled"]
        """The number of shards whose pending backfill the change cancels."""
        self.bytes_cancelled: Optional[int] = data["bytes_cancelled"]
        """Their size; None if it is unknown."""
        self.dropped_upmaps: int = data["dropped_upmaps"]
        """The number of PGs whose upmaps the monitors remove."""
        self.before: PreviewState = PreviewState(data["before"])
        """The cluster without the change."""
        self.after: PreviewState = PreviewState(data["after"])
        """The cluster with it."""
