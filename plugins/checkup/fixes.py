"""Has the host review the fixes of a run together, and withholds those that it does not accept."""

import logging
from typing import AbstractSet, Iterable, List, Tuple

from mgr_module import HostError
from mgrp import FixReview, ProposedFix

from .cluster import Cluster
from .findings import Finding, Skip, SkipForNow
from .report import Result, with_findings

Entry = Tuple[str, Finding]


def review_fixes(results: List[Result], cluster: Cluster, log: logging.Logger, mutes: AbstractSet[str] = frozenset(),
                 is_selected: bool = False, kept: Iterable[Result] = ()) -> List[Result]:
    """`kept` has earlier results that are shown next to these. More fixes are simulated if one check is selected."""
    # Muted fixes come last, so that they cannot displace one that is printed.
    entries = list(dict.fromkeys(_entries(result.without(mutes) for result in results) + _entries(results)))
    if not entries:
        return results
    earlier = _entries(result.without(mutes) for result in kept)
    fixes = [ProposedFix(finding.fix or "", check_id, finding.moves_data) for check_id, finding in earlier + entries]
    try:
        reviews = dict(zip(entries, cluster.review_fixes(fixes, thorough=is_selected)[len(earlier):]))
        reviewed = {entry: _apply(entry[1], review) for entry, review in reviews.items()}
        to_retry = {check_id for (check_id, _), review in reviews.items() if review.should_retry}
    except Exception as error:
        if not isinstance(error, (Skip, HostError)):
            log.exception("the fixes could not be assessed")
        reviewed = {entry: entry[1].withheld(f"It could not be assessed: {error}.", None) for entry in entries}
        to_retry = {check_id for check_id, _ in entries if isinstance(error, (SkipForNow, HostError))}
    return [
        result._replace(
            findings=[reviewed.get((result.id, finding), finding) for finding in result.findings],
            should_retry=result.should_retry or result.id in to_retry)
        for result in results]


def _entries(results: Iterable[Result]) -> List[Entry]:
    """The findings that have a fix, in the order of the output."""
    return [(result.id, finding) for result in with_findings(list(results)) for finding in result.findings if finding.fix]


def _apply(finding: Finding, review: FixReview) -> Finding:
    if not review.is_accepted:
        return finding._replace(fix=None, effect=review.effect, advice=review.remedy)
    return finding._replace(effect=review.effect, moves_data=review.moves_data, bytes_moved=review.bytes_moved or None)
