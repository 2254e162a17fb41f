"""The guard for fixes: the host assesses the exact text of each one, and a harmful or unassessed fix is withheld."""

import errno
import shlex
from typing import AbstractSet, List, NamedTuple, Optional, Set

from mgr_module import HostError

from .cluster import Cluster, Json
from .findings import Finding, Skip, SkipForNow, chain, count, format_bytes

MIN_ASSESSED = 3
MAX_ASSESSED = 200
# An assessment takes time in proportion to the cluster's PGs. These are the PGs that the fixes of one check may cost.
PG_BUDGET = 50_000
PG_BUDGET_IF_SELECTED = 2_000_000

TRANSIENT_ERRORS = (errno.EAGAIN, errno.EIO, errno.ENOTCONN, errno.ETIMEDOUT)
REMEDIES = {
    "degraded": "First add failure domains, until CRUSH finds an OSD for every shard.",
    "failure_stops_io": "First add failure domains, and use a rule that puts fewer shards of a PG in each.",
    "full": "First add capacity, delete data, or even out the OSDs' usage.",
    "inactive": "First let degraded PGs recover, and make sure that CRUSH finds an OSD for every shard.",
    "pg_limit": "First add OSDs, or lower the pg_num of other pools.",
    "unplaced": "First add failure domains, until CRUSH finds an OSD for every shard.",
}
HARMFUL_WARNINGS = ("degraded", "failure_stops_io")


class Obstacle(NamedTuple):
    """Why a fix is withheld, and what removes the cause."""

    reason: str
    remedy: Optional[str] = None
    is_transient: bool = False


class FixGuard:
    """Reviews the fixes of one check. `should_retry` is set if a fix was withheld for lack of data that is expected to arrive."""

    def __init__(self, cluster: Cluster, check_id: str, is_selected: bool) -> None:
        self.should_retry = False
        self._cluster = cluster
        self._check_id = check_id
        self._is_selected = is_selected
        self._assessed: Set[str] = set()

    def review(self, findings: List[Finding], muted: AbstractSet[str]) -> List[Finding]:
        """Keeps the order. The fixes of muted subjects are the last to get an assessment."""
        reviewed = [self._review_one(finding) for finding in sorted(findings, key=lambda finding: finding.subject in muted)]
        by_subject = {finding.subject: finding for finding in self._review_together(reviewed, muted)}
        return [by_subject[finding.subject] for finding in findings]

    def _review_one(self, finding: Finding) -> Finding:
        if not finding.fix or not (finding.moves_data or _can_affect_placement(finding.fix)):
            return finding
        if obstacle := self._over_budget(finding.fix) or self._obstacle(finding.fix):
            return self._withhold(finding, obstacle)
        assessment = self._cluster.assess(finding.fix)
        finding = finding._replace(moves_data=finding.moves_data or assessment["shards_moved"] > 0)
        if assessment["shards_moved"]:
            finding = finding._replace(bytes_moved=assessment["bytes_moved"])
        is_estimate = self._cluster.get("data_source")["sizes_estimated"]
        return finding._replace(effect=_describe(finding, assessment, is_estimate))

    def _review_together(self, findings: List[Finding], muted: AbstractSet[str]) -> List[Finding]:
        """Operators paste all commands of a check at once, and fixes that fit one by one may not fit together."""
        shown = (finding.fix for finding in findings if finding.fix and finding.subject not in muted)
        fixes = list(dict.fromkeys(fix for fix in shown if fix in self._assessed))
        obstacle = self._obstacle(chain(*fixes)) if len(fixes) > 1 else None
        if not obstacle:
            return findings
        reason = f"It passes alone, but not together with the other fixes of this check. {obstacle.reason}"
        obstacle = obstacle._replace(reason=reason, remedy="Apply one fix at a time, and check again after each.")
        return [self._withhold(finding, obstacle) if finding.fix in fixes[1:] else finding for finding in findings]

    def _over_budget(self, fix: str) -> Optional[Obstacle]:
        if fix not in self._assessed and len(self._assessed) >= MIN_ASSESSED:
            budget = PG_BUDGET_IF_SELECTED if self._is_selected else PG_BUDGET
            if len(self._assessed) >= min(MAX_ASSESSED, budget // max(1, self._cluster.pg_count)):
                remedy = "Apply the other fixes and check again." if self._is_selected else f"'checkup {self._check_id}' assesses more."
                return Obstacle(f"Only {len(self._assessed)} fixes of this check were assessed.", remedy)
        self._assessed.add(fix)
        return None

    def _obstacle(self, script: str) -> Optional[Obstacle]:
        try:
            return _judge(self._cluster.assess(script))
        except Skip as skip:
            return Obstacle(f"It could not be assessed: {skip}.", is_transient=isinstance(skip, SkipForNow))
        except HostError as error:
            if error.errno in TRANSIENT_ERRORS:
                return Obstacle(f"It could not be assessed: {error}.", is_transient=True)
            return Obstacle(f"The monitors would refuse it: {str(error).rstrip('.')}.")

    def _withhold(self, finding: Finding, obstacle: Obstacle) -> Finding:
        self.should_retry |= obstacle.is_transient
        return finding.withheld(obstacle.reason, obstacle.remedy)


def _can_affect_placement(fix: str) -> bool:
    """'osd require-osd-release' moves no PG, and the monitors judge it by their own features, which a copy of the OSD map lacks."""
    words = shlex.split(fix)
    commands = zip(words, words[1:], words[2:])
    return any(tool == "ceph" and group == "osd" and name != "require-osd-release" for tool, group, name in commands)


def _judge(assessment: Json) -> Optional[Obstacle]:
    for reason in assessment["reasons"]:
        if reason["severity"] == "unsafe" or reason["code"] in HARMFUL_WARNINGS:
            return Obstacle(f"Its simulation shows: {reason['text']}", REMEDIES.get(reason["code"]))
    is_unknown = any(reason["code"] == "unknown_sizes" for reason in assessment["reasons"])
    if assessment["shards_moved"] and (is_unknown or assessment["bytes_moved"] is None or assessment["after"]["fullest"] is None):
        text = f"It moves {count(assessment['shards_moved'], 'shard')}, and without current statistics it is unknown whether they fit."
        return Obstacle(text, "Check again when the manager has the statistics of all PGs and OSDs.", is_transient=True)
    return None


def _describe(finding: Finding, assessment: Json, is_estimate: bool) -> Optional[str]:
    sentences = []
    if assessment["shards_moved"]:
        about = "about " if is_estimate else ""
        moved = assessment["bytes_moved"]
        after = assessment["after"]
        sentences.append(f"It moves {about}{format_bytes(moved)} in {count(assessment['shards_moved'], 'shard')}.")
        sentences.append(f"The fullest OSD is then osd.{after['fullest_osd']} at {about}{after['fullest']:.0%}.")
        held = assessment["bytes_moved_if_held"]
        # A new rule has done its work once the placement obeys it. Other fixes are meant to move data, which a hold would prevent.
        if " crush_rule " in (finding.fix or "") and held is not None and held < moved / 2:
            sentences.append(f"With 'rebalance hold', {about}{format_bytes(held)} would move.")
    elif finding.moves_data and all(step["is_simulated"] for step in assessment["steps"]):
        sentences.append("It remaps no PG by itself. Data that moves as a consequence is not simulated.")
    elif finding.moves_data:
        sentences.append("The data that it moves cannot be simulated.")
    if assessment["dropped_upmaps"]:
        sentences.append(f"It drops {count(assessment['dropped_upmaps'], 'upmap')}, which reverting it does not restore.")
    sentences += (reason["text"] for reason in assessment["reasons"] if reason["code"] not in ("not_simulated", "unknown_sizes"))
    return " ".join(dict.fromkeys(sentences)) or None
