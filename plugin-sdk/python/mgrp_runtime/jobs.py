"""`@job`: long work in steps. The host stores each job's state and decides when its next step runs."""

from __future__ import annotations

import inspect
import threading
from typing import Any, Callable, NamedTuple, TypeVar

from . import flow
from .errors import CallRefused, HostError
from .event_loop import finish
from .handlers import Handler, description
from .host import current

_F = TypeVar("_F", bound=Callable[..., Any])


class Job(NamedTuple):
    """A job as the manager has stored it."""

    name: str
    key: str
    title: str
    status: str
    """One of running, blocked, failing, paused, cancelling, done, failed and cancelled."""
    finished: bool
    state: Any
    """From the start, or from the last step that returned one. A change is stored only if the step returns it."""
    progress: float | None
    remaining_s: float | None
    message: str
    error: str
    """Why the job or its last step has failed."""
    waiting_for: str | None
    interrupted: threading.Event
    """Set when the step has timed out or the module is stopping. A long step should check it and return."""
    cancelled: threading.Event = threading.Event()
    """Set when an operator cancels the job during the step. The step can then return early, and the clean-up follows."""
    step_id: int | None = None
    """Identifies the running step. It is None in a job from `get_job` or `list_jobs`."""

    def report_progress(self, progress: float | None = None, message: str | None = None) -> None:
        """Show how far the running step is, from 0 to 1. It neither waits nor writes to the store. None keeps the previous value."""
        if self.step_id is None:
            raise RuntimeError("only a step or a clean-up can report progress, with the Job that it was called with")
        current().report_job_progress({"step_id": self.step_id, "progress": progress, "message": message})


class JobStep(NamedTuple):
    """What a step returns. A state or progress of None keeps the previous one."""

    result: str
    message: str
    state: Any
    progress: float | None
    after_s: float | None

    @staticmethod
    def next(*, state: Any = None, progress: float | None = None, message: str = "", after_s: float | None = None) -> JobStep:
        """The job continues after `after_s` seconds: 10 by default, and at least 1. `progress` is from 0 to 1."""
        return JobStep("next", message, state, progress, after_s)

    @staticmethod
    def blocked(message: str, *, state: Any = None, after_s: float | None = None) -> JobStep:
        """The job needs an operator. The manager raises a health check and keeps calling the step."""
        return JobStep("blocked", message, state, None, after_s)

    @staticmethod
    def done(message: str = "", *, state: Any = None) -> JobStep:
        """The job has finished."""
        return JobStep("done", message, state, None, None)

    @staticmethod
    def failed(reason: str, *, state: Any = None) -> JobStep:
        """The job cannot succeed. It is not retried, and its clean-up runs only if an operator cancels it."""
        return JobStep("failed", str(reason), state, None, None)


def job(name: str | None = None, *, cleanup: str | None = None, concurrency: int | None = None) -> Callable[[_F], _F]:
    """Mark a method as the step of a job. `cleanup` names a method to call when an operator cancels it. Both get the Job.

    `concurrency` is how many jobs of this name can be in a step at once, up to 32. Those without it take turns with each other.
    """
    if callable(name):
        raise TypeError("@job needs parentheses: write @job()")

    def decorate(function: _F) -> _F:
        key = name or function.__name__.lstrip("_")
        _Job(key, {"name": key, "desc": description(function), "concurrency": concurrency}, cleanup).mark(function)
        return function
    return decorate


def start_job(name: str, *, key: str | None = None, title: str | None = None, state: Any = None) -> None:
    """Start a job and return when it is stored. Raises HostError with EBUSY if one with this name and key has not finished."""
    try:
        current().start_job({"name": name, "key": key, "title": title, "state": state})
    except HostError as e:
        raise CallRefused(str(e), e.errno) from None


def list_jobs() -> list[Job]:
    """The module's jobs, oldest first, including the recently finished ones."""
    return [_listed(fields) for fields in current().list_jobs({})]


def get_job(name: str, key: str | None = None) -> Job | None:
    """One of the module's jobs with its latest progress, or None. It is cheap enough to poll."""
    return next(map(_listed, current().list_jobs({"name": name, "key": key})), None)


def _listed(fields: dict[str, Any]) -> Job:
    return _from_wire(fields, interrupted=threading.Event(), cancelled=threading.Event())


def _from_wire(fields: dict[str, Any], **own: object) -> Job:
    known = dict(fields, **own)
    return Job._make(known.get(name) for name in Job._fields)


class _Job(Handler):
    kind = "job"

    def __init__(self, key: str, declaration: dict[str, Any], cleanup: str | None):
        super().__init__(key, declaration)
        self._cleanup = cleanup
        self.concurrency = declaration["concurrency"] or 1

    def check(self, cls: type, method: str) -> None:
        for name in filter(None, (method, self._cleanup)):
            function = inspect.getattr_static(cls, name, None)
            if not inspect.isfunction(function):
                raise TypeError("the job '%s' needs %s.%s to be a method that is not static" % (self.key, cls.__name__, name))

    def call(self, method: Any, params: dict[str, Any]) -> dict[str, Any]:
        fields = params["job"]
        stored = _from_wire(fields, interrupted=params["cancelled"], cancelled=params["job_cancelled"], step_id=params.get("step_id"))
        with flow.triggered_by(trigger="job", job=fields.get("id")):
            if not params["cleanup"]:
                step = finish(method(stored))
                return step._asdict() if isinstance(step, JobStep) else {}
            if self._cleanup:
                finish(getattr(method.__self__, self._cleanup)(stored))
        return {}
