"""The batches in which log lines are sent."""

import os
import sys
import threading
import unittest
from typing import Any

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import LIMIT  # noqa: E402
from mgrp_runtime.logs import LogSender  # noqa: E402


class Flush(unittest.TestCase):
    def test_a_flush_waits_for_the_batch_that_another_thread_is_sending(self) -> None:
        events: list[str] = []
        sending, flushed = threading.Event(), threading.Event()

        def notify(method: str, params: Any) -> None:
            sending.set()
            flushed.wait(0.1)  # only a flush that returns too early ends this wait
            events.append(params["lines"][0]["message"])

        sender = LogSender(notify)
        self.addCleanup(sender.close)
        sender.add("info", "last words", "sample")
        self.assertTrue(sending.wait(LIMIT))

        sender.flush()
        events.append("flushed")
        flushed.set()

        self.assertEqual(["last words", "flushed"], events)
