"""The module's values on real Ceph, in a sidecar with the documented keys. VOLUMES sets how many images and subvolumes there are."""

import json
import os
import signal
import uuid

from staging import ClusterTests, eventually, full_tier

COUNT = int(os.environ.get("VOLUMES", 20))
MIB = 1024 * 1024


def name_of(number):
    return f"csi-vol-{uuid.UUID(int=number)}"


@full_tier
class Ceph16Tests(ClusterTests):
    RELEASE = "16.2"

    @classmethod
    def populate(cls):
        cls.cluster.shell(f"python3 populate.py create {COUNT}")

    def refresh(self):
        self.cluster.sidecar("volume refresh")
        return {f"{row['pool']}/{row['name']}": row for row in self.cluster.usage("--limit 0 --wait 300 --wait-for-listing")}

    def differences(self):
        expected = json.loads(self.cluster.shell("python3 populate.py expect"))
        rows = self.refresh()
        found = {name: [row["used"], row["size"], row["snapshots"]] for name, row in rows.items() if "@trash-" not in name}
        return {name: (found.get(name), expected.get(name)) for name in {*found, *expected} if found.get(name) != expected.get(name)}

    def test_every_value_is_that_of_rbd_du_and_subvolume_info(self):
        # CephFS updates the size of a directory some seconds after a write.
        eventually(self.differences, lambda differences: not differences)

        rows = self.refresh()
        self.assertGreater(len(rows), COUNT)
        self.assertEqual([(4 * MIB, "in the trash")], [(row["used"], row["note"]) for name, row in rows.items() if "@trash-" in name])

    def test_a_subvolume_with_snapshots_has_a_remark_and_no_note(self):
        rows = [row for row in self.refresh().values() if row["kind"] == "cephfs" and row["snapshots"]]

        self.assertEqual({(None, "lower bound")}, {(row["note"], row["remark"].partition(":")[0]) for row in rows})

    def test_a_file_system_is_accounted_for_in_its_data_pool(self):
        rows = self.refresh()

        total, = json.loads(self.cluster.sidecar("volume breakdown --pool cephfs -f json"))

        subvolumes = [row for row in rows.values() if row["kind"] == "cephfs"]
        self.assertEqual(("fsdata", sum(row["used"] for row in subvolumes)), (total["pool"], total["volumes"] + total["trash"]))
        self.assertIn("are not measured", total["note"])
        self.assertEqual(len(subvolumes), len(self.cluster.usage("--pool fsdata --limit 0")))

    def test_a_deleted_subvolume_with_retained_snapshots_comes_first_or_on_request_last(self):
        self.cluster.ceph("fs subvolume create cephfs kept")
        self.cluster.ceph("fs subvolume snapshot create cephfs kept first")
        self.cluster.ceph("fs subvolume rm cephfs kept --retain-snapshots")
        self.addCleanup(self.cluster.ceph, "fs subvolume snapshot rm cephfs kept first")

        self.assertEqual("cephfs/kept", list(self.refresh())[0])
        self.assertEqual("kept", self.cluster.usage("--limit 0 --known-first")[-1]["name"])

    def test_owners_come_from_the_metadata_or_else_the_journal(self):
        rows = self.refresh()

        for place in ("rbd", "cephfs/csi"):
            owners = [[rows[f"{place}/{name_of(number)}"][key] for key in ("namespace", "claim", "pv")] for number in (2, 1)]
            self.assertEqual([["team2", "data-2", "pvc-2"], ["journaled", None, "pvc-1"]], owners)

    def test_an_image_with_an_invalid_object_map_is_counted_from_a_listing(self):
        self.cluster.shell("rbd create late -s 8 --image-feature layering; rbd bench late --io-type write --io-total 4K")
        self.cluster.shell("rbd feature enable late exclusive-lock object-map fast-diff")
        self.addCleanup(self.cluster.shell, "rbd rm late")

        row = self.refresh()["rbd/late"]

        self.assertEqual((4 * MIB, None, "used"), (row["used"], row["note"], row["upper_bound"]))
        self.assertRegex(row["remark"], "^needs 'rbd object-map rebuild'; upper bound: .* holes")

    def test_a_snapshot_of_a_parent_directory_makes_a_subvolume_a_lower_bound(self):
        self.cluster.ceph("fs subvolumegroup create cephfs held")
        self.cluster.ceph("fs subvolume create cephfs data --group_name held")
        self.addCleanup(self.cluster.ceph, "fs subvolume rm cephfs data --group_name held")
        self.assertEqual(0, self.refresh()["cephfs/held/data"]["in_snapshots"])
        self.cluster.shell("python3 populate.py call mkdir /volumes/held/.snap/all")
        self.addCleanup(self.cluster.shell, "python3 populate.py call rmdir /volumes/held/.snap/all")

        row = self.refresh()["cephfs/held/data"]

        self.assertEqual((0, None), (row["snapshots"], row["in_snapshots"]))
        self.assertRegex(row["remark"], "^lower bound: .* parent directory")

    def test_striped_images_and_those_of_format_1_are_counted_with_their_snapshots(self):
        kinds = {"striped": "--image-feature layering --stripe-unit 1M --stripe-count 2", "ancient": "--image-format 1"}
        for name, options in kinds.items():
            write = f"python3 populate.py write {name}"
            self.cluster.shell(f"RBD_FORCE_ALLOW_V1=1 rbd create {name} -s 16 {options}; {write}; rbd snap create {name}@old; {write}")
            self.addCleanup(self.cluster.shell, f"rbd snap purge {name}; rbd rm {name}")

        rows = self.refresh()

        for row in (rows[f"rbd/{name}"] for name in kinds):
            self.assertEqual((16 * MIB, 8 * MIB, None), (row["used"], row["in_snapshots"], row["note"]))

    def test_volumes_that_are_deleted_during_a_refresh_disappear_without_an_error(self):
        self.cluster.sidecar(f"config set mgr mgr/volume_usage/max_rate {COUNT / 5}")
        self.cluster.sidecar("volume refresh")
        self.cluster.shell(f"python3 populate.py delete {COUNT}")

        notes = [row["note"] for row in self.cluster.usage("--limit 0 --wait 300")]
        self.cluster.sidecar("config rm mgr mgr/volume_usage/max_rate")

        self.assertEqual([], [note for note in notes if note and "cannot be read" in note])
        self.assertEqual([], [name for name in self.refresh() for number in range(0, COUNT, 10) if name.endswith(name_of(number))])

    def test_a_frozen_mds_hides_no_pool_and_does_not_block_a_reload(self):
        before = self.refresh()
        mds = int((self.cluster.folder / "mds.m.pid").read_text())
        self.cluster.sidecar("config set mgr mgr/volume_usage/max_rate 2")
        self.cluster.sidecar("config set mgr mgr/volume_usage/quota_warning_ratio 0.9")
        self.cluster.sidecar("volume refresh")
        self.cluster.usage("--wait 2")
        os.kill(mds, signal.SIGSTOP)
        try:
            self.cluster.sidecar("config rm mgr mgr/volume_usage/max_rate")
            rows = eventually(lambda: self.cluster.usage("--limit 0"), lambda rows: rows[0]["name"] == "*")
            self.assertEqual(("cephfs", "no response"), (rows[0]["pool"], rows[0]["note"][:11]))
            self.assertEqual(len(before), len(rows) - 1)
            self.assertGreaterEqual(min(row["age"] for row in rows[1:] if row["pool"] == "cephfs"), 20)
            eventually(lambda: self.cluster.sidecar("health"), lambda health: "cannot be checked" in health)

            self.cluster.sidecar("module reload volume_usage")
            totals = eventually(lambda: self.cluster.usage("--by pool"), lambda totals: totals[0]["used"] is not None)
            self.assertEqual([("rbd", True), ("cephfs", False)], [(total["pool"], total["size"] is not None) for total in totals])
        finally:
            os.kill(mds, signal.SIGCONT)

        eventually(self.refresh, lambda rows: rows.keys() == before.keys())
        self.assertEqual(0, json.loads(self.cluster.sidecar("module info volume_usage -f json"))["restarts"])


class Ceph20Tests(Ceph16Tests):
    RELEASE = "20.2"
