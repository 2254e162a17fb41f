"""The output of a run."""

import time
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from .crashes import REPORT_PREFIX
from .runner import Step


class Journal:
    """Prints each line with its time in a comment, so that the output is a history too."""

    def __init__(self) -> None:
        self.lines: list[str] = []

    def add(self, action: str = "", comment: str = "") -> None:
        line = f"{action:<60} # {time.strftime('%T')} {' '.join(comment.split())}".strip()
        self.lines.append(line)
        print(line, flush=True)

    @contextmanager
    def observe(self, step: Step) -> Iterator[None]:
        self.add(step.action)
        yield
        if step.refusal:
            self.add(comment=step.refusal)


def read_history(file: Path) -> list[str]:
    lines = [line for line in file.read_text().splitlines() if not line.startswith(REPORT_PREFIX)]
    return [action for line in lines if (action := line.partition("#")[0].strip())]
