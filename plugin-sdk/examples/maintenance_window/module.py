"""Sets OSD flags while a maintenance window is open, and afterwards clears the flags that it set.

All state is in the store, so a reload or a failover needs no code: the next `reconcile` continues from there.
"""

import errno
import json
import re
import threading
from typing import Annotated, Any

from mgr_module import CLIReadCommand, CLIWriteCommand, HandleCommandResult, MgrModule, Option
from mgrp import Argument, Column, Gauge, OsdMap, Table, every, now, route

from .windows import Period, Window

Name = Annotated[str, Argument("The window's name", example="patching")]
Days = Annotated[str, Argument("'daily', or days separated by commas", example="sat,sun")]
Time = Annotated[str, Argument("The time of day at which the window opens", example="02:00")]
Duration = Annotated[str, Argument("How long the window stays open", example="4h")]
Flags = Annotated[str, Argument("The OSD flags to set; by default noout", example="noout,norebalance")]
Zone = Annotated[str, Argument("The time zone; by default UTC", example="Europe/Berlin")]

MANUAL = "manual"


class Module(MgrModule):
    MODULE_OPTIONS = [
        Option("interval", type="secs", default=30, min=1, desc="Time between checks", runtime=True),
    ]

    windows_open = Gauge("open", "Number of maintenance windows that are open")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._lock = threading.RLock()  # a schedule runs at the same time as commands
        self._is_stopping = False

    @CLIWriteCommand("maintenance add")
    def add(self, name: Name, days: Days, at: Time, duration: Duration,
            flags: Flags = "noout", timezone: Zone = "UTC") -> HandleCommandResult:
        """Add or replace a weekly window, such as: patching sat,sun 02:00 4h"""
        if name == MANUAL or not re.fullmatch("[A-Za-z0-9_.-]{1,64}", name):
            return HandleCommandResult(-errno.EINVAL, "", f"invalid name '{name}'; use letters, digits and _.-, and not '{MANUAL}'")
        try:
            window = Window.weekly(days, at, duration, flags, timezone)
        except ValueError as error:
            return HandleCommandResult(-errno.EINVAL, "", str(error))
        return self._save(name, window)

    @CLIWriteCommand("maintenance start")
    def start(self, duration: Duration, flags: Flags = "noout") -> HandleCommandResult:
        """Open a window now, for a time such as 90m"""
        try:
            window = Window.one_time(now(), duration, flags)
        except ValueError as error:
            return HandleCommandResult(-errno.EINVAL, "", str(error))
        return self._save(MANUAL, window)

    @CLIWriteCommand("maintenance stop")
    def stop(self) -> HandleCommandResult:
        """Close the open windows early; a weekly window opens again at its next time"""
        with self._lock:
            closed = self._open_windows()
            for name, (window, _) in closed.items():
                window.stopped = now().timestamp()
                self.set_store(f"window/{name}", window.to_json())
            self.reconcile()
        return HandleCommandResult(stderr=f"closed {', '.join(closed)}" if closed else "no window is open")

    @CLIWriteCommand("maintenance rm")
    def remove(self, name: Name) -> HandleCommandResult:
        """Remove a window, and close it if it is open"""
        with self._lock:
            if name not in self._windows():
                return HandleCommandResult(stderr=f"window '{name}' does not exist")
            self.set_store(f"window/{name}", None)
            self.reconcile()
        return HandleCommandResult(stderr=f"removed window '{name}'")

    @CLIReadCommand("maintenance ls")
    def ls(self) -> Table:
        """List the maintenance windows"""
        table = Table(["name", "state", "when", Column("length", "duration"), "flags",
                       Column("opens", "time"), Column("closes", "time")])
        for name, window in self._windows().items():
            if period := window.period(now()):
                state = "open" if period.opens <= now() else "closed"
                flags = ",".join(window.flags)
                table.add_row([name, state, window.describe(), window.seconds, flags, *period])
        return table

    @route("GET", "/status")
    def status(self) -> dict[str, Any]:
        """Report whether a window is open and its flags are set"""
        opened = self._open_windows().values()
        wanted = {flag for window, _ in opened for flag in window.flags}
        return {
            "open": bool(opened) and wanted <= flags_of(self.get("osd_map")),
            "closes": max((period.closes.isoformat() for _, period in opened), default=None),
            "flags": sorted(wanted),
        }

    @every(option="interval")
    def reconcile(self) -> None:
        """Set the flags of the open windows, and clear those of the closed ones"""
        with self._lock:
            if self._is_stopping:
                return
            opened = self._open_windows()
            wanted = {flag for window, _ in opened.values() for flag in window.flags}
            self._clear_flags(self._owned() - wanted)
            self._set_flags(wanted)
            self._report(opened)

    def shutdown(self, reason: str = "exit") -> None:
        with self._lock:
            self._is_stopping = True
            if reason == "disable":  # in the other cases, the next run continues the window
                self._clear_flags(self._owned())

    def _save(self, name: str, window: Window) -> HandleCommandResult:
        with self._lock:
            self.set_store(f"window/{name}", window.to_json())
            self.reconcile()
        return HandleCommandResult(stderr=f"window '{name}' is {'open' if name in self._open_windows() else 'scheduled'}")

    def _windows(self) -> dict[str, Window]:
        stored = sorted(self.get_store_prefix("window/").items())
        return {key.removeprefix("window/"): Window.from_json(text) for key, text in stored}

    def _open_windows(self) -> dict[str, tuple[Window, Period]]:
        moment = now()
        return {name: (window, period) for name, window in self._windows().items()
                if (period := window.period(moment)) and period.opens <= moment}

    def _owned(self) -> set[str]:
        return {key.removeprefix("owned/") for key in self.get_store_prefix("owned/")}

    def _set_flags(self, wanted: set[str]) -> None:
        missing = wanted - flags_of(self.get("osd_map"))
        if missing:
            # The manager's map can lag. A flag that somebody set a moment ago must not become this module's.
            missing -= flags_of(json.loads(self.check_mon_command({"prefix": "osd dump", "format": "json"}).stdout))
        for flag in sorted(missing):
            self.set_store(f"owned/{flag}", now().isoformat())  # first, or a crash could orphan the flag
            self.check_mon_command({"prefix": "osd set", "key": flag})
            self.cluster_log("cluster", self.ClusterLogPrio.INFO, f"set {flag}")

    def _clear_flags(self, flags: set[str]) -> None:
        for flag in sorted(flags):
            self.check_mon_command({"prefix": "osd unset", "key": flag})
            self.set_store(f"owned/{flag}", None)
            self.cluster_log("cluster", self.ClusterLogPrio.INFO, f"cleared {flag}")

    def _report(self, opened: dict[str, tuple[Window, Period]]) -> None:
        self.windows_open.set(len(opened))
        detail = [f"{name} keeps {', '.join(window.flags)} set until {period.closes:%Y-%m-%d %H:%M} UTC"
                  for name, (window, period) in opened.items()]
        self.set_health_checks({"MAINTENANCE_WINDOW_OPEN": {
            "severity": "warning",
            "summary": f"{len(opened)} maintenance window(s) open",
            "detail": detail,
            "explanation": "OSD flags are set for planned maintenance.",
            "remedy": "Wait for the window to close, or run 'ceph maintenance stop'.",
        }} if opened else {})


def flags_of(osd_map: OsdMap) -> set[str]:
    return set(osd_map["flags"].split(","))
