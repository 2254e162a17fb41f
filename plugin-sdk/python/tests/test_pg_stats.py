"""Reading less than all statistics of every PG."""

import errno
import os
import sys
import types
import unittest
from unittest import mock

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)

from fake_host import SDK, FakeCluster  # noqa: E402
from loaded_module import LoadedModule  # noqa: E402
import mgrp  # noqa: E402
from mgrp_runtime import balancer_pgs, ceph_patches  # noqa: E402
from mgrp_runtime.errors import HostError  # noqa: E402

PGS = [{"pgid": "1.0", "num_bytes": 0, "scrub_schedule": None}, {"pgid": "1.1", "num_bytes": None, "scrub_schedule": None}]


class Selection(unittest.TestCase):

    def setUp(self):
        cluster = FakeCluster(documents={"pg_stats pgid num_bytes scrub_schedule": {"pg_stats": PGS}})
        LoadedModule(self, cluster, os.path.join(SDK, "conformance"))

    def test_the_host_is_asked_for_only_the_selected_fields(self):
        self.assertEqual(PGS, mgrp.pg_stats("pgid", "num_bytes", "scrub_schedule"))

    def test_a_list_of_fields_and_missing_statistics_are_errors(self):
        with self.assertRaises(HostError) as raised:
            mgrp.pg_stats("state")
        self.assertEqual(errno.ENOENT, raised.exception.errno)
        self.assertRaises(TypeError, mgrp.pg_stats, ["state"])


class Scrape(unittest.TestCase):

    def run_method(self, member, name="prometheus"):
        """Returns what the method found in `pg_dump`, and the documents that it read."""
        read = []

        class Module:
            def get(self, document):
                read.append(document)
                return {"pool_stats": ["pool"]} if document == "pool_stats" else {"pool_stats": ["pool"], "pg_stats": ["pg"]}

            def get_pool_repaired_objects(self):
                self.found = self.get("pg_dump")[member]

        host = types.SimpleNamespace(module=name, is_ceph_module=True)
        with mock.patch.object(ceph_patches.host_module, "current", lambda: host):
            ceph_patches._skip_pgs_in_scrape(Module)
        module = Module()
        module.get_pool_repaired_objects()
        return module.found, read

    def test_prometheus_gets_the_pools_without_the_pgs(self):
        self.assertEqual((["pool"], ["pool_stats"]), self.run_method("pool_stats"))

    def test_a_version_that_needs_more_still_gets_it(self):
        self.assertEqual((["pg"], ["pool_stats", "pg_dump"]), self.run_method("pg_stats"))
        self.assertRaises(KeyError, self.run_method, "nothing")

    def test_another_module_is_not_changed(self):
        self.assertEqual((["pool"], ["pg_dump"]), self.run_method("pool_stats", name="other"))


class Balancer(unittest.TestCase):

    def setUp(self):
        self.read = read = []
        self.documents = documents = {
            "pg_stats num_bytes num_objects pgid": {"pg_stats": [{"pgid": "1.0", "num_bytes": 7, "num_objects": 2},
                                                                 {"pgid": "1.1", "num_bytes": None, "num_objects": None}]},
            "pg_stats": {"pg_ready": True, "pg_stats": [{"pgid": "1.0", "state": "active", "stat_sum": {"num_read": 5}}]},
            "osd_map": {"epoch": 3},
        }

        class Module:
            def get(self, document):
                read.append(document)
                return documents.get(document)

        balancer_pgs.apply(Module)
        self.module = Module()

    def test_it_gets_its_fields_without_the_whole_document_and_zeros_for_an_unknown_pg(self):
        sums = {pg["pgid"]: pg["stat_sum"] for pg in self.module.get("pg_stats").get("pg_stats", [])}
        self.assertEqual({"1.0": {"num_bytes": 7, "num_objects": 2}, "1.1": {"num_bytes": 0, "num_objects": 0}}, sums)
        self.assertNotIn("pg_stats", self.read)

    def test_a_version_that_needs_more_gets_it_with_one_further_read(self):
        document = self.module.get("pg_stats")
        pg = document["pg_stats"][0]
        self.assertEqual((True, "active", 5), (document["pg_ready"], pg.get("state"), pg["stat_sum"]["num_read"]))
        self.assertEqual("default", pg.get("nothing", "default"))
        self.assertEqual(1, self.read.count("pg_stats"))

    def test_other_documents_are_not_changed(self):
        self.assertEqual({"epoch": 3}, self.module.get("osd_map"))

    def test_without_the_selection_it_gets_the_whole_document(self):
        del self.documents["pg_stats num_bytes num_objects pgid"]
        self.assertIs(self.documents["pg_stats"], self.module.get("pg_stats"))
