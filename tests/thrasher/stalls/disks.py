"""Delays the syncs of monitors."""

import struct
import subprocess
from pathlib import Path
from typing import Sequence

_EACH_OFFSET = 0
_NEXT_OFFSET = 4


class Disks:
    def __init__(self, folder: Path, monitors: Sequence[str], is_dotnet: bool) -> None:
        self._folder = folder
        self._library = folder / "syncs.so"
        flags = ["-DDOTNET"] if is_dotnet else []
        subprocess.run(["cc", "-shared", "-fPIC", "-O1", *flags, "-o", self._library, Path(__file__).with_name("syncs.c")], check=True)
        (folder / "loadavg").write_text("0.10 0.10 0.10 1/100 100\n")
        for monitor in monitors:
            (folder / monitor).write_bytes(bytes(8))

    def launcher(self, monitor: str) -> list[str]:
        """The monitor gets the CPU first and sees an idle host. On a busy one, mgrp extends its timeouts, which could hide an election."""
        hide_load = ["unshare", "--mount", "sh", "-ec", 'mount --bind "$0" /proc/loadavg; exec "$@"', str(self._folder / "loadavg")]
        return ["nice", "-n", "-15", *hide_load, "env", f"LD_PRELOAD={self._library}", f"SYNC_DELAYS={self._folder / monitor}"]

    def delay_each_sync(self, monitor: str, seconds: float) -> None:
        self._write(monitor, _EACH_OFFSET, seconds)

    def delay_next_sync(self, monitor: str, seconds: float) -> None:
        self._write(monitor, _NEXT_OFFSET, seconds)

    def _write(self, monitor: str, offset: int, seconds: float) -> None:
        with open(self._folder / monitor, "r+b") as file:
            file.seek(offset)
            file.write(struct.pack("i", round(seconds * 1000)))
