"""The Ceph versions of the OSDs."""

import re
from typing import NamedTuple

from ..cluster import Cluster
from ..findings import CRITICAL, INFO, WARNING, Finding, Findings, Skip, ceph, check, count


class Version(NamedTuple):
    """18.2.7-1.el9 has the series 18.2, the patch 7 and the suffix -1.el9."""

    series: str
    patch: int
    suffix: str
    release: str

    def __str__(self) -> str:
        return f"{self.series}.{self.patch}{self.suffix}"


class Bug(NamedTuple):
    series: str
    first_patch: int
    last_patch: int
    severity: str
    tracker_id: int
    effect: str


# Update these three together. A version that the list does not cover is skipped.
LIST_DATE = "2025-11-20"
LAST_COVERED_PATCH = {"16.2": 15, "17.2": 9, "18.2": 7, "19.2": 3}
BUGS = [
    Bug("16.2", 0, 6, CRITICAL, 53062, "a repair can corrupt omap data from before Pacific"),
    Bug("16.2", 0, 10, WARNING, 53729, "PG logs can grow until OSDs run out of memory"),
    Bug("17.2", 0, 3, WARNING, 53729, "PG logs can grow until OSDs run out of memory"),
    Bug("17.2", 8, 8, CRITICAL, 69764, "BlueStore can crash and corrupt its data"),
    Bug("18.2", 5, 6, CRITICAL, 69764, "BlueStore can crash and corrupt its data"),
    Bug("19.2", 0, 3, WARNING, 70390, "OSDs that were created with bluestore_elastic_shared_blobs can crash"),
]


@check("BAD_RELEASE", f"The version has a serious known bug (list of {LIST_DATE}).")
def bad_release(cluster: Cluster) -> Findings:
    uncovered = []
    for text, osds in cluster.osds_by("ceph_version"):
        version = _parse(text)
        if version.patch > LAST_COVERED_PATCH.get(version.series, -1):
            uncovered.append(str(version))
        for bug in BUGS:
            if bug.series == version.series and bug.first_patch <= version.patch <= bug.last_patch:
                fact = f"runs on {count(len(osds), 'OSD')}; {bug.effect}"
                advice = f"Upgrade to a version that fixes https://tracker.ceph.com/issues/{bug.tracker_id}."
                if version.suffix:
                    yield Finding(INFO, str(version), fact, advice=f"{advice} A vendor's build may already have the fix.")
                else:
                    yield Finding(bug.severity, str(version), fact, advice=advice)
    if uncovered:
        raise Skip(f"the list of {LIST_DATE} does not cover {', '.join(uncovered)}")


@check("UPGRADE_UNFINISHED", "An unfinished upgrade leaves features off, and can keep OSDs from starting after the next one.")
def upgrade_unfinished(cluster: Cluster) -> Findings:
    required = cluster.get("osd_map")["require_osd_release"]
    # Releases are named in alphabetical order.
    oldest = min((_parse(text).release for text, _ in cluster.osds_by("ceph_version")), default=None)
    if oldest and (required == "unknown" or required < oldest):
        fact = f"the OSDs run {oldest}, but require_osd_release is {required}"
        advice = "This cannot be undone, and older OSDs can then no longer start."
        yield Finding(WARNING, "cluster", fact, ceph("osd require-osd-release", oldest), advice=advice)


def _parse(text: str) -> Version:
    match = re.match(r"ceph version (\d+\.\d+)\.(\d+)(\S*) \(.*?\) (\w+)", text)
    if not match:
        raise Skip(f"an OSD has the unknown version '{text}'")
    return Version(match[1], int(match[2]), match[3], match[4])
