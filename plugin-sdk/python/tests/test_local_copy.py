"""A module's copy of its store, with writes in several threads."""

import os
import sys
import threading
import unittest
from typing import Any, Callable

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

import fake_host  # noqa: E402, F401 (finds the SDK)
from mgrp_runtime.settings import LocalCopy  # noqa: E402


class LocalCopyTest(unittest.TestCase):
    def test_a_late_response_does_not_hide_a_newer_value_after_another_thread_wrote_the_key(self) -> None:
        copy = LocalCopy({"key": "same"})
        sent, respond = threading.Event(), threading.Event()

        def slow_call(accepted: Callable[[Any], None]) -> None:
            sent.set()
            respond.wait(60)
            accepted({})

        slow = threading.Thread(target=copy.write, args=("key", "slow", slow_call))
        slow.start()
        self.assertTrue(sent.wait(60))
        copy.write("key", "same", lambda accepted: accepted({}))  # It changes nothing, so it has no echo.
        copy.changed({"key": "slow"}, [])
        copy.changed({"key": "newest"}, [])
        respond.set()
        slow.join()

        self.assertEqual("newest", copy.get("key"))

    def test_a_listing_follows_pushes_and_writes(self) -> None:
        copy = LocalCopy(dict.fromkeys(["c", "b/2", "b/1", "a"], "old"))
        self.assertEqual(["b/1", "b/2"], list(copy.prefix("b/")))
        copy.changed(dict.fromkeys(["b/1", "b/0", "b/", "b", "b0"], "new"), ["b/2", "b/missing"])
        copy.write("b/3", "own", lambda accepted: accepted({}))
        copy.write("b/0", None, lambda accepted: accepted({}))

        self.assertEqual([("b/", "new"), ("b/1", "new"), ("b/3", "own")], list(copy.prefix("b/").items()))
        self.assertEqual({}, copy.prefix("d"))
        self.assertEqual(7, len(copy.prefix("")))

    def test_a_read_during_a_notification_sees_nothing_of_it(self) -> None:
        copy = LocalCopy({"from": "5"})
        seen = []

        def removed() -> Any:
            seen.append((copy.get("from"), copy.get("to")))
            yield "from"

        copy.changed({"to": "5"}, removed())

        self.assertEqual([("5", None)], seen)
        self.assertEqual({"to": "5"}, copy.prefix(""))
