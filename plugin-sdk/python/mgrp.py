"""What mgrp offers a module beyond the interface of ceph-mgr: schedules, jobs, metrics, HTTP routes, transactions, tables and documents.

    from mgr_module import MgrModule
    from mgrp import Gauge, every

    class Module(MgrModule):
        down = Gauge("osds_down", "Number of OSDs that are down")

        @every("1m")
        def count(self) -> None:
            self.down.set(sum(not osd["up"] for osd in self.get("osd_map")["osds"]))

These names are not in `mgr_module` or on `MgrModule`, so they cannot collide with those of a module written for ceph-mgr.
"""

from mgrp_runtime.argtypes import Argument
from mgrp_runtime.command_lines import command_caller, send_line
from mgrp_runtime.document_types import Df, FsMap, Health, OsdMap, OsdStats, PgSummary
from mgrp_runtime.durations import parse_duration
from mgrp_runtime.findings import Finding, Findings, FindingsSection
from mgrp_runtime.jobs import Job, JobStep, get_job, job, list_jobs, start_job
from mgrp_runtime.listening import listen
from mgrp_runtime.metrics import Counter, Gauge, Histogram
from mgrp_runtime.mounts import mount
from mgrp_runtime.pg_fields import PgStats
from mgrp_runtime.pg_statistics import pg_stats
from mgrp_runtime.placement import PlacementLimit, PlacementModel, PlacementPg, PlacementPool, ShardMove, WhatIfResult, placement_model
from mgrp_runtime.read_only_methods import read_only
from mgrp_runtime.records import (FixReview, PlacementBucket, PlacementOsd, PreviewFailure, PreviewOsd, PreviewReason, PreviewResult,
                                  PreviewSpace, PreviewState, PreviewStep, PreviewUsage, ProposedFix, RuleLevel, RuleNeeds, RuleShortage)
from mgrp_runtime.routes import Request, Response, call_route, route
from mgrp_runtime.schedules import ScheduleRun, cron, every, now
from mgrp_runtime.server_events import EventStream, ServerEvent
from mgrp_runtime.shapes import Field
from mgrp_runtime.tables import Column, Table, Tables
from mgrp_runtime.transactions import Transaction, transaction

__all__ = [
    "Argument", "Column", "Counter", "Field", "Gauge", "Histogram", "Request", "Response", "ScheduleRun", "Table", "Tables",
    "EventStream", "ServerEvent",
    "Df", "FsMap", "Health", "OsdMap", "OsdStats", "PgSummary",
    "PlacementBucket", "PlacementLimit", "PlacementModel", "PlacementOsd", "PlacementPg", "PlacementPool", "ShardMove", "WhatIfResult",
    "Finding", "Findings", "FindingsSection",
    "FixReview", "ProposedFix", "RuleLevel", "RuleNeeds", "RuleShortage",
    "PreviewFailure", "PreviewOsd", "PreviewReason", "PreviewResult", "PreviewSpace", "PreviewState", "PreviewStep", "PreviewUsage",
    "placement_model",
    "PgStats", "pg_stats",
    "call_route", "command_caller", "cron", "every", "listen", "mount", "now", "parse_duration", "read_only", "route", "send_line",
    "Job", "JobStep", "get_job", "job", "list_jobs", "start_job",
    "Transaction", "transaction",
]
