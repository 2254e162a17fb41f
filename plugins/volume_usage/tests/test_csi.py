"""The module with ceph-csi's layouts on real Ceph. MGRP_SEED and STEPS choose the sequence, and PROMETHEUS names that program."""

import json
import os
import random
import re
import shutil
import socket
import subprocess
import unittest
import uuid
from urllib.parse import urlencode
from urllib.request import ProxyHandler, build_opener

from staging import PLUGIN, ROOT, ClusterTests, eventually, full_tier

SEED = int(os.environ.get("MGRP_SEED", random.randrange(1 << 30)))
STEPS = int(os.environ.get("STEPS", 66))
PROMETHEUS = os.environ.get("PROMETHEUS") or shutil.which("prometheus", path=f"{ROOT}/artifacts/tools/prometheus/usr/bin:/usr/bin")
POOLS = ("kube", "kube-data")
KEEP_WRITING = """
import rados, rbd
with rados.Rados(conffile="") as cluster, cluster.open_ioctx("kube") as ioctx:
    ioctx.set_namespace("tenant")
    with rbd.Image(ioctx, "busy") as image:
        for _ in range(20):
            image.write(b"x" * 4096, 0)
            image.flush()
"""


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


@full_tier
class Csi16Tests(ClusterTests):
    RELEASE = "16.2"

    @classmethod
    def populate(cls):
        print(f"MGRP_SEED={SEED}")
        cls.expected = json.loads(cls.cluster.shell(f"python3 csi_sequence.py {SEED} {STEPS}"))

    def refresh(self):
        self.cluster.sidecar("volume refresh")
        return {row["name"]: row for row in self.cluster.usage("--limit 0 --wait 300 --wait-for-listing")}

    def breakdown(self, pool):
        return json.loads(self.cluster.sidecar(f"volume breakdown --pool {pool} -f json"))[0]

    def test_each_image_has_the_bytes_that_were_written_and_its_claim(self):
        def values(rows, keys):
            return {name: [row[key] for key in keys] for name, row in rows.items()}

        self.maxDiff = None
        rows, expected = self.refresh(), self.expected["images"]

        keys = ("used", "in_snapshots", "data_pool")
        self.assertEqual(values(expected, keys), values(rows, keys))
        # The claim of a deleted clone is gone, so its temporary image has none.
        owned = {name: row for name, row in expected.items() if "@trash-" not in name}
        keys = ("namespace", "claim", "pv")
        self.assertEqual(values(owned, keys), values({name: rows[name] for name in owned}, [f"owner_{key}" for key in keys]))
        self.assertEqual(max(row["used"] for row in expected.values()), self.cluster.usage()[0]["used"])

    def test_only_the_image_of_a_claim_has_its_names_and_no_healthy_image_has_a_note(self):
        rows = {name: row for name, row in self.refresh().items() if "@trash-" not in name}

        self.assertEqual(set(self.expected["volumes"]), {name for name, row in rows.items() if row["namespace"] or row["pv"]})
        self.assertEqual({None}, {row["note"] for row in rows.values()})
        self.assertEqual({"holds a VolumeSnapshot"}, {row["remark"] for name, row in rows.items() if "csi-snap-" in name})

    def test_hidden_snapshots_are_counted_apart(self):
        rows = self.refresh()

        self.assertEqual({0}, {rows[name]["snapshots"] for name in self.expected["volumes"]})
        self.assertEqual({name: row["all_snapshots"] for name, row in self.expected["images"].items()},
                         {name: row["snapshots"] + row["hidden_snapshots"] for name, row in rows.items()})

    def test_pool_selects_the_images_that_a_pool_lists_and_data_pool_those_whose_data_it_has(self):
        self.refresh()

        def names(arguments):
            return {row["name"] for row in self.cluster.usage(f"--limit 0 {arguments}")}

        self.assertEqual((self.expected["images"].keys(), set()), (names("--pool kube"), names("--pool kube-data")))
        for pool in POOLS:
            self.assertEqual({name for name, row in self.expected["images"].items() if row["data_pool"] == pool},
                             names(f"--data-pool {pool}"))

    def test_a_key_that_is_narrowed_to_the_objects_of_rbd_causes_no_problem(self):
        def allow(grant):
            self.cluster.ceph(f"auth caps client.mgrp-reader.volume_usage mon 'allow r' osd '{grant}' mds 'allow r'")
            self.cluster.sidecar("module reload volume_usage")

        self.addCleanup(allow, "allow r class-read")
        allow("allow r class-read object_prefix rbd_")

        rows = self.refresh()

        unknown = [row for row in rows.values() if row["used"] is None]
        self.assertEqual({("has no fast-diff", True)}, {(row["note"], "may not list pool" in row["remark"]) for row in unknown})
        known = {name: row["used"] for name, row in rows.items() if row["used"] is not None}
        self.assertTrue(known)
        self.assertEqual({name: self.expected["images"][name]["used"] for name in known}, known)
        self.assertEqual({None}, {source["problem"] for source in json.loads(self.cluster.sidecar("volume sources -f json"))})

    def test_the_parts_of_each_pool_add_up_to_ceph_df(self):
        def errors():
            stored = {pool["name"]: pool["stats"]["stored"] for pool in json.loads(self.cluster.ceph("df -f json"))["pools"]}
            totals = {pool: self.breakdown(pool) for pool in POOLS}
            return {pool: abs(sum(total[part] for part in ("volumes", "snapshots", "trash")) / (stored.get(pool) or 1) - 1)
                    for pool, total in totals.items()}

        self.refresh()

        # Ceph trims deleted snapshots and reports sizes in the background.
        print("difference from ceph df:", eventually(errors, lambda found: max(found.values()) <= 0.02, timeout=90))
        by_pool = {total["data_pool"]: total["used"] for total in self.cluster.usage("--by data_pool")}
        for pool in POOLS:
            self.assertEqual(sum(row["used"] for row in self.expected["images"].values() if row["data_pool"] == pool), by_pool[pool])

    def test_the_help_of_orphans_suggests_no_command_line_without_the_input(self):
        self.assertIn("volume usage --namespace shop", self.cluster.sidecar("volume usage -h"))
        text = self.cluster.sidecar("volume orphans -h")
        self.assertIn("-i FILE", " ".join(text.split()))
        self.assertNotIn("volume orphans --", text)

    def test_orphans_are_the_volumes_that_the_list_lacks(self):
        missing, listed = self.expected["volumes"][:2], self.expected["volumes"][2:]
        items = [{"kind": "PersistentVolume", "spec": {"csi": {"volumeHandle": f"0001-0009-rook-ceph-0000000000000002-{name[-36:]}"}}}
                 for name in listed]
        (self.cluster.folder / "pv.json").write_text(json.dumps({"kind": "List", "items": items}))
        self.refresh()

        rows = json.loads(self.cluster.sidecar("volume orphans -i pv.json -f json"))

        self.assertEqual({name: 0 for name in missing}, {row["name"]: row["clients"] for row in rows})
        self.assertTrue(all(row["created"] for row in rows))

    def test_only_a_primary_mirrored_image_can_be_an_orphan_and_a_journal_is_named(self):
        self.cluster.shell("rbd mirror pool enable kube image")
        names = {(mode, role): f"csi-vol-{uuid.uuid4()}" for mode in ("journal", "snapshot") for role in ("primary", "replica")}
        self.cluster.shell("rbd mirror pool peer add kube client.peer@other")
        for (mode, role), name in names.items():
            self.cluster.shell(f"rbd create -s 8 kube/{name}; rbd mirror image enable kube/{name} {mode}")
            self.addCleanup(self.cluster.shell, f"rbd mirror image disable --force kube/{name}; rbd rm kube/{name}")
            if role == "replica":
                self.cluster.shell(f"rbd mirror image demote kube/{name}")
        items = [{"kind": "PersistentVolume", "spec": {"rbd": {"image": name}}} for name in self.expected["volumes"]]
        (self.cluster.folder / "pv.json").write_text(json.dumps({"kind": "List", "items": items}))
        rows = self.refresh()

        orphans = json.loads(self.cluster.sidecar("volume orphans -i pv.json -f json"))

        self.assertEqual({name for (_, role), name in names.items() if role == "primary"}, {row["name"] for row in orphans})
        self.assertEqual(["its journal is not counted", None], [rows[names[mode, "primary"]]["remark"] for mode in ("journal", "snapshot")])

    def test_a_pool_above_the_limit_is_not_listed_and_the_remark_names_the_option(self):
        self.cluster.sidecar("config set mgr mgr/volume_usage/scan_max_objects 5")
        self.addCleanup(self.cluster.sidecar, "config rm mgr mgr/volume_usage/scan_max_objects")

        unknown = eventually(lambda: [row for row in self.refresh().values() if row["used"] is None])

        self.assertIsNotNone(self.cluster.usage("--known-first")[0]["used"])
        self.assertEqual("has no fast-diff", unknown[0]["note"])
        self.assertIn("mgr/volume_usage/scan_max_objects", unknown[0]["remark"])

    def test_a_migration_and_a_damaged_image_hide_nothing_else(self):
        self.cluster.shell("rbd create -s 8 kube/moving; rbd migration prepare kube/moving kube-data/moving")
        self.addCleanup(self.cluster.shell, "rbd migration abort kube-data/moving; rbd rm kube/moving")
        header = "rbd_header." + json.loads(self.cluster.shell("rbd create -s 8 kube/damaged; rbd info kube/damaged --format json"))["id"]
        self.cluster.shell(f"rados -p kube getomapval {header} size size.bin; rados -p kube setomapval {header} size x")
        self.addCleanup(self.cluster.shell, f"rados -p kube setomapval {header} size < size.bin; rbd rm kube/damaged")

        rows = self.refresh()

        self.assertEqual([(None, "source of a live migration")],
                         [(row["note"], row["remark"]) for name, row in rows.items() if name.startswith("moving@trash-")])
        self.assertEqual(["damaged"], [name for name, row in rows.items() if row["used"] is None])
        self.assertLess(self.expected["images"].keys(), rows.keys())
        self.assertIn("'damaged' cannot be read", self.cluster.sidecar("module logs volume_usage"))

    @unittest.skipUnless(PROMETHEUS, "needs prometheus")
    def test_the_query_of_the_readme_gives_the_writes_of_a_claim(self):
        cluster = self.cluster
        cluster.shell("rbd create -s 8 kube/tenant/busy --data-pool kube-data --image-feature layering")
        self.addCleanup(cluster.shell, "rbd rm kube/tenant/busy")
        for key, value in (("pvc/namespace", "shop"), ("pvc/name", "orders")):
            cluster.shell(f"rbd image-meta set kube/tenant/busy csi.storage.k8s.io/{key} {value}")
        (cluster.folder / "write.py").write_text(KEEP_WRITING)
        ports = [free_port() for _ in range(3)]
        cluster.ceph("config set mgr mgr/prometheus/rbd_stats_pools kube,kube-data --force")
        for send, port in zip((cluster.ceph, cluster.sidecar), ports):
            for option, value in (("server_addr", "127.0.0.1"), ("server_port", port), ("scrape_interval", 2)):
                send(f"config set mgr mgr/prometheus/{option} {value} --force")
            send("mgr module enable prometheus")
        self.refresh()
        scrape = {"job_name": "ceph", "scrape_interval": "2s", "static_configs": [{"targets": [f"127.0.0.1:{port}" for port in ports[:2]]}]}
        (cluster.folder / "prometheus.yml").write_text(json.dumps({"scrape_configs": [scrape]}))
        cluster.hosts.append(subprocess.Popen(
            [PROMETHEUS, f"--web.listen-address=127.0.0.1:{ports[2]}"], cwd=cluster.folder, stderr=subprocess.DEVNULL))
        query = re.search(r"```promql\n(.*?)```", (PLUGIN / "README.md").read_text(), re.DOTALL)[1]

        def evaluate(expression):
            url = f"http://127.0.0.1:{ports[2]}/api/v1/query?{urlencode({'query': expression})}"
            try:
                with build_opener(ProxyHandler({})).open(url, timeout=30) as reply:
                    return [series["metric"] for series in json.load(reply)["data"]["result"] if float(series["value"][1]) > 0]
            except OSError:
                return []

        def writers():
            cluster.shell("python3 write.py")
            return evaluate(query)

        self.assertEqual([{"pvc_namespace": "shop", "pvc": "orders"}], eventually(writers, timeout=120))
        # A claim has one series of each released metric, although it has helper images.
        claims = evaluate('ceph_module_volume_usage_size_bytes{pv!=""}')
        self.assertEqual(len(claims), len({labels["pv"] for labels in claims}))
        self.assertTrue(evaluate('ceph_module_volume_usage_used_upper_bound_info{cause=~".*snapshots.*"}'))
        helpers = evaluate("ceph_module_volume_usage_rbd_helper_info")
        self.assertTrue({labels["owner_pv"] for labels in helpers} & {labels["pv"] for labels in claims})
        eventually(lambda: evaluate('ceph_module_volume_usage_listed_timestamp_seconds{pool="kube"}'))


class Csi20Tests(Csi16Tests):
    RELEASE = "20.2"
