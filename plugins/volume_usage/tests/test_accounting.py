"""The breakdown of a pool, the comparison with PersistentVolumes, and the counting of objects. These tests need no Ceph."""

import errno
import json
import struct
import sys
import unittest
import uuid
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

PLUGIN = Path(__file__).resolve().parents[1]
SDK = PLUGIN.parents[1] / "plugin-sdk/python"
sys.path[:0] = [str(SDK), str(PLUGIN.parent)]
sys.path.append(str(SDK / "standins"))

from object_format import ErrorResponse  # noqa: E402
from test_report import SHOP, SourceTests, rows_of  # noqa: E402
from volume_usage import breakdown, objects, orphans, report  # noqa: E402
from volume_usage.pools import Pools  # noqa: E402
from volume_usage.volume import Role, Volume  # noqa: E402

MIB = 1024 * 1024
HEAD = -2


def image(name, used, in_snapshots=0, data_pool="kube", **more):
    return Volume(name, SHOP, used and used * MIB, 100 * MIB, 0, in_snapshots=in_snapshots * MIB, data_pool=data_pool, **more)


def name_of(number):
    return f"csi-vol-{uuid.UUID(int=number)}"


def list_of(*specs):
    return json.dumps({"kind": "List", "items": [{"kind": "PersistentVolume", "spec": spec} for spec in specs]})


class BreakdownTests(SourceTests):
    def account(self, pool, stored, *refreshes):
        pools = Pools([self.refreshed("rbd", "kube", *refreshes)], rbd=frozenset(["kube", "coded"]))
        row = rows_of(breakdown.table(pools, [pool], {pool: stored * MIB} if stored else {}))[0]
        return [row[key] and row[key] // MIB for key in ("volumes", "snapshots", "trash", "remainder", "excess")], row["note"]

    def test_each_byte_is_in_one_part_of_the_pool_that_holds_it(self):
        volumes = [image("a", 30, 10), image("b", 5, role=Role.SNAPSHOT), image("c", 7, 3, is_trashed=True), image("d", 9, 0, "coded")]

        self.assertEqual(([20, 15, 7, 0, 0], None), self.account("kube", 42, volumes))
        self.assertEqual([9, 0, 0, 11, 0], self.account("coded", 20, volumes)[0])

    def test_a_sum_that_is_too_high_is_explained(self):
        parts, note = self.account("kube", 10, [image("a", 40)])

        self.assertEqual([40, 0, 0, 0, 30], parts)
        self.assertIn("sparse", note)

    def test_missing_data_is_not_zero(self):
        self.assertEqual([None] * 5, self.account("coded", 10, [OSError("lost")])[0])
        self.assertEqual([4, 0, 0, None, None], self.account("kube", None, [image("a", 4)])[0])
        parts, note = self.account("kube", 10, [image("a", None)])
        self.assertEqual([None, None, None, 10, 0], parts)
        self.assertIn("1 volume(s) is unknown", note)


class OrphanTests(SourceTests):
    def rows(self, *more):
        volumes = [image(name_of(number), number, role=Role.VOLUME, clients=("10.0.0.1:0/1",)) for number in (1, 2, 3)]
        return report.select([self.refreshed("rbd", "kube", [*volumes, *more])], None, None)

    def test_only_live_volumes_of_ceph_csi_that_the_list_does_not_mention_are_reported(self):
        rows = self.rows(image("vm-disk", 9), image(name_of(4) + "-temp", 0, role=Role.TEMPORARY),
                         image(name_of(5), 9, role=Role.VOLUME, is_trashed=True))
        listed = orphans.parse(list_of({"csi": {"volumeHandle": f"0001-0009-rook-ceph-0000000000000002-{uuid.UUID(int=1)}"}},
                                       {"rbd": {"image": name_of(2)}}))

        self.assertEqual([(name_of(3), 1, "not in this list; open by 10.0.0.1:0/1")],
                         [(row["name"], row["clients"], row["note"]) for row in rows_of(orphans.table(listed, rows))])

    def test_input_that_is_not_a_list_of_persistent_volumes_is_refused(self):
        claims = json.dumps({"items": [{"kind": "PersistentVolumeClaim", "spec": {}}]})
        for text in (None, " ", "NAME CAPACITY", "[]", '{"items": [1]}', "[" * 100000, claims, list_of()):
            with self.subTest(text and text[:20]), self.assertRaises(ErrorResponse):
                orphans.parse(text)

    def test_a_list_that_windows_has_saved_reads_like_a_clean_one(self):
        text = list_of({"csi": {"volumeHandle": name_of(9)}})
        for saved in ("\ufeff" + text + "\r\n", text.encode("utf-16")):
            self.assertEqual(orphans.parse(text), orphans.parse(saved))
        with self.assertRaises(ErrorResponse):
            orphans.parse(b"\xff\xfe\xff")

    def test_a_foreign_list_is_refused_and_not_confused_with_an_unfinished_refresh(self):
        listed = orphans.parse(list_of({"csi": {"volumeHandle": name_of(9)}}))
        for rows, code in ((self.rows(), errno.EINVAL), (self.rows(OSError("lost")), errno.EAGAIN)):
            with self.assertRaises(ErrorResponse) as refusal:
                orphans.require_match(listed, rows)
            self.assertEqual(-code, refusal.exception.format_response()[0])


class Absent(Exception):
    pass


class ObjectTests(unittest.TestCase):
    def setUp(self):
        patch = mock.patch.object(objects, "rados", SimpleNamespace(
            LIBRADOS_SNAP_HEAD=HEAD, LIBRADOS_ALL_NSPACES="\1", ObjectNotFound=Absent))
        patch.start()
        self.addCleanup(patch.stop)
        self.found = objects.Found(objects.Layout("kube", "", "rbd_data.a", 10, 1, [(1, 35), (2, 35), (HEAD, 35)]))

    def list(self, names, limit=100, error=Absent):
        listing = iter([SimpleNamespace(key=name, nspace="") for name in names])
        ioctx = mock.Mock(**{"list_objects.return_value": listing, "stat.side_effect": error})
        return sum(objects.list_pool(ioctx, {("", "rbd_data.a"): self.found}, limit))

    def test_object_maps_count_each_version_once_and_the_last_object_up_to_the_end(self):
        maps = {".0000000000000001": 0b01_01_00_00, ".0000000000000002": 0b11_01_00_01, "": 0b11_00_00_11}
        ioctx = SimpleNamespace(read=lambda name, _: struct.pack("<10xQB", 4, maps[name[len("rbd_object_map.a"):]]))

        self.assertEqual((35, 20), objects.read_maps(ioctx, "a", self.found.layout))

    def test_a_listing_counts_only_the_objects_of_the_image(self):
        names = ["rbd_data.a.0", "rbd_data.a.3", "rbd_data.a.3", "rbd_data.a.ffffffffffff", "rbd_data.a.x", "rbd_data.b.1", "other"]

        self.assertEqual((7, 15, [0, 3]), (self.list(names), self.found.bytes, list(self.found)))

    def test_a_listing_that_is_too_long_or_has_failed_silently_gives_no_count(self):
        self.assertRaises(objects.TooManyObjects, self.list, ["a", "b"], limit=1)
        self.assertRaises(PermissionError, self.list, [], error=PermissionError)
        with mock.patch.object(objects.time, "monotonic", side_effect=[0, objects.OSD_TIMEOUT_S]):
            self.assertRaises(TimeoutError, self.list, [])
