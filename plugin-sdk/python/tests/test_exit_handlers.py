"""An orderly stop runs the exit handlers and flushes the files."""

import gzip
import os
import sys
import unittest
import zipfile
from pathlib import Path

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins, RunnerProcess  # noqa: E402
from runner_case import RunnerTest  # noqa: E402

MODULE = '''
import atexit, concurrent.futures, gzip, logging.handlers, os, threading, zipfile
from mgr_module import MgrModule

class Module(MgrModule):
    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        path = lambda name: os.path.join(self.data_dir, name)
        self.text, self.packed, self.zip = open(path("text"), "w"), gzip.open(path("packed"), "wt"), zipfile.ZipFile(path("zip"), "w")
        self.text.write("line")
        self.packed.write("line")
        self.zip.writestr("member", "line")
        self.buffer = logging.handlers.MemoryHandler(100, target=logging.FileHandler(path("log")))
        self.buffer.handle(logging.makeLogRecord({"msg": "line", "levelno": logging.INFO}))
        atexit.register(lambda: self.set_store("exit", "ran"))
        %s

    def export_state(self):
        return self.get_store("exit")
'''

SHARED_PROCESS = """
import atexit, json, os, sys, threading
sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(sys.argv[1]))
from mgrp_runtime import sharing
sharing.install()
atexit.register(os.write, 1, b"process")
exited = threading.Event()
tenant = sharing.Tenant("tenant", json.dumps(dict(os.environ)), lambda _, text: os.write(1, text.encode()), lambda code: exited.set())
exited.wait()
tenant.loop.thread.join()
os.write(1, b"loop closed, " if tenant.loop.loop.is_closed() else b"")
"""


class ExitHandlers(RunnerTest):
    def stop(self, statement, deadline_ms=60000):
        """The files are checked at the response, because the host can then kill the process."""
        runner = self.start(MODULE % statement)
        self.assertEqual(runner.call("shutdown", {"deadline_ms": deadline_ms, "export_state": True}), {"state": None})
        folder = Path(runner.folder)
        self.assertEqual([(folder / name).read_text() for name in ("text", "log")], ["line", "line\n"])
        self.assertEqual(gzip.decompress((folder / "packed").read_bytes()), b"line")
        with zipfile.ZipFile(folder / "zip") as archive:
            self.assertEqual(archive.read("member"), b"line")
        self.assertEqual(runner.wait_exit(), 0)
        return runner

    def test_a_thread_that_never_ends_and_a_failing_handler_do_not_keep_the_others_from_running(self):
        runner = self.stop("threading.Thread(target=threading.Event().wait, daemon=False).start(); atexit.register(lambda: 1 / 0)")
        self.assertEqual(runner.cluster.store, {"exit": "ran"})
        self.assertIn("ZeroDivisionError", runner.stderr())

    def test_a_process_pool_is_stopped_before_the_handlers(self):
        runner = self.stop("self.pool = concurrent.futures.ProcessPoolExecutor(1); self.pool.submit(abs, 1).result()")
        self.assertEqual(runner.cluster.store, {"exit": "ran"})

    def test_a_handler_that_hangs_is_logged_and_the_files_are_flushed_anyway(self):
        runner = self.stop("atexit.register(lambda: threading.Event().wait())", deadline_ms=2500)
        self.assertIn("module.py", runner.log_line("the exit handlers did not finish")["message"])

    def test_a_file_that_cannot_be_written_is_logged(self):
        self.stop("self.full = open('/dev/full', 'w'); self.full.write('line')").log_line("/dev/full cannot be written")

    def test_in_a_shared_process_only_the_own_handlers_run_and_the_loop_is_closed(self):
        statement = ("atexit.register(print, 'own', end=', '); atexit.unregister(atexit.register(lambda: print('removed')))\n"
                     "    async def serve(self): pass")
        with RunnerProcess(Plugins(self).write("sample", MODULE % statement), flags=("-c", SHARED_PROCESS)) as runner:
            runner.initialize()
            runner.call("start")
            runner.wait_message(lambda method, _: method == "serve_ended")
            runner.call("shutdown")
            self.assertEqual(Path(runner.folder, "text").read_text(), "line")
            self.assertEqual(runner.wait_exit(), 0)
            self.assertEqual(runner.stdout(), "own, loop closed, process")


if __name__ == "__main__":
    unittest.main()
