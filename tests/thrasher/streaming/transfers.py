"""One curl process for each transfer, and the checks of its result on both sides."""

import hashlib
import itertools
import os
import signal
import subprocess
from contextlib import contextmanager
from pathlib import Path
from typing import IO, Iterator, Optional, Sequence

from ..waiting import Failure, in_background, poll
from . import content
from .site import Site

TIMEOUT = 900  # On a busy machine with two CPUs, a transfer of 4 GiB takes five minutes.
_numbers = itertools.count(1)


class Transfer:
    """A context manager that kills its curl."""

    def __init__(self, site: Site, module: str, path: str, options: Sequence[object], source: Optional[IO[bytes]] = None) -> None:
        self.name = " ".join(["curl", *map(str, options), f"{module}/{path}"])
        self.error = ""
        self._curl = subprocess.Popen([*site.curl(), *map(str, options), site.url(module, path)],
                                      stdin=source or subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def __enter__(self) -> "Transfer":
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()
        self._curl.wait()

    def kill(self) -> None:
        self._curl.kill()

    def has_begun(self) -> bool:
        """Whether a part of the body has passed through the module."""
        raise NotImplementedError

    def await_beginning(self) -> None:
        if not poll(lambda: self.has_begun() or self._curl.poll() is not None, TIMEOUT, interval=0.02):
            raise Failure(f"{self.name} has not begun after {TIMEOUT} s")
        if self._curl.poll():
            self.require_success()

    @contextmanager
    def paused(self) -> Iterator[None]:
        self._curl.send_signal(signal.SIGSTOP)
        yield
        self._curl.send_signal(signal.SIGCONT)

    def finish(self) -> bool:
        """Returns whether curl has succeeded. Raises if it has, although the transfer is incomplete."""
        try:
            status = self._curl.wait(TIMEOUT)
        except subprocess.TimeoutExpired:
            raise Failure(f"{self.name} has not ended after {TIMEOUT} s") from None
        assert self._curl.stderr
        self.error += self._curl.stderr.read().decode().strip()
        if status == 0 and not self._is_complete():
            raise Failure(f"{self.name} has succeeded, but its data is incomplete or wrong")
        return status == 0

    def require_success(self) -> None:
        if not self.finish():
            raise Failure(f"{self.name} has failed: {self.error}")

    def _is_complete(self) -> bool:
        raise NotImplementedError


class Download(Transfer):
    """`kind` is "file" or "generated". Without `output`, the body is not stored."""

    def __init__(self, site: Site, module: str, kind: str, blocks: int, *options: object, output: Optional[Path] = None) -> None:
        path = f"files/{content.sparse_file(site.folder, blocks).name}" if kind == "file" else f"generated/{blocks}"
        super().__init__(site, module, path, [*options, "--output", output] if output else options)
        self._blocks = blocks
        self._output = output
        self._received = 0
        self._checksum = in_background(self._read)

    def has_begun(self) -> bool:
        return self._output.exists() if self._output else self._received > 0

    def _read(self) -> str:
        assert self._curl.stdout
        digest = hashlib.sha256()
        while chunk := os.read(self._curl.stdout.fileno(), content.BLOCK_BYTES):
            digest.update(chunk)
            self._received += len(chunk)
        return digest.hexdigest()

    def _is_complete(self) -> bool:
        checksum = content.checksum(self._output) if self._output else self._checksum.result(TIMEOUT)
        return checksum == content.expected_checksum(self._blocks)


class Upload(Transfer):
    """`kind` is "sized", or "chunked" for a body without a length."""

    def __init__(self, site: Site, module: str, kind: str, blocks: int, *options: object) -> None:
        name = f"upload-{next(_numbers)}"
        source = content.sparse_file(site.folder, blocks)
        with source.open("rb") as file:
            super().__init__(site, module, f"uploads/{name}", [*options, "--upload-file", source if kind == "sized" else "-"], file)
        self._blocks = blocks
        self._begun = site.folder / f"{name}.begun"
        self._done = site.folder / f"{name}.done"

    def has_begun(self) -> bool:
        return self._begun.exists()

    def check_module(self) -> None:
        """The module may have stored a complete upload whose response was lost. Call this after its handler has ended."""
        if self._done.exists() and not self._is_complete():
            raise Failure(f"the module has taken {self.name} for complete, but its data is incomplete or wrong")
        if len(self._begun.read_text()) > 1:
            raise Failure(f"the handler of {self.name} has run more than once")

    def _is_complete(self) -> bool:
        return self._done.exists() and self._done.read_text() == content.expected_checksum(self._blocks)


class Events(Transfer):
    """The stream has no end, so it is never complete."""

    def __init__(self, site: Site, module: str, *options: object) -> None:
        self._output = site.folder / f"events-{next(_numbers)}"
        super().__init__(site, module, "events", [*options, "--no-buffer", "--output", self._output])

    def has_begun(self) -> bool:
        return self._output.exists() and "data: tick 1\n" in self._output.read_text()

    def _is_complete(self) -> bool:
        return False
