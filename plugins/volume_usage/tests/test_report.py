"""What the module reports about volumes that are unknown, unreadable or gone. These tests need no Ceph."""

import sys
import threading
import unittest
from dataclasses import replace
from pathlib import Path
from unittest import mock

PLUGIN = Path(__file__).resolve().parents[1]
SDK = PLUGIN.parents[1] / "plugin-sdk/python"
sys.path[:0] = [str(SDK), str(PLUGIN.parent)]

from volume_usage import report, source  # noqa: E402
from volume_usage.bounds import Cause  # noqa: E402
from volume_usage.source import Pace, Source  # noqa: E402
from volume_usage.volume import Count, Owner, Role, Sample, Volume, unreadable  # noqa: E402

SHOP = Owner("shop", "orders", "pvc-1")


def rows_of(table):
    wire = table.to_wire()
    return [dict(zip((column["key"] for column in wire["columns"]), row)) for row in wire["rows"]]


class SourceTests(unittest.TestCase):
    def setUp(self):
        patch = mock.patch.object(source, "metrics")
        self.metrics = patch.start()
        self.addCleanup(patch.stop)
        patch = mock.patch.object(source, "_log")
        self.log = patch.start()
        self.addCleanup(patch.stop)

    def refreshed(self, kind, name, *refreshes):
        """Each refresh is a list of volumes, which may end with an exception."""
        remaining = list(refreshes)

        def read():
            for item in remaining.pop(0):
                if isinstance(item, Exception):
                    raise item
                yield item

        result = Source(kind, name, read)
        while remaining:
            result.is_requested = True
            result.refresh_if_due(300, Pace(lambda: 1e9), Pace(lambda: 1e9))
            result.join(60)
        return result


class ReportTests(SourceTests):
    def test_a_helper_image_names_its_claim_only_in_the_owner_fields_and_in_totals_by_claim(self):
        helper = Volume("snap", Owner("shop"), 1, 10, 1, role=Role.SNAPSHOT, created_for=SHOP)
        pool = self.refreshed("rbd", "rbd", [Volume("a", SHOP, 5, 10, 0), helper])

        row = rows_of(report.largest(report.select([pool], None, "snap"), 0))[0]
        self.assertEqual([None, None, "orders", "pvc-1"], [row[key] for key in ("claim", "pv", "owner_claim", "owner_pv")])
        self.assertEqual(["a"], [row.volume.name for row in report.select([pool], None, "pvc-1")])
        total, = rows_of(report.totals(report.select([pool], None, "pvc-1", by_claim=True), "claim"))
        self.assertEqual(("orders", 6), (total["claim"], total["used"]))

    def test_a_helper_image_keeps_its_claim_during_the_next_refresh(self):
        first = Volume("snap", role=Role.SNAPSHOT, created_for=SHOP)
        second = Volume("snap", role=Role.SNAPSHOT, created_for=Owner("shop"), is_provisional=True)

        self.assertEqual(SHOP, self.refreshed("rbd", "rbd", [first], [second, OSError("lost")]).volumes[0].belongs_to)

    def test_totals_by_pool_follow_the_pool_of_the_rows_and_those_by_data_pool_the_data(self):
        volumes = [Volume("a", used=5, data_pool="kube"), Volume("b", used=7, data_pool="data")]
        rows = report.select([self.refreshed("rbd", "kube", volumes)], None, None)

        for by, expected in (("pool", {"kube": 12}), ("data_pool", {"kube": 5, "data": 7})):
            self.assertEqual(expected, {total[by]: total["used"] for total in rows_of(report.totals(rows, by))})

    def test_a_lower_bound_is_a_remark_and_not_a_note(self):
        rows = report.select([self.refreshed("cephfs", "fs", [Volume("a", SHOP, 5, 10, 2)])], None, None)

        total, = rows_of(report.totals(rows, "pool"))
        self.assertEqual((None, "lower bound: the snapshots of 1 are not measured"), (total["note"], total["remark"]))

    def test_the_columns_of_release_0_9_come_first(self):
        rows = report.select([pool := self.refreshed("rbd", "rbd", [Volume("a")])], None, None)
        for table, released in (
                (report.largest(rows, 0), "namespace claim kind pool name used size full snapshots age pv note "),
                (report.totals(rows, "namespace"), "namespace volumes used at_least size snapshots age note "),
                (report.totals(rows, "pool"), "kind pool volumes used at_least size snapshots age note "),
                (report.source_table([pool]), "pool kind volumes refreshed state problem ")):
            self.assertEqual(released, " ".join(rows_of(table)[0])[:len(released)])

    def test_a_volume_with_neither_usage_nor_size_comes_first_unless_known_ones_are_asked_for(self):
        volumes = [Volume("known", used=5), Volume("sized", size=50), Volume("retained")]
        rows = report.select([self.refreshed("cephfs", "fs", volumes)], None, None)

        self.assertEqual(["retained", "sized", "known"], [row["name"] for row in rows_of(report.largest(rows, 0))])
        self.assertEqual(["known"], [row["name"] for row in rows_of(report.largest(rows, 1, known_first=True))])

    def test_a_failure_is_logged_once(self):
        self.refreshed("rbd", "rbd", *[[unreadable("a", IndexError("odd")), OSError("lost")]] * 2)

        self.assertEqual(2, self.log.warning.call_count)

    def test_an_image_of_unknown_usage_is_sorted_by_its_size_and_makes_its_total_unknown(self):
        volumes = [Volume("small", SHOP, 5, 100, 0), Volume("unknown", SHOP, None, 50, 0), Volume("big", used=70)]
        rows = report.select([self.refreshed("rbd", "rbd", volumes)], None, None)

        self.assertEqual(["big", "unknown"], [row["name"] for row in rows_of(report.largest(rows, 2))])
        shop = rows_of(report.totals(rows, "namespace"))[1]
        self.assertEqual(("shop", None, 5, 150), (shop["namespace"], shop["used"], shop["at_least"], shop["size"]))

    def test_an_unreadable_pool_hides_no_other_and_passes_every_filter(self):
        good = self.refreshed("rbd", "good", [Volume("a", SHOP, 5, 10, 0), Volume("b", used=6, snapshots=0)])
        bad = self.refreshed("rbd", "bad", [PermissionError("denied")])
        rows = report.select([good, bad], "shop", "ord*")

        self.assertEqual([("bad", "*", "denied"), ("good", "a", None)],
                         [(row["pool"], row["name"], row["note"]) for row in rows_of(report.largest(rows, 1))])
        self.assertEqual([5, None], [total["used"] for total in rows_of(report.totals(rows, "pool"))])
        self.assertEqual([None, None], [total["used"] for total in rows_of(report.totals(rows, "namespace"))])

    def test_a_volume_keeps_its_values_and_their_age_when_reading_it_fails(self):
        old = Volume("a", SHOP, 5, 10, 0, measured_at=1000)

        pool = self.refreshed("rbd", "rbd", [old], [unreadable("a", TimeoutError("timed out"))])

        self.assertEqual([(5, 1000, "cannot be read: timed out")], [(one.used, one.measured_at, one.note) for one in pool.volumes])
        self.assertIn("timed out", report.find_problem(pool))

    def test_only_a_complete_refresh_removes_a_volume_and_its_series(self):
        first, second = Volume("a", used=1), Volume("b", used=2)

        self.assertEqual(2, len(self.refreshed("rbd", "rbd", [first, second], [first, OSError("lost")]).volumes))
        self.metrics.remove.assert_not_called()
        self.assertEqual([first], self.refreshed("rbd", "rbd", [first, second], [first]).volumes)
        self.metrics.remove.assert_called_once_with("rbd", "rbd", second)

    def test_a_file_system_that_cannot_be_read_keeps_its_quota_warning(self):
        volumes = [Volume("csi/full", SHOP, 95, 100, 0), Volume("roomy", used=5, size=100), Volume("unlimited", used=500)]

        checks = report.quota_checks([self.refreshed("cephfs", "fs", volumes, [OSError("no MDS")])], 0.9)

        self.assertEqual(["fs/csi/full (claim shop/orders) uses 95% of its quota"], checks["SUBVOLUME_NEAR_QUOTA"]["detail"])
        self.assertEqual(["fs: no MDS"], checks["SUBVOLUME_USAGE_UNKNOWN"]["detail"])

    def test_quotas_are_unknown_until_the_first_refresh_has_finished(self):
        self.assertEqual(["SUBVOLUME_USAGE_UNKNOWN"], list(report.quota_checks([self.refreshed("cephfs", "fs")], 0.9)))

    def test_the_pace_spreads_the_volumes_of_all_sources_over_time(self):
        pace = Pace(lambda: 4)
        pace.stopping = mock.Mock(threading.Event, **{"wait.return_value": False})

        with mock.patch.object(source.time, "monotonic", return_value=100):
            for _ in range(3):
                pace.wait()

        self.assertEqual([0, 0.25, 0.5], [call.args[0] for call in pace.stopping.wait.call_args_list])


class UpperBoundTests(SourceTests):
    UNSAMPLED = Volume("a", SHOP, 100, 200, 0, in_snapshots=0, object_prefix="rbd_data.a", data_cause=Cause.NOT_SAMPLED)

    def rows(self, *volumes):
        return report.select([self.refreshed("rbd", "rbd", volumes)], None, None)

    def cause_after(self, sample, *later):
        return self.refreshed("rbd", "rbd", [self.UNSAMPLED, lambda: (step for step in [sample])], *later).volumes[0].data_cause

    def test_a_row_names_its_upper_bounds_and_their_causes(self):
        for changes, columns, causes in (
                ({}, None, []),
                ({"used": 0, "data_cause": Cause.NOT_SAMPLED, "has_clones": True}, None, []),
                ({"data_cause": Cause.SPARSE}, "used", [Cause.SPARSE]),
                ({"has_clones": True}, "used", [Cause.CLONES]),
                ({"in_snapshots": 1}, "in_snapshots", [Cause.SNAPSHOTS]),
                ({"in_snapshots": 50, "data_cause": Cause.SPARSE}, "used, in_snapshots", [Cause.SPARSE, Cause.SNAPSHOTS])):
            with self.subTest(changes):
                row, = rows_of(report.largest(self.rows(Volume("a", **{"used": 100, "in_snapshots": 0, **changes})), 0))
                remark = "upper bound: " + "; ".join(cause.value for cause in causes) if causes else None
                self.assertEqual((columns, remark, None), (row["upper_bound"], row["remark"], row["note"]))

    def test_a_total_is_marked_unless_its_upper_bounds_are_a_negligible_part(self):
        def marked(*others):
            return rows_of(report.totals(self.rows(self.UNSAMPLED, *others), "pool"))[0]["upper_bound"]

        self.assertEqual("used, at_least", marked(Volume("b", used=1000, in_snapshots=0)))
        self.assertIsNone(marked(Volume("b", used=10_000, in_snapshots=0)))
        self.assertEqual("at_least", marked(Volume("unknown")))

    def test_a_sample_clears_the_mark_only_of_the_objects_that_it_has_seen(self):
        full = Sample("a", "rbd_data.a", 100, None)

        self.assertIsNone(self.cause_after(full))
        self.assertEqual(Cause.NOT_SAMPLED, self.metrics.publish.call_args_list[0].args[2].data_cause)
        self.assertIsNone(self.metrics.publish.call_args.args[2].data_cause)
        self.assertIsNone(self.cause_after(full, [self.UNSAMPLED]))
        for later in (replace(self.UNSAMPLED, used=150), replace(self.UNSAMPLED, object_prefix="rbd_data.b")):
            self.assertEqual(Cause.NOT_SAMPLED, self.cause_after(full, [later]))

    def test_a_sparse_image_keeps_its_cause_while_it_grows(self):
        self.assertEqual(Cause.SPARSE, self.cause_after(Sample("a", "rbd_data.a", 100, Cause.SPARSE), [replace(self.UNSAMPLED, used=150)]))


class ListingTests(SourceTests):
    PLAIN = Volume("plain", SHOP, None, 100, 0, note="has no fast-diff", listing_prefix="rbd_data.a")
    COUNTED = Count("plain", "rbd_data.a", 8, 0, listed_at=1000)

    @staticmethod
    def listing(*counts):
        return lambda: (count for count in counts)

    def values(self, *refreshes):
        pool = self.refreshed("rbd", "rbd", *refreshes)
        self.assertIsNone(report.find_problem(pool))
        return [(volume.used, volume.note, volume.remark) for volume in pool.volumes]

    def test_a_long_listing_delays_no_refresh_and_fills_in_its_rows_later(self):
        may_end = threading.Event()
        self.addCleanup(may_end.set)

        def slow():
            may_end.wait(60)
            yield self.COUNTED

        sizes = iter([5, 6])
        pool = Source("rbd", "rbd", lambda: (step for step in [Volume("fast", used=next(sizes), snapshots=0), self.PLAIN, slow]))
        for used in (5, 6):
            pool.refresh_if_due(0, Pace(lambda: 1e9), Pace(lambda: 1e9))
            pool._thread.join(30)
            self.assertEqual([("fast", used), ("plain", None)], [(row.volume.name, row.volume.used) for row in report.list_rows(pool)])

        state, = rows_of(report.source_table([pool]))
        self.assertEqual(("idle", None, "running"), (state["state"], state["problem"], state["listing"]))
        with mock.patch.object(source, "_SHORT_LISTING_S", 0):
            self.assertEqual((False, True), (pool.is_busy(with_long_listing=False), pool.is_busy(with_long_listing=True)))
        with mock.patch.object(source, "_SHORT_LISTING_S", 600):
            self.assertTrue(pool.is_busy(with_long_listing=False))
        may_end.set()
        pool.join(60)
        self.assertEqual(([6, 8], False), ([volume.used for volume in pool.volumes], pool.is_listing))
        self.assertEqual(8, self.metrics.publish.call_args.args[2].used)

    def test_a_count_lasts_until_the_next_one_is_complete(self):
        unfinished = Count("plain", "rbd_data.a", remark="counting", is_provisional=True)

        self.assertEqual([(None, "has no fast-diff", "counting")], self.values([self.PLAIN, self.listing(unfinished)]))
        self.assertEqual([(8, None, None)], self.values([self.PLAIN, self.listing(self.COUNTED)], [self.PLAIN, self.listing(unfinished)]))

    def test_a_failed_listing_makes_the_usage_unknown_and_is_not_a_problem_of_the_source(self):
        refreshes = [[self.PLAIN, self.listing(count)] for count in (self.COUNTED, Count("plain", "rbd_data.a", remark="denied"))]

        self.assertEqual([(None, "has no fast-diff", "denied")], self.values(*refreshes))

    def test_a_new_image_does_not_get_the_count_of_an_old_one_with_its_name(self):
        new = Volume("plain", note="has no fast-diff", listing_prefix="rbd_data.b")

        self.assertEqual([(None, "has no fast-diff", None)],
                         self.values([self.PLAIN, self.listing(self.COUNTED)], [new, self.listing(self.COUNTED)]))
