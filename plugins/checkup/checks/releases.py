"""The Ceph versions of the daemons."""

import re
from collections import Counter
from datetime import date
from typing import Dict, Iterator, List, NamedTuple, Optional, Tuple

from ..cluster import Cluster
from ..findings import CRITICAL, INFO, SEVERITIES, WARNING, Finding, Findings, Skip, ceph, count
from ..registry import check


class Version(NamedTuple):
    """18.2.7-1.el9 has the series 18.2, the patch 7 and the suffix -1.el9."""

    series: str
    patch: int
    suffix: str
    release: str

    @property
    def major(self) -> int:
        return int(self.series.partition(".")[0])

    def __str__(self) -> str:
        return f"{self.series}.{self.patch}{self.suffix}"


class Bug(NamedTuple):
    series: str
    first_patch: int
    last_patch: int
    severity: str
    link: str
    effect: str
    precaution: str = ""


class Advisory(NamedTuple):
    """`fixed_in` has the first fixed patch by series. Older series have no fix, and newer ones are not affected."""

    name: str
    effect: str
    fixed_in: Tuple[Tuple[str, int], ...]

    def affects(self, version: Version) -> bool:
        first_fixed = dict(self.fixed_in).get(version.series)
        if first_fixed is not None:
            return version.patch < first_fixed
        newest_series = self.fixed_in[-1][0]
        return version.major <= int(newest_series.partition(".")[0])


TRACKER = "https://tracker.ceph.com/issues/"
PG_LOG_GROWTH = f"{TRACKER}53729"
AUGUST_2026 = (("19.2", 6), ("20.2", 4))

# Update these together. A version that the list does not cover is skipped.
LIST_DATE = "2026-11-02"
LAST_COVERED_PATCH = {"16.2": 15, "17.2": 9, "18.2": 8, "19.2": 7, "20.2": 5, "21.2": 0}
BUGS = [
    Bug("16.2", 0, 6, CRITICAL, f"{TRACKER}53062", "a repair can corrupt omap data from before Pacific"),
    Bug("16.2", 0, 10, WARNING, PG_LOG_GROWTH, "PG logs can grow until OSDs run out of memory"),
    Bug("17.2", 0, 3, WARNING, PG_LOG_GROWTH, "PG logs can grow until OSDs run out of memory"),
    Bug("17.2", 8, 8, CRITICAL, f"{TRACKER}69764", "BlueStore can crash and corrupt its data"),
    Bug("18.2", 3, 3, WARNING, "https://docs.ceph.com/en/latest/releases/reef/#v18-2-4-reef",
        "this is an unfinished build of 18.2.4 that was packaged by accident"),
    Bug("18.2", 5, 6, CRITICAL, f"{TRACKER}69764", "BlueStore can crash and corrupt its data"),
    Bug("19.2", 1, 1, CRITICAL, "https://github.com/ceph/ceph/pull/62711", "RGW can lose the data of an object that is copied onto itself"),
    Bug("19.2", 0, 3, WARNING, f"{TRACKER}70390", "OSDs that were created with bluestore_elastic_shared_blobs can crash",
        "Until then, set bluestore_elastic_shared_blobs to 0 before you create OSDs. Affected OSDs may have to be recreated."),
    Bug("20.2", 0, 0, WARNING, "https://ceph.io/en/news/blog/2026/v20-2-1-tentacle-released/",
        "OSDs can crash while they recover small objects of erasure-coded pools"),
]
ADVISORIES = [
    Advisory("CVE-2025-30156", "cephx credentials can be forged", AUGUST_2026),
    Advisory("CVE-2026-50152", "a read-only key can read the secrets in the config-key store", AUGUST_2026),
    Advisory("CVE-2026-39944", "RGW does not verify STS session tokens properly", AUGUST_2026),
    Advisory("CVE-2026-54330", "RGW accepts unsigned headers in SigV4 requests", AUGUST_2026),
]
# By major version, from doc/releases/releases.yml in Ceph's repository. From 19 on, the dates are Ceph's estimates.
END_OF_LIFE = {
    16: date(2024, 3, 4), 17: date(2025, 1, 13), 18: date(2026, 3, 20), 19: date(2026, 12, 2), 20: date(2027, 6, 1), 21: date(2028, 6, 1),
}


@check("BAD_RELEASE", f"The version has a serious known bug (list of {LIST_DATE}).")
def bad_release(cluster: Cluster) -> Findings:
    for version, osds in _versions(cluster):
        if bugs := _bugs_of(version):
            fact = f"runs on {count(osds, 'OSD')}; {'; '.join(bug.effect for bug in bugs)}"
            advice = [f"Upgrade to a version that fixes {' and '.join(bug.link for bug in bugs)}."]
            advice += (bug.precaution for bug in bugs if bug.precaution)
            severity = min((bug.severity for bug in bugs), key=SEVERITIES.index)
            if version.suffix:
                severity = INFO
                advice.append("A vendor's build may already have the fix.")
            yield Finding(severity, str(version), fact, advice=" ".join(advice))
    _require_coverage([version for version, _ in _versions(cluster)])


@check("SECURITY_ADVISORY", f"Ceph's own build of the version has a known vulnerability (list of {LIST_DATE}).")
def security_advisory(cluster: Cluster) -> Findings:
    users: Dict[Version, List[str]] = {}
    gap = None
    try:
        for version, daemons in _exposed_versions(cluster):
            users.setdefault(version, []).append(daemons)
    except Skip as skip:
        gap = skip
    for version, names in users.items():
        if advisories := [advisory for advisory in ADVISORIES if advisory.affects(version)]:
            effects = "; ".join(f"{advisory.effect} ({advisory.name})" for advisory in advisories)
            fixed = " or ".join(f"{series}.{patch}" for series, patch in advisories[-1].fixed_in)
            advice = f"Upgrade to at least {fixed}, and read its release notes first. Your distribution may have backported the fixes."
            # Distributions backport security fixes without changing the version, so it does not prove a vulnerability.
            yield Finding(INFO, str(version), f"runs on {' and '.join(names)}; {effects}", advice=advice)
    # Only the versions that have the fix list their ciphers.
    if any(cipher["name"] == "aes" for cipher in cluster.get("mon_map").get("auth_allowed_ciphers", [])):
        advice = "Replace all keys as the release notes describe, and only then remove aes. Older clients can then no longer authenticate."
        yield Finding(INFO, "cephx", "auth_allowed_ciphers includes aes, whose credentials can be forged (CVE-2025-30156)", advice=advice)
    if gap:
        raise gap
    _require_coverage(list(users))


@check("END_OF_LIFE", "The Ceph project publishes no fixes for a release after its end of life.")
def end_of_life(cluster: Cluster) -> Findings:
    unknown = []
    for version, _ in _versions(cluster):
        end = END_OF_LIFE.get(version.major)
        advice = "Upgrade to a maintained release, unless a vendor supports yours."
        if version.major < min(END_OF_LIFE):
            yield Finding(INFO, version.release, "is no longer maintained", advice=advice)
        elif end is None:
            unknown.append(version.release)
        elif end < cluster.today:
            yield Finding(INFO, version.release, f"its end of life was scheduled for {end}", advice=advice)
    if unknown:
        raise Skip(f"the end of life of {unknown[0]} is not known")


@check("UPGRADE_UNFINISHED", "An unfinished upgrade leaves features off, and can keep OSDs from starting after the next one.")
def upgrade_unfinished(cluster: Cluster) -> Findings:
    required = cluster.get("osd_map")["require_osd_release"]
    # Releases are named in alphabetical order.
    oldest = min((version.release for version, _ in _versions(cluster)), default=None)
    if not oldest or not (required == "unknown" or required < oldest):
        return
    advice = "This cannot be undone, and older OSDs can then no longer start."
    fact = f"the OSDs that are in run {oldest}, but require_osd_release is {required}"
    finding = Finding(WARNING, "cluster", fact, ceph("osd require-osd-release", oldest), advice=advice)
    # The monitors check only the OSDs that are up.
    if older := _osds_older_than(cluster, oldest):
        names = ", ".join(f"osd.{osd}" for osd in older[:5]) + (", ..." if len(older) > 5 else "")
        reason = f"It cannot be undone, and would lock out {count(len(older), 'OSD')} with an older release: {names}."
        finding = finding.withheld(reason, "First upgrade or purge the OSDs that are out.")
    yield finding


def version_with_pg_log_growth(cluster: Cluster) -> Optional[Version]:
    """A version in use on which a change of pg_num triggers that bug."""
    for text in sorted({cluster.osd_metadata(osd).get("ceph_version", "") for osd in cluster.osds}):
        version = _try_parse(text)
        if version and any(bug.link == PG_LOG_GROWTH for bug in _bugs_of(version)):
            return version
    return None


def _versions(cluster: Cluster) -> Iterator[Tuple[Version, int]]:
    """The versions of the OSDs that are in, each with its number of OSDs."""
    for text, osds in cluster.osds_by("ceph_version"):
        version = _try_parse(text)
        if not version:
            raise Skip(f"an OSD has the unknown version '{text}'")
        yield version, len(osds)


def _exposed_versions(cluster: Cluster) -> Iterator[Tuple[Version, str]]:
    """The versions of the daemons that the advisories concern, each with a text such as "3 monitors"."""
    for version, osds in _versions(cluster):
        yield version, count(osds, "OSD")
    if cluster.get("data_source")["kind"] == "report":
        raise Skip("a report has only the versions of the OSDs")
    monitors = [cluster.metadata("mon", monitor["name"]) for monitor in cluster.get("mon_map")["mons"]]
    yield from _count_versions([metadata for metadata in monitors if "mgrp_version" not in metadata], "monitor")
    if cluster.is_live:
        gateways = cluster.get("service_map")["services"].get("rgw", {}).get("daemons", {})
        yield from _count_versions([daemon["metadata"] for name, daemon in gateways.items() if name != "summary"], "RGW daemon")


def _count_versions(metadata: List[Dict[str, str]], noun: str) -> Iterator[Tuple[Version, str]]:
    for text, number in Counter(daemon.get("ceph_version", "") for daemon in metadata).items():
        version = _try_parse(text)
        if not version:
            raise Skip(f"the version '{text}' of {count(number, noun)} is not known")
        yield version, count(number, noun)


def _require_coverage(versions: List[Version]) -> None:
    uncovered = [str(version) for version in versions if version.patch > LAST_COVERED_PATCH.get(version.series, -1)]
    if uncovered:
        raise Skip(f"the list of {LIST_DATE} does not cover {', '.join(uncovered)}")


def _bugs_of(version: Version) -> List[Bug]:
    return [bug for bug in BUGS if bug.series == version.series and bug.first_patch <= version.patch <= bug.last_patch]


def _osds_older_than(cluster: Cluster, release: str) -> List[int]:
    metadata = cluster.get("osd_metadata")
    older = []
    for osd in cluster.get("osd_map")["osds"]:
        version = _try_parse(metadata.get(str(osd["osd"]), {}).get("ceph_version", ""))
        if version and version.release < release and "destroyed" not in osd["state"]:
            older.append(osd["osd"])
    return older


def _try_parse(text: str) -> Optional[Version]:
    match = re.match(r"ceph version (\d+\.\d+)\.(\d+)(\S*) \(.*?\) (\w+)", text)
    return Version(match[1], int(match[2]), match[3], match[4]) if match else None
