"""Blocked I/O and stuck PGs on real Ceph: the first finding names the cause, and its step clears it."""

import json
import os
import shlex
import signal
import subprocess

from staging import IncidentTests, causes, eventually, full_tier

MIB = 1 << 20
PGS = ["pgs"]
SHORT_GRACE = "config set global mon_pg_stuck_threshold 3"


def writer(names):
    """A script that writes to the pool p. `names` is a Python expression."""
    program = f"""
import itertools, rados
with rados.Rados(conffile="ceph.conf") as cluster, cluster.open_ioctx("p") as pool:
    for name in {names}:
        pool.write_full(name, b"data")
"""
    return f"exec /usr/bin/python3 -c {shlex.quote(program)}"


class CommonIncidentTests(IncidentTests):
    """These run in CI. They follow each other on one pool, because restoring the cluster would cost as much as the incidents."""

    HOSTS = [0, 1, 2]

    def test_three_incidents(self):
        self.check_device_class_without_osds()
        self.check_quota_and_pause()
        self.check_two_dead_osds()

    def check_device_class_without_osds(self):
        self.cluster.ceph("osd crush rm-device-class 0", "osd crush set-device-class ssd 0",
                          "osd crush rule create-replicated fast default host ssd",
                          "osd crush rm-device-class 0", "osd crush set-device-class hdd 0",
                          "osd pool create p 4 4 replicated fast --size 3")
        finding = self.expect(("RULE_UNSATISFIED", "fast"), words=PGS)
        self.assertEqual("Rule fast needs 3 hosts with the device class ssd in root default, and finds none.", finding["reason"])
        self.assertEqual("blocked_io", finding["harm"])
        self.assertIsNone(finding["fix"])
        self.cluster.ceph("osd crush rm-device-class all", "osd crush set-device-class ssd all")
        self.expect_no_fault(PGS)

    def check_quota_and_pause(self):
        self.cluster.write("p", objects=8)
        self.cluster.ceph("osd pool set-quota p max_objects 5", "osd pause")
        self.fix(self.expect(("FLAG_PAUSE", "pause"), ("POOL_QUOTA", "p"), words=PGS))
        self.fix(self.expect(("POOL_QUOTA", "p"), words=PGS))
        self.expect_no_fault(PGS)

    def check_two_dead_osds(self):
        self.cluster.wait_until_clean()
        self.cluster.stop_daemon("osd.1", "osd.2")
        finding = self.expect(("OSD_DOWN", "osd.1"), ("OSD_DOWN", "osd.2"), words=PGS)
        self.assertEqual("blocked_io", finding["harm"])
        self.assertIn("Start osd.1.", finding["advice"])
        self.cluster.start_daemon("osd.1", "osd.2")
        self.expect_no_fault(PGS)


@full_tier
class CommonIncidentTests20(CommonIncidentTests):
    RELEASE = "20.2"


@full_tier
class CrushTests(IncidentTests):
    CONFIGURATION = "osd_pool_default_size = 3"

    def test_too_few_racks(self):
        self.cluster.ceph("osd crush add-bucket r0 rack root=default", *(f"osd crush move h{host} rack=r0" for host in range(3)),
                          "osd crush rule create-replicated racks default rack", "osd pool create p 8 8 replicated racks")
        finding = self.expect(("RULE_UNSATISFIED", "racks"))
        self.assertEqual("Rule racks needs 3 racks in root default, and finds only 1: r0.", finding["reason"])
        self.assertIsNone(finding["fix"])
        self.cluster.ceph("osd pool set p crush_rule replicated_rule")
        self.expect_no_fault()

    def test_erasure_code_on_one_host(self):
        self.cluster.ceph(*(f"osd crush set osd.{osd} 0.001 root=default host=h0" for osd in range(2, 6)),
                          "osd erasure-code-profile set wide k=2 m=2", "osd pool create coded 8 8 erasure wide")
        self.assertEqual("It reaches no usable OSD in hosts h1 and h2.", self.expect(("RULE_UNSATISFIED", "coded"))["evidence"][0])

    def test_hdds_are_not_relabelled_for_a_new_rule(self):
        self.cluster.ceph("osd crush rm-device-class 0 2", "osd crush set-device-class ssd 0 2",
                          "osd crush rule create-replicated slow default host hdd",
                          "osd crush rule create-replicated fast default host ssd")
        self.cluster.create_pool("p", pgs=16, rule="slow", objects=16)
        self.cluster.ceph("osd pool set p crush_rule fast")
        self.assertIn("add 1 host", self.expect(("RULE_UNSATISFIED", "fast"))["advice"])

    def test_an_ssd_returns_to_the_bucket_of_its_machine(self):
        """All test OSDs run on one machine, so the test gives them their host names in a report."""
        self.cluster.ceph("osd crush rm-device-class 0 2 4", "osd crush set-device-class ssd 0 2 4",
                          "osd crush rule create-replicated fast default host ssd")
        self.cluster.create_pool("p", pgs=16, rule="fast", objects=16)
        folder = self.cluster.folder / "dumps"
        folder.mkdir()
        for place in ("root=quarantine host=h2-q", "host=h1"):
            self.cluster.ceph(f"osd crush move osd.4 {place}")
            eventually(self.cluster.pgs, lambda pgs: sum(len(pg["up"]) == 2 and "active" in pg["state"] for pg in pgs) >= 16)
            report = self.cluster.json("report")
            for osd in report["osd_metadata"]:
                osd["hostname"] = f"h{osd['id'] // 2}"
            (folder / "report.json").write_text(json.dumps(report))
            (folder / "pg_dump.json").write_text(json.dumps(self.cluster.json("pg dump")))

            finding = self.cluster.diagnose("pgs", source=("--from", "dumps"))["findings"][0]

            self.assertEqual("ceph osd crush move osd.4 host=h2", finding["fix"], finding)
            self.fix(finding)
            self.expect_no_fault(PGS)

    def test_host_outside_the_root(self):
        self.cluster.ceph("osd crush unlink h2", "osd pool create p 8")
        finding = self.expect(("RULE_UNSATISFIED", "replicated_rule"), with_fix=True)
        self.assertEqual("ceph osd crush move h2 root=default", finding["fix"])
        self.fix(finding)
        self.expect_no_fault()

    def test_a_refused_command_is_not_a_change(self):
        self.cluster.ceph("osd pause")
        self.assertRaises(AssertionError, self.cluster.ceph, "osd pool set missing size 2")
        text = eventually(self.cluster.diagnose_text, lambda text: "sent 'osd pause'" in text)
        self.assertNotIn("osd pool set missing", text)

    def test_osds_without_weight(self):
        self.cluster.ceph("osd crush reweight osd.4 0", "osd crush reweight osd.5 0", "osd pool create p 8")
        self.fix(self.expect(("OSD_NO_WEIGHT", "osd.4,osd.5"), with_fix=True))
        self.expect_no_fault()

    def test_osds_kept_out_by_noin(self):
        self.cluster.ceph("osd out 4 5", "osd set-group noin h2", "osd pool create p 8")
        finding = self.expect(("OSD_OUT", "osd.4,osd.5"), with_fix=True)
        self.assertIn("the flag noin on h2", finding["reason"])
        self.fix(finding)
        self.expect_no_fault()

    def test_crush_gives_up(self):
        # Within one class, the different weights of equal disks would be the cause.
        self.cluster.ceph("osd crush rm-device-class 4 5", "osd crush set-device-class small 4 5")
        self.cluster.ceph(*(f"osd crush reweight osd.{osd} 0.03" for osd in range(4)), "osd pool create p 16")
        finding = self.expect(("CRUSH_GIVES_UP", "replicated_rule"))
        self.assertIn("choose_total_tries", finding["advice"])
        self.assertIn("the smallest, h2,", finding["evidence"][1])
        self.cluster.ceph("osd getcrushmap -o old.bin")
        self.cluster.shell("crushtool -i old.bin --set-choose-total-tries 1000 -o new.bin")
        self.cluster.ceph("osd setcrushmap -i new.bin")
        self.expect_no_fault()

    def test_pg_limit(self):
        self.cluster.create_pool("p", pgs=32, size=2)
        self.cluster.ceph("config set osd.0 mon_max_pg_per_osd 5", "osd out 1 2")
        self.fix(self.expect(("PG_LIMIT", "osd.0")))
        self.expect_no_fault()


@full_tier
class CrushTests20(CrushTests):
    RELEASE = "20.2"


@full_tier
class DownOsdTests(IncidentTests):
    def create_pair(self):
        """A pool whose one PG has two copies. Returns their OSDs."""
        self.cluster.create_pool("p", pgs=1, size=2, objects=4)
        return [f"osd.{osd}" for osd in self.cluster.pgs()[0]["acting"]]

    def test_dead_host_that_is_marked_out(self):
        self.cluster.create_pool("p", objects=8)
        self.cluster.stop_daemon("osd.4", "osd.5")
        self.cluster.ceph(SHORT_GRACE, "osd out 4 5")
        finding = self.expect(("OSD_DOWN", "h2"))
        self.assertEqual(("lost_redundancy", None), (finding["harm"], finding["fix"]))
        self.assertNotIn("data_lost", self.preview_purge("osd.4"))
        self.assertRegex(finding["evidence"][0], "^(They|The first) went down")
        self.assertRegex(finding["evidence"][1], r"^osd\.\d and osd\.\d were shut down in an orderly way")
        self.cluster.start_daemon("osd.4", "osd.5")
        self.fix(self.expect(("OSD_OUT", "osd.4,osd.5")))
        self.expect_no_fault()

    def test_dead_db_device(self):
        """OSDs in memory have no devices, so the test adds them to a report."""
        self.cluster.ceph("osd crush set osd.2 0.001 root=default host=h0")
        self.cluster.create_pool("p", objects=8)
        self.cluster.ceph("osd pool set p min_size 3")
        self.cluster.stop_daemon("osd.0", "osd.1")
        self.expect(("POOL_MIN_SIZE", "p"), ("OSD_DOWN", "osd.0,osd.1"))
        report = self.cluster.json("report")
        for osd in report["osd_metadata"]:
            osd.update(bluefs_dedicated_db="1", bluefs_db_devices=f"nvme{osd['id'] // 2}n1")
        (self.cluster.folder / "report.json").write_text(json.dumps(report))
        self.assertIn(("OSD_DOWN", "h0:nvme0n1"), causes(self.cluster.diagnose("pgs", source=("--from", "report.json"))))

    def test_dead_rack(self):
        self.cluster.ceph("osd crush add-bucket r0 rack root=default", "osd crush move h1 rack=r0", "osd crush move h2 rack=r0")
        self.cluster.create_pool("p", objects=8)
        osds = [f"osd.{osd}" for osd in range(2, 6)]
        self.cluster.stop_daemon(*osds)
        finding = self.expect(("OSD_DOWN", "r0"))
        self.assertEqual("blocked_io", finding["harm"])
        self.cluster.start_daemon(*osds)
        self.expect_no_fault()

    def test_erasure_coded_pool_below_min_size(self):
        self.cluster.ceph("osd erasure-code-profile set wide k=2 m=2 crush-failure-domain=osd", "osd pool create coded 1 1 erasure wide")
        self.cluster.wait_until_clean()
        osds = [f"osd.{osd}" for osd in self.cluster.pgs()[0]["acting"]]
        self.cluster.stop_daemon(*osds[:2])
        report = eventually(self.cluster.diagnose, causes)
        self.assertEqual(("OSD_DOWN", "blocked_io"), (report["findings"][0]["id"], report["findings"][0]["harm"]))
        self.fix(report["findings"][0])
        eventually(lambda: self.cluster.pgs()[0]["state"].startswith("active"))

    def test_noout_on_a_host(self):
        self.cluster.create_pool("p", objects=8)
        self.cluster.ceph(SHORT_GRACE, "osd set-group noout h1")
        self.cluster.stop_daemon("osd.2")
        finding = self.expect(("OSD_DOWN", "osd.2"))
        self.assertIn("the flag noout on h1", finding["reason"])
        self.fix(finding)
        self.expect_no_fault()

    def test_an_option_in_the_section_of_one_monitor(self):
        self.cluster.create_pool("p", objects=8)
        self.cluster.ceph(SHORT_GRACE, "config set mon.a mon_osd_down_out_interval 0")
        self.cluster.stop_daemon("osd.2")
        self.assertIn("the value 0 of mon_osd_down_out_interval", self.expect(("OSD_DOWN", "osd.2"))["reason"])

    def test_noup_on_a_device_class(self):
        self.cluster.create_pool("p", objects=8)
        self.cluster.ceph("osd set-group noup hdd", "osd down 3")
        self.fix(self.expect(("FLAG_NOUP", "osd.3")))
        self.expect_no_fault()

    def test_min_size_too_high_and_a_dead_osd(self):
        self.cluster.create_pool("p", objects=8)
        self.cluster.ceph(SHORT_GRACE, "osd pool set p min_size 3")
        self.cluster.stop_daemon("osd.0")
        self.fix(self.expect(("POOL_MIN_SIZE", "p"), ("OSD_DOWN", "osd.0")))
        eventually(lambda: self.expect(("OSD_DOWN", "osd.0"))["harm"] == "lost_redundancy")
        self.cluster.start_daemon("osd.0")
        self.expect_no_fault()

    def test_pg_down_behind_the_osd_with_the_newest_data(self):
        first, second = self.create_pair()
        self.cluster.stop_daemon(first)
        self.cluster.write("p", 4)
        self.cluster.stop_daemon(second)
        self.cluster.start_daemon(first)
        eventually(lambda: self.cluster.pgs()[0]["state"] == "down")
        finding = self.expect(("OSD_DOWN", second))
        self.assertIsNone(finding["fix"])
        self.assertIn("peering-failure", finding["link"])
        self.assertIn("data_lost", self.preview_purge(second))
        self.cluster.start_daemon(second)
        self.expect_no_fault()

    def test_all_copies_out_and_a_new_manager(self):
        self.cluster.create_pool("p", pgs=8, size=2, objects=8)
        self.cluster.ceph("osd set nobackfill", "osd set norecover")
        pair = sorted(self.cluster.pgs()[0]["acting"])
        osds = [f"osd.{osd}" for osd in pair]
        self.cluster.stop_daemon(*osds, "mgr.x")
        self.cluster.ceph(f"osd out {pair[0]} {pair[1]}", "osd unset nobackfill", "osd unset norecover", "mgr fail x")
        self.cluster.start_daemon("mgr.x")
        eventually(lambda: self.cluster.diagnose(), lambda report: not report["skipped"])
        finding = self.expect(("OSD_DOWN", osds[0]), ("OSD_DOWN", osds[1]))
        self.assertIn("Do not erase", finding["advice"])
        self.assertIn("data_lost", self.preview_purge(osds[0]))
        self.cluster.start_daemon(*osds)
        self.expect_no_fault()

    def test_unfound_objects(self):
        first, second = self.create_pair()
        self.cluster.stop_daemon(first)
        self.cluster.write("p", 4)
        self.cluster.ceph("osd set norecover")
        self.cluster.start_daemon(first)
        eventually(lambda: self.cluster.pgs()[0], lambda pg: len(pg["acting"]) == 2 and "recover" in pg["state"])
        self.cluster.stop_daemon(second)
        self.cluster.ceph("osd unset norecover")
        eventually(lambda: "unfound" in self.cluster.pgs()[0]["state"])
        finding = self.expect(("OSD_DOWN", second))
        self.assertIn("unfound object", " ".join(finding["evidence"]))
        self.assertIn("data_lost", self.preview_purge(second))
        self.assertIsNone(finding["fix"])

        # Once the map has lost track of the OSD, only the primary can name it.
        self.cluster.ceph(f"osd crush reweight {second} 0")
        self.assertIn(second, self.expect(("OBJECTS_UNFOUND", "p"))["advice"])
        as_admin = self.cluster.diagnose("pgs", source=("--act", "-c", "ceph.conf", "-k", "keyring"))
        self.assertEqual([("OSD_DOWN", second)], causes(as_admin))
        self.cluster.start_daemon(second)
        self.expect_no_fault()

    def test_hung_osd_blocks_peering(self):
        self.cluster.create_pool("p", pgs=16, objects=8)
        self.cluster.ceph(SHORT_GRACE, "config set global osd_heartbeat_grace 600")
        pid = int((self.cluster.folder / "osd.3.pid").read_text())
        os.kill(pid, signal.SIGSTOP)
        self.addCleanup(os.kill, pid, signal.SIGCONT)
        self.cluster.ceph("osd pool set p min_size 1")  # A new interval makes all PGs peer.
        self.fix(self.expect(("PEERING_BLOCKED", "osd.3"), words=PGS))
        eventually(lambda: all(pg["state"].startswith("active") for pg in self.cluster.pgs()))


@full_tier
class DownOsdTests20(DownOsdTests):
    RELEASE = "20.2"


@full_tier
class RecoveryTests(IncidentTests):
    HOSTS = [0, 1, 2, 3]
    CONFIGURATION = """
osd_op_queue = wpq
osd_min_pg_log_entries = 2
osd_max_pg_log_entries = 2
osd_pg_log_trim_min = 1
osd_backfill_retry_interval = 2
# The count of repairs would outlast the test of damaged copies, and be unexplained in all later ones.
mon_osd_warn_num_repaired = 1000
osd_heartbeat_interval = 1
"""

    def test_norecover_after_a_dead_osd(self):
        self.cluster.create_pool("p", objects=100)
        self.cluster.stop_daemon("osd.3")
        self.cluster.ceph("osd set norecover", "osd out 3")
        finding = self.expect(("FLAG_RECOVERY", "norecover"))
        self.assertEqual("lost_redundancy", finding["harm"])
        self.fix(finding)
        self.expect_no_fault()

    def test_no_backfill_slots(self):
        self.cluster.create_pool("p", objects=100)
        self.cluster.ceph("config set osd osd_max_backfills 0", "osd out 3")
        self.fix(self.expect(("RECOVERY_OPTION", "osd_max_backfills")))
        self.expect_no_fault()

    def test_full_backfill_target_and_a_quota(self):
        self.cluster.ceph("osd out 3")
        self.cluster.create_pool("p", size=2, objects=60, object_size=MIB)
        self.cluster.ceph("osd set-nearfull-ratio 0.01", "osd set-backfillfull-ratio 0.02", "osd pool set-quota p max_bytes 50M")
        eventually(lambda: all("backfillfull" in osd["state"] for osd in self.cluster.json("osd dump")["osds"][:2]))
        self.cluster.ceph("osd out 2")
        self.fix(self.expect(("POOL_QUOTA", "p"), ("BACKFILL_TARGET_FULL", "osd.0,osd.1")))
        self.fix(self.expect(("BACKFILL_TARGET_FULL", "osd.0,osd.1")))
        self.expect_no_fault()

    def test_full_osds(self):
        self.cluster.create_pool("p", pgs=1, size=2, objects=40, object_size=MIB)
        osds = ",".join(f"osd.{osd}" for osd in sorted(self.cluster.pgs()[0]["acting"]))
        self.cluster.ceph("osd set-nearfull-ratio 0.01", "osd set-backfillfull-ratio 0.02", "osd set-full-ratio 0.03")
        self.fix(self.expect(("OSD_FULL", osds)))
        self.expect_no_fault()
        self.cluster.write("p", 1)

    def test_full_osd_at_the_default_ratio(self):
        self.cluster.create_pool("p", pgs=1, size=2, objects=40, object_size=MIB)
        osd = self.cluster.pgs()[0]["acting"][0]
        self.resize(osd, 40 * MIB / 0.951)
        finding = self.expect(("OSD_FULL", f"osd.{osd}"))
        self.assertIn("move 1 PG to OSDs that have room", finding["advice"])
        self.fix(finding)
        self.expect_no_fault()

    def test_backfill_target_that_is_too_small(self):
        self.cluster.ceph("osd crush reweight osd.2 0", "osd crush reweight osd.3 0")
        self.cluster.create_pool("p", pgs=1, size=2, objects=40, object_size=MIB)
        self.resize(2, 40 * MIB / 0.92)
        self.cluster.ceph("osd crush reweight osd.2 0.001", "osd crush reweight osd.1 0")
        self.fix(self.expect(("BACKFILL_TARGET_FULL", "osd.2")))
        self.cluster.wait_until_clean()
        self.expect(("OSD_NEARLY_FULL", "osd.2"))

    def resize(self, osd, size):
        self.addCleanup(self.cluster.ceph, f"tell osd.{osd} config set memstore_device_bytes {1 << 30}")
        self.cluster.ceph(f"tell osd.{osd} config set memstore_device_bytes {int(size)}")
        eventually(lambda: self.cluster.json("osd df")["nodes"], lambda nodes: any(node["kb"] == int(size) >> 10 for node in nodes))

    def test_recovery_below_min_size(self):
        self.cluster.create_pool("p", pgs=1, size=2, objects=200)
        osd = self.cluster.pgs()[0]["acting"][1]
        self.cluster.ceph("osd pool set p min_size 2", "config set osd osd_recovery_sleep 0.5")
        self.cluster.stop_daemon(f"osd.{osd}")
        self.cluster.ceph(f"osd out {osd}")
        self.expect(("RECOVERY_BELOW_MIN_SIZE", "p"))
        self.cluster.ceph("config rm osd osd_recovery_sleep")
        self.expect_no_fault()

    def test_damaged_copies_on_one_osd(self):
        self.cluster.create_pool("p", pgs=32, size=2)
        names = [f"object{number}" for number in range(64)]
        self.cluster.shell(writer(names))
        places = [self.cluster.json(f"osd map p {name}") for name in names]
        first, *others = {place["pgid"]: place["objname"] for place in places if 1 in place["acting"]}.items()

        self.damage([first])
        finding = self.expect(("OSD_DAMAGED_COPIES", "osd.1"))
        self.assertIsNone(finding["fix"])
        self.assertIn("list-inconsistent-obj", finding["advice"])

        # A snapshot has no cluster log, and one PG does not single out an OSD.
        saved = self.cluster.diagnose_snapshot("pgs")
        self.assertEqual([], causes(saved))
        self.assertEqual(["PG_DAMAGED", "OSD_SCRUB_ERRORS"], [symptom["id"] for symptom in saved["unexplained"]])
        self.damage(others)
        self.assertEqual([("OSD_DAMAGED_COPIES", "osd.1")], causes(self.cluster.diagnose_snapshot("pgs")))
        self.cluster.ceph(*(f"pg repair {pg}" for pg, _ in (first, *others)))
        self.expect_no_fault()

    def damage(self, objects):
        """Truncates the copies on osd.1, and waits until scrubs have found that."""
        for pg, name in objects:
            self.cluster.ceph(f"tell osd.1 truncobj p {name} 1", f"pg deep-scrub {pg}")
        eventually(lambda: {pg["pgid"] for pg in self.cluster.pgs() if "inconsistent" in pg["state"]} >= set(dict(objects)))

    def test_load_a_restart_and_a_backfill_blame_nothing(self):
        self.cluster.create_pool("p", objects=300)
        load = subprocess.Popen(self.cluster.shell_command(writer("itertools.cycle(map(str, range(50)))")))
        self.addCleanup(load.wait)
        self.addCleanup(load.kill)
        self.assertEqual([], self.blameless()["findings"])
        self.cluster.stop_daemon("osd.1")
        finding = self.blameless()["findings"][0]
        self.assertEqual(("OSD_RECENTLY_DOWN", "warning"), (finding["id"], finding["severity"]))
        self.cluster.start_daemon("osd.1")
        self.blameless()
        load.kill()
        eventually(self.blameless, lambda report: not report["findings"])
        self.cluster.ceph("config set osd osd_recovery_sleep 0.1", "osd out 3")
        eventually(self.blameless, lambda report: any("will take about" in finding["reason"] for finding in report["findings"]))
        self.show()
        self.cluster.ceph("config rm osd osd_recovery_sleep")
        eventually(self.blameless, lambda report: not report["findings"])

    def blameless(self):
        report = self.cluster.diagnose()
        self.assertEqual(([], []), (causes(report), report["unexplained"]), report)
        return report


@full_tier
class RecoveryTests20(RecoveryTests):
    RELEASE = "20.2"


@full_tier
class FlappingTests(IncidentTests):
    """The map keeps the failures, so no other test can use this cluster."""

    HOSTS = [0, 1]

    def test_flapping_osd(self):
        self.cluster.create_pool("p", size=2)
        for _ in range(3):
            self.assertEqual([], causes(self.cluster.diagnose("pgs")))
            before = self.cluster.json("osd info 1")["up_from"]
            self.cluster.ceph("osd down 1")
            eventually(lambda: self.cluster.json("osd info 1")["up_from"] > before)
        self.assertIn("networks of h1", self.expect(("OSD_FLAPPING", "osd.1"))["advice"])
        self.assertEqual([("OSD_FLAPPING", "osd.1")], causes(self.cluster.diagnose_snapshot("pgs")))
        self.cluster.ceph("config set global mon_pg_stuck_threshold 1")
        self.expect_no_fault()


@full_tier
class FlappingTests20(FlappingTests):
    RELEASE = "20.2"
