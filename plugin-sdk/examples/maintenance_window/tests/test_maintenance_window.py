"""Run with: python3 -m unittest discover tests"""

import errno
import json
import sys
import unittest
from datetime import datetime, timedelta, timezone
from pathlib import Path

PLUGIN = Path(__file__).resolve().parent.parent
# `mgrp module sdk` creates .sdk in a copy of this directory. In the repository, the SDK is two levels up.
sys.path += [str(PLUGIN), str(PLUGIN / ".sdk"), str(PLUGIN.parent.parent / "python")]

from mgrp_cluster import Cluster, ClusterError  # noqa: E402
from windows import FLAGS, Window  # noqa: E402

NAME = "maintenance_window"
CHECK = "MAINTENANCE_WINDOW_OPEN"
FRIDAY = 4


def utc(text: str) -> datetime:
    return datetime.fromisoformat(text).replace(tzinfo=timezone.utc)


def flags_of(cluster: Cluster) -> set[str]:
    return set(cluster.json("osd dump")["flags"].split(",")) & set(FLAGS)


class MaintenanceWindow(unittest.TestCase):
    """The tests share a cluster. Each starts on a Friday at noon, with an empty store and no flags."""

    cluster: Cluster
    now = utc("2026-01-01T00:00")

    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = Cluster(PLUGIN)
        cls.addClassCleanup(cls.cluster.close)

    def setUp(self) -> None:
        self.cluster.ceph(f"mgr module disable {NAME}")
        self.cluster.ceph(f"module purge {NAME} --yes-i-really-mean-it")
        for flag in self.flags():
            self.cluster.ceph(f"osd unset {flag}")
        friday = self.now + timedelta(days=(FRIDAY - self.now.weekday()) % 7 or 7)
        self.advance((friday.replace(hour=12, minute=0) - self.now) // timedelta(minutes=1))
        self.set_interval("1h")
        self.cluster.ceph(f"mgr module enable {NAME}")

    def advance(self, minutes: int = 0, hours: int = 0) -> None:
        minutes += 60 * hours
        MaintenanceWindow.now += timedelta(minutes=minutes)
        self.cluster.advance(f"{minutes}m")

    def set_interval(self, interval: str) -> None:
        self.cluster.ceph(f"config set mgr mgr/{NAME}/interval {interval}")

    def flags(self) -> set[str]:
        return flags_of(self.cluster)

    def store(self) -> list[str]:
        return [key.removeprefix(f"mgr/{NAME}/") for key in self.cluster.json(f"config-key dump mgr/{NAME}/")]

    def changes(self) -> list[tuple[str, str]]:
        return [(action["command"], action["result"]) for action in self.cluster.json(f"module actions {NAME}")]

    def add_saturday(self, **arguments: str) -> None:
        defaults = {"name": "patching", "days": "sat", "at": "02:00", "duration": "4h", "flags": "noout", "timezone": "UTC"}
        self.cluster.ceph("maintenance add " + " ".join({**defaults, **arguments}.values()))

    def test_a_weekly_window_opens_and_closes(self) -> None:
        self.add_saturday()
        self.advance(hours=13, minutes=50)
        self.assertEqual(set(), self.flags())
        self.advance(minutes=10)
        self.assertEqual({"noout"}, self.flags())
        self.assertEqual(1, self.cluster.metric("open"))
        self.assertTrue(json.loads(self.cluster.request("GET", "/status").text)["open"])
        self.advance(hours=4)
        self.assertEqual(set(), self.flags())

    def test_each_week_sets_and_clears_once(self) -> None:
        self.set_interval("1d")
        self.add_saturday(duration="2d")
        self.advance(hours=14 * 24)
        self.assertEqual([("osd set key=noout", "ok"), ("osd unset key=noout", "ok")] * 2, self.changes())

    def test_overlapping_windows_keep_a_flag_until_the_last_one_closes(self) -> None:
        self.add_saturday(days="fri", at="13:00", duration="2h", flags="noout,noscrub")
        self.cluster.ceph("maintenance start 2h noout,norebalance")
        self.advance(hours=2)
        self.assertEqual({"noout", "noscrub"}, self.flags())
        self.advance(hours=1)
        self.assertEqual(set(), self.flags())

    def test_a_reload_or_failover_keeps_the_flags_and_the_next_run_clears_them(self) -> None:
        def restart_manager() -> None:
            active = self.cluster.get("mgr_map")["active_name"]
            self.cluster.prompt(f"stop mgr.{active}")
            self.cluster.prompt(f"start mgr.{active}")

        for reason, replace_run in [("reload", lambda: self.cluster.ceph(f"module reload {NAME}")),
                                    ("failover", self.cluster.failover), ("exit", restart_manager)]:
            with self.subTest(reason):
                self.cluster.ceph("maintenance start 1h")
                replace_run()
                self.assertEqual({"noout"}, self.flags())
                self.advance(hours=1)
                self.assertEqual(set(), self.flags())

    def test_a_flag_is_not_orphaned_if_its_run_never_learns_that_it_was_set(self) -> None:
        # A supplied reply stays for all tests, so no other test uses this flag.
        self.cluster.set_reply({"prefix": "osd set", "key": "nosnaptrim"}, errno=errno.ETIMEDOUT, message="no reply")
        with self.assertRaisesRegex(ClusterError, "no reply"):
            self.cluster.ceph("maintenance start 1h nosnaptrim")
        self.cluster.ceph("osd set nosnaptrim")
        self.cluster.ceph(f"module reload {NAME}")
        self.advance(hours=1)
        self.assertEqual(set(), self.flags())

    def test_a_flag_that_cannot_be_cleared_fails_the_schedule_and_is_retried(self) -> None:
        unset = {"prefix": "osd unset", "key": "noin"}  # No other test uses this flag.
        self.cluster.ceph("maintenance start 1h noin")
        self.cluster.set_reply(unset, errno=errno.ETIMEDOUT, message="no quorum")
        with self.assertRaisesRegex(ClusterError, "no quorum"):
            self.advance(hours=1)
        self.cluster.set_reply(unset)
        self.advance(hours=1)
        self.assertEqual([("osd unset key=noin", "failed"), ("osd unset key=noin", "ok")], self.changes()[1:])
        self.assertNotIn("owned/noin", self.store())

    def test_disabling_clears_only_its_own_flags(self) -> None:
        self.cluster.ceph("osd set noscrub")
        self.cluster.ceph("maintenance start 1h noout,noscrub")
        self.cluster.ceph(f"mgr module disable {NAME}")
        self.assertEqual({"noscrub"}, self.flags())

    def test_stop_closes_a_weekly_window_until_next_week(self) -> None:
        opens = self.now + timedelta(hours=1)
        self.add_saturday(days="fri", at="13:00")
        self.advance(hours=2)
        [detail] = self.cluster.json("health detail")["checks"][CHECK]["detail"]
        self.assertIn(f"until {opens:%Y-%m-%d} 17:00 UTC", detail["message"])
        self.cluster.ceph("maintenance stop")
        self.advance(hours=1)
        self.assertEqual(set(), self.flags())
        self.assertNotIn(CHECK, self.cluster.json("health")["checks"])
        [row] = self.cluster.json("maintenance ls")
        self.assertEqual((opens + timedelta(weeks=1)).timestamp(), row["opens"])

    def test_removing_an_open_window_closes_it(self) -> None:
        self.add_saturday(days="daily", at="11:00")
        self.assertEqual({"noout"}, self.flags())
        self.cluster.ceph("maintenance rm patching")
        self.assertEqual((set(), []), (self.flags(), self.cluster.json("maintenance ls")))

    def test_an_invalid_argument_is_named_and_nothing_is_stored(self) -> None:
        for name, value in [("name", "a/b"), ("name", "manual"), ("days", "caturday"), ("at", "25:00"), ("duration", "4"),
                            ("duration", "8d"), ("flags", "pause"), ("timezone", "Mars/Olympus"), ("timezone", "../x")]:
            with self.subTest(value):
                with self.assertRaises(ClusterError) as raised:
                    self.add_saturday(**{name: value})
                self.assertEqual(errno.EINVAL, raised.exception.errno)
                self.assertIn(value, str(raised.exception))
        self.assertEqual([], self.store())


class LaggingMap(unittest.TestCase):
    """A replaced document stays replaced, so this test has its own cluster."""

    def test_a_flag_that_was_already_set_stays_even_if_the_managers_map_lags(self) -> None:
        with Cluster(PLUGIN, options={"interval": "1h"}) as cluster:
            cluster.set_document("osd_map", cluster.get("osd_map"))
            cluster.ceph("osd set noout")
            cluster.ceph("maintenance start 1h noout,norebalance")
            self.assertEqual({"noout", "norebalance"}, flags_of(cluster))
            cluster.advance("1h")
            self.assertEqual({"noout"}, flags_of(cluster))


class Calendar(unittest.TestCase):
    def test_a_window_keeps_its_length_when_the_clocks_change(self) -> None:
        window = Window.weekly("sun", "1:00", "4h", "noout", "Europe/Berlin")
        self.assertEqual((utc("2026-03-29T00:00"), utc("2026-03-29T04:00")), window.period(utc("2026-03-23T12:00")))
