"""The arguments and results of `PlacementModel.review_fixes`."""

from typing import Any, List, Mapping, NamedTuple, Optional, Sequence


class ProposedFix(NamedTuple):
    """A change that a module wants to recommend."""

    script: str = ""
    """Ceph commands, as in a shell script."""
    kind: str = ""
    """Such as the ID of a check. Each kind has its own budget of simulations."""
    moves_data: bool = False
    """Whether it is known to move data, if only indirectly."""
    restores_io: bool = False
    """Whether it is meant to unblock I/O. Less redundancy and unknown sizes then do not withhold it."""
    upmaps: Mapping[str, Sequence[int]] = {}
    """By PG ID, the OSD arguments of `osd pg-upmap-items`. They apply before the script, in one step."""
    is_paced: bool = False
    """Whether a job makes the moves gradually, and keeps the OSDs below their PG limit."""
    rebuilds: bool = False
    """Whether to simulate the recovery after each failure too, which takes longer."""


class FixReview:
    """The host's decision on one fix."""

    def __init__(self, data: Mapping[str, Any]) -> None:
        self.is_accepted: bool = data["is_accepted"]
        """Whether the fix may be recommended."""
        self.effect: Optional[str] = data["effect"]
        """What the fix does, or why it is withheld, in sentences; None if there is nothing to report."""
        self.remedy: Optional[str] = data["remedy"]
        """What to do first if the fix is withheld; None if that is not known."""
        self.should_retry: bool = data["should_retry"]
        """Whether it is withheld for lack of data that is expected to arrive."""
        self.moves_data: bool = data["moves_data"]
        """Whether it moves data, directly or indirectly."""
        self.bytes_moved: Optional[int] = data["bytes_moved"]
        """What it moves if it is applied alone; None if that is unknown or the fix is withheld."""
        self.risks: List[str] = data["risks"]
        """The sentences of its assessment, except those on the amount of data and on `nearfull`."""
