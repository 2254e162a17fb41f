"""The API of docs/start/build-an-api.md, without its health check."""

import errno
from dataclasses import dataclass
from typing import Annotated

from mgr_module import MgrModule
from mgrp import Field, Request, route
from object_format import ErrorResponse


@dataclass
class Quota:
    gib: Annotated[int, Field(minimum=1, maximum=10_000)]


class Module(MgrModule):
    @route("GET", "/requests")
    def requests(self, request: Request) -> dict[str, int]:
        """List the open requests"""
        return {team: int(gib) for team, gib in self.get_store_prefix("").items() if request.key_kind == "full" or team == request.caller}

    @route("POST", "/requests")
    def ask(self, request: Request, quota: Quota) -> None:
        """Request a quota for your pool"""
        self.set_store(request.caller, str(quota.gib))

    @route("POST", "/requests/{team}/approve", perm="admin")
    def approve(self, team: str, quota: Quota) -> None:
        if self.get_store(team) != str(quota.gib):
            raise ErrorResponse(f"{team} has not requested {quota.gib} GiB", -errno.ENOENT)
        code, _, error = self.mon_command({"prefix": "osd pool set-quota", "pool": team, "field": "max_bytes", "val": str(quota.gib << 30)})
        if code != 0:
            raise ErrorResponse(error, code)
        self.set_store(team, None)
