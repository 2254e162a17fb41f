"""Performs the reads in reads.json, which compare.py writes, and fails if one has another result than the file expects."""

import hashlib
import json
from pathlib import Path
from typing import Any, List, Tuple

from mgr_module import CLIReadCommand, MgrModule

MAX_TEXT = 50_000


def shorten(succeeded: bool, text: str) -> List[Any]:
    """Together, the whole results exceed the size limit of a command's reply."""
    return [succeeded, text if len(text) <= MAX_TEXT else hashlib.sha256(text.encode()).hexdigest()]


class Module(MgrModule):
    @CLIReadCommand("probe all")
    def read_all(self) -> Tuple[int, str, str]:
        expected = json.loads(Path(__file__).with_name("reads.json").read_text())
        results = {read: shorten(*self.read(*read.split(":"))) for read in expected}
        different = [read for read, result in expected.items() if result not in (None, results[read])]
        assert not different, different
        return 0, json.dumps(results), ""

    def read(self, target: str, name: str, output_format: str = "") -> List[Any]:
        """Returns whether the read succeeded, and its result as text."""
        try:
            if target == "get":
                return [True, json.dumps(self.get(name))]
            if target == "call":
                return [True, json.dumps(self.call(name))]
            command = {"prefix": name, "format": output_format}
            reply = self.tell_command(*target.split("."), command) if "." in target else self.mon_command(command)
            return [reply[0] == 0, repr(tuple(reply))]
        except Exception as error:
            return [False, str(error)]

    def call(self, name: str) -> Any:
        return {
            "servers": self.list_servers,
            "version": lambda: self.get_metadata("mon", "a")["ceph_version"],
            "placement": lambda: self.get_osdmap().map_pool_pgs_up(1),
            "counter": lambda: self.get_latest("osd", "0", "osd.op_w"),
        }[name]()
