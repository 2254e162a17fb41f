"""Run with: python3 -m unittest discover tests"""

import errno
import json
import sys
import unittest
from datetime import datetime, timezone
from pathlib import Path

PLUGIN = Path(__file__).resolve().parent.parent
# `mgrp module sdk` creates .sdk in a copy of this directory. In the repository, the SDK is two levels up.
sys.path += [str(PLUGIN / ".sdk"), str(PLUGIN.parent.parent / "python")]

from mgr_testing import FakeCluster  # noqa: E402


def utc(text):
    return datetime.fromisoformat(text).replace(tzinfo=timezone.utc)


class MaintenanceWindow(unittest.TestCase):
    def setUp(self):
        self.flags = set()
        self.map_lags = False
        self.cluster = FakeCluster(strict=True, now=utc("2026-03-20T12:00"), commands={  # a Friday
            "osd set": lambda cmd: self.change(self.flags | {cmd["key"]}),
            "osd unset": lambda cmd: self.change(self.flags - {cmd["key"]}),
            "osd dump": lambda cmd: (0, json.dumps(self.osd_map()), ""),
        })
        self.change(set())
        self.module = self.cluster.load(PLUGIN)
        self.module.set_option("interval", "10m")

    def osd_map(self):
        return {"flags": ",".join(["sortbitwise", *self.flags])}

    def change(self, flags):
        self.flags = flags
        if not self.map_lags:
            self.cluster.set_document("osd_map", self.osd_map())
        return 0, "", ""

    def add_saturday(self, **arguments):
        return self.module.command("maintenance add", **{"name": "patching", "days": "sat", "at": "02:00", "duration": "4h", **arguments})

    def test_a_weekly_window_opens_and_closes(self):
        self.module.command("maintenance add", name="patching", days="sat", at="02:00", duration="4h")
        self.cluster.advance("13h50m")
        self.assertEqual(set(), self.flags)
        self.cluster.advance("10m")
        self.assertEqual({"noout"}, self.flags)
        self.assertEqual(1, self.module.metric("open"))
        self.assertTrue(self.module.route("GET", "/status").json()["open"])
        self.cluster.advance("4h")
        self.assertEqual(set(), self.flags)

    def test_each_week_sets_and_clears_once(self):
        self.add_saturday()
        self.cluster.advance("2w")
        changes = [sent["cmd"]["prefix"] for sent in self.cluster.sent if sent["cmd"]["prefix"] != "osd dump"]
        self.assertEqual(["osd set", "osd unset"] * 2, changes)

    def test_a_flag_that_was_already_set_stays_even_if_the_managers_map_lags(self):
        self.map_lags = True
        self.change({"noout"})
        self.module.command("maintenance start", duration="1h", flags="noout,norebalance")
        self.assertEqual({"noout", "norebalance"}, self.flags)
        self.cluster.advance("1h")
        self.assertEqual({"noout"}, self.flags)

    def test_overlapping_windows_keep_a_flag_until_the_last_one_closes(self):
        self.add_saturday(flags="noout,noscrub")
        self.module.command("maintenance start", duration="15h", flags="noout,norebalance")
        self.cluster.advance("15h")
        self.assertEqual({"noout", "noscrub"}, self.flags)
        self.cluster.advance("3h")
        self.assertEqual(set(), self.flags)

    def test_a_reload_or_failover_keeps_the_flags_and_the_next_run_clears_them(self):
        for reason in ("reload", "failover", "exit"):
            with self.subTest(reason):
                self.module.command("maintenance start", duration="1h")
                self.module.stop(reason)
                self.cluster.advance("2h")  # the window closes while no manager is active
                self.assertEqual({"noout"}, self.flags)
                self.module = self.cluster.load(PLUGIN)
                self.cluster.advance(0)
                self.assertEqual(set(), self.flags)

    def test_a_crash_right_after_setting_a_flag_does_not_orphan_it(self):
        def set_and_crash(cmd):
            self.change({cmd["key"]})
            raise SystemExit

        self.cluster.commands["osd set"] = set_and_crash
        with self.assertRaises(SystemExit):
            self.module.command("maintenance start", duration="1h")
        self.cluster.load(PLUGIN)
        self.cluster.advance("1h")
        self.assertEqual(set(), self.flags)

    def test_a_flag_that_cannot_be_cleared_fails_the_schedule_and_is_retried(self):
        self.module.command("maintenance start", duration="1h")
        unset, self.cluster.commands["osd unset"] = self.cluster.commands["osd unset"], (-errno.ETIMEDOUT, "", "no quorum")
        with self.assertRaisesRegex(RuntimeError, "no quorum"):
            self.cluster.advance("1h")
        self.cluster.commands["osd unset"] = unset
        self.cluster.advance("10m")
        self.assertEqual(set(), self.flags)

    def test_disabling_clears_only_its_own_flags(self):
        self.change({"noscrub"})
        self.module.command("maintenance start", duration="1h", flags="noout,noscrub")
        self.module.stop("disable")
        self.assertEqual({"noscrub"}, self.flags)

    def test_stop_closes_a_weekly_window_until_next_week(self):
        self.add_saturday()
        self.cluster.advance("15h")
        self.assertIn("until 2026-03-21 06:00 UTC", self.cluster.health["MAINTENANCE_WINDOW_OPEN"]["detail"][0])
        self.module.command("maintenance stop")
        self.cluster.advance("1h")
        self.assertEqual((set(), {}), (self.flags, self.cluster.health))
        self.assertEqual(utc("2026-03-28T02:00").timestamp(), self.module.table("maintenance ls")[0]["opens"])

    def test_removing_an_open_window_closes_it(self):
        self.add_saturday(days="daily", at="11:00")
        self.assertEqual({"noout"}, self.flags)
        self.module.command("maintenance rm", name="patching")
        self.assertEqual((set(), []), (self.flags, self.module.table("maintenance ls")))

    def test_a_window_keeps_its_length_when_the_clocks_change(self):
        self.add_saturday(days="sun", at="1:00", timezone="Europe/Berlin")
        self.cluster.advance("3d")
        [row] = self.module.table("maintenance ls")
        self.assertEqual((utc("2026-03-29T00:00").timestamp(), utc("2026-03-29T04:00").timestamp()), (row["opens"], row["closes"]))

    def test_an_invalid_argument_is_named_and_nothing_is_stored(self):
        for name, value in [("name", "a/b"), ("name", "manual"), ("days", "caturday"), ("at", "25:00"), ("duration", "4"),
                            ("duration", "8d"), ("flags", "pause"), ("timezone", "Mars/Olympus"), ("timezone", "../x")]:
            with self.subTest(value):
                result = self.add_saturday(**{name: value})
                self.assertEqual(-errno.EINVAL, result.retval)
                self.assertIn(value, result.stderr)
        self.assertEqual({}, self.cluster.store)
