"""Each check passes, is triggered and is cleared. test_ceph.py runs the printed commands on a real cluster."""

import shlex
import unittest
from datetime import datetime
from typing import Callable, NamedTuple, Optional
from unittest.mock import Mock, patch

from support import ROOT
from world import TIB, World, failure

from checkup import output
from checkup.checks.pools import ONLY_IF_CLEAN, WAIT_FOR_RECOVERY
from checkup.module import Module
from checkup.registry import CHECKS
from checkup.report import Report, read_health


class Case(NamedTuple):
    """`expected` is the ID, the severity and the first subject. `repair` does what the fix or the advice says."""

    expected: str
    damage: Callable
    fix: Optional[str]
    repair: Callable


def few_pgs(world):
    world.rbd.update(pg_num=64)


def loss(expected, *arguments, **fields):
    return Case(expected, lambda w: w.failures.append(failure(*arguments, **fields)), None, lambda w: w.failures.clear())


def large_shards(world, **fields):
    world.add_pool("big", **{"pg_num": 8, "shard_bytes": TIB // 5, **fields})


CASES = [
    Case("POOL_SIZE warning rbd", lambda w: w.rbd.update(size=2), "ceph osd pool set rbd size 3", lambda w: w.rbd.update(size=3)),
    Case("POOL_MIN_SIZE critical rbd", lambda w: w.rbd.update(min_size=1),
         "ceph osd pool set rbd min_size 2", lambda w: w.rbd.update(min_size=2)),
    Case("POOL_MIN_SIZE critical rbd", lambda w: w.rbd.update(size=2, min_size=1),
         "ceph osd pool set rbd size 3 && ceph osd pool set rbd min_size 2", lambda w: w.rbd.update(size=3, min_size=2)),
    Case("EC_MIN_SIZE critical ec", lambda w: w.ec.update(min_size=2),
         "ceph osd pool set ec min_size 3", lambda w: w.ec.update(min_size=3)),
    Case("EC_MIN_SIZE warning ec", lambda w: w.ec.update(k=3), None, lambda w: w.ec.update(size=5, min_size=4)),
    Case("DOMAIN_OSD warning rbd", lambda w: w.rbd.update(domain="osd"),
         "ceph osd crush rule create-replicated default-host-hdd default host hdd && ceph osd pool set rbd crush_rule default-host-hdd",
         lambda w: w.rbd.update(domain="host")),
    Case("DOMAIN_OSD warning ec", lambda w: w.ec.update(domain="osd", size=8), None, lambda w: w.ec.update(domain="host")),
    Case("DOMAIN_COUNT warning ec", lambda w: w.ec.update(size=6), None, lambda w: w.add_hosts(1)),
    Case("DOMAIN_COUNT critical ec", lambda w: w.ec.update(size=7), None, lambda w: w.add_hosts(2)),
    Case("DOMAIN_WEIGHT warning h0", lambda w: w.osds[0].set(crush_weight=30), None, lambda w: w.add_hosts(8)),
    Case("RULE_OVERLAP warning .mgr", lambda w: w.pools[".mgr"].update(take="default"),
         "ceph osd crush rule create-replicated default-host-hdd default host hdd && ceph osd pool set .mgr crush_rule default-host-hdd",
         lambda w: w.pools[".mgr"].update(take="default~hdd")),
    Case("RULE_OVERLAP warning rbd", lambda w: w.rbd.update(take="default", domain="osd", shard_bytes=0),
         "ceph osd crush rule create-replicated default-host-hdd default host hdd && ceph osd pool set rbd crush_rule default-host-hdd",
         lambda w: w.rbd.update(take="default~hdd", domain="host")),
    Case("CRUSH_TUNABLES warning cluster", lambda w: w.crush["tunables"].update(chooseleaf_stable=0),
         "ceph osd crush tunables jewel", lambda w: w.crush["tunables"].update(chooseleaf_stable=1)),
    loss("LOSS_INACTIVE warning h0", "host", "h0", stopped_pgs=3),
    loss("LOSS_INACTIVE warning worker", "machine", "worker", stopped_pgs=3),
    loss("LOSS_INACTIVE info r0", "rack", "r0", stopped_pgs=3, is_expected=False),
    loss("LOSS_FULL warning osd.0", "osd", "osd.0", fullest=0.93),
    loss("LOSS_FULL info r0", "rack", "r0", fullest=0.93),
    Case("OSD_WEIGHT warning osd.3", lambda w: w.osds[3].set(crush_weight=8),
         "ceph osd crush reweight osd.3 4.00000", lambda w: w.osds[3].set(crush_weight=4)),
    Case("OSD_REWEIGHT info osd.3", lambda w: w.osds[3].set(reweight=0.8), "ceph osd reweight 3 1.0", lambda w: w.osds[3].set(reweight=1)),
    Case("WEIGHT_SET warning cluster", lambda w: w.crush.update(choose_args={"-1": []}),
         "ceph osd crush weight-set rm-compat", lambda w: w.crush.update(choose_args={})),
    Case("MIN_CLIENT warning cluster", lambda w: w.osd_map.update(require_min_compat_client="jewel"),
         "ceph osd set-require-min-compat-client luminous", lambda w: w.osd_map.update(require_min_compat_client="luminous")),
    Case("BALANCER_OFF info cluster", lambda w: w.set_option("mgr", "mgr/balancer/active", "false"),
         "ceph balancer mode upmap && ceph balancer on", lambda w: w.set_option("mgr", "mgr/balancer/active", "true")),
    Case("BALANCER_OFF info cluster", lambda w: w.mgr_map.update(available_modules=[]),
         None, lambda w: w.mgr_map.update(available_modules=[{"name": "balancer"}])),
    Case("BALANCER_DEVIATION info default~hdd", few_pgs,
         "ceph config set mgr mgr/balancer/upmap_max_deviation 1", lambda w: w.set_option("mgr", "mgr/balancer/upmap_max_deviation", 1)),
    Case("PG_POWER_OF_TWO warning rbd", lambda w: w.rbd.update(pg_num=200),
         "ceph osd pool set rbd pg_num 256", lambda w: w.rbd.update(pg_num_target=256)),
    Case("PG_TOO_FEW warning default~hdd", few_pgs, "ceph osd pool set rbd pg_num 512", lambda w: w.rbd.update(pg_num_target=512)),
    Case("PG_TOO_LARGE warning big", large_shards, "ceph osd pool set big pg_num 32", lambda w: w.pools["big"].update(pg_num_target=32)),
    Case("PG_TOO_LARGE warning big", lambda w: large_shards(w, pg_autoscale_mode="on"), None, lambda w: large_shards(w, shard_bytes=1)),
    Case("SPACE_AMPLIFICATION warning big", lambda w: large_shards(w, amplification=2), None, large_shards),
    Case("SPACE_AMPLIFICATION info big", lambda w: large_shards(w, amplification=1.3), None, large_shards),
    Case("MIN_ALLOC_SIZE info h0", lambda w: w.set_metadata(bluestore_min_alloc_size="65536"),
         None, lambda w: w.set_metadata(bluestore_min_alloc_size="4096")),
    Case("HOST_SWAP info h0", lambda w: w.set_metadata(mem_swap_kb="8388608"), None, lambda w: w.set_metadata(mem_swap_kb="0")),
    Case("SECURITY_ADVISORY info 18.2.7", lambda w: w.set_version("18.2.7", "reef"), None, lambda w: w.set_version("19.2.6", "squid")),
    Case("SECURITY_ADVISORY info 20.2.3", lambda w: w.set_version("20.2.3", "tentacle"),
         None, lambda w: w.set_version("20.2.4", "tentacle")),
    Case("END_OF_LIFE info squid", lambda w: setattr(w, "today", datetime(2026, 12, 3)),
         None, lambda w: w.set_version("20.2.4", "tentacle")),
    Case("PG_TOO_MANY warning osd.0", lambda w: w.rbd.update(pg_num=2048), None, lambda w: w.rbd.update(pg_num_target=1024)),
    Case("FULL_RATIO warning cluster", lambda w: w.osd_map.update(full_ratio=0.97, backfillfull_ratio=0.96),
         "ceph osd set-backfillfull-ratio 0.9 && ceph osd set-full-ratio 0.95", lambda w: w.osd_map.update(full_ratio=0.95)),
    Case("FLAG_SET warning noout", lambda w: w.osd_map.update(flags="noout"), "ceph osd unset noout", lambda w: w.osd_map.update(flags="")),
    Case("FLAG_SET warning osd.1", lambda w: w.osds[1].state.append("noout"),
         "ceph osd unset-group noout osd.1", lambda w: w.osds[1].state.remove("noout")),
    Case("POOL_NO_SCRUB warning rbd", lambda w: w.rbd.update(flags_names="noscrub"),
         "ceph osd pool set rbd noscrub false", lambda w: w.rbd.update(flags_names="")),
    Case("SCRUB_INTERVAL warning cluster", lambda w: w.set_option("mgr.x", "osd_deep_scrub_interval", 86400),
         "ceph config set mgr.x osd_deep_scrub_interval 604800", lambda w: w.set_option("mgr.x", "osd_deep_scrub_interval", 604800)),
    Case("SCRUB_INTERVAL warning cluster", lambda w: w.set_option("mgr.x", "osd_deep_scrub_interval", 86400, "local"),
         None, lambda w: w.options.clear()),
    Case("SCRUB_INTERVAL warning cluster", lambda w: w.set_option("osd/class:hdd", "osd_deep_scrub_interval", 2419200.0),
         "ceph config set mgr osd_deep_scrub_interval 2419200", lambda w: w.set_option("mgr", "osd_deep_scrub_interval", 2419200)),
    Case("INSECURE_GLOBAL_ID warning cluster", lambda w: setattr(w, "running_reclaim", "true"),
         "ceph config set mon auth_allow_insecure_global_id_reclaim false",
         lambda w: w.set_option("mon", "auth_allow_insecure_global_id_reclaim", "false")),
    Case("HOST_MEMORY warning h1", lambda w: w.set_option("osd.2", "osd_memory_target", 20 << 30, "local"),
         None, lambda w: w.options.clear()),
    Case("HOST_MEMORY warning h1", lambda w: w.set_option("osd/host:h1", "osd_memory_target", 9 << 30),
         "ceph config set osd/host:h1 osd_memory_target 5734M", lambda w: w.set_option("osd/host:h1", "osd_memory_target", 5734 << 20)),
    Case("HOST_MEMORY warning h0", lambda w: w.set_metadata(mem_total_kb="4000000"),
         None, lambda w: w.set_metadata(mem_total_kb="9000000")),
    Case("HDD_NO_FLASH info h0", lambda w: w.set_metadata(journal_rotational="1"), None, lambda w: w.set_metadata(journal_rotational="0")),
    Case("MON_COUNT warning cluster", lambda w: w.monitors.pop(), None, lambda w: w.monitors.append("d")),
    Case("MON_COUNT info cluster", lambda w: w.monitors.append("d"), None, lambda w: w.monitors.append("e")),
    Case("MGR_STANDBY warning cluster", lambda w: w.host_of.update(y="x"), None, lambda w: w.mgr_map["standbys"].append({"name": "z"})),
    Case("MDS_STANDBY warning fs", lambda w: w.host_of.update(n="m"), None, lambda w: w.mds_standbys.append({"name": "o"})),
    Case("MDS_STANDBY warning fs", lambda w: w.mds_standbys.clear(),
         None, lambda w: w.ranks.append({"name": "o", "rank": 0, "state": "up:standby-replay"})),
    Case("OSD_MAPS_KEPT warning cluster", lambda w: setattr(w, "oldest_epoch", 4000), None, lambda w: setattr(w, "oldest_epoch", 4001)),
    Case("BAD_RELEASE warning 18.2.3", lambda w: w.set_version("18.2.3", "reef"), None, lambda w: w.set_version("18.2.4", "reef")),
    Case("SECURITY_ADVISORY info cephx", lambda w: w.ciphers.append({"name": "aes"}), None, lambda w: w.ciphers.pop()),
    Case("BAD_RELEASE critical 18.2.6", lambda w: w.set_version("18.2.6", "reef"), None, lambda w: w.set_version("18.2.7", "reef")),
    Case("BAD_RELEASE info 16.2.10-9.el8cp", lambda w: w.set_version("16.2.10-9.el8cp", "pacific"),
         None, lambda w: w.set_version("16.2.15", "pacific")),
    Case("UPGRADE_UNFINISHED warning cluster", lambda w: w.set_version("20.2.0", "tentacle"),
         "ceph osd require-osd-release tentacle", lambda w: w.osd_map.update(require_osd_release="tentacle")),
]


class CheckTests(unittest.TestCase):
    def test_each_check_passes_is_triggered_and_is_cleared(self):
        for case in CASES:
            with self.subTest(case.expected):
                check_id, severity, subject = case.expected.split()
                world = World()
                self.assertTrue(world.run(check_id).has_passed)
                case.damage(world)
                finding = world.run(check_id).findings[0]
                self.assertEqual((severity, subject, case.fix), (finding.severity, finding.subject, finding.fix))
                # Every command needs a warning, except one that only changes when Ceph raises a health check.
                self.assertTrue(finding.advice or check_id == "SCRUB_INTERVAL")
                case.repair(world)
                self.assertTrue(world.run(check_id).has_passed)

    def test_each_check_has_a_case_and_is_in_the_reference(self):
        self.assertEqual(set(CHECKS), {case.expected.split()[0] for case in CASES})
        reference = (ROOT / "docs/reference/checkup-checks.md").read_text()
        self.assertEqual([], [check_id for check_id in CHECKS if f"`{check_id}`" not in reference])

    def test_both_loss_checks_share_one_simulation(self):
        world = World()
        world.run_all()
        self.assertEqual([""], world.assessed)

    def test_advisories_cover_the_versions_of_monitors_and_gateways(self):
        world = World()
        world.daemon_metadata["ceph_version"] = "ceph version 19.2.5 (abc) squid (stable)"
        world.gateways["4100"] = {"metadata": world.daemon_metadata}
        [finding] = world.run("SECURITY_ADVISORY").findings
        self.assertIn("runs on 3 monitors and 1 RGW daemon;", finding.fact)

    def test_every_bug_of_a_version_is_shown(self):
        world = World()
        world.set_version("16.2.4", "pacific")
        [finding] = world.run("BAD_RELEASE").findings
        self.assertEqual("critical", finding.severity)
        self.assertRegex(finding.advice, "53062 and .*53729")


class SafeFixTests(unittest.TestCase):
    def test_a_single_replica_goes_to_size_3_in_two_steps(self):
        world = World()
        steps = [
            (dict(size=1, min_size=1), "ceph osd pool set rbd size 2 && ceph osd pool set rbd min_size 1"),
            (dict(size=2, acting=1), None),
            (dict(acting=2, state="active+recovering+degraded"), None),
            (dict(state="active+clean"), "ceph osd pool set rbd size 3"),
        ]
        for change, fix in steps:
            world.rbd.update(change)
            self.assertEqual(fix, world.run("POOL_SIZE").findings[0].fix)

    def test_min_size_is_not_raised_above_an_acting_set(self):
        cases = [("POOL_SIZE", "rbd", 2, 2), ("POOL_MIN_SIZE", "rbd", 2, 2), ("POOL_MIN_SIZE", "rbd", 3, 2), ("EC_MIN_SIZE", "ec", 4, 3)]
        for check_id, pool, size, wanted in cases:
            with self.subTest(check_id, size=size):
                world = World()
                world.pools[pool].update(size=size, min_size=wanted - 1, acting=wanted)
                self.assertIn(ONLY_IF_CLEAN, world.run(check_id).findings[0].advice)
                world.osds[0].set(is_up=False)
                finding = world.run(check_id).findings[0]
                self.assertEqual((None, WAIT_FOR_RECOVERY), (finding.fix, finding.advice))

    def test_a_loss_is_not_blamed_on_the_layout_while_an_osd_is_down(self):
        world = World()
        world.failures.append(failure("host", "h1", stopped_pgs=3))
        world.osds[0].set(is_up=False)
        self.assertEqual("Start the OSDs that are down, such as osd.0, and check again.", world.run("LOSS_INACTIVE").findings[0].advice)

    def test_the_majority_decides_the_unit_of_weights(self):
        world = World(hosts=50)
        world.set_metadata(bluestore_bdev_size=8 * TIB)
        world.set_osds(crush_weight=1)
        world.osds[7].set(crush_weight=3)
        self.assertEqual(["ceph osd crush reweight osd.7 1.00000"], [finding.fix for finding in world.run("OSD_WEIGHT").findings])

    def test_a_weight_that_equals_the_size_is_never_lowered(self):
        for correct, subject in ((1, "osd.0"), (6, "default~hdd")):
            world = World()
            for osd in world.osds[correct:]:
                osd.set(crush_weight=1)
            self.assertEqual([(subject, None)], [(finding.subject, finding.fix) for finding in world.run("OSD_WEIGHT").findings])

    def test_the_side_with_less_data_ends_an_overlap_unless_it_would_get_other_media(self):
        world = World()
        del world.pools["ec"]
        world.rbd.update(take="default")
        self.assertEqual(
            "ceph osd crush rule create-replicated default-host default host && ceph osd pool set .mgr crush_rule default-host",
            world.run("RULE_OVERLAP").findings[0].fix)
        world.osds[0].set(device_class="ssd")
        self.assertIn("set rbd crush_rule default-host-hdd", world.run("RULE_OVERLAP").findings[0].fix)

    def test_two_hosts_are_named_as_the_obstacle_to_size_3(self):
        world = World(hosts=2)
        world.rbd.update(size=2)
        self.assertEqual("size is 2, and size 3 needs a third host", world.run("POOL_SIZE").findings[0].fact)

    def test_the_minimum_client_starts_the_balancer(self):
        world = World()
        world.osd_map.update(require_min_compat_client="jewel")
        [finding] = world.run("MIN_CLIENT").findings
        self.assertTrue(finding.moves_data)
        self.assertIn("balancer", finding.advice)

    def test_pg_num_is_not_changed_on_versions_where_that_exhausts_memory(self):
        world = World()
        world.set_version("16.2.10", "pacific")
        world.rbd.update(pg_num=60)
        for check_id in ("PG_POWER_OF_TWO", "PG_TOO_FEW"):
            [finding] = world.run(check_id).findings
            self.assertIsNone(finding.fix)
            self.assertIn("53729", finding.advice)

    def test_an_old_osd_that_is_out_is_not_locked_out_unless_it_is_destroyed(self):
        world = World()
        world.osd_map.update(require_osd_release="reef")
        world.osds[2].set(is_in=False)
        world.osds[2].metadata.update(ceph_version="ceph version 18.2.7 (abc) reef (stable)")
        [finding] = world.run("UPGRADE_UNFINISHED").findings
        self.assertIsNone(finding.fix)
        self.assertIn("osd.2", finding.effect)
        world.osds[2].state.append("destroyed")
        self.assertEqual("ceph osd require-osd-release squid", world.run("UPGRADE_UNFINISHED").findings[0].fix)

    def test_the_full_ratio_is_not_lowered_below_an_osd(self):
        world = World()
        world.osd_map.update(full_ratio=0.97)
        world.osds[5].set(used=0.96 * 4 * TIB)
        [finding] = world.run("FULL_RATIO").findings
        self.assertEqual((None, "The fix is withheld. At 96.0%, osd.5 would be full at once."), (finding.fix, finding.effect))


class StoredFormatTests(unittest.TestCase):
    def test_mutes_of_format_1(self):
        # Clusters have stored such keys, so this sample must never change.
        store = {"mute/MON_COUNT": "2026-12-30T01:00:00+00:00", "mute/POOL_SIZE:a:b/c": "2026-12-30T01:00:00+00:00"}
        module = Mock(get_store_prefix=lambda prefix: {key: value for key, value in store.items() if key.startswith(prefix)})
        world = World()
        world.monitors.pop()
        world.add_pool("a:b/c", size=2)
        world.add_pool("a", size=2)
        results = [world.run(check_id).without(Module._mutes(module)) for check_id in ("MON_COUNT", "POOL_SIZE")]
        self.assertEqual([1, 1], [result.muted for result in results])
        self.assertEqual(["a"], [finding.subject for result in results for finding in result.findings])


class FalseAlarmTests(unittest.TestCase):
    def assert_no_warning(self, world):
        findings = output.as_json(world.run_all())["findings"]
        self.assertEqual([], [finding for finding in findings if finding["severity"] != "info"])
        world.log.exception.assert_not_called()

    def test_a_well_configured_cluster_passes_everything(self):
        self.assertEqual([f"{len(CHECKS)} of {len(CHECKS)} checks passed, 0 skipped."], reply_of(World().run_all())["summary"])

    def test_a_cluster_without_osds_or_pools(self):
        world = World(hosts=0)
        self.assert_no_warning(world)
        world.pools.clear()
        self.assert_no_warning(world)

    def test_a_new_cluster_with_only_the_mgr_pool(self):
        world = World()
        world.pools.clear()
        world.add_pool(".mgr", pg_num=1, take="default")
        self.assert_no_warning(world)

    def test_three_hosts(self):
        world = World(hosts=3)
        del world.pools["ec"]
        self.assert_no_warning(world)

    def test_a_single_host(self):
        world = World(hosts=3)
        world.set_osds(location={"host": "h0", "root": "default"})
        world.set_metadata(hostname="h0", mem_total_kb=str(64 << 20))
        world.monitors, world.mds_standbys, world.mgr_map["standbys"] = ["a"], [], []
        for pool in world.pools.values():
            pool.update(domain="osd")
        self.assert_no_warning(world)

    def test_a_stretch_cluster_even_when_a_site_is_down(self):
        world = World()
        world.set_racks(2)
        world.pools.clear()
        pool = world.add_pool("rbd", pg_num=256, size=4, domain="rack", per_domain=2)
        self.assert_no_warning(world)
        self.assertTrue(world.run("DOMAIN_COUNT").has_passed)
        pool.update(min_size=1)
        world.osd_map.update(stretch_mode={"degraded_stretch_mode": 1})
        self.assert_no_warning(world)

    def test_intended_states(self):
        changes = {
            "a split in progress": lambda w: w.rbd.update(pg_num=37, pg_num_target=256),
            "a small autoscaled pool": lambda w: w.rbd.update(pg_num=64, pg_autoscale_mode="on"),
            "weights in another unit": lambda w: w.set_osds(crush_weight=1),
            "a drained OSD": lambda w: w.osds[0].set(crush_weight=0),
            "a weight that includes the DB": lambda w: w.osds[0].metadata.update(bluestore_bdev_size=3 * TIB, bluefs_db_size=TIB),
            "more CRUSH tries": lambda w: w.crush["tunables"].update(choose_total_tries=100, profile="unknown"),
            "a global scrub interval": lambda w: w.set_option("global", "osd_deep_scrub_interval", 2419200),
            "an upgrade in progress": lambda w: w.osds[0].metadata.update(ceph_version="ceph version 20.2.4 (abc) tentacle (stable)"),
            "a copy that only pg_temp keeps": lambda w: w.rbd.update(mapped=2),
        }
        for name, change in changes.items():
            with self.subTest(name):
                world = World()
                change(world)
                self.assert_no_warning(world)

    def test_a_weight_set_that_the_balancer_uses(self):
        world = World()
        world.crush.update(choose_args={"-1": []})
        world.set_option("mgr", "mgr/balancer/mode", "crush-compat")
        self.assert_no_warning(world)

    def test_no_split_overloads_the_other_osds_of_the_pool(self):
        world = World()
        few_pgs(world)
        with patch("checkup.checks.pgs.MAX_PGS_AFTER_SPLIT", 60):
            self.assertEqual("ceph osd pool set rbd pg_num 128", world.run("PG_TOO_FEW").findings[0].fix)


class MissingDataTests(unittest.TestCase):
    def test_checks_that_lack_data_are_skipped(self):
        cases = [
            (lambda w: setattr(w, "has_monitors", False), " ".join(CHECKS)),
            (lambda w: setattr(w, "is_complete", False), "LOSS_FULL LOSS_INACTIVE PG_TOO_LARGE SPACE_AMPLIFICATION"),
            (lambda w: w.source.update(sizes_estimated=True), "LOSS_FULL"),
            (lambda w: w.source.update(kind="snapshot"), "INSECURE_GLOBAL_ID OSD_MAPS_KEPT"),
            (lambda w: w.source.update(known_options="none"),
             "BALANCER_OFF BALANCER_DEVIATION HOST_MEMORY INSECURE_GLOBAL_ID PG_TOO_MANY SCRUB_INTERVAL"),
            (lambda w: w.osds[0].set(metadata={}, size=None),
             "BAD_RELEASE END_OF_LIFE HDD_NO_FLASH HOST_MEMORY HOST_SWAP MIN_ALLOC_SIZE OSD_WEIGHT SECURITY_ADVISORY UPGRADE_UNFINISHED"),
            (lambda w: w.set_option("mon.b", "mon_min_osdmap_epochs", 9), "OSD_MAPS_KEPT"),
            (lambda w: w.osds[0].set(max_pgs=None), "PG_TOO_MANY"),
            (lambda w: w.osds[0].metadata.pop("bluestore_min_alloc_size"), "MIN_ALLOC_SIZE"),
            (lambda w: w.ec.update(unsupported="it uses MSR"), "DOMAIN_COUNT DOMAIN_OSD DOMAIN_WEIGHT"),
            (lambda w: w.rbd.update(acting=2), "LOSS_INACTIVE"),
            (lambda w: w.set_version("18.2.99", "reef"), "BAD_RELEASE SECURITY_ADVISORY"),
            (lambda w: (w.source.update(known_options="none"), w.mgr_map.update(available_modules=[])),
             "HOST_MEMORY INSECURE_GLOBAL_ID PG_TOO_MANY SCRUB_INTERVAL"),
        ]
        for change, expected in cases:
            with self.subTest(expected):
                world = World()
                change(world)
                self.assertCountEqual(expected.split(), [result.id for result in world.run_all() if result.skipped])
                world.log.exception.assert_not_called()

    def test_a_check_that_does_not_apply_neither_passes_nor_makes_the_result_incomplete(self):
        cases = [
            (lambda w: w.mgr_map.update(available_modules=[], modules=["rebalance"]), "BALANCER_OFF"),
            (lambda w: w.source.update(replica=True),
             "BALANCER_OFF BALANCER_DEVIATION INSECURE_GLOBAL_ID MGR_STANDBY MON_COUNT OSD_MAPS_KEPT"),
        ]
        for change, expected in cases:
            with self.subTest(expected):
                world = World()
                change(world)
                results = world.run_all()
                self.assertCountEqual(expected.split(), [result.id for result in results if not result.has_passed])
                reply = reply_of(results)
                self.assertNotIn("incomplete", reply)
                self.assertRegex(reply["sections"][0]["lines"][0], "^NOT APPLICABLE .*BALANCER_OFF")

    def test_a_partial_result_keeps_the_last_findings_of_other_subjects(self):
        world = World()
        world.osds[0].set(crush_weight=8)
        world.osds[1].set(crush_weight=8)
        before = world.run("OSD_WEIGHT")
        world.osds[0].set(metadata={}, size=None)
        world.osds[1].set(crush_weight=12)
        partial = world.run("OSD_WEIGHT")
        self.assertEqual([before.findings[0], partial.findings[0]], partial.or_last_known(before).findings)
        self.assertTrue(World().run("OSD_WEIGHT").or_last_known(before).has_passed)

    def test_simulations_that_time_out_are_skipped(self):
        with patch("checkup.cluster.ASSESSMENT_TIMEOUT_S", -1):
            self.assertIn("the simulations took more", World().run("LOSS_FULL").skipped)

    def test_a_failing_check_does_not_hide_the_others(self):
        world = World()
        del world.crush["tunables"]
        world.rbd.update(min_size=1)
        report = output.as_json(world.run_all())
        self.assertEqual([{"id": "CRUSH_TUNABLES", "reason": "the check failed with KeyError: 'tunables'"}], report["skipped"])
        self.assertEqual(["POOL_MIN_SIZE"], [finding["id"] for finding in report["findings"]])

    def test_totals_are_unknown_if_nothing_was_checked(self):
        world = World()
        world.has_monitors = False
        self.assertEqual([[None] * 5 + [len(CHECKS), None]], output.summary_table(world.run_all(), None).rows)


def reply_of(results, health=None, **options):
    return output.as_findings(Report(health, results), **options).to_wire()


class OutputTests(unittest.TestCase):
    def test_500_findings_take_a_few_lines_unless_their_check_is_selected(self):
        world = World(hosts=250)
        world.set_osds(reweight=0.9)
        results = [world.run("OSD_REWEIGHT"), world.run("POOL_SIZE")]
        more = [item.get("more") for item in reply_of(results)["items"]]
        self.assertEqual([None, None, "... and 497 more; 'checkup OSD_REWEIGHT' lists all"], more)
        self.assertEqual(500, len({item["subject"] for item in reply_of(results[:1])["items"]}))
        self.assertEqual(500, len(output.as_json(results)["findings"]))

    def test_equal_findings_share_a_line_and_are_muted_one_by_one(self):
        world = World(hosts=9)
        world.set_metadata(journal_rotational="1")
        results = [world.run("HDD_NO_FLASH").without({"HDD_NO_FLASH:h1"}), world.run("POOL_SIZE")]
        self.assertEqual(["h0, h2, h3, h4, h5, h6 and 2 more"], [item["subject"] for item in reply_of(results)["items"]])
        self.assertIn("h6, h7, h8", reply_of(results[:1])["items"][0]["subject"])
        self.assertEqual(["h0", "h2", "h3"], [item["args"]["subject"] for item in reply_of(results, stdout="{}")["items"]])

    def test_the_health_of_ceph_has_errors_first_and_is_unknown_without_monitors(self):
        world = World()
        world.health.update(
            A_WARNING={}, MDS_DAMAGE={"severity": "HEALTH_ERR", "summary": {"message": "1 MDSs report damaged metadata"}},
            MUTED={"muted": True})
        reply = reply_of([], read_health(world.cluster()))
        self.assertEqual(("Ceph health: HEALTH_ERR", "critical"), (reply["headline"], reply["severity"]))
        self.assertEqual(["  MDS_DAMAGE: 1 MDSs report damaged metadata", "  A_WARNING"], reply["context"])
        world.has_monitors = False
        reply = reply_of([], read_health(world.cluster()))
        self.assertEqual(("Ceph health: unknown", "warning"), (reply["headline"], reply["severity"]))

    def test_names_are_quoted(self):
        world = World()
        name = "it's $HOME; \x1b[2J"
        world.add_pool(name, size=2)
        result = world.run("POOL_SIZE")
        self.assertEqual(["ceph", "osd", "pool", "set", name, "size", "3"], shlex.split(result.findings[0].fix))

    def test_a_muted_check_has_not_passed(self):
        world = World()
        world.set_osds(reweight=0.9)
        result = world.run("OSD_REWEIGHT")
        self.assertEqual(11, len(result.without({"OSD_REWEIGHT:osd.1"}).findings))
        self.assertEqual(["0 of 1 check passed, 0 skipped. Findings: 12 muted."], reply_of([result.without({"OSD_REWEIGHT"})])["summary"])

    def test_a_skipped_check_makes_the_result_incomplete_unless_it_is_muted(self):
        world = World()
        del world.crush["tunables"]
        self.assertIn("CRUSH_TUNABLES", reply_of(world.run_all())["incomplete"])
        self.assertNotIn("incomplete", reply_of(world.run_all(), mutes={"CRUSH_TUNABLES"}))
