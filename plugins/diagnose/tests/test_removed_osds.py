"""A purged OSD that had the only copy of a PG, on real Ceph."""

from staging import IncidentTests, causes, eventually, full_tier
from test_pgs import PGS, SHORT_GRACE


@full_tier
class RemovedOsdTests(IncidentTests):
    """No other test can use this cluster afterwards."""

    HOSTS = [0, 1]
    CONFIGURATION = "osd_pool_default_size = 1"

    def test_purged_osd_with_the_only_copy(self):
        self.cluster.create_pool("p", pgs=1, size=1, objects=4)
        osd = self.cluster.pgs()[0]["acting"][0]
        self.cluster.stop_daemon(f"osd.{osd}")
        self.assertIn("Do not erase", self.expect(("OSD_DOWN", f"osd.{osd}"))["advice"])
        self.assertIn("data_lost", self.preview_purge(f"osd.{osd}"))
        self.cluster.ceph(f"osd purge {osd} --force")
        self.assertIsNone(self.expect(("OSD_REMOVED", f"osd.{osd}"))["fix"])

        # A new manager does not know where the PG was, and a snapshot also lacks the older maps.
        self.cluster.ceph(SHORT_GRACE, "mgr fail")
        eventually(lambda: [pg["state"] for pg in self.cluster.pgs()] == ["unknown"])
        self.assertEqual("blocked_io", self.expect(("OSD_REMOVED", f"osd.{osd}"))["harm"])
        report = eventually(lambda: self.cluster.diagnose_snapshot(*PGS), lambda report: causes(report) == [("PG_INACTIVE", "cluster")])
        self.assertIn("Do not erase", report["findings"][0]["advice"])


@full_tier
class RemovedOsdTests20(RemovedOsdTests):
    RELEASE = "20.2"
