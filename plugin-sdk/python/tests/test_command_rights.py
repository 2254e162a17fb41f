"""The permission of a route that is also a command, and the reply to a denial that a command does not catch."""

import errno
import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import Plugins, RunnerProcess  # noqa: E402

ROUTES = """
from mgr_module import CLICommand, CLIReadCommand, CLIWriteCommand, MgrModule
from mgrp import route
from object_format import Responder
class Base:
    @route("GET", "/overridden")
    def overridden(self): pass
class Module(Base, MgrModule):
    @CLICommand("a admin", perm="*")
    @route("POST", "/admin")
    @route("GET", "/named", perm="r")
    def admin(self): pass
    @route("GET", "/write")
    @CLIWriteCommand("a write")
    def write(self): pass
    @CLICommand("a wrapped")
    @Responder()
    @route("GET", "/wrapped")
    def wrapped(self): pass
    @CLIReadCommand("a read")
    @route("GET", "/read")
    @route("POST", "/post")
    def read(self): pass
    @CLICommand("a overridden", perm="*")
    def overridden(self): pass
    @route("GET", "/alone")
    def alone(self): pass
"""

DENIED = """
from mgr_module import CLICommand, HostError, MgrModule
class Module(MgrModule):
    @CLICommand("call")
    def call(self, code: int):
        raise HostError("refused", code)
    @CLICommand("send")
    def send(self, code: int):
        self.mon_command = lambda *_: (-code, "", "refused")
        self.check_mon_command({"prefix": "osd set"})
"""


class CommandRights(unittest.TestCase):
    def test_a_route_that_is_also_a_command_needs_the_stricter_permission_unless_it_names_one(self) -> None:
        with RunnerProcess(Plugins(self).write("sample", ROUTES)) as runner:
            permissions = {route["path"]: route["perm"] for route in runner.initialize()["routes"]}

        self.assertEqual(permissions, {"/admin": "admin", "/named": "r", "/write": "rw", "/wrapped": "rw", "/read": "r", "/post": "rw",
                                       "/overridden": "admin", "/alone": "r"})

    def test_an_uncaught_denial_is_the_reply_and_other_errors_are_failures(self) -> None:
        with RunnerProcess(Plugins(self).write("sample", DENIED)) as runner:
            runner.initialize()
            for prefix in ("call", "send"):
                for code, expected in ((errno.EACCES, errno.EACCES), (errno.EPERM, errno.EPERM), (errno.EIO, errno.EINVAL)):
                    with self.subTest(prefix=prefix, code=code):
                        reply = runner.command(prefix, code=code)
                        self.assertEqual((reply["retval"], "failure" in reply), (-expected, code == errno.EIO))
                        self.assertIn("refused", reply["stderr"])
