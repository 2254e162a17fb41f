"""Everything that the check asks of a manager, in order."""

import re
from functools import partial
from typing import Optional

import rbd

from .. import release
from ..lifecycle.runner import log
from ..waiting import bounded, poll
from . import balancer, callers, cases, faults, inputs, servers
from .dashboard import Dashboard
from .manager import MODULES
from .results import Reply, Wrong
from .session import Session

_IMAGE_BYTES = 4 << 20
_LISTED_MODULES = 5


def run_all(session: Session) -> None:
    """The steps whose replies depend on the placement come before the upmaps, which differ between the managers."""
    step = session.step
    step("scrape prometheus", partial(servers.scrape, session))
    session.results.measurements["MiB after the scrapes (PSS)"] = sum(session.manager.usage.measure().values())
    if peak := session.manager.module_peaks().get("prometheus"):
        session.results.measurements["Peak MiB of prometheus while scraped"] = peak
    # The faults mostly wait, and CI runs 16.2. So only the release with the dashboard has them.
    dashboard = Dashboard(session) if "dashboard" in MODULES else None
    if dashboard:
        dashboard.run_steps()

    step("all callers create a subvolume", partial(callers.create_subvolumes, session))
    step("all callers read", partial(callers.read, session, "mgr"))
    step("all callers read through the monitor", partial(callers.read, session, ""))
    step("all callers use the orchestrator", partial(callers.call_across_modules, session))
    step("all callers post a crash", partial(callers.post_crashes, session))
    step("list all crashes", partial(callers.list_crashes, session))
    step("the health counts all crashes", partial(callers.await_crash_count, session))
    if "restful" in MODULES:
        servers.Restful(session).run_steps()

    values = prepare_cases(session)
    for case in cases.read_cases(release.current()):
        if dashboard and case.command == cases.HOST_FAILURE:
            faults.HostFailure(session, dashboard).run_steps()
        else:
            step(case.name, partial(run_case, session, case, values))
    step("telemetry has sent its report", partial(check_telemetry, session))

    # After the upmaps, the monitor would check each of them again for each weight.
    step("apply a crush-compat plan", partial(balancer.apply_weights, session))
    session.site.start_traffic()
    if dashboard:
        step("the balancer runs automatically", partial(balancer.run_automatically, session))
    step("apply an upmap plan", partial(balancer.apply_upmaps, session))
    step("no module has failed", partial(check_modules, session))
    step("every command has a case or a reason", partial(_check_coverage, session))
    peaks = sorted(session.manager.module_peaks().items(), key=lambda item: -item[1])[:_LISTED_MODULES]
    if peaks:
        log(f"  largest modules at their peak: {', '.join(f'{module} {mib:.0f} MiB' for module, mib in peaks)}")
    if dashboard:
        faults.run_failover_steps(session, dashboard)
        step("after the failover: no module has failed", partial(check_modules, session))
    step("no command was reported as hung", partial(_check_hung_commands, session))


def prepare_cases(session: Session) -> dict[str, str]:
    """Returns the values for the placeholders in commands.txt."""
    image_id = bounded("creating the images", partial(_create_images, session))
    return {"image_id": image_id, "spare_osd": str(session.site.size.osds + 1)}


def run_case(session: Session, case: cases.Case, values: dict[str, str]) -> Reply:
    request = session.request(case.command.format(**values), inputs.named(case.input))
    pattern = case.pattern.replace("{callers}", str(session.site.size.callers))
    reply = Reply()

    def find_problem() -> Optional[str]:
        nonlocal reply
        code, output, message = reply = session.send(request)
        if not case.accepts(code):
            return f"returned {code} instead of {case.outcome if case.outcome.isupper() else 0}: {message}"
        if not any(re.search(pattern.encode(), text) for text in (output, message.encode())):
            return f"the reply does not match /{pattern}/: {output[:200]!r} {message}"
        return None

    if case.outcome == "until" and poll(lambda: not find_problem(), timeout=60, interval=0.1):
        return reply
    if problem := find_problem():
        raise Wrong(problem)
    return reply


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


def check_telemetry(session: Session) -> Reply:
    report = session.manager.receiver.reports.get("/report")
    if not report:
        raise Wrong("the mock has received no report")
    if (count := report["osd"]["count"]) < session.site.size.osds:
        raise Wrong(f"the report counts only {count} OSDs")
    return Reply.of(report)


def check_modules(session: Session) -> None:
    checks = session.query("health detail")["checks"]
    problems = [str(check["detail"]) for name, check in checks.items() if name in ("MGR_MODULE_ERROR", "MGR_MODULE_DEPENDENCY")]
    problems += [f"{module['name']} is {module['state']} after {module['restarts']} restarts"
                 for module in session.manager.modules()
                 if module["name"] in MODULES and (module["restarts"] or module["state"] != "running")]
    if problems:
        raise Wrong("; ".join(problems))


def _check_hung_commands(session: Session) -> None:
    raised = [line for line in session.warnings if line.startswith("Health check failed")]
    if not raised:
        raise Wrong("the cluster log has no health check, not even that for the posted crashes")
    if hung := [line for line in raised if "MGR_MODULE_HUNG" in line]:
        raise Wrong("; ".join(hung))


def _check_coverage(session: Session) -> None:
    bundled = [module["name"] for module in session.manager.modules() if module["name"] not in MODULES]
    described = session.manager.described()
    for name in bundled:
        described -= {command["cmd"].split(" name=")[0].strip() for command in session.query(f"module info {name}")["commands"]}
    if uncovered := cases.find_uncovered(described, session.sent, release.current()):
        raise Wrong(f"add these to commands.txt: {', '.join(uncovered)}")
    log(f"  sent {len(described & session.sent)} of the {len(described)} commands of the manager and of Ceph's modules")
