"""Writes a file at each start, through a link in its own directory."""
from pathlib import Path

from mgr_module import MgrModule


class Module(MgrModule):
    def serve(self) -> None:
        outbox = Path(__file__).with_name("outbox")
        starts = len(list(outbox.iterdir()))
        if starts < 2:  # Each new file reloads the module.
            (outbox / f"start-{starts + 1}.txt").write_text("started\n")
