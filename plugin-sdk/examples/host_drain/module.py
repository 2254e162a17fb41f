"""Moves all data off a host with upmaps, a few PGs at a time."""

import errno
from typing import Annotated, Any

from mgr_module import CLIReadCommand, CLIWriteCommand, HandleCommandResult, MgrModule, Option
from mgrp import Argument, Column, Job, JobStep, Table, job, list_jobs, placement_model, start_job

MAX_USAGE = 0.85


class Module(MgrModule):
    MODULE_OPTIONS = [Option("max_moving", type="int", default=8, min=1, runtime=True, desc="PGs that may move at the same time")]

    @CLIReadCommand("drain hosts")
    def hosts(self) -> Table:
        """List the hosts with the number of PGs that they hold"""
        model = placement_model()
        hosts = {name: set(bucket.osds) for name, bucket in sorted(model.buckets.items()) if bucket.type == "host"}
        rows = [(name, sum(not osds.isdisjoint(pg.acting) for pg in model.pgs)) for name, osds in hosts.items()]
        return Table([Column("host"), Column("pgs", "number")], rows)

    @CLIWriteCommand("drain start")
    def start(self, host: Annotated[str, Argument("The host's name in the CRUSH map", example="node-001")]) -> HandleCommandResult:
        """Move all data off a host"""
        bucket = placement_model().buckets.get(host)
        if bucket is None or bucket.type != "host":
            return HandleCommandResult(-errno.ENOENT, "", f"there is no host '{host}'; see 'ceph drain hosts'")
        if not all(other.finished for other in list_jobs()):  # Two drains would fill each other's hosts.
            return HandleCommandResult(-errno.EBUSY, "", "a drain is in progress; see 'ceph module job ls'")
        start_job("drain", key=host, title=f"Draining {host}", state={"bytes": 0})
        return HandleCommandResult(0, "", f"draining {host}; see 'ceph module job ls'")

    @job()
    def drain(self, job: Job) -> JobStep:
        """Move a host's shards to the emptiest OSDs that CRUSH allows"""
        model = placement_model()
        if not model.is_complete:
            return JobStep.next(message="waiting for statistics")
        source = set(model.buckets[job.key].osds)
        left = [pg for pg in model.pgs if source.intersection([*pg.mapped, *pg.acting])]
        if not left:
            return JobStep.done(f"{job.key} is empty")

        size = {osd.id: osd.size for osd in model.osds.values() if osd.size and osd.id not in source}
        used = {osd: model.osds[osd].projected or 0 for osd in size}
        moving = sum(pg.is_moving for pg in model.pgs)
        limit: Any = self.get_module_option("max_moving")
        moves: dict[str, Any] = {}
        for pg, position in [(pg, position) for pg in left for position, osd in enumerate(pg.mapped) if osd in source]:
            if "clean" not in pg.state or pg.id in moves or moving + len(moves) >= limit:
                continue
            shard = pg.shard_bytes or 0
            usage, target = min([((used[osd] + shard) / size[osd], osd) for osd in pg.targets(position) if osd in size], default=(1, -1))
            if usage <= MAX_USAGE:
                used[target] += shard
                moves[pg.id] = [*pg.mapped[:position], target, *pg.mapped[position + 1:]]
        commands = model.what_if(mapped=moves).commands
        if not commands and not moving and all("clean" in pg.state for pg in left):
            return JobStep.blocked(f"no OSD can take PG {left[0].id}")
        for command in commands:
            self.check_mon_command(command)

        remaining = sum((pg.shard_bytes or 1) * len(source.intersection([*pg.mapped, *pg.acting])) for pg in left)
        total = job.state.get("bytes") or remaining
        down = sorted({osd for pg in left for osd in pg.mapped if osd in model.osds and not model.osds[osd].is_up})
        message = f"{len(left)} PGs left" + (f"; waiting for osd.{down[0]}, which is down" if down else "")
        return JobStep.next(state={"bytes": total}, progress=max(0, 1 - remaining / total), message=message)
