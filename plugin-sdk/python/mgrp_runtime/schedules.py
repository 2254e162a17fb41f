"""`@every` and `@cron`. The host decides when a schedule is due and stores its last run."""

from __future__ import annotations

import threading
from datetime import datetime, timedelta, timezone as zones
from typing import Any, Callable, NamedTuple, TypeVar

from .argtypes import signature_of
from .durations import parse_duration
from .event_loop import finish_hook
from .handlers import Handler, description
from .host import current

_F = TypeVar("_F", bound=Callable[..., Any])


class ScheduleRun(NamedTuple):
    """One run of a schedule. The method gets it if it has a parameter."""

    name: str
    due: datetime
    """When the run was due, in UTC. It can be long ago if no manager was active then."""
    previous: datetime | None
    """When the previous run was due, or None for the first run."""
    trigger: str
    """Either "timer", or "manual" for `ceph module schedule run`."""
    cancelled: threading.Event
    """Set when the run has timed out or the module is stopping. A long run should check it and return. A coroutine is cancelled."""


def now() -> datetime:
    """The current time in UTC. In a test, this is the clock that the test advances."""
    return _moment(current().clock())


def every(interval: str | None = None, *, option: str | None = None, name: str | None = None,
          timeout_s: float | None = None) -> Callable[[_F], _F]:
    """Run the method at a fixed interval, `@every("1h30m")`, or at the interval in an option, `@every(option="interval")`.

    The interval is at least 1 second, in the units of `parse_duration`. An option value of 0 disables the schedule. As with `cron`, the
    default name is the method's, the docstring is the description, and the method can take a `ScheduleRun`.
    """
    if callable(interval) or (interval is None) == (option is None):
        raise TypeError('@every needs either an interval or an option: write @every("5m") or @every(option="interval")')
    if interval is None:
        return _schedule(name, timeout_s, every_option=option)
    if isinstance(interval, str) and interval.isidentifier():
        raise ValueError('%r is not a duration; to read the interval from an option, write @every(option="%s")' % (interval, interval))
    if parse_duration(interval) < timedelta(seconds=1):
        raise ValueError("the interval %r is too short; the minimum is 1s" % interval)
    return _schedule(name, timeout_s, every=interval)


def cron(expression: str, *, timezone: str | None = None, name: str | None = None, timeout_s: float | None = None) -> Callable[[_F], _F]:
    """Run the method at the times of a cron expression with five fields, such as "0 2 * * SAT". The default time zone is UTC."""
    if not isinstance(expression, str):
        raise TypeError('@cron needs an expression: write for example @cron("0 2 * * SAT")')
    return _schedule(name, timeout_s, cron=expression, timezone=timezone)


def _schedule(name: str | None, timeout_s: float | None, **timing: str | None) -> Callable[[_F], _F]:
    def decorate(function: _F) -> _F:
        key = name or function.__name__.lstrip("_")
        fields = {"name": key, "desc": description(function), "timeout_s": timeout_s, **timing}
        _Schedule(key, {field: value for field, value in fields.items() if value is not None}).mark(function)
        return function
    return decorate


def _moment(seconds: float) -> datetime:
    return datetime.fromtimestamp(seconds, zones.utc)


class _Schedule(Handler):
    kind = "schedule"

    def call(self, method: Callable[..., Any], params: dict[str, Any]) -> dict[str, Any]:
        if signature_of(method).parameters:
            previous = None if params.get("previous") is None else _moment(params["previous"])
            run = ScheduleRun(self.key, _moment(params["due"]), previous, params.get("trigger") or "timer", params["cancelled"])
            result = method(run)
        else:
            result = method()
        finish_hook(result, "a schedule")
        return {}
