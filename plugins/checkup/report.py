"""Runs the checks and holds their results."""

import logging
from typing import AbstractSet, Dict, List, NamedTuple, Optional

from mgr_module import HostError

from . import checks  # noqa: F401 (the import registers them)
from .cluster import Cluster, Json
from .findings import SEVERITIES, Finding, NotApplicable, Skip, SkipForNow
from .registry import CHECKS


class Result(NamedTuple):
    """The result of one check. `findings` has the most severe first. `skipped` and `not_applicable` are reasons."""

    id: str
    findings: List[Finding]
    skipped: Optional[str] = None
    should_retry: bool = False
    muted: int = 0
    not_applicable: Optional[str] = None

    @property
    def is_unknown(self) -> bool:
        return bool(self.skipped or self.not_applicable) and not self.findings

    @property
    def has_passed(self) -> bool:
        return not (self.findings or self.skipped or self.muted or self.not_applicable)

    def count_of(self, severity: str) -> int:
        return sum(finding.severity == severity for finding in self.findings)

    def without(self, mutes: AbstractSet[str]) -> "Result":
        """A mute is ID or ID:SUBJECT."""
        shown = [finding for finding in self.findings if self.id not in mutes and f"{self.id}:{finding.subject}" not in mutes]
        return self._replace(findings=shown, muted=len(self.findings) - len(shown))

    def or_last_known(self, previous: Optional["Result"]) -> "Result":
        """An outage must not resolve an alert."""
        if not previous or not (self.skipped and self.should_retry):
            return self
        by_subject = {finding.subject: finding for finding in previous.findings + self.findings}
        return self._replace(findings=sorted(by_subject.values(), key=_rank))


class Report(NamedTuple):
    """`health` is Ceph's own health report, or None if it is unknown."""

    health: Optional[Json]
    results: List[Result]


def read_health(cluster: Cluster) -> Optional[Json]:
    try:
        cluster.require_monitors()
        return cluster.health
    except Skip:
        return None


def run_check(check_id: str, cluster: Cluster, log: logging.Logger) -> Result:
    """The result includes muted findings, and its fixes have not been reviewed yet."""
    by_subject: Dict[str, Finding] = {}
    skipped, should_retry = None, False
    try:
        cluster.require_monitors()
        for finding in CHECKS[check_id].run(cluster):
            by_subject[finding.subject] = min(by_subject.get(finding.subject, finding), finding, key=_rank)
    except NotApplicable as reason:
        return Result(check_id, [], not_applicable=str(reason))
    except (SkipForNow, HostError) as error:
        skipped, should_retry = str(error), True
    except Skip as skip:
        skipped = str(skip)
    except Exception as error:
        log.exception("the check %s failed", check_id)
        skipped, should_retry = f"the check failed with {type(error).__name__}: {error}", True
    return Result(check_id, sorted(by_subject.values(), key=_rank), skipped, should_retry)


def with_findings(results: List[Result]) -> List[Result]:
    """The most severe first."""
    return sorted((result for result in results if result.findings), key=lambda result: (_rank(result.findings[0]), result.id))


def _rank(finding: Finding) -> int:
    return SEVERITIES.index(finding.severity)
