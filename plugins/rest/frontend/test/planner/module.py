"""Sample data for pages.test.mjs."""
import math
import random
import shlex
import time
from typing import Tuple, Union

from mgr_module import CLIReadCommand, CLIWriteCommand, MgrModule, Option
from mgrp import Column, Counter, Job, JobStep, Table, Tables, job, start_job

TIB = 1 << 40
DAY = 86400


class Module(MgrModule):
    MODULE_OPTIONS = [Option("new_host", default="storage-rack2-02", runtime=True, desc="The host whose usage is unknown")]

    starts = Counter("starts_total", "Drains started")

    @CLIReadCommand("planner summary")
    def summary(self) -> Table:
        """Show the totals"""
        columns = [Column("now", "bytes", title="Usable now"), Column("after", "bytes", title="Usable afterwards"),
                   Column("time", "duration", title="Estimated time"), Column("last", title="Last drain")]
        return Table(columns, [[412 * TIB, 688 * TIB, None, self.get_store("last", "none")]])

    @CLIReadCommand("planner usage")
    def usage(self, osds: int = 1000) -> Union[Table, Tuple[int, str, str]]:
        """Show each OSD's usage; that of osd.1 is unknown"""
        if osds < 2:
            raise ValueError("too few OSDs")
        if osds == 2:
            return -5, "osd.0 is 40% full", "osd.1 did not respond"
        seeded = random.Random(1)
        rows = [[f"osd.{osd}", seeded.triangular(0.4, 0.8), seeded.uniform(0.59, 0.61)] for osd in range(osds)]
        rows[0][1:], rows[1][1:], rows[-1][1:] = [0.4, 0.6], [None, None], [0.9, 0.6]
        return Table(["osd", Column("before", "percent"), Column("after", "percent")], rows)

    @CLIReadCommand("planner history")
    def history(self) -> Table:
        """Show the usable space over time, with a gap"""
        rows = [[1732000000 - 3600 * hour, None if 30 < hour < 36 else int(412 + 2 * hour + 9 * math.sin(hour / 4)) * TIB]
                for hour in range(96)]
        return Table([Column("time", "time"), Column("usable", "bytes")], rows)

    @CLIReadCommand("planner forecast")
    def forecast(self) -> Table:
        """Show the stored data and the capacity, from a year ago to two years ahead"""
        rows = [[time.time() + 30 * DAY * month, (200 + 8 * month) * TIB, 412 * TIB] for month in range(-12, 25)]
        return Table([Column("time", "time"), Column("stored", "bytes"), Column("capacity", "bytes")], rows)

    @CLIReadCommand("planner hosts")
    def hosts(self, device_class: str = "") -> Table:
        """List the hosts; the usage of the last one is unknown"""
        return Table(["host", Column("used", "percent"), Column("left", "duration")], [
            ["storage-rack1-01", 0.21, 2300 * DAY], ["storage-rack1-02", 0.6, 700 * DAY],
            ["storage-rack2-01", 0.92, 40 * DAY], [self.get_module_option("new_host"), None, None],
        ])

    @CLIReadCommand("planner costs")
    def costs(self) -> Tables:
        """Show the cost of each rack, and the spare disks"""
        racks = Table(["rack", Column("cost", "number", decimals=2, total=True)], [["r1", 1234.567], ["r2", 20]], title="Racks")
        return Tables({"racks": racks, "spares": Table(["model", Column("count", "number")], [["hdd", 3]])})

    @CLIReadCommand("planner findings")
    def findings(self, host: str) -> Table:
        """List the risks of a host"""
        return Table(["id", "severity", "reason", "fix"], [
            ["HOST_LOSS", "error", f"The data does not fit if {host} fails.", f"ceph planner start {shlex.quote(host)}"],
            ["OLD_DISKS", "info", "Two disks are older than five years.", None],
        ])

    @CLIWriteCommand("planner start")
    def start_drain(self, host: str, gentle: bool = False) -> Tuple[int, str, str]:
        """Move all data off a host"""
        start_job("drain", key=host, title=f"Draining {host}")
        self.starts.inc()
        self.set_store("last", host)
        return 0, f"Draining {host}{' gently' if gentle else ''}.", ""

    @job()
    def drain(self, job: Job) -> JobStep:
        """Report the same progress for ever"""
        if job.key == "node-002":
            return JobStep.blocked("no room for <b>1.2f</b>")
        if job.key == "node-004":
            return JobStep.blocked("no room for PG 1.2f")
        if job.key == "node-006":
            return JobStep.failed("node-006 has no OSDs")
        if job.key == "node-005":
            raise OSError("cannot reach <b>node-005</b>")
        return JobStep.next(progress=0.4, message="112 PGs left")
