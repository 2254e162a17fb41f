"""The profiler's cases that depend on the interpreter. The host's ProfileTests cover the others."""

import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster, Plugins, RunnerProcess  # noqa: E402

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
profile = Profile({"kind": "memory", "duration_ms": 300_000, "max_bytes": 1 << 20, "max_samples": 10}, "/m")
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
profile = Profile({"duration_ms": 0, "max_depth": 9, "max_samples": 10}, "/m")
profile._ticks = lambda: (tick for part in (ticks(), [None]) for tick in part)
samples = profile._cpu()
finished.set()
assert "backtrack" in str(max(samples, key=lambda sample: sample.value).stack), samples
"""

ALLOCATES = """\
import json, time, tracemalloc
from mgr_module import CLIReadCommand, MgrModule
kept = []
def allocate(self):
    %s
    for _ in range(5000):
        if not tracemalloc.is_tracing():
            break
        time.sleep(0.001)
class Module(MgrModule):
    @CLIReadCommand("allocate")
    def run(self):
        while json.JSONDecoder.raw_decode.__module__.startswith("json"):  # The profile has not begun.
            time.sleep(0.01)
        allocate(self)
        return 0, "", ""
"""


class MemoryProfileTests(unittest.TestCase):
    def profile(self, statement, max_bytes=256 << 20, milliseconds=2000):
        cluster = FakeCluster({"osd_map": {"osds": [{"weight": 0.5}] * 20}})
        with RunnerProcess(Plugins(self).write("sample", ALLOCATES % statement), cluster=cluster) as runner:
            runner.initialize()
            limits = {"duration_ms": milliseconds, "max_bytes": max_bytes, "max_depth": 64, "max_samples": 100}
            number = runner.begin("profile", {"kind": "memory", **limits})
            self.assertEqual(0, runner.command("allocate")["retval"])
            return runner.wait_answer(number)["result"]

    def test_a_leak_of_documents_or_parsed_json_counts_for_the_line_of_the_module(self):
        for value in ('self.get("osd_map", True)', "json.loads(%r)" % json.dumps([{"a": 0.5}] * 20)):
            with self.subTest(value):
                result = self.profile("kept.extend(%s for _ in range(200))" % value)
                largest = max(result["samples"], key=lambda sample: sample["objects"])
                frame = result["frames"][largest["stack"][0]]
                self.assertEqual(("module.py", 5), (os.path.basename(frame["file"]), frame["line"]))
                self.assertGreater(largest["objects"], 600)

    def test_a_profile_ends_before_json_is_parsed_whose_traces_would_exceed_its_budget(self):
        result = self.profile('kept.append(bytes(99_000)); json.loads("[" + "0.5," * 500_000 + "1]")', 32 << 20, 240_000)

        self.assertTrue(result["truncated"])
        self.assertEqual("The module was about to create about 500,000 objects near module.py:5.", result["note"])
        self.assertEqual(5, result["frames"][0]["line"])

    def test_a_snapshot_that_would_exceed_the_budget_is_replaced_by_a_note(self):
        result = self.profile("kept.append(list(range(500_000)))", 32 << 20, 240_000)

        self.assertEqual((True, []), (result["truncated"], result["samples"]))
        self.assertRegex(result["note"], r"^The module allocated \d+ MiB near module.py:\d, in too many objects")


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
