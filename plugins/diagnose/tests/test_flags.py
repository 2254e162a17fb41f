"""OSD flags on real Ceph: each one is ruled out by a test, or is part of a finding, or is listed as not examined."""

from staging import FLAGS, IncidentTests, eventually, full_tier


@full_tier
class FlagTests(IncidentTests):
    HOSTS = [0, 1]

    def test_flags_without_an_effect_are_ruled_out(self):
        self.cluster.create_pool("p", size=2)
        flags = [flag for flag in FLAGS if flag != "pause"]
        self.cluster.ceph(*(f"osd set {flag}" for flag in flags))
        report = eventually(self.cluster.diagnose, lambda report: report["dismissed"] and not report["findings"])
        self.assertEqual([], report["unexplained"])
        [entry] = report["dismissed"]
        self.assertEqual([], [flag for flag in flags if f"For {flag}: " not in entry["reason"]])

    def test_deleted_snapshots_are_trimmed_before_a_quota_is_raised(self):
        self.cluster.create_pool("p", size=2, objects=8)
        self.cluster.ceph("osd set nosnaptrim", "osd pool mksnap p daily")
        self.cluster.shell("rados -p p rmsnap daily")  # On 16.2, 'osd pool rmsnap' queues no trimming.
        report = eventually(self.cluster.diagnose, lambda report: report["unexplained"])
        self.assertEqual([("OSDMAP_FLAGS", False)], [(entry["id"], entry["examined"]) for entry in report["unexplained"]])

        self.cluster.ceph("config set osd osd_recovery_sleep 30", "osd pool set-quota p max_objects 5")
        finding = self.expect(("POOL_QUOTA", "p"))
        self.assertEqual("ceph osd unset nosnaptrim", finding["fix"])
        self.assertIn("osd/osd_recovery_sleep was set", self.cluster.diagnose_text())
        self.fix(finding)
        eventually(self.cluster.diagnose, lambda report: "new quota" in (report["findings"][0]["effect"] or ""))


@full_tier
class FlagTests20(FlagTests):
    RELEASE = "20.2"
