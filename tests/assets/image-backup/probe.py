"""Extends the example image_backup with a trace of its steps, and with routes that try what its sandbox and its key must prevent."""

import os
import signal
import time
from contextlib import contextmanager
from pathlib import Path

import rados
from mgrp import route

from . import example


class Module(example.Module):
    def prepare(self, job):
        with self.traced(job, "prepare"):
            return super().prepare(job)

    def copy(self, job):
        with self.traced(job, "copy"):
            return super().copy(job)

    @contextmanager
    def traced(self, job, kind):
        """The nonce of its librados client identifies a run."""
        client = self.rados.get_addrs().split("/")[-1]

        def write(edge):
            with open(Path(self.data_dir, "steps.log"), "a") as log:
                log.write(f"{time.monotonic()} {client} {edge} {kind} {job.key} {job.state.get('offset', 0)}\n")
        write("begin")
        try:
            yield
        finally:
            write("end")

    @route("POST", "/probe/read")
    def read(self, path: str) -> str:
        try:
            Path(path).read_bytes()
        except PermissionError:
            return "denied"
        return "allowed"

    @route("POST", "/probe/write")
    def write(self, pool: str) -> str:
        try:
            with self.pool(pool) as objects:
                objects.write_full("probe", b"data")
        except rados.PermissionError:
            return "denied"
        return "allowed"

    @route("POST", "/probe/kill")
    def kill(self) -> None:
        os.kill(os.getpid(), signal.SIGKILL)
