"""Slow disks, OSDs, hosts and networks on real Ceph, under a steady load of small writes."""

import json
import shutil
import subprocess
import unittest
from pathlib import Path

from staging import MGRP, READER, IncidentTests, causes, eventually, full_tier

CHECK = "DIAGNOSE_SLOW_OSD"

# It keeps up to 64 writes in flight, so that the other OSDs stay in use while one is slow.
LOAD = """
import itertools, rados, sys, time
with rados.Rados(conffile="") as cluster:
    pool, pending = cluster.open_ioctx(sys.argv[1]), []
    for number in itertools.count():
        pending = [write for write in pending if not write.is_complete()]
        if len(pending) < 64:
            pending.append(pool.aio_write_full(f"object{number % 500}", bytes(4096)))
        time.sleep(0.04)
"""

# Ceph rounds the commit latency down to milliseconds, and 0 means idle on a hard disk.
NORMAL_DELAY_MS = 3


@unittest.skipUnless(shutil.which("clang"), "needs clang")
class LoadedClusterTests(IncidentTests):
    """Six BlueStore OSDs in three hosts, whose files can be slowed down."""

    CONFIGURATION = """
        osd_op_complaint_time = 2
        osd_mclock_skip_benchmark = true
        osd_heartbeat_interval = 1
        debug_heartbeat_testing_span = 5
    """.replace("    ", "")
    ENVIRONMENT = {"BLUESTORE": "0"}

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cluster = cls.cluster
        cluster.execute(["clang", "-shared", "-fPIC", "-o", "slow_sync.so", Path(__file__).with_name("slow_sync.c")])
        daemons = [f"osd.{osd}" for osd in cluster.osds]
        cluster.stop_daemon(*daemons)
        cluster.environment["LD_PRELOAD"] = str("/" / cluster.folder.relative_to(cluster.root) / "slow_sync.so")
        cluster.start_daemon(*daemons)
        del cluster.environment["LD_PRELOAD"]

    def setUp(self):
        self.delay(self.cluster.osds, NORMAL_DELAY_MS)
        super().setUp()
        self.addCleanup(self.delay, self.cluster.osds, NORMAL_DELAY_MS)

    def delay(self, osds, milliseconds, files=("block", "block.db")):
        for osd in osds:
            for file in files:
                (self.cluster.folder / f"osd.{osd}/{file}.delay").write_text(str(milliseconds))

    def spawn(self, command):
        process = subprocess.Popen(command, cwd=self.cluster.folder, env=self.cluster.environment,
                                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        return process

    def start_load(self, pool=None):
        if not pool:
            self.cluster.create_pool("p", pgs=32)
        (self.cluster.folder / "load.py").write_text(LOAD)
        self.spawn(self.cluster.shell_command(f"exec /usr/bin/python3 load.py {pool or 'p'}"))
        eventually(lambda: self.cluster.json("osd perf")["osdstats"]["osd_perf_infos"],
                   lambda osds: all(osd["perf_stats"]["commit_latency_ms"] for osd in osds))

    def wait_for_check(self, code):
        eventually(lambda: self.cluster.json("health")["checks"], lambda checks: code in checks)

    def expect_only(self, cause, explains=None):
        if explains:
            self.wait_for_check(explains)

        def is_expected(report):
            is_explained = report["findings"] and (not explains or explains in report["findings"][0]["explains"])
            return causes(report) == [cause] and is_explained and not report["unexplained"]

        def diagnose():
            report = self.cluster.diagnose()
            self.assertLessEqual({subject for _, subject in causes(report)}, self.related(cause[1]), report)
            return report

        finding = eventually(diagnose, is_expected, timeout=180)["findings"][0]
        self.print(finding)
        return finding

    def related(self, subject):
        """While a host becomes slow, one of its OSDs can be the first. Anything else must never be blamed."""
        host = subject.split(":")[0]
        return {subject, *(f"osd.{osd}" for osd, number in enumerate(self.HOSTS) if f"h{number}" == host)}

    def print(self, finding):
        if self.cluster.environment.get("DIAGNOSE_PRINT"):
            print(json.dumps(finding, indent=1), flush=True)


@full_tier
class SlowTests(LoadedClusterTests):
    def test_a_healthy_cluster_under_load_blames_nothing(self):
        self.start_load()
        self.cluster.ceph("osd deep-scrub all")
        self.spawn(self.cluster.shell_command("exec rados -p p bench 600 write -b 65536 -t 8 --max-objects 2000"))
        for _ in range(10):
            report = self.cluster.diagnose("slow")
            self.assertEqual(([], []), (report["findings"], report["skipped"]))

    def test_a_slow_disk_is_named_and_taking_it_out_ends_the_incident(self):
        self.start_load()
        self.delay([3], 150)
        finding = self.expect_only(("SLOW_DISK", "osd.3"))

        def diagnose_snapshot():
            self.cluster.mgrp("snapshot", "-c", "ceph.conf", *READER, "-o", "slow.snapshot")
            return self.cluster.diagnose("slow", source=("--from", "slow.snapshot"))

        eventually(diagnose_snapshot, lambda report: causes(report) == [("SLOW_DISK", "osd.3")] and not report["skipped"], timeout=30)
        self.cluster.ceph("report -o report.json")
        skipped = self.cluster.diagnose("slow", source=("--from", "report.json"))["skipped"]
        self.assertEqual(["slow latency"], [part["id"] for part in skipped])
        self.fix(finding)
        self.expect_no_fault()

    def test_an_osd_with_a_slow_queue_is_told_from_its_victims(self):
        self.start_load()
        self.cluster.ceph("config set osd.4 osd_debug_inject_dispatch_delay_duration 1",
                          "config set osd.4 osd_debug_inject_dispatch_delay_probability 1")
        self.expect_only(("SLOW_OSD", "osd.4"), explains="SLOW_OPS")

    def test_slow_operations_everywhere_are_unexplained(self):
        # Heartbeats can be late too while every disk stalls, and that warning would be a second symptom.
        self.cluster.ceph("config set global mon_warn_on_slow_ping_time 600000")
        self.start_load()
        self.delay(self.cluster.osds, 4000)
        self.wait_for_check("SLOW_OPS")
        report = eventually(self.cluster.diagnose, lambda report: report["unexplained"] or causes(report))
        self.assertEqual(([], ["SLOW_OPS"]), (causes(report), [symptom["id"] for symptom in report["unexplained"]]))

    def test_the_primaries_of_an_erasure_coded_pool_are_not_blamed(self):
        self.cluster.ceph("osd erasure-code-profile set small k=2 m=1", "osd pool create ec 32 32 erasure small")
        self.cluster.wait_until_clean()
        self.start_load("ec")
        self.delay([3], 4000)
        self.wait_for_check("SLOW_OPS")
        self.expect_blamed("osd.3")

    def expect_blamed(self, subject):
        """The finding is SLOW_DISK only if a sample happens to include a commit."""
        report = eventually(self.cluster.diagnose, causes, timeout=180)
        self.assertEqual([subject], [name for _, name in causes(report)], report)
        self.print(report)
        return report


class SlowTests20(SlowTests):
    RELEASE = "20.2"


@full_tier
class NetworkTests(LoadedClusterTests):
    """It has its own cluster, because with delay injection an OSD of 16.2 can fail an assertion when it reconnects."""

    CONFIGURATION = LoadedClusterTests.CONFIGURATION + "ms_inject_delay_type = osd"

    def test_slow_heartbeats_name_their_host(self):
        self.start_load()
        self.cluster.ceph("config set osd/host:h2 ms_inject_delay_max 3", "config set osd/host:h2 ms_inject_delay_probability 1")
        self.expect_only(("SLOW_NETWORK", "h2"), explains="OSD_SLOW_PING_TIME_BACK")
        self.cluster.ceph("config rm osd/host:h2 ms_inject_delay_probability")
        self.expect_no_fault()


class NetworkTests20(NetworkTests):
    RELEASE = "20.2"


@full_tier
class DbDeviceTests(LoadedClusterTests):
    """The DB files of osd.0 to osd.4 are on one device. Only 16.2 reports the device of a file."""

    HOSTS = [0, 0, 1, 1, 2, 0]
    ENVIRONMENT = {"BLUESTORE": "5"}
    # With its default buffers and levels, RocksDB spills over from such small DB devices, which is another fault.
    CONFIGURATION = LoadedClusterTests.CONFIGURATION + (
        "bluestore_rocksdb_options_annex = write_buffer_size=2097152\n"
        "bluestore_volume_selection_policy = fit_to_fast")

    def test_osds_that_share_a_slow_db_device_are_one_finding(self):
        device = self.cluster.json("osd metadata 0").get("bluefs_db_devices")
        if not device:
            self.skipTest("the temporary directory is not on a block device")
        self.start_load()
        self.delay([0, 1], 150, files=["block.db"])
        self.expect_only(("SLOW_DB_DEVICE", f"h0:{device}"))


@full_tier
class HistoryTests(LoadedClusterTests):
    def test_a_sidecar_keeps_its_check_through_a_reload_a_restart_and_a_monitor_outage(self):
        def sidecar(*words):
            return self.try_mgrp("ceph", "--dir", "sidecar", *words)

        def start():
            return self.spawn([MGRP, "sidecar", "--dir", "sidecar", "-c", "ceph.conf", *READER, *self.plugin_path()])

        def checks():
            return json.loads(sidecar("health", "detail", "-f", "json") or "{}").get("checks", {})

        self.start_load()
        process = start()
        eventually(lambda: sidecar("mgr", "module", "enable", "diagnose") is not None)
        eventually(lambda: sidecar("config", "set", "mgr", "mgr/diagnose/sample_interval", "1") is not None)
        self.delay([3], 150)
        since = self.wait_for_outlier(checks, "osd.3")

        # No new sample can raise the check from now on.
        self.assertIsNotNone(sidecar("config", "set", "mgr", "mgr/diagnose/sample_interval", "3600"))
        self.assertIsNotNone(sidecar("module", "reload", "diagnose"))
        self.assertEqual(since, self.wait_for_outlier(checks, "osd.3"))
        process.kill()
        process.wait()
        start()
        self.assertEqual(since, self.wait_for_outlier(checks, "osd.3"))

        self.assertIsNotNone(sidecar("config", "set", "mgr", "mgr/diagnose/sample_interval", "1"))
        self.cluster.stop_daemon("mon.a")
        eventually(lambda: sidecar("module", "logs", "diagnose") or "", lambda log: "history is not updated" in log)
        self.assertEqual(since, self.wait_for_outlier(checks, "osd.3"))
        self.cluster.start_daemon("mon.a")
        self.delay([3], NORMAL_DELAY_MS)
        eventually(checks, lambda raised: not {CHECK, "MGR_SIDECAR_STALE"} & set(raised), timeout=240)

    def test_a_manager_uses_counters_and_keeps_its_check_through_a_failover_and_a_monitor_outage(self):
        def admin(*words):
            return self.try_mgrp("ceph", "-c", "ceph.conf", "-k", "keyring", *words)

        def checks():
            return self.cluster.json("health detail")["checks"]

        def stored():
            return json.loads(admin("config-key", "get", "mgr/diagnose/slow/outliers") or "{}").get("outliers")

        self.start_load()
        self.cluster.stop_daemon("mgr.x")
        self.cluster.ceph("mgr fail x", "config set mgr mgr/diagnose/sample_interval 1 --force")
        managers = {name: self.start_manager(name) for name in ("y", "z")}
        eventually(lambda: self.cluster.json("mgr dump"), lambda dump: dump["available"] and dump["standbys"])
        eventually(lambda: admin("mgr", "module", "enable", "diagnose") is not None)
        self.addCleanup(self.cluster.ceph, "mgr module disable diagnose")
        self.delay([3], 150)
        since = self.wait_for_outlier(checks, "osd.3")
        outlier = eventually(stored)[0]
        self.assertTrue(outlier["latency"] % 1 or outlier["typical"] % 1, "only counters have fractions of a millisecond")

        # No new sample can raise the check from now on.
        self.cluster.ceph("config set mgr mgr/diagnose/sample_interval 3600")
        active = self.cluster.json("mgr stat")["active_name"]
        managers.pop(active).kill()
        self.cluster.ceph(f"mgr fail {active}")
        eventually(lambda: admin("diagnose", "slow") or "", lambda text: "SLOW_DISK osd.3" in text and "has been slow since" in text)
        self.assertEqual(since, self.wait_for_outlier(checks, "osd.3"))

        # The disk recovers during the outage, so the removal of its verdict cannot be stored at first.
        self.cluster.ceph("config set mgr mgr/diagnose/sample_interval 1")
        self.cluster.stop_daemon("mon.a")
        self.delay([3], NORMAL_DELAY_MS)
        log = self.cluster.folder / f"mgr.{next(iter(managers))}.log"
        eventually(lambda: "did not store slow/outliers" in log.read_text())
        self.cluster.start_daemon("mon.a")
        eventually(checks, lambda raised: CHECK not in raised)
        eventually(stored, lambda outliers: outliers == [])

        # Only this counter shows a slow queue, whose commits are as fast as ever.
        self.cluster.ceph("config set mgr mgr_stats_threshold 0", "config set osd.4 osd_debug_inject_dispatch_delay_duration 0.1",
                          "config set osd.4 osd_debug_inject_dispatch_delay_probability 1")
        self.wait_for_outlier(checks, "osd.4")
        report = self.cluster.json("diagnose slow")
        self.print(report)
        self.assertEqual([("SLOW_OSD", "osd.4")], causes(report))
        self.assertIn("replica write latency", " ".join(report["findings"][0]["evidence"]))

    def start_manager(self, name):
        (self.cluster.folder / f"mgr.{name}").mkdir(mode=0o700)
        self.cluster.ceph(f"auth get-or-create mgr.{name} mon 'allow profile mgr' osd 'allow *' mds 'allow *' -o mgr.{name}/keyring")
        return self.spawn([MGRP, "mgr", "run", "--id", name, "-c", "ceph.conf", "-k", f"mgr.{name}/keyring", "--state", f"mgr.{name}",
                           "--log-file", f"mgr.{name}.log", *self.plugin_path()])

    def plugin_path(self):
        return ["--plugin-path", self.cluster.modules[1]] if self.cluster.modules else []

    def try_mgrp(self, *arguments):
        """Returns None if the command fails."""
        try:
            return self.cluster.mgrp(*arguments)
        except AssertionError:
            return None

    def wait_for_outlier(self, checks, osd):
        """Returns the sentence that has the time of the verdict."""
        check = eventually(checks, lambda raised: CHECK in raised, timeout=240)[CHECK]
        self.assertEqual({osd}, {line["message"].split()[0] for line in check["detail"]}, check)
        return check["detail"][0]["message"].split(". ")[0]


class HistoryTests20(HistoryTests):
    RELEASE = "20.2"
