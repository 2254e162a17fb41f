"""What a transaction's function sees. The transcripts test the exchange with the host."""

import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster, Plugins  # noqa: E402
from loaded_module import LoadedModule  # noqa: E402

import mgrp  # noqa: E402

EMPTY = "from mgr_module import MgrModule\nclass Module(MgrModule):\n    pass\n"
STORED = {"a": "1", "b/1": "1", "b/2": "2"}


class Transactions(unittest.TestCase):

    def setUp(self):
        self.cluster = FakeCluster(store=STORED)
        self.module = LoadedModule(self, self.cluster, Plugins(self).write("keeper", EMPTY)).module

    def test_only_the_function_sees_its_writes_and_its_store_ends_with_it(self):
        def change(store):
            store.set_config_json("b/0", [7])
            store.set_store("b/1", None)
            store.set_store("c", "")
            self.assertEqual(([7], "gone", ""), (store.get_config_json("b/0"), store.get_store("b/1", "gone"), store.get_store("c", "x")))
            self.assertEqual([("b/0", "[7]"), ("b/2", "2")], list(store.get_store_prefix("b/").items()))
            self.assertEqual((STORED, STORED), (self.module.get_store_prefix(""), self.cluster.store))
            return store

        ended = mgrp.transaction(change)

        self.assertEqual({"a": "1", "b/0": "[7]", "b/2": "2", "c": ""}, self.cluster.store)
        for use in (lambda: ended.get_store("a"), lambda: ended.get_store_prefix(""), lambda: ended.set_store("a", "late")):
            self.assertRaisesRegex(RuntimeError, "has ended", use)

    def test_an_exception_discards_the_writes_but_not_a_plain_write(self):
        def fail(store):
            store.set_store("a", "lost")
            self.module.set_store("plain", "kept")
            raise KeyError(store.get_store("plain"))

        self.assertRaisesRegex(KeyError, "kept", mgrp.transaction, fail)
        self.assertEqual({**STORED, "plain": "kept"}, self.cluster.store)
        self.assertEqual("1", mgrp.transaction(lambda store: store.get_store("a")))

    def test_a_key_or_value_that_is_not_a_string_is_refused(self):
        self.assertRaisesRegex(TypeError, "must be strings", mgrp.transaction, lambda store: store.set_store("a", 2))
        self.assertRaisesRegex(TypeError, "must be strings", mgrp.transaction, lambda store: store.set_store(1, "2"))

    def test_a_function_whose_body_would_not_run_is_refused(self):
        def generate(store):
            yield store.set_store("a", "2")

        self.assertRaisesRegex(TypeError, "plain function", mgrp.transaction, generate)
