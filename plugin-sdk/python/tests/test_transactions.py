"""What a transaction's function sees. The transcripts test the exchange with the host."""

import os
import queue
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster, Plugins  # noqa: E402
from loaded_module import LoadedModule  # noqa: E402

import mgrp  # noqa: E402
from mgrp_runtime import flow  # noqa: E402
from mgrp_runtime.errors import HostError  # noqa: E402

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

    def test_a_function_that_returns_while_a_thread_has_its_store_stores_nothing(self):
        gate = threading.Event()
        pool = self.enter_pool(gate)
        for start in (lambda work: threading.Thread(target=work).start(), pool.submit, pool.submit):
            def book(store):
                store.set_store("debit", "5")
                start(lambda: (gate.wait(), store))

            self.assertRaisesRegex(RuntimeError, "still pending", mgrp.transaction, book)
        self.assertEqual(STORED, self.cluster.store)

    def test_a_function_can_wait_for_threads_that_have_its_store_and_leave_others_running(self):
        gate = threading.Event()
        pool = self.enter_pool(gate)
        mgrp.transaction(lambda store: (pool.submit(store.set_store, "a", "2").result(), store))
        mgrp.transaction(lambda store: (store.set_store("b/1", "2"), pool.submit(gate.wait)))
        self.assertEqual({**STORED, "a": "2", "b/1": "2"}, self.cluster.store)

    def test_a_transaction_in_a_thread_that_a_timed_out_function_waits_for_is_not_stored(self):
        """This host begins every transaction at once, as the real one does after the timeout of the outer one."""
        pool, inner = self.enter_pool(threading.Event()), lambda store: store.set_store("credit", "5")
        with self.assertRaisesRegex(HostError, "cannot be nested"):
            mgrp.transaction(lambda store: pool.submit(mgrp.transaction, inner).result())
        self.assertEqual(STORED, self.cluster.store)

    def test_only_a_request_of_the_host_may_follow_a_function_that_timed_out_waiting_for_an_unknown_thread(self):
        for is_request in (False, True):
            jobs, done, outer = queue.Queue(), threading.Event(), threading.get_ident()

            def work():
                jobs.get()
                while sys._current_frames()[outer].f_code.co_name != "wait":
                    pass
                try:
                    flow.call(lambda: mgrp.transaction(lambda store: store.set_store("credit", "5")), flow.Flow(is_request=is_request))
                except HostError:
                    pass
                done.set()

            threading.Thread(target=work).start()
            mgrp.transaction(lambda store: (jobs.put(None), done.wait()))
            self.assertEqual(is_request, "credit" in self.cluster.store)

    def enter_pool(self, gate):
        pool = ThreadPoolExecutor(1)
        self.addCleanup(pool.shutdown)
        self.addCleanup(gate.set)
        return pool

    def test_a_key_or_value_that_is_not_a_string_is_refused(self):
        self.assertRaisesRegex(TypeError, "must be strings", mgrp.transaction, lambda store: store.set_store("a", 2))
        self.assertRaisesRegex(TypeError, "must be strings", mgrp.transaction, lambda store: store.set_store(1, "2"))

    def test_a_function_whose_body_would_not_run_is_refused(self):
        def generate(store):
            yield store.set_store("a", "2")

        self.assertRaisesRegex(TypeError, "plain function", mgrp.transaction, generate)
