"""Finding the threads of a module in the shared interpreter."""

import subprocess
import sys
import unittest
from pathlib import Path

SDK = Path(__file__).resolve().parent.parent

# With each threshold, the collection starts at another allocation.
THREADS_EXIT_IN_A_FINALIZER = """
import gc
import threading
from mgrp_runtime.stacks import threads_in_package

class Garbage:
    def __init__(self):
        self.cycle = self

    def __del__(self):
        if threading.current_thread() is threading.main_thread():
            stop_threads()

def stop_threads():
    released.set()
    for thread in threads:
        thread.join()

def wait():
    started.wait()
    released.wait()

for threshold in range(1, 60):
    started = threading.Barrier(9)
    released = threading.Event()
    threads = [threading.Thread(target=wait) for _ in range(8)]
    for thread in threads:
        thread.start()
    started.wait()
    gc.collect()
    Garbage()
    gc.set_threshold(threshold)
    assert threading.get_ident() in threads_in_package("__main__")
    assert not threads_in_package("other")
    assert gc.isenabled()
    gc.set_threshold(700)
    gc.collect()
    stop_threads()
"""


class StackTests(unittest.TestCase):
    def test_threads_can_exit_during_a_garbage_collection(self):
        run = subprocess.run([sys.executable, "-Bc", THREADS_EXIT_IN_A_FINALIZER], cwd=SDK, capture_output=True, text=True, timeout=60)
        self.assertEqual(run.returncode, 0, run.stderr)
