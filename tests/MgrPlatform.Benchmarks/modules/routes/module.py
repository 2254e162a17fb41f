"""Routes that do no work of their own. See ../../Routes/routes.py."""

import os
from typing import Any, Iterator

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

    @route("GET", "/stream")
    def download(self) -> Iterator[bytes]:
        part = FILE[:256 << 10]
        for _ in range(4096):
            yield part

    @route("PUT", "/stream", max_body_bytes=1 << 30)
    def upload(self, request: Request) -> int:
        total = 0
        while part := request.stream.read(256 << 10):
            total += len(part)
        return total
