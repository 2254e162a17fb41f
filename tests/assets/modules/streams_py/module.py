"""Routes for downloads, uploads and events. streams_js and streams_net have the same routes."""

import hashlib
import itertools
from pathlib import Path
from typing import Annotated, BinaryIO, Iterator

from mgr_module import MgrModule, Option
from mgrp import EventStream, Field, Request, Response, ServerEvent, route

BLOCK_BYTES = 256 << 10


class Module(MgrModule):
    MODULE_OPTIONS = [Option("folder", type="str", default="", desc="The directory of the files and the uploads")]

    @route("GET", "/hello")
    def hello(self) -> str:
        return "hello"

    @route("POST", "/echo")
    def echo(self, request: Request) -> Response:
        """Return the body, and the names of the request's headers"""
        return Response(request.body, headers={"x-module-seen": " ".join(sorted(request.headers)), "set-cookie": "a=b"})

    @route("GET", "/files/{name}")
    def file(self, name: str) -> BinaryIO:
        return self._path(name).open("rb")

    @route("GET", "/generated/{blocks}")
    def generated(self, blocks: int, fail: Annotated[bool, Field()] = False) -> Iterator[bytes]:
        """Generate blocks that begin with their number"""
        for number in range(blocks):
            yield str(number).encode().ljust(BLOCK_BYTES, b"\0")
        if fail:
            raise RuntimeError("the generator broke")

    @route("PUT", "/uploads/{name}", max_body_bytes=1 << 40)
    def upload(self, name: str, request: Request) -> str:
        """Count the call in NAME.begun, and store the SHA-256 of a complete body in NAME.done"""
        with self._path(f"{name}.begun").open("a") as calls:
            calls.write("x")
        digest = hashlib.sha256()
        while chunk := request.stream.read(BLOCK_BYTES):
            digest.update(chunk)
        self._path(f"{name}.new").write_text(digest.hexdigest())
        self._path(f"{name}.new").rename(self._path(f"{name}.done"))
        return digest.hexdigest()

    @route("GET", "/events")
    def events(self, request: Request) -> EventStream:
        """Count forever, from the last event that the client has seen"""
        def count() -> Iterator[ServerEvent]:
            for number in itertools.count(int(request.headers.get("last-event-id", 0)) + 1):
                yield ServerEvent(f"tick {number}", id=number, event="tick")
                if request.cancelled.wait(0.1):
                    return
        return EventStream(count())

    def _path(self, name: str) -> Path:
        return Path(str(self.get_module_option("folder")), name)
