"""Sends commands and reports what it knows of their results when it is notified."""

import json
import queue
from typing import Any, Tuple

from mgr_module import CLIReadCommand, CommandResult, HostError, MgrModule


class OwnResult(CommandResult):
    """The runner completes a module's own result class on a worker thread."""

    def complete(self, r: int, outb: str, outs: str) -> None:
        super().complete(r, outb, outs)


class Module(MgrModule):
    NOTIFY_TYPES = ["command"]
    result = CommandResult()
    seen: "queue.Queue[bool]" = queue.Queue()

    def notify(self, notify_type: Any, notify_id: Any) -> None:
        self.seen.put(self.result.ev.is_set())

    @CLIReadCommand("asker early")
    def early(self, send: str) -> Tuple[int, str, str]:
        """Count the notifications that arrive before their result"""
        count = 0
        for number in range(200):
            self.result = OwnResult() if number % 2 else CommandResult()
            self.send_command(self.result, "mon", "", json.dumps({"prefix": send}), str(number))
            count += not self.seen.get(timeout=20)
        return 0, str(count), ""

    @CLIReadCommand("asker nested")
    def nested(self, depth: int) -> Tuple[int, str, str]:
        """Send a command with so many nested arrays, and print the error"""
        try:
            return 0, self.mon_command({"prefix": "osd dump", "x": json.loads("[" * depth + "]" * depth)})[2], ""
        except HostError as error:
            return 0, str(error), ""
