"""The commands and the schedule of `checkup`, and what it publishes."""

import errno
import threading
from datetime import datetime
from typing import AbstractSet, Annotated, Any, Dict, Iterable, List, Literal, Optional, Set

from mgr_module import CLIReadCommand, CLIWriteCommand, HandleCommandResult, MgrModule, Option
from mgrp import Argument, Findings, Gauge, Table, every, now
from object_format import ErrorResponse, ErrorResponseHandler, Format, ObjectFormatAdapter

from . import output
from .cluster import Cluster
from .findings import SEVERITIES
from .fixes import review_fixes
from .registry import CHECKS
from .report import Report, Result, read_health, run_check

# Stored format 1: the key is mute/ID or mute/ID:SUBJECT, and the value is the time of the mute in ISO 8601.
MUTE_PREFIX = "mute/"
MAX_RETRY_DELAY_S = 900

CHECK = Argument("The ID of a check; 'checkup checks' lists them", example="POOL_SIZE")
ONLY_CHECK = Argument("Show only this check, with all its findings; 'checkup checks' lists the IDs", example="POOL_SIZE")
SUBJECT = Argument("The pool, OSD or host of one finding; by default, the whole check", example="scratch")
MUTES = Argument("Hide findings in this run: ID or ID:SUBJECT, separated by commas", example="HDD_NO_FLASH,POOL_SIZE:scratch")
FAIL_ON = Argument("Exit with 125 if a finding has this severity or worse, or if a check is skipped", example="warning")


class Module(MgrModule):
    MODULE_OPTIONS = [
        Option(name="interval", type="secs", default=86400, runtime=True, desc="Time between checkups; 0 disables the schedule"),
        Option(name="health_check", type="bool", default=False, runtime=True, desc="Raise CHECKUP_FINDINGS for warnings and worse"),
    ]

    findings_gauge = Gauge("findings", "Findings that are not muted", labels=["check", "severity"])
    skipped_gauge = Gauge("skipped", "1 if the check lacked data", labels=["check"])
    checked_gauge = Gauge("last_run_timestamp_seconds", "When the cluster was last checked")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._results: Dict[str, Result] = {}  # Replaced and never changed, so that readers need no lock.
        self._checked: Optional[datetime] = None
        self._run_lock = threading.RLock()
        self._publish_lock = threading.Lock()
        self._stopping = threading.Event()

    def serve(self) -> None:
        """Restores the results after a start, reload or failover, and repeats the checks that lacked data."""
        delay = 1  # The command of 'mgrp run' comes first, so that the checks run only once.
        while not self._stopping.wait(delay):
            delay = min(2 * delay, MAX_RETRY_DELAY_S)
            if self._run_lock.acquire(blocking=False):
                try:
                    self._run_pending()
                finally:
                    self._run_lock.release()

    def shutdown(self) -> None:
        self._stopping.set()

    def config_notify(self) -> None:
        self._publish()

    @every(option="interval")
    def scan(self) -> None:
        """Run all checks"""
        self._run(CHECKS)

    @CLIReadCommand("checkup")
    @ErrorResponseHandler()
    def checkup(
        self,
        check: Annotated[Optional[str], ONLY_CHECK] = None,
        mute: Annotated[str, MUTES] = "",
        fail_on: Annotated[Optional[Literal["critical", "warning", "info"]], FAIL_ON] = None,
        *,
        format: Optional[str] = None,
    ) -> Findings:
        """Find risks that HEALTH_OK hides, and print the commands that fix them"""
        mutes = self._mutes() | {_mute_name(*entry.strip().split(":", 1)) for entry in mute.split(",") if entry}
        report = self._run(_select(check), mutes, is_selected=bool(check))
        report = report._replace(results=[result.without(mutes) for result in report.results])
        return output.as_findings(report, mutes, fail_on, _serialize(report, format) if format and format != "plain" else "")

    @CLIReadCommand("checkup summary")
    def summary(self) -> Table:
        """Count the results of the last checkup"""
        return output.summary_table(self._last(CHECKS), self._checked)

    @CLIReadCommand("checkup findings")
    @ErrorResponseHandler()
    def findings(self, check: Annotated[Optional[str], ONLY_CHECK] = None) -> Table:
        """List the findings of the last checkup"""
        return output.findings_table(self._last(_select(check)))

    @CLIReadCommand("checkup skipped")
    def skipped(self) -> Table:
        """List the checks that lacked data in the last checkup"""
        return Table(["check", "reason"], [[result.id, result.skipped] for result in self._last(CHECKS) if result.skipped])

    @CLIReadCommand("checkup checks")
    def checks(self) -> Table:
        """List the checks and the risks that they look for"""
        return Table(["check", "risk"], [[check_id, CHECKS[check_id].risk] for check_id in sorted(CHECKS)])

    @CLIReadCommand("checkup mutes")
    def mutes(self) -> Table:
        """List the mutes"""
        names = [name.partition(":") for name in sorted(self._mutes())]
        return Table(["check", "subject"], [[check, subject or None] for check, _, subject in names])

    @CLIWriteCommand("checkup mute")
    @ErrorResponseHandler()
    def mute(self, check: Annotated[str, CHECK], subject: Annotated[Optional[str], SUBJECT] = None) -> HandleCommandResult:
        """Hide the findings of a check, or only the one for a subject"""
        name = _mute_name(check, subject)
        self.set_store(MUTE_PREFIX + name, now().isoformat())
        self._publish()
        return HandleCommandResult(stderr=f"muted {name}")

    @CLIWriteCommand("checkup unmute")
    @ErrorResponseHandler()
    def unmute(self, check: Annotated[str, CHECK], subject: Annotated[Optional[str], SUBJECT] = None) -> HandleCommandResult:
        """Remove a mute"""
        name = _mute_name(check, subject)
        if name not in self._mutes():
            raise ErrorResponse(f"{name} is not muted; see 'checkup mutes'", -errno.ENOENT)
        self.set_store(MUTE_PREFIX + name, None)
        self._publish()
        return HandleCommandResult(stderr=f"unmuted {name}")

    def _mutes(self) -> Set[str]:
        return {key[len(MUTE_PREFIX):] for key in self.get_store_prefix(MUTE_PREFIX)}

    def _run(self, check_ids: Iterable[str], mutes: AbstractSet[str] = frozenset(), is_selected: bool = False) -> Report:
        with self._run_lock:
            cluster = Cluster(self)
            mutes = self._mutes() | mutes
            found = {check_id: run_check(check_id, cluster, self.log) for check_id in check_ids}
            kept = [] if is_selected else [result for result in self._results.values() if result.id not in found]
            results = review_fixes(list(found.values()), cluster, self.log, mutes, is_selected, kept)
            updates = {result.id: result.or_last_known(self._results.get(result.id)) for result in results}
            has_data = not all(result.is_unknown for result in results)
            if has_data and (len(results) == len(CHECKS) or not self._checked):
                self._checked = now()
            self._results = {**self._results, **updates}
            self._publish()
            return Report(read_health(cluster), results)

    def _run_pending(self) -> None:
        pending = [check_id for check_id in CHECKS if check_id not in self._results or self._results[check_id].should_retry]
        if pending:
            self._run(pending)

    def _last(self, check_ids: Iterable[str]) -> List[Result]:
        if len(self._results) < len(CHECKS):
            with self._run_lock:
                self._run(check_id for check_id in CHECKS if check_id not in self._results)
        mutes = self._mutes()
        return [self._results[check_id].without(mutes) for check_id in check_ids]

    def _publish(self) -> None:
        with self._publish_lock:
            mutes = self._mutes()
            results = [result.without(mutes) for result in self._results.values()]
            for result in results:
                self.skipped_gauge.labels(check=result.id).set(1 if result.skipped else 0)
                for severity in SEVERITIES:
                    if result.is_unknown:
                        self.findings_gauge.remove(check=result.id, severity=severity)
                    else:
                        self.findings_gauge.labels(check=result.id, severity=severity).set(result.count_of(severity))
            if self._checked:
                self.checked_gauge.set(self._checked.timestamp())
            self.set_health_checks(output.health_checks(results) if self.get_module_option("health_check") else {})


def _serialize(report: Report, format_name: str) -> str:
    data = {**output.as_json(report.results), "health": output.health_as_json(report.health)}
    try:
        return ObjectFormatAdapter(data).format(Format(format_name))
    except ValueError as error:
        raise ErrorResponse(str(error)) from error


def _check_id(text: str) -> str:
    if text.upper() not in CHECKS:
        raise ErrorResponse(f"there is no check '{text}'; the checks are {', '.join(sorted(CHECKS))}")
    return text.upper()


def _select(check: Optional[str]) -> List[str]:
    return [_check_id(check)] if check else list(CHECKS)


def _mute_name(check: str, subject: Optional[str] = None) -> str:
    return f"{_check_id(check)}:{subject}" if subject else _check_id(check)
