"""The profiler's cases that depend on the interpreter. The host's ProfileTests cover the others."""

import subprocess
import sys
import unittest
from pathlib import Path

SDK = Path(__file__).resolve().parent.parent

# os.getcwd allocates without the GIL.
STOPS_WHILE_THREADS_ALLOCATE = """
import os
import threading
from mgrp_runtime.allocation_trace import tracing

def allocate():
    while True:
        os.getcwd()

for _ in range(4):
    threading.Thread(target=allocate, daemon=True).start()
for _ in range(3):
    with tracing():
        sum(range(20_000))
os._exit(0)
"""

EXCEEDS_ITS_BUDGET = """
import json
import threading
import tracemalloc
from unittest.mock import Mock
from mgrp_runtime.profiler import Profile

connection = Mock(message_bytes=1 << 20)
profile = Profile({"kind": "memory", "duration_ms": 300_000, "max_bytes": 1 << 20, "max_samples": 10})
thread = threading.Thread(target=profile.respond, args=(connection, 1))
thread.start()
kept = []
while thread.is_alive():
    kept += [object() for _ in range(1000)]
    thread.join(0.01)
assert json.loads(connection.answer.call_args.args[1])["truncated"]
assert not tracemalloc.is_tracing()
"""

HOLDS_THE_GIL = """
import re
import threading
import time
from mgrp_runtime.profiler import Profile

def backtrack():
    re.compile("(a+)+$").match("a" * 24 + "b")
    finished.wait()

def ticks():
    threading.Thread(target=backtrack).start()
    while clock() < 0.1:
        yield

began = time.process_time() - time.thread_time()
clock = lambda: time.process_time() - time.thread_time() - began
finished = threading.Event()
profile = Profile({"duration_ms": 0, "max_depth": 9, "max_samples": 10})
profile._ticks = lambda: (tick for part in (ticks(), [None]) for tick in part)
samples = profile._cpu()
finished.set()
assert "backtrack" in str(max(samples, key=lambda sample: sample.value).stack), samples
"""


class ProfileTests(unittest.TestCase):
    def check(self, script):
        run = subprocess.run([sys.executable, "-Bc", script], cwd=SDK, capture_output=True, text=True, timeout=60)
        self.assertEqual(run.returncode, 0, run.stderr)

    def test_tracing_stops_safely_while_threads_allocate_without_the_gil(self):
        self.check(STOPS_WHILE_THREADS_ALLOCATE)

    def test_one_long_call_that_holds_the_gil_has_its_location(self):
        self.check(HOLDS_THE_GIL)

    def test_a_profile_ends_early_when_it_exceeds_its_memory_budget(self):
        self.check(EXCEEDS_ITS_BUDGET)
