"""The counting and sampling of an image's objects. These tests need no Ceph."""

import struct
import unittest
from types import SimpleNamespace
from unittest import mock

import test_accounting  # noqa: F401 (sets the path)
from volume_usage import images, objects, samples
from volume_usage.bounds import Cause
from volume_usage.volume import Count, Sample, Volume

HEAD = -2
BLOCK = 4096
OBJECT = 16 * BLOCK


class Failure(Exception):
    pass


class Absent(Failure):
    pass


class Denied(Failure):
    pass


def fake_pool(contents, versions=None):
    """Has the objects of the image `rbd_data.a`. `versions` maps an index to its version in each snapshot, by default 1."""
    pool = mock.MagicMock()
    reading = SimpleNamespace(snapshot=HEAD, index=None)

    def find(name):
        reading.index = int(name.rpartition(".")[2], 16) if name.startswith("rbd_data.a.") else None
        if reading.index not in contents:
            raise Absent
        return contents[reading.index]

    pool.__enter__.return_value = pool
    pool.set_read.side_effect = lambda snapshot: setattr(reading, "snapshot", snapshot)
    pool.stat.side_effect = lambda name: (len(find(name)), None)
    pool.read.side_effect = lambda name, length, offset: find(name)[offset:offset + length]
    pool.get_last_version.side_effect = lambda: (versions or {}).get(reading.index, {}).get(reading.snapshot, 1)
    pool.list_objects.side_effect = lambda: iter([SimpleNamespace(key=f"rbd_data.a.{index:016x}", nspace="") for index in contents])
    return pool


class RadosTests(unittest.TestCase):
    def setUp(self):
        rados = SimpleNamespace(LIBRADOS_SNAP_HEAD=HEAD, LIBRADOS_ALL_NSPACES="\1", Error=Failure, ObjectNotFound=Absent,
                                PermissionError=Denied)
        for module in (objects, samples, images):
            patch = mock.patch.object(module, "rados", rados)
            patch.start()
            self.addCleanup(patch.stop)


class ObjectTests(RadosTests):
    def setUp(self):
        super().setUp()
        self.found = objects.Found(objects.Layout("kube", "", "rbd_data.a", 10, 1, [(1, 35), (2, 35), (HEAD, 35)]))

    def list(self, names, limit=100, error=Absent):
        listing = iter([SimpleNamespace(key=name, nspace="") for name in names])
        ioctx = mock.Mock(**{"list_objects.return_value": listing, "stat.side_effect": error})
        return sum(objects.list_pool(ioctx, {("", "rbd_data.a"): self.found}, limit))

    def read_maps(self, states, pool):
        maps = dict(zip((".0000000000000001", ".0000000000000002", ""), states))
        ioctx = SimpleNamespace(read=lambda name, _: struct.pack("<10xQB", 4, maps[name[len("rbd_object_map.a"):]]))
        return objects.read_maps(ioctx, "a", self.found.layout, pool)

    def test_object_maps_count_each_version_once_and_the_last_object_up_to_the_end(self):
        usage = self.read_maps([0b01_01_00_00, 0b11_01_00_01, 0b11_00_00_11], fake_pool(dict.fromkeys(range(4), b"x")))

        self.assertEqual((35, 20, [0, 3]), (usage.total, usage.in_snapshots, list(usage.current.indexes_at(0))))

    def test_an_image_that_was_not_rolled_back_costs_two_requests(self):
        pool = fake_pool(dict.fromkeys(range(3), b"x"), {0: {2: 5, HEAD: 5}, 2: {HEAD: 6}})

        usage = self.read_maps([0b01_01_01_00, 0b01_11_11_00, 0b11_11_01_00], pool)

        self.assertEqual((50, 20, 2), (usage.total, usage.in_snapshots, pool.stat.call_count))

    def test_objects_after_a_rollback_are_not_taken_for_those_of_the_previous_snapshot(self):
        for versions in ({HEAD: 7}, {2: 7, HEAD: 7}):
            pool = fake_pool(dict.fromkeys(range(2), b"x"), dict.fromkeys(range(2), versions))
            self.assertEqual((40, 20), self.read_maps([0b01_01_00_00, 0b11_11_00_00, 0b11_11_00_00], pool)[:2])

    def test_a_key_without_the_data_pool_still_gets_the_count_of_the_maps(self):
        self.assertEqual((5, 0), self.read_maps([0b01, 0b11, 0b11], mock.Mock(**{"stat.side_effect": Denied}))[:2])

    def test_a_listing_counts_only_the_objects_of_the_image(self):
        names = ["rbd_data.a.0", "rbd_data.a.3", "rbd_data.a.3", "rbd_data.a.ffffffffffff", "rbd_data.a.x", "rbd_data.b.1", "other"]

        self.assertEqual((7, 15, [0, 3]), (self.list(names), self.found.bytes, list(self.found)))

    def test_a_listing_that_is_too_long_or_has_failed_silently_gives_no_count(self):
        self.assertRaises(objects.TooManyObjects, self.list, ["a", "b"], limit=1)
        self.assertRaises(PermissionError, self.list, [], error=PermissionError)
        with mock.patch.object(objects.time, "monotonic", side_effect=[0, objects.OSD_TIMEOUT_S]):
            self.assertRaises(TimeoutError, self.list, [])


class ScanTests(RadosTests):
    FULL = b"x" * OBJECT

    def scan(self, contents, size=1000 * OBJECT, parent=None, saved=0, pool=None):
        """Returns the last count, and the cause of the sample."""
        layout = objects.Layout("kube", "", "rbd_data.a", OBJECT, 1, [(HEAD, size)])
        image = images.Image(images.Entry("a", "a", False), Volume("a"), layout, parent, None)
        self.pool = pool or fake_pool(contents)
        given = images.ScanInput(10_000, {}, {} if saved is None else {"kube": saved})
        steps = list(images._scan_pools(SimpleNamespace(open_ioctx=lambda _: self.pool), {"kube": [image]}, lambda: given))
        self.cost = sum(step for step in steps if isinstance(step, int))
        return [step.used for step in steps if isinstance(step, Count)][-1], *(step.cause for step in steps if isinstance(step, Sample))

    def test_full_objects_have_no_cause_and_cost_a_fixed_number_of_paced_reads(self):
        self.assertEqual((334 * OBJECT, None), self.scan(dict.fromkeys(range(0, 1000, 3), self.FULL)))
        self.assertEqual((64, 334 + 64 * objects.STAT_COST), (self.pool.read.call_count, self.cost))

    def test_the_end_of_the_image_is_not_a_hole(self):
        self.assertEqual((OBJECT + 512, None), self.scan({0: self.FULL, 1: b"x" * 512}, size=OBJECT + 512))

    def test_holes_are_found_wherever_they_are(self):
        hole = bytes(2 * BLOCK)
        for content in (hole + self.FULL[len(hole):], self.FULL[len(hole):], b"x" * BLOCK + hole + b"x" * 13 * BLOCK):
            self.assertEqual((100 * OBJECT, Cause.SPARSE), self.scan(dict.fromkeys(range(100), content)))
        self.assertEqual(Cause.SPARSE, self.scan({index: self.FULL if index < 95 else b"x" for index in range(100)})[1])

    def test_the_sample_of_a_sparse_image_ends_at_the_first_hole(self):
        self.scan(dict.fromkeys(range(100), bytes(OBJECT)))

        self.assertEqual(1, self.pool.read.call_count)

    def test_the_empty_objects_of_a_clone_are_not_counted(self):
        self.assertEqual((4 * OBJECT, None), self.scan({index: b"" if index > 3 else self.FULL for index in range(100)}, parent="b"))
        self.assertEqual((0,), self.scan(dict.fromkeys(range(100), b""), parent="b"))

    def test_a_clone_without_empty_objects_is_not_examined_object_by_object(self):
        self.assertEqual((500 * OBJECT, Cause.SPARSE_CLONE), self.scan(dict.fromkeys(range(500), b"x"), parent="b"))
        self.assertLess(self.pool.stat.call_count, 20)

    def test_compression_is_a_cause_unless_it_is_known_to_save_little(self):
        causes = [self.scan({0: self.FULL}, saved=saved)[1] for saved in (OBJECT // 2, None, OBJECT // 100)]

        self.assertEqual([Cause.COMPRESSION, Cause.COMPRESSION, None], causes)

    def test_a_sample_that_fails_leaves_the_count_marked(self):
        pool = fake_pool({0: self.FULL})
        pool.read.side_effect = Denied

        self.assertEqual((OBJECT, Cause.NOT_SAMPLED), self.scan(None, pool=pool))


class TrashTests(unittest.TestCase):
    def test_only_the_source_of_a_migration_is_not_a_deleted_image(self):
        entries = [images._read_trash_entry("1", struct.pack("<6xBI", source, 4) + b"data") for source in range(5)]

        self.assertEqual([("1", "data", source != 2, source == 2) for source in range(5)], entries)
        self.assertEqual(("1", "", True, False), images._read_trash_entry("1", b"x"))
