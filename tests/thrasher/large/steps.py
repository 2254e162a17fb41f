"""Everything that the check asks of a manager, in order."""

import re
from functools import partial
from typing import Optional

import rbd

from ..lifecycle.runner import log
from ..waiting import bounded, poll
from . import balancer, callers, cases, inputs, servers
from .manager import MODULES
from .results import Wrong
from .session import Session

_IMAGE_BYTES = 4 << 20
_LISTED_MODULES = 5


def run_all(session: Session) -> None:
    step = session.step
    step("scrape prometheus", partial(servers.scrape, session))
    if peak := session.manager.module_peaks().get("prometheus"):
        session.results.measurements["Peak MiB of prometheus while scraped"] = peak
    # In the other order, the monitor would check every upmap again for each weight.
    step("apply a crush-compat plan", partial(balancer.apply_weights, session))
    step("apply an upmap plan", partial(balancer.apply_upmaps, session))
    session.site.await_clean()

    step("all callers create a subvolume", partial(callers.create_subvolumes, session))
    step("all callers read", partial(callers.read, session, "mgr"))
    step("all callers read through the monitor", partial(callers.read, session, ""))
    step("all callers use the orchestrator", partial(callers.call_across_modules, session))
    step("all callers post a crash", partial(callers.post_crashes, session))
    step("list all crashes", partial(callers.list_crashes, session))
    if "restful" in MODULES:
        servers.Restful(session).run_steps()

    image_id = bounded("creating the images", partial(_create_images, session))
    values = {"image_id": image_id, "spare_osd": str(session.site.size.osds + 1)}
    for case in cases.read_cases():
        step(f"commands.txt:{case.line}: {case.command}", partial(_run_case, session, case, values))
    step("telemetry has sent its report", partial(_check_telemetry, session))
    step("no module has failed", partial(_check_modules, session))
    # The control fails this step for the same commands, so it would excuse mgrp.
    name = "mgrp" if session.manager.is_mgrp else "ceph-mgr"
    step(f"every command of {name} has a case or a reason", partial(_check_coverage, session))
    peaks = sorted(session.manager.module_peaks().items(), key=lambda item: -item[1])[:_LISTED_MODULES]
    if peaks:
        log(f"  largest modules at their peak: {', '.join(f'{module} {mib:.0f} MiB' for module, mib in peaks)}")


def _run_case(session: Session, case: cases.Case, values: dict[str, str]) -> int:
    request = session.request(case.command.format(**values), inputs.named(case.input))
    size = 0

    def find_problem() -> Optional[str]:
        nonlocal size
        code, output, message = session.send(request)
        size = len(output)
        if not case.accepts(code):
            return f"returned {code} instead of {case.outcome if case.outcome.isupper() else 0}: {message}"
        if not any(re.search(case.pattern.encode(), text) for text in (output, message.encode())):
            return f"the reply does not match /{case.pattern}/: {output[:200]!r} {message}"
        return None

    if case.outcome == "until" and poll(lambda: not find_problem(), timeout=60, interval=0.1):
        return size
    if problem := find_problem():
        raise Wrong(problem)
    return size


def _create_images(session: Session) -> str:
    """Creates the images that commands.txt names, and returns the ID of the one in the trash."""
    images = rbd.RBD()
    pool = session.site.connect().open_ioctx("images")
    images.mirror_mode_set(pool, rbd.RBD_MIRROR_MODE_IMAGE)
    for name in ("parent", "removed", "trashed", "committed", "aborted"):
        images.create(pool, name, _IMAGE_BYTES)
    with rbd.Image(pool, "parent") as parent:
        parent.create_snap("base")
        parent.protect_snap("base")
    images.clone(pool, "parent", "base", pool, "child")
    for name in ("committed", "aborted"):
        images.migration_prepare(pool, name, pool, f"{name}-copy")
    with rbd.Image(pool, "trashed") as trashed:
        identifier = str(trashed.id())
    images.trash_move(pool, "trashed")
    return identifier


def _check_telemetry(session: Session) -> int:
    report = session.manager.receiver.reports.get("/report")
    if not report:
        raise Wrong("the mock has received no report")
    if (count := report["osd"]["count"]) < session.site.size.osds:
        raise Wrong(f"the report counts only {count} OSDs")
    return 0


def _check_modules(session: Session) -> int:
    checks = session.query("health detail")["checks"]
    problems = [str(check["detail"]) for name, check in checks.items() if name in ("MGR_MODULE_ERROR", "MGR_MODULE_DEPENDENCY")]
    problems += [f"{module['name']} is {module['state']} after {module['restarts']} restarts"
                 for module in session.manager.modules()
                 if module["name"] in MODULES and (module["restarts"] or module["state"] != "running")]
    if problems:
        raise Wrong("; ".join(problems))
    return 0


def _check_coverage(session: Session) -> int:
    bundled = [module["name"] for module in session.manager.modules() if module["name"] not in MODULES]
    described = session.manager.described()
    for name in bundled:
        described -= {command["cmd"].split(" name=")[0].strip() for command in session.query(f"module info {name}")["commands"]}
    if uncovered := cases.find_uncovered(described, session.sent):
        raise Wrong(f"add these to commands.txt: {', '.join(uncovered)}")
    log(f"  sent {len(described & session.sent)} of the {len(described)} commands of the manager and of Ceph's modules")
    return 0
