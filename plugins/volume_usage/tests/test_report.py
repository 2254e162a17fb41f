"""What the module reports about volumes that are unknown, unreadable or gone. These tests need no Ceph."""

import sys
import threading
import unittest
from pathlib import Path
from unittest import mock

PLUGIN = Path(__file__).resolve().parents[1]
SDK = PLUGIN.parents[1] / "plugin-sdk/python"
sys.path[:0] = [str(SDK), str(PLUGIN.parent)]

from volume_usage import report, source  # noqa: E402
from volume_usage.source import Pace, Source  # noqa: E402
from volume_usage.volume import Owner, Volume, unreadable  # noqa: E402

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
    def test_a_provisional_value_does_not_replace_a_measured_one(self):
        first, bound = Volume("a", used=9), Volume("a", used=2, is_provisional=True)

        self.assertEqual([bound], self.refreshed("rbd", "rbd", [bound, OSError("lost")]).volumes)
        self.assertEqual([first], self.refreshed("rbd", "rbd", [first], [bound, OSError("lost")]).volumes)

    def test_a_failure_is_logged_once(self):
        self.refreshed("rbd", "rbd", *[[unreadable("a", IndexError("odd")), OSError("lost")]] * 2)

        self.assertEqual(2, self.log.warning.call_count)

    def test_an_image_of_unknown_usage_displaces_no_known_one_and_makes_its_total_unknown(self):
        volumes = [Volume("small", SHOP, 5, 100, 0), Volume("unknown", SHOP, None, 50, 0), Volume("big", used=70)]
        rows = report.select([self.refreshed("rbd", "rbd", volumes)], None, None)

        self.assertEqual(["big", "small"], [row["name"] for row in rows_of(report.largest(rows, 2))])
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
