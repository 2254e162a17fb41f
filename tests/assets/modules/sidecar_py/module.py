"""Uses the parts of the host that a sidecar implements differently from a manager."""
import json

from mgr_module import CLIReadCommand, CLIWriteCommand, CommandResult, HandleCommandResult, MgrModule


class Module(MgrModule):
    @CLIReadCommand("side get")
    def document(self, name: str) -> HandleCommandResult:
        """Show a document"""
        return HandleCommandResult(stdout=json.dumps(self.get(name), sort_keys=True))

    @CLIReadCommand("side pgs")
    def pgs(self) -> HandleCommandResult:
        """Show some fields of the PGs"""
        from mgrp import pg_stats
        return HandleCommandResult(stdout=json.dumps({"pg_stats": pg_stats("pgid", "state", "acting", "num_bytes")}))

    @CLIWriteCommand("side noout")
    def noout(self) -> HandleCommandResult:
        """Change the cluster"""
        return HandleCommandResult(*self.mon_command({"prefix": "osd set", "key": "noout"}))

    @CLIReadCommand("side balancer")
    def balancer(self) -> HandleCommandResult:
        """Ask one of ceph-mgr's modules"""
        return HandleCommandResult(*self.mon_command({"prefix": "balancer status"}))

    @CLIReadCommand("side query")
    def query(self, osd: int, pgid: str) -> HandleCommandResult:
        """Ask an OSD about a PG"""
        result = CommandResult()
        self.send_command(result, "osd", str(osd), json.dumps({"prefix": "query", "pgid": pgid}), "")
        return HandleCommandResult(*result.wait())

    @CLIWriteCommand("side count")
    def count(self) -> HandleCommandResult:
        """Increment a stored number, and raise a health check"""
        count = str(int(self.get_store("count") or 0) + 1)
        self.set_health_checks({"SIDE_COUNTED": {"severity": "warning", "summary": "counted", "count": 1, "detail": []}})
        self.set_store("count", count)
        return HandleCommandResult(stdout=count)
