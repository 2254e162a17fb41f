"""The breakdown of a pool and the comparison with PersistentVolumes. These tests need no Ceph."""

import errno
import json
import sys
import uuid
from pathlib import Path

PLUGIN = Path(__file__).resolve().parents[1]
SDK = PLUGIN.parents[1] / "plugin-sdk/python"
sys.path[:0] = [str(SDK), str(PLUGIN.parent)]
sys.path.append(str(SDK / "standins"))

from object_format import ErrorResponse  # noqa: E402
from test_report import SHOP, SourceTests, rows_of  # noqa: E402
from volume_usage import allocation, breakdown, orphans, report  # noqa: E402
from volume_usage.allocation import Space  # noqa: E402
from volume_usage.bounds import Cause  # noqa: E402
from volume_usage.pools import Pools  # noqa: E402
from volume_usage.volume import Role, Volume  # noqa: E402

MIB = 1024 * 1024


def image(name, used, in_snapshots=0, data_pool="kube", **more):
    return Volume(name, SHOP, used and used * MIB, 100 * MIB, 0, in_snapshots=in_snapshots * MIB, data_pool=data_pool, **more)


def name_of(number):
    return f"csi-vol-{uuid.UUID(int=number)}"


def list_of(*specs):
    return json.dumps({"kind": "List", "items": [{"kind": "PersistentVolume", "spec": spec} for spec in specs]})


class BreakdownTests(SourceTests):
    def row(self, pool, spaces, *refreshes):
        pools = Pools([self.refreshed("rbd", "kube", *refreshes)], rbd=frozenset(["kube", "coded"]))
        return rows_of(breakdown.table(pools, [pool], spaces))[0]

    def marked(self, allocated, *volumes):
        row = self.row("kube", {"kube": Space(1000 * MIB, allocated and allocated * MIB, None)}, volumes)
        return row["upper_bound"], row["remark"]

    def account(self, pool, stored, *refreshes):
        row = self.row(pool, {pool: Space(stored * MIB, None, None)} if stored else {}, *refreshes)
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

    def test_snapshots_are_an_upper_bound_next_to_what_the_allocation_leaves_for_them(self):
        self.assertEqual(("snapshots", "by the pool's allocation, the snapshots take about 1.0 MiB or less; "
                          f"upper bound: {Cause.SNAPSHOTS.value}"), self.marked(65, image("a", 384, 320)))
        for allocated in (384, None):
            self.assertEqual(("snapshots", f"upper bound: {Cause.SNAPSHOTS.value}"), self.marked(allocated, image("a", 384, 320)))

    def test_a_sparse_volume_leaves_all_of_the_allocation_to_the_snapshots(self):
        self.assertIn("about 65.0 MiB", self.marked(65, image("a", 384, 320, data_cause=Cause.SPARSE))[1])

    def test_only_the_parts_with_a_cause_are_marked(self):
        self.assertEqual((None, None), self.marked(100, image("a", 90), image("b", 10, is_trashed=True)))
        self.assertEqual("volumes", self.marked(95, image("a", 90, data_cause=Cause.SPARSE), image("b", 10, is_trashed=True))[0])
        self.assertEqual("trash", self.marked(100, image("a", 90, has_clones=True), image("b", 10, is_trashed=True, has_clones=True))[0])

    def test_parts_that_exceed_the_allocation_are_marked_without_another_cause(self):
        self.assertEqual(("volumes", f"upper bound: {Cause.ALLOCATION.value}"), self.marked(50, image("a", 90)))

    def test_a_degraded_pool_keeps_its_parts_but_has_no_remainder(self):
        row = self.row("kube", {"kube": Space(64 * MIB, None, "degraded")}, [image("a", 32)])

        self.assertEqual([32 * MIB, None, None, "degraded"], [row[key] for key in ("volumes", "remainder", "excess", "note")])

    def test_a_journal_is_the_first_cause_of_a_remainder_only_if_there_is_one(self):
        self.assertIn("can be the journals of 1 image(s), ", self.account("kube", 20, [image("a", 4, has_journal=True)])[1])
        self.assertNotIn("journal", self.account("kube", 20, [image("a", 4)])[1])


class AllocationTests(SourceTests):
    def read(self, states, stats=None, **pool):
        osd_map = {"pools": [{"pool": 7, "pool_name": "kube", "type": 1, "size": 3, "erasure_code_profile": "", **pool}],
                   "erasure_code_profiles": {"wide": {"k": "4", "m": "2"}}}
        df = {"pools": [{"id": 7, "stats": stats or {"stored": 500, "bytes_used": 300}}]}
        return allocation.read(df, osd_map, {"by_pool": {"7": states, "8": {"down": 1}}})["kube"]

    def test_the_allocation_is_that_before_replication(self):
        clean = {"active+clean": 1, "active+clean+scrubbing+deep": 1, "active+clean+snaptrim": 1}

        self.assertEqual(Space(500, 100, None), self.read(clean))
        self.assertEqual(Space(500, 200, None), self.read(clean, type=3, size=6, erasure_code_profile="wide"))

    def test_the_allocation_is_unknown_if_ceph_only_repeats_the_stored_bytes(self):
        same = {"stored": 300, "bytes_used": 300}

        self.assertEqual([None, 300], [self.read({"active+clean": 1}, same, size=size).allocated for size in (3, 1)])

    def test_a_pool_with_any_pg_that_is_not_clean_or_not_reported_has_a_problem(self):
        for state in ("active+undersized+degraded", "active+undersized", "active+remapped+backfilling", "stale+active+clean", "unknown"):
            space = self.read({"active+clean": 9, state: 1})
            self.assertEqual((500, None), space[:2])
            self.assertIn(f"1 PG(s) are not clean, such as {state};", space.problem)
        self.assertIn("has not reported", self.read(None).problem)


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

    def test_one_page_of_a_longer_list_is_refused_and_a_whole_list_is_not(self):
        def with_metadata(metadata):
            return json.dumps({**json.loads(list_of({})), "metadata": metadata})

        for metadata in ({"continue": "eyJ2Ijo"}, {"remainingItemCount": 10}):
            with self.assertRaisesRegex(ErrorResponse, "one page"):
                orphans.parse(with_metadata(metadata))
        for metadata in ({"resourceVersion": ""}, {"continue": "", "remainingItemCount": 0}, None):
            self.assertEqual(1, orphans.parse(with_metadata(metadata)).length)

    def test_a_replica_and_the_source_of_a_migration_are_not_orphans(self):
        kinds = {4: {"is_replica": True}, 5: {"is_migration_source": True}, 6: {"is_replica": None, "data_cause": Cause.SPARSE}}
        rows = self.rows(*(image(name_of(number), 9, role=Role.VOLUME, clients=(), **kind) for number, kind in kinds.items()))

        table = orphans.table(orphans.parse(list_of(*({"rbd": {"image": name_of(number)}} for number in (1, 2, 3)))), rows)

        self.assertEqual([(name_of(6), "not in this list; it may be a non-primary mirrored image", "used")],
                         [(row["name"], row["note"], row["upper_bound"]) for row in rows_of(table)])
        self.assertRegex(table.to_wire()["title"], r"^1 of 4 .* 1 non-primary mirrored image\(s\) are not compared")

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
