"""The examples of docs/module-authors/python.md, word for word."""

import os
import re
import sys
import textwrap
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import FakeCluster, Plugins  # noqa: E402

REPOSITORY = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "..")
with open(os.path.join(REPOSITORY, "docs", "module-authors", "python.md"), encoding="utf-8") as guide:
    BLOCKS = re.findall(r"```python\n(.*?)```", guide.read(), re.S)

HEADER = """
import errno, json, threading
from typing import List, Optional
from mgr_module import CLIReadCommand, CLIWriteCommand, HandleCommandResult, MgrModule, NotifyType, Option
from object_format import ErrorResponse, Responder


class Module(MgrModule):
"""


def block(part):
    return next(text for text in BLOCKS if part in text)


def member(part):
    """An example that is part of a class, without its imports."""
    return textwrap.indent(re.sub(r"^from .*\n", "", block(part), flags=re.M), "    ")


class Guide(unittest.TestCase):

    def load(self, name, code, cluster):
        self.addCleanup(setattr, sys, "path", list(sys.path))
        self.addCleanup(setattr, sys, "path_hooks", list(sys.path_hooks))
        from mgr_module import CLICommand
        CLICommand.COMMANDS.clear()
        return cluster.load(Plugins(self).write(name, code))

    def test_the_first_module_passes_the_test_that_the_guide_gives_it(self):
        folder = Plugins(self).write("counting", block('"osd count"'))
        space = {"__name__": "guide", "__file__": os.path.join(folder, "test_counting.py")}
        exec(compile(block("CountingTest"), "python.md", "exec"), space)
        result = unittest.TestResult()
        unittest.defaultTestLoader.loadTestsFromTestCase(space["CountingTest"]).run(result)
        self.assertEqual(1, result.testsRun)
        self.assertEqual([], result.errors + result.failures)

    def test_the_garden_does_what_the_guide_says(self):
        cluster = FakeCluster(documents={"osd_map": {"osds": []}})
        cluster.commands.update({"osd set": (0, "", "noout is set"), "osd unset": (0, "", "noout is unset")})
        cluster.remotes["weather.rain_today"] = lambda city: {"Ulm": 3}[city]
        acting = textwrap.indent("bed = {'litres': 10}\n" + block("self.set_store("), "        ")
        reading = textwrap.indent(block("mutable=True"), "        ")
        garden = self.load("garden", HEADER + "\n".join([
            member("def __init__"), member('"garden water"'), member('"garden ls"'), member("MODULE_OPTIONS"), member("def serve"),
            "    closed, beds = False, ['1', '4']",
            "    def check(self):\n" + reading + "        return osd_map, mine",
            "    def act(self):\n" + acting + "        return rate",
        ]), cluster)

        self.assertEqual('["1", "4"]', garden.command("garden ls").stdout)
        garden.module.closed = True
        self.assertEqual((-1, "", "the garden is closed"), garden.command("garden ls"))
        self.assertEqual("garden water name=bed,type=CephString name=litres,req=false,type=CephInt name=days,req=false,n=N,type=CephString",
                         next(c["cmd"] for c in garden.declarations["commands"] if "water" in c["cmd"]))
        self.assertEqual(60, garden.module.get_module_option("interval"))
        self.assertEqual(3, garden.module.act())
        self.assertEqual(["GARDEN_DRY"], list(cluster.health))
        self.assertEqual('{"litres": 10}', cluster.store["bed/1"])
        shared, mine = garden.module.check()
        self.assertEqual(shared, mine)
        self.assertIsNot(shared, mine)
        garden.notify("osd_map")
        self.assertTrue(garden.module._changed.is_set())


if __name__ == "__main__":
    unittest.main()
