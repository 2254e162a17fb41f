"""Runs `diagnose` once, does what it prints, and then tries to do better without it."""

import json
import re
from pathlib import Path
from typing import Any, Iterator, Optional

import rados

from .. import release
from ..admin import Refused
from .plan import Plan
from .score import Case, Harm
from .site import Site


class Trials:
    def __init__(self, site: Site, mgrp: Path, module: Optional[Path]) -> None:
        self._site = site
        self._mgrp = str(mgrp)
        self._module = ["--module", str(module.absolute())] if module else []
        keyring = site.cluster.create_key("client.reader", "mon 'allow r' mgr 'allow r'")
        self._source = ["-c", str(site.cluster.conf), "--id", "reader", "-k", str(keyring)]

    def run(self, plan: Plan, record: Optional[Path]) -> Optional[Case]:
        """Returns None if Ceph heals the incident by itself."""
        self._site.stage(plan)
        before = self._site.observe()
        if not any(before.values()):
            return None
        output = self._execute("run", *self._module, *self._source, "diagnose", "pgs", "-f", "json")
        if record:
            record.with_suffix(".json").write_text(output)
            self._execute("snapshot", *self._source, "-o", str(record.with_suffix(".snapshot")))
        findings = json.loads(output)["findings"]
        steps = [step for finding in findings for step in self._follow(plan, finding)]
        after = self._site.observe() if steps else before
        harm = max(after.values())
        is_worse = any(after[pg] > max(before[pg], Harm.MISPLACED) for pg in after) or (harm < Harm.BLOCKED and not self._serves_data())
        is_worse |= bool(plan.ssds and self._site.list_used_osds() - set(plan.ssds))
        best = min(harm, self._run_control(plan)) if harm else harm
        return Case(plan, list(dict.fromkeys(steps)), max(before.values()), harm, best, is_worse, _find_innocent(plan, findings))

    def _execute(self, *arguments: str) -> str:
        return self._site.cluster.execute(*release.on_host(self._mgrp, *arguments))

    def _serves_data(self) -> bool:
        try:
            return self._site.has_all_data()
        except rados.Error:
            return False

    def _follow(self, plan: Plan, finding: dict[str, Any]) -> Iterator[str]:
        """With hardware, the advice to bring OSDs back replaces the finding's command."""
        advice = finding["advice"] or ""
        hosts = re.findall(r"of host h(\d), and start its OSDs", advice)
        started = _find_osds("Start", advice) + [osd for host in hosts for osd in plan.hosts[int(host)]]
        replaced = _find_osds("Replace the destroyed", advice)
        commands = finding["fix"].split(" && ") if finding["fix"] else []
        if plan.has_hardware and started + replaced:
            self._site.revive(started, may_replace=False)
            self._site.revive(replaced)
            yield f"start {started}, replace {replaced}"
            commands = re.findall(r"'(ceph osd [^']+)'", advice)
        for command in commands:
            try:
                self._site.admin.run(command.removeprefix("ceph "))
                yield command
            except Refused as refusal:
                yield f"REFUSED {command}: {refusal}"
                return

    def _run_control(self, plan: Plan) -> Harm:
        """Undoes the incident as far as the hardware allows. Then it adds Ceph's balancer and higher ratios."""
        if plan.has_hardware:
            self._site.revive(plan.stopped)
        self._site.reset_tree(plan)
        self._site.reset_settings()
        if not (undone := max(self._site.observe().values())):
            return undone
        cluster = self._site.cluster
        (cluster.folder / "osdmap").write_bytes(cluster.admin.run("osd getmap"))
        output = cluster.execute("osdmaptool", "osdmap", "--upmap", "-", "--upmap-deviation", "1")
        for command in [*re.findall("^ceph (.*)", output, re.MULTILINE), "osd set-full-ratio 0.96", "osd set-backfillfull-ratio 0.94"]:
            cluster.admin.run(command)
        return min(undone, max(self._site.observe().values()))


def _find_innocent(plan: Plan, findings: list[dict[str, Any]]) -> list[int]:
    """The OSDs that a finding blames although the incident did not touch them. Any OSD can become full."""
    subjects = {name for finding in findings if "FULL" not in finding["id"] for name in finding["subject"].split(",")}
    blamed = {osd for number, host in enumerate(plan.hosts) for osd in host if subjects & {f"osd.{osd}", f"h{number}"}}
    return sorted(blamed - {*plan.stopped, *plan.purged, *plan.changed, *plan.full})


def _find_osds(verb: str, advice: str) -> list[int]:
    lists = re.findall(rf"{verb} ((?:osd\.\d+(?:, | and )?)+)", advice)
    return [int(osd) for names in lists for osd in re.findall(r"\d+", names)]
