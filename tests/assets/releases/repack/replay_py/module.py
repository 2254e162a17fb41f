"""Depends on the Python rules of the levels up to 0.8. replay_js and replay_cs have the same routes."""
import json
import statistics
import uuid
from typing import Any

from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule, Option
from mgrp import Request, route

from .statistics import mean as trimmed_mean

INSTANCE = str(uuid.uuid4())


class Module(MgrModule):
    MODULE_OPTIONS = [Option("bad_default", type="int", default="many")]

    @CLIReadCommand  # type: ignore[arg-type]
    def lost_command(self) -> HandleCommandResult:
        return HandleCommandResult()

    @route("POST", "/tickets/{id}")
    def open_ticket(self, request: Request) -> Any:
        self.set_store(request.params["id"], json.dumps({"is_open": True, "note": "approved"}))
        return "opened"

    @route("POST", "/tickets/{id}/close")
    def close_ticket(self, request: Request) -> Any:
        self.set_store(request.params["id"], json.dumps({**self.get_ticket(request), "is_open": False}))
        return "closed"

    @route("GET", "/tickets/{id}")
    def get_ticket(self, request: Request) -> Any:
        return json.loads(self.get_store(request.params["id"]))

    @route("POST", "/send")
    def send(self, request: Request) -> Any:
        return "refused" if self.mon_command(request.json())[0] == -22 else "sent"

    @route("GET", "/mean")
    def get_means(self, request: Request) -> Any:
        return [statistics.mean([1, 2, 3, 994]), trimmed_mean([1, 2, 3, 994])]

    @route("GET", "/instance")
    def get_instance(self, request: Request) -> Any:
        return INSTANCE
