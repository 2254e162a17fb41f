"""Runs the Python examples of the topic pages in docs/module-authors. ManualTests runs the tutorial."""

import re
import sys
import textwrap
import unittest
from pathlib import Path

SDK = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(SDK / "tests"))

from fake_host import FakeCluster, Plugins  # noqa: E402
from loaded_module import LoadedModule  # noqa: E402
from mgrp_runtime import handover  # noqa: E402

CLASS_HEADER = """import json
from mgr_module import CLIReadCommand, MgrModule, Option
from mgrp import Column, Table

class Module(MgrModule):
"""


def example(page: str, containing: str = "") -> str:
    text = (SDK.parents[1] / "docs" / "module-authors" / page).read_text(encoding="utf-8")
    (block,) = (found for found in re.findall(r"```python\n(.*?)```", text, re.S) if containing in found)
    return str(block)


def in_class(members: str) -> str:
    return CLASS_HEADER + textwrap.indent(members, "    ")


def in_command(statements: str) -> str:
    return in_class('@CLIReadCommand("run")\ndef run(self):\n' + textwrap.indent(statements, "    "))


class Guide(unittest.TestCase):

    def load(self, source: str) -> LoadedModule:
        documents = {"osd_map": {"osds": [{"osd": 1, "up": 1}], "pools": [{"pool_name": "rbd", "quota_max_bytes": 0}]},
                     "df": {"pools": [{"name": "rbd", "stats": {"stored": 7}}]}}
        self.cluster = FakeCluster(documents=documents, commands={"osd unset": (0, "", "")})
        return LoadedModule(self, self.cluster, Plugins(self).write("guide", source))

    def test_command(self) -> None:
        self.assertEqual("Hello, Ada", self.load(example("commands.md", "class Module")).command("greet", person="Ada").stdout)

    def test_table(self) -> None:
        module = self.load(in_command('pools = self.get("df")["pools"]\n' + example("tables.md", "stored")))
        self.assertEqual([{"pool": "rbd", "stored": 7}], module.table("run"))

    def test_several_tables_show_a_file_system_in_under_40_lines(self) -> None:
        source = example("tables.md", "fs overview")
        module = self.load(source).module
        ranks = {"gid_1": {"rank": 0, "state": "up:active", "name": "a"}}
        mds_map = {"fs_name": "fs", "info": ranks, "metadata_pool": 1, "data_pools": [2]}
        documents = {"fs_map": {"filesystems": [{"mdsmap": mds_map}], "standbys": [{"name": "b"}]},
                     "df": {"pools": [{"id": 1, "name": "meta", "stats": {"bytes_used": 7, "max_avail": 9}}]}}
        module.get = documents.get
        module.get_counter = lambda kind, name, path: {path: [[10, 100], [15, 150]]}

        rows = {key: table.rows for key, table in module.overview().tables.items()}

        expected = {"fs_ranks": [[0, "up:active", "a", 10]], "fs_pools": [["meta", 7, 9], ["2", None, None]], "standbys": [["b"]]}
        self.assertEqual(expected, rows)
        self.assertLess(len(source.splitlines()), 40)

    def test_findings(self) -> None:
        self.assertIn("set-quota rbd max_bytes 1T", self.load(example("tables.md", "Findings")).reply("quotas")["findings"]["items"][0]["fix"])

    def test_option(self) -> None:
        self.assertEqual(30, self.load(in_class(example("options.md"))).module.get_module_option("interval"))

    def test_schedules(self) -> None:
        module = self.load(example("schedules.md"))
        with self.assertLogs(module.module.log) as logs:
            module.run_schedule("check")
            module.run_schedule("report")
        self.assertEqual(["1 pools", "report for the time since None"], [record.getMessage() for record in logs.records])

    def test_store(self) -> None:
        module = self.load(in_command(example("cluster-data.md", "owned/noout") + 'return 0, str(osds), ""'))
        self.assertEqual("[1, 2]", module.command("run").stdout)

    def test_transaction(self) -> None:
        module = self.load("import mgrp\n" + in_command(example("cluster-data.md", "add_ticket") + 'return 0, str(number), ""'))
        self.assertEqual("1", module.command("run").stdout)
        self.assertEqual({"last": "1", "ticket/1": "open"}, self.cluster.store)

    def test_store_migration_can_be_repeated(self) -> None:
        module = self.load(in_class(example("cluster-data.md", "migrate_store"))).module
        module.set_store("hosts", "a,b")
        module.migrate_store(1)
        module.migrate_store(1)
        self.assertEqual({"hosts.json": '["a", "b"]'}, module.get_store_prefix("hosts"))

    def test_health_check(self) -> None:
        self.load(in_command(example("health-checks.md") + 'return 0, "", ""')).command("run")
        self.assertEqual("Add OSDs.", self.cluster.health["POOL_FULL_SOON"]["remedy"])

    def test_metric(self) -> None:
        module = self.load(example("metrics.md"))
        module.module.serve()
        self.assertEqual(1, module.metric("reports_total", "3"))

    def test_route_that_reads_a_document(self) -> None:
        module = self.load(example("routes.md"))
        self.assertEqual({"up": True}, module.route("GET", "/osds/{id}", params={"id": "1"}).json())
        self.assertEqual(404, module.route("GET", "/osds/{id}", params={"id": "2"}).status)

    def test_shutdown_sends_its_command_only_when_disabled(self) -> None:
        for reason, expected in (("reload", []), ("disable", ["osd unset"])):
            module = self.load(in_class(example("lifecycle.md", "def shutdown")))
            handover.shut_down(module.module, reason)
            self.assertEqual(expected, [sent["cmd"]["prefix"] for sent in self.cluster.sent])


if __name__ == "__main__":
    unittest.main()
