"""The clock of a fake cluster, and the schedules that it fires. Like the host's, their last runs outlive a reload."""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Any, Callable, Mapping, Sequence

from ..durations import parse_duration
from .cron import Cron


@dataclass
class _History:
    timer: float
    """When the last timer run was due, or when the schedule was first loaded."""
    previous: float | None = None


class Scheduler:
    def __init__(self, time: float):
        self.time = time
        self._histories: dict[tuple[str, str], _History] = {}
        self._modules: dict[str, Schedules] = {}

    def add(self, module: str, schedules: Schedules) -> None:
        """The schedules of a new run replace those of the previous one."""
        self._modules[module] = schedules
        for name in schedules.declared:
            self._histories.setdefault((module, name), _History(self.time))

    def remove(self, module: str, schedules: Schedules) -> None:
        if self._modules.get(module) is schedules:
            del self._modules[module]

    def advance(self, seconds: float) -> None:
        """An exception of a schedule stops the clock at that run, and is passed on."""
        if seconds < 0:
            raise ValueError("the clock cannot go back")
        end = self.time + seconds
        while True:
            runs = [(schedules.next_due(name, self._histories[module, name].timer, self.time), module, name)
                    for module, schedules in self._modules.items() for name in schedules.declared]
            due, module, name = min(runs, key=lambda run: run[0], default=(math.inf, "", ""))
            if due > end:
                self.time = end
                return
            self.time = max(self.time, due)
            self._histories[module, name].timer = due
            self._run(module, self._modules[module], name, due, "timer")

    def run_now(self, module: str, schedules: Schedules, name: str) -> None:
        if name not in schedules.declared:
            raise ValueError("the module has no schedule '%s'; it has %s" % (name, list(schedules.declared)))
        self._run(module, schedules, name, self.time, "manual")

    def _run(self, module: str, schedules: Schedules, name: str, due: float, trigger: str) -> None:
        history = self._histories[module, name]
        previous, history.previous = history.previous, due
        schedules.run({"name": name, "due": due, "previous": previous, "trigger": trigger})


class Schedules:
    """The schedules of one loaded module."""

    def __init__(self, declarations: Mapping[str, Any], stored_option: Callable[[str], Any], run: Callable[[dict[str, Any]], Any]):
        schedules: Sequence[Mapping[str, Any]] = declarations["schedules"]
        self.declared = {schedule["name"]: schedule for schedule in schedules}
        self.run = run
        self._stored_option = stored_option
        self._options = {option["name"]: option for option in declarations["options"]}
        self._crons: dict[str, Cron] = {}
        for name, schedule in self.declared.items():
            if "cron" in schedule:
                self._crons[name] = Cron(schedule["cron"], schedule.get("timezone"))
            elif "every_option" in schedule and schedule["every_option"] not in self._options:
                raise ValueError("the schedule '%s' names the option '%s', which is not declared" % (name, schedule["every_option"]))

    def next_due(self, name: str, last: float, now: float) -> float:
        """Infinite if the schedule is disabled. Missed runs merge into the latest of them."""
        if name in self._crons:
            cron = self._crons[name]
            due = cron.next_after(last) or math.inf
            while due <= now and (following := cron.next_after(due) or math.inf) <= now:
                due = following
            return due
        interval = self._interval(self.declared[name])
        return last + interval * max(1, (now - last) // interval) if interval > 0 else math.inf

    def _interval(self, schedule: Mapping[str, Any]) -> float:
        if "every" in schedule:
            return parse_duration(schedule["every"]).total_seconds()
        option = self._options[schedule["every_option"]]
        value = self._stored_option(option["name"])
        value = (option["default"] if value is None else value) or 0
        try:
            seconds = float(value) / (1000 if option["type"] == "millisecs" else 1)
        except ValueError:
            seconds = parse_duration(value).total_seconds()
        return max(1.0, seconds) if seconds > 0 else 0
