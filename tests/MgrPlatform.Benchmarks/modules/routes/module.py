"""Routes that do no work of their own. See ../../Routes/routes.py."""

import os
from typing import Any

from mgr_module import MgrModule
from mgrp import Request, route

FILE = os.urandom(1 << 20)


class Module(MgrModule):
    @route("GET", "/items/{id}")
    def read(self, request: Request) -> Any:
        return {"name": request.params["id"], "size": 1024}

    @route("POST", "/items")
    def create(self, request: Request) -> Any:
        return request.json()

    @route("GET", "/file")
    def read_file(self) -> bytes:
        return FILE
