"""Returning freed memory to the system. Each case has its own process, because the allocator's settings last."""

import os
import platform
import subprocess
import sys
import unittest

SDK = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
PRELUDE = """
import threading
from mgrp_runtime import idle_memory

def resident_mib():
    return int(open("/proc/self/statm").read().split()[1]) * 4096 >> 20

before = resident_mib()
"""


@unittest.skipUnless(platform.libc_ver()[0] == "glibc", "needs glibc")
class IdleMemory(unittest.TestCase):

    def growth(self, program):
        script = f"{PRELUDE}\n{program}\nprint(resident_mib() - before)\n__import__('os')._exit(0)"
        return int(subprocess.check_output([sys.executable, "-u", "-c", script], cwd=SDK, timeout=120))

    def test_the_threads_of_a_server_do_not_each_keep_their_largest_response(self):
        serve = """
def respond(done):
    for _ in range(2):
        page = b"x" * (10 << 20)
        del page
    done.set()
    threading.Event().wait()

for _ in range(6):
    done = threading.Event()
    threading.Thread(target=respond, args=[done], daemon=True).start()
    done.wait()
idle_memory.trim()
"""
        self.assertGreater(self.growth(serve), 40)
        self.assertLess(self.growth(f"idle_memory.free_large_blocks_at_once()\n{serve}"), 15)

    def test_many_small_values_are_returned_after_work_but_an_idle_module_is_left_alone(self):
        work = """
values = [b"x" * 50_000 for _ in range(1000)]
last = values[-1]
del values
idle_memory._WORK_CPU_SECONDS = %d
idle_memory.trim_after_work()
for thread in threading.enumerate():
    if thread.name == "mgr.release":
        thread.join()
"""
        self.assertGreater(self.growth(work % 1000), 40)
        self.assertLess(self.growth(work % 0), 15)
