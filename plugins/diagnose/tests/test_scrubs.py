"""Late scrubs on real Ceph. The tests move the PGs' stamps into the past with an OSD command, instead of waiting for days."""

import json
import time
from datetime import datetime, timezone

from staging import READER, IncidentTests, causes, eventually, full_tier

DEEP, SHALLOW = "PG_NOT_DEEP_SCRUBBED", "PG_NOT_SCRUBBED"

# With these intervals, a deep scrub is late after 2,100 s, and a shallow one after 5,400 s.
OPTIONS = [
    "global osd_deep_scrub_interval 1200", "global osd_scrub_max_interval 3600", "osd osd_scrub_min_interval 400",
    "osd osd_scrub_load_threshold 1000",
]
PROMPT_SCRUBS = """
osd_scrub_backoff_ratio = 0
osd_scrub_retry_after_noscrub = 1
osd_scrub_retry_delay = 1
osd_scrub_retry_pg_state = 1
"""


class ScrubIncidents(IncidentTests):
    HOSTS = [0, 1, 2, 3, 4]
    CONFIGURATION = PROMPT_SCRUBS + "osd_op_queue = wpq"

    def setUp(self):
        super().setUp()
        self.cluster.ceph(*(f"config set {option}" for option in OPTIONS))

    def backdate(self, pool, deep=lambda _: 3000, shallow=lambda _: 1000):
        """`deep` and `shallow` return the age in seconds for the nth PG."""
        commands = ("deep_scrub", "scrub") if self.RELEASE == "16.2" else ("schedule-deep-scrub", "schedule-scrub")
        for index, pg in enumerate(self.cluster.json(f"pg ls-by-pool {pool}")["pg_stats"]):
            self.cluster.ceph(f"tell {pg['pgid']} {commands[0]} {deep(index)}", f"tell {pg['pgid']} {commands[1]} {shallow(index)}")

    def make_late(self, pgs=8, size=2, objects=0):
        """Creates the pool p, whose PGs are all late for a deep scrub when this lets scrubs start."""
        self.cluster.ceph("osd set noscrub", "osd set nodeep-scrub")
        self.cluster.create_pool("p", pgs=pgs, size=size, objects=objects)
        self.backdate("p")
        eventually(lambda: self.late_in_ceph()[DEEP] == pgs)
        self.cluster.ceph("osd unset nodeep-scrub", "osd unset noscrub")

    def late_in_ceph(self):
        checks = self.cluster.json("health")["checks"]
        return {code: checks[code]["summary"]["count"] if code in checks else 0 for code in (DEEP, SHALLOW)}

    def rates(self, source=("-c", "ceph.conf", *READER)):
        return json.loads(self.cluster.mgrp("run", *self.cluster.modules, *source, "diagnose", "scrub-rates", "-f", "json"))

    def expect_and_fix(self, *cause, words=(), other_checks=()):
        """Shows first that the PGs stay late, because without a blocker they are scrubbed within seconds."""
        self.expect(cause, words=words)
        end = time.monotonic() + 20
        eventually(lambda: self.assertTrue(self.late_in_ceph()[DEEP], "nothing blocks the scrubs") or time.monotonic() > end)
        self.fix(self.expect(cause, words=words))
        eventually(lambda: not any(self.late_in_ceph().values()), timeout=240)
        self.expect_no_fault(words, other_checks)


@full_tier
class ScrubTests(ScrubIncidents):
    def test_the_late_count_equals_that_of_ceph_with_options_of_pools_and_of_the_manager(self):
        def late(rows):
            return {code: sum(row["late"] for row in rows if row["kind"] == kind) for code, kind in ((DEEP, "deep"), (SHALLOW, "shallow"))}

        self.cluster.ceph("osd set noscrub", "osd set nodeep-scrub")
        for pool in ("p", "q"):
            self.cluster.create_pool(pool, size=2)
            self.backdate(pool, deep=lambda index: 1000 * (index + 1) + 500, shallow=lambda index: 1000 * (index + 1) - 500)
        for change, expected in (
            ("config set osd osd_deep_scrub_interval 100", {DEEP: 14, SHALLOW: 6}),
            ("osd pool set q deep_scrub_interval 3000", {DEEP: 11, SHALLOW: 6}),
            ("osd pool set q scrub_max_interval 2000", {DEEP: 11, SHALLOW: 8}),
            ("config set mgr osd_deep_scrub_interval 2400", {DEEP: 9, SHALLOW: 8}),
            ("config set mgr.x mon_warn_pg_not_deep_scrubbed_ratio 1.4", {DEEP: 5, SHALLOW: 8}),
            ("config set global mon_warn_pg_not_scrubbed_ratio 0", {DEEP: 5, SHALLOW: 0}),
        ):
            self.cluster.ceph(change)
            eventually(self.late_in_ceph, expected.__eq__, timeout=30)
            self.assertEqual(late(self.rates()), expected, change)
        self.cluster.mgrp("snapshot", "-c", "ceph.conf", *READER, "-o", "late.snapshot")
        self.assertEqual(late(self.rates(("--from", "late.snapshot"))), {DEEP: 5, SHALLOW: 0})
        self.assertEqual(causes(self.cluster.diagnose(source=("--from", "late.snapshot"))), [("SCRUB_FLAG", "nodeep-scrub")])

    def test_a_cluster_flag(self):
        self.cluster.ceph("osd set nodeep-scrub")
        self.cluster.create_pool("p", size=2)
        self.backdate("p")
        # Before 20.2, the deep scrub waits until the next shallow one is due.
        self.cluster.ceph("config set osd osd_scrub_min_interval 10")
        self.expect_and_fix("SCRUB_FLAG", "nodeep-scrub")

    def test_flags_of_a_pool(self):
        self.cluster.ceph("osd set noscrub", "osd set nodeep-scrub")
        self.cluster.create_pool("p", size=2)
        self.backdate("p", deep=lambda _: 6000, shallow=lambda _: 6000)
        self.cluster.ceph("osd pool set p noscrub true", "osd pool set p nodeep-scrub true", "osd unset noscrub", "osd unset nodeep-scrub")
        eventually(self.late_in_ceph, {DEEP: 8, SHALLOW: 8}.__eq__)
        self.expect_and_fix("SCRUB_POOL_FLAG", "p")

    def test_a_time_window(self):
        hour = datetime.now(timezone.utc).hour
        self.cluster.ceph(f"config set osd osd_scrub_begin_hour {(hour + 14) % 24}",
                          f"config set osd osd_scrub_end_hour {(hour + 15) % 24}")
        self.make_late()
        self.expect_and_fix("SCRUB_TIME_WINDOW", "osd_scrub_begin_hour")

    def test_an_interval_that_only_the_osds_have(self):
        self.cluster.ceph("config set osd osd_deep_scrub_interval 86400", "config set osd osd_deep_scrub_randomize_ratio 0")
        self.make_late()
        self.expect_and_fix("SCRUB_INTERVAL_MISMATCH", "osd_deep_scrub_interval")

    def test_the_recovery_of_another_pool(self):
        sleep = "osd_recovery_sleep" if self.RELEASE == "16.2" else "osd_recovery_sleep_degraded"
        self.cluster.ceph("osd set noscrub", "osd set nodeep-scrub", f"config set osd {sleep} 10")
        self.cluster.create_pool("q", pgs=1, size=5)
        self.cluster.create_pool("p", size=2)
        self.cluster.stop_daemon("osd.4")
        self.cluster.write("q", 300)
        self.cluster.start_daemon("osd.4")
        eventually(lambda: [pg["state"] for pg in self.cluster.pgs()],
                   lambda states: states.count("active+clean") == 8 and any("recovering" in state for state in states))
        self.backdate("p")
        self.cluster.ceph("osd unset nodeep-scrub", "osd unset noscrub")
        self.expect_and_fix("SCRUB_RECOVERY", "recovery", words=["scrubs"], other_checks=["PG_DEGRADED"])
        self.assertTrue(any("recovering" in pg["state"] for pg in self.cluster.pgs()))

    def test_one_osd_that_delays_its_pgs(self):
        # Only a primary sleeps. The many slots keep its PGs from delaying the others.
        for osd in range(4):
            self.cluster.ceph(f"osd primary-affinity {osd} 0")
            self.addCleanup(self.cluster.ceph, f"osd primary-affinity {osd} 1")
        self.cluster.ceph("config set osd osd_max_scrubs 64", "config set osd osd_scrub_chunk_min 1",
                          "config set osd osd_scrub_chunk_max 2", "config set osd.4 osd_scrub_sleep 20")
        self.make_late(pgs=64, objects=3000)
        self.expect_and_fix("SCRUB_COMMON_OSD", "osd.4")


class ScrubTests20(ScrubTests):
    RELEASE = "20.2"

    def test_the_load_threshold(self):
        # 16.2 also scrubs while the load falls, so this cannot be staged there.
        self.cluster.ceph("config set osd osd_scrub_load_threshold 0")
        self.make_late()
        self.expect_and_fix("SCRUB_LOAD_THRESHOLD", "osd_scrub_load_threshold")


@full_tier
class MclockTests20(ScrubIncidents):
    RELEASE = "20.2"
    HOSTS = [0, 1]
    CONFIGURATION = PROMPT_SCRUBS

    def test_a_low_iops_capacity(self):
        self.cluster.ceph("osd set noscrub", "osd set nodeep-scrub")
        self.cluster.create_pool("p", size=2, objects=800)
        self.backdate("p")
        self.cluster.ceph("config set osd.1 osd_mclock_max_capacity_iops_hdd 1", "osd unset nodeep-scrub", "osd unset noscrub")
        self.expect_and_fix("SCRUB_MCLOCK_IOPS", "osd.1")


@full_tier
class ThrottledTests(ScrubIncidents):
    HOSTS = [0, 1, 2]

    def setUp(self):
        super().setUp()
        self.cluster.ceph("config set osd osd_max_scrubs 1", "config set osd osd_scrub_sleep 2")

    def test_the_forecast_holds_within_a_quarter(self):
        self.make_late(pgs=64, size=3, objects=64)
        eventually(lambda: self.late_in_ceph()[DEEP] <= 44, timeout=300)
        report = self.cluster.diagnose()
        start = time.time()
        row = next(row for row in self.rates() if row["pool"] == "p" and row["kind"] == "deep")
        eventually(lambda: not self.late_in_ceph()[DEEP], timeout=600)
        actual = time.time() - start
        forecast = row["catch_up"] - start
        print(f"\n{self.RELEASE}: {row['late']} late PGs, forecast {forecast:.0f} s, actual {actual:.0f} s")
        self.assertEqual([finding["id"] for finding in report["findings"]], ["SCRUB_CATCHING_UP"])
        self.assertAlmostEqual(forecast, actual, delta=actual / 4)

    def test_an_interval_that_the_cluster_cannot_keep(self):
        self.cluster.ceph("config set global osd_deep_scrub_interval 40", "config set osd osd_scrub_min_interval 10")
        self.cluster.create_pool("p", pgs=64)
        eventually(lambda: self.late_in_ceph()[DEEP])
        self.expect_and_fix("SCRUB_INTERVAL_TOO_SHORT", "p")


class ThrottledTests20(ThrottledTests):
    RELEASE = "20.2"
