"""The base class and the sample module for tests of the runner as a process. See plugin-sdk/protocol/README.md."""

import unittest

from fake_host import Plugins, RunnerProcess

HELLO = '''
import threading
from typing import List, Optional
from mgr_module import CLIReadCommand, CLIWriteCommand, HandleCommandResult, MgrModule, NotifyType, Option

class Module(MgrModule):
    MODULE_OPTIONS = [Option("place", default="world", runtime=True), Option("times", type="int", default=1, min=1)]
    NOTIFY_TYPES = [NotifyType.osd_map, NotifyType.command]

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.end = threading.Event()
        self.hold = threading.Event()
        self.seen = []

    @CLIReadCommand("hello")
    def hello(self, person: Optional[str] = None) -> HandleCommandResult:
        """Say
        hello"""
        times = self.get_module_option("times")
        return HandleCommandResult(0, " ".join(["Hello, " + (person or self.get_module_option("place"))] * times), "")

    @CLIReadCommand("hold")
    def hold_on(self):
        self.hold.wait(60)
        return 0, "held", ""

    @CLIWriteCommand("release")
    def release(self):
        return 0, "", ""

    @CLIReadCommand("spin")
    def spin(self):
        while True:
            pass

    @CLIReadCommand("boom")
    def boom(self):
        raise KeyError("kaputt")

    @CLIReadCommand("big")
    def big(self, size: int):
        return 0, "x" * size, ""

    @CLIReadCommand("wrong")
    def wrong(self, kind: str):
        return {"none": None, "two": (0, ""), "text": ("0", "", ""), "list": (0, [1], ""), "bytes": (0, b"\\xff\\x00", ""),
                "surrogate": (0, "a\\udcff", "\\udcff")}[kind]

    @CLIReadCommand("put")
    def put(self, key: str, value: Optional[str] = None):
        self.set_store(key, value)
        return 0, repr(self.get_store(key)), ""

    @CLIReadCommand("read")
    def read(self, key: str):
        return 0, repr(self.get_store(key)), ""

    @CLIReadCommand("seen")
    def what_was_seen(self):
        return 0, repr(self.seen), ""

    @CLIReadCommand("print")
    def print_it(self):
        print("to stdout")
        self.log.debug("quiet")
        self.log.warning("loud")
        return 0, "", ""

    @CLIReadCommand("allowed")
    def allowed(self):
        return 0, str(self.is_authorized({"pool": "x"})), ""

    @CLIReadCommand("who")
    def who(self):
        import mgrp
        return 0, mgrp.command_caller(), ""

    @CLIReadCommand("chat")
    def chat(self, count: int):
        for i in range(count):
            self.log.info("line %d", i)
        return 0, "", ""

    def notify(self, notify_type, notify_id):
        if notify_id == "release":
            self.hold.set()
        self.seen.append((notify_type, notify_id))

    def config_notify(self):
        self.seen.append(("config", self.get_module_option("place")))

    def add(self, a, b=1):
        return a + b

    def odd(self):
        return (1, {2: "x"})

    def fail(self):
        raise ValueError("no")

    def serve(self):
        self.log.info("serving in %s", threading.current_thread().name)
        self.end.wait()

    def shutdown(self):
        self.end.set()
'''


class RunnerTest(unittest.TestCase):

    def start(self, files=HELLO, name="hello", cluster=None, initialize=True, **changes):
        runner = RunnerProcess(Plugins(self).write(name, files), cluster=cluster)
        self.addCleanup(runner.close)
        if initialize:
            self.declared = runner.initialize(**changes)
            runner.call("start")
        return runner
