"""Applies plans of Ceph's balancer, and looks for them in the monitors' maps."""

import re

from ..waiting import poll
from .manager import TIMEOUT
from .results import Reply, Wrong
from .session import Session

# The balancer starts all commands of a plan before it waits. A smaller plan would not reach the usual limits of a queue.
_MIN_CHANGES = 257
_PLANNED_UPMAPS = 500
_AUTOMATIC_UPMAPS = 30
# CRUSH rounds a weight to 1/65,536, and the plan and the dump print six digits.
_WEIGHT_TOLERANCE = 1e-4


def apply_upmaps(session: Session) -> None:
    """The plans are not compared, because mgrp has its own search for upmaps."""
    session.manager.set_option("mgr/balancer/upmap_max_optimizations", _PLANNED_UPMAPS)
    _optimize(session, "upmap")
    plan = session.query("balancer dump plan")
    planned = {item["pgid"]: item["mappings"] for item in plan["new_pg_upmap_items"]}
    _require_large(len(planned))
    session.run("balancer execute plan")
    applied = {item["pgid"]: item["mappings"] for item in session.query("osd dump")["pg_upmap_items"]}
    if missing := [pg for pg, mappings in planned.items() if applied.get(pg) != mappings]:
        raise Wrong(f"{len(missing)} of {len(planned)} upmaps are not in the OSD map, such as that of {missing[0]}")


def run_automatically(session: Session) -> None:
    """With its default of ten upmaps for each plan, the balancer must apply several plans."""
    session.site.await_clean()
    session.manager.set_option("mgr/balancer/sleep_interval", 2)
    session.run("balancer mode upmap")
    session.run("balancer on")
    has_worked = poll(lambda: len(session.query("osd dump")["pg_upmap_items"]) >= _AUTOMATIC_UPMAPS, TIMEOUT, interval=1)
    status = session.query("balancer status")
    session.run("balancer off")
    if not has_worked:
        raise Wrong(f"the balancer has made fewer than {_AUTOMATIC_UPMAPS} upmaps in {TIMEOUT} s: {status}")


def apply_weights(session: Session) -> Reply:
    _optimize(session, "crush-compat")
    lines = re.findall(r"reweight-compat (\d+) (\S+)", session.run("balancer show plan").decode())
    planned = {int(osd): float(weight) for osd, weight in lines}
    _require_large(len(_find_different(session, planned)))
    session.run("balancer execute plan")
    if missing := _find_different(session, planned):
        raise Wrong(f"{len(missing)} of {len(planned)} weights are not in the CRUSH map, such as that of osd.{missing[0]}")
    return Reply.of(planned)


def _optimize(session: Session, mode: str) -> None:
    session.site.await_clean()
    session.run(f"balancer mode {mode}")
    session.run("balancer optimize plan")


def _require_large(changes: int) -> None:
    if changes < _MIN_CHANGES:
        raise Wrong(f"the plan has only {changes} changes, and the check needs {_MIN_CHANGES}")


def _find_different(session: Session, planned: dict[int, float]) -> list[int]:
    crush = session.query("osd crush dump")
    # The shadow buckets of device classes repeat the weights.
    items = {bucket["id"]: bucket["items"] for bucket in crush["buckets"] if "~" not in bucket["name"]}
    weights = {item["id"]: weight
               for entry in crush["choose_args"]["-1"] if entry["bucket_id"] in items
               for item, weight in zip(items[entry["bucket_id"]], entry["weight_set"][0])}
    return [osd for osd, weight in planned.items() if abs(weights[osd] - weight) > _WEIGHT_TOLERANCE]
