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
