"""Records the steps of one manager's run, and stores them in a file."""

import base64
import json
import zlib
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import NamedTuple, Optional


class Wrong(Exception):
    """A step has returned, but with a wrong result. Unlike after a `Failure`, the run can continue."""


class Reply(NamedTuple):
    code: int = 0
    output: bytes = b""
    message: str = ""

    @staticmethod
    def of(value: object) -> "Reply":
        """For a step that compares what it has gathered from several replies."""
        return Reply(output=json.dumps(value).encode())


@dataclass
class Results:
    manager: str = ""
    # The release and the size. Only runs with the same setup can be compared.
    setup: str = ""
    # The reply of each completed step, or None if it has nothing to compare. Outputs are compressed, because some have over 100 MB.
    completed: dict[str, Optional[tuple[int, str, str]]] = field(default_factory=dict)
    failed: dict[str, str] = field(default_factory=dict)
    # Why the run has ended early.
    aborted: str = ""
    measurements: dict[str, float] = field(default_factory=dict)
    # Lines that name the steps and the processes with the most memory.
    peaks: list[str] = field(default_factory=list)

    def complete(self, step: str, reply: Optional[Reply]) -> None:
        self.completed[step] = reply and (reply.code, base64.b64encode(zlib.compress(reply.output, 1)).decode(), reply.message)

    def reply(self, step: str) -> Reply:
        if not (packed := self.completed[step]):
            return Reply()
        code, output, message = packed
        return Reply(code, zlib.decompress(base64.b64decode(output)), message)

    def save(self, folder: Path) -> None:
        (folder / f"{self.manager}.json").write_text(json.dumps(asdict(self)))

    @staticmethod
    def load(file: Path) -> "Results":
        return Results(**json.loads(file.read_text()))
