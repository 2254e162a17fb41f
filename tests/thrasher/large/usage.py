"""Measures the CPU time and the memory of a manager together with its modules."""

import os
import threading
from collections import Counter
from contextlib import suppress
from pathlib import Path

from ..waiting import in_background

_SAMPLE_SECONDS = 0.5
# utime, stime, cutime and cstime, counted from the field after the program's name.
_TIME_FIELDS = slice(11, 15)
_MIB = 1 << 20
_NAMED_PROCESSES = 4
_FILES = "message files"


class Usage:
    def __init__(self, pid: int) -> None:
        # The step that is running. The caller sets it.
        self.step = "start"
        # The largest sample of each step, in MiB by process.
        self.peaks: dict[str, Counter[str]] = {}
        self._pid = pid
        self._stopped = threading.Event()
        self._sampling = in_background(self._sample)

    @property
    def peak_mib(self) -> float:
        return max((sum(sample.values()) for sample in list(self.peaks.values())), default=0)

    def describe_peaks(self, count: int) -> list[str]:
        """Names the steps with the most memory, and the largest processes in each."""
        lines = []
        for step, sample in sorted(self.peaks.items(), key=lambda item: -sum(item[1].values()))[:count]:
            largest = ", ".join(f"{name} {mib}" for name, mib in sample.most_common(_NAMED_PROCESSES))
            lines.append(f"{sum(sample.values())} MiB in '{step}': {largest}")
        return lines

    def cpu_seconds(self) -> float:
        """Includes the processes that have exited."""
        fields = (_read(f"/proc/{pid}/stat").rpartition(")")[2].split() for pid in self._processes())
        return sum(int(ticks) for process in fields for ticks in process[_TIME_FIELDS]) / os.sysconf("SC_CLK_TCK")

    def stop(self) -> None:
        self._stopped.set()
        self._sampling.result()

    def shared_folders(self) -> list[Path]:
        """mgrp passes large values to its modules as files in these folders."""
        return list(Path("/dev/shm").glob(f"mgrp-{self._pid}-*"))

    def measure(self) -> Counter[str]:
        """The memory now, in MiB by the name of the process."""
        sample = Counter({_FILES: round(self._files_mib())})
        for pid in self._processes():
            sample[_read(f"/proc/{pid}/comm").strip()] += round(read_mib(pid, "smaps_rollup", "Pss"))
        return sample

    def _sample(self) -> None:
        while not self._stopped.wait(_SAMPLE_SECONDS):
            step = self.step
            sample = self.measure()
            if sum(sample.values()) > sum(self.peaks.get(step, Counter()).values()):
                self.peaks[step] = sample

    def _processes(self) -> list[int]:
        found = [self._pid]
        for pid in found:
            with suppress(OSError):
                for thread in os.listdir(f"/proc/{pid}/task"):
                    found += map(int, _read(f"/proc/{pid}/task/{thread}/children").split())
        return found

    def _files_mib(self) -> float:
        total = 0
        for folder in self.shared_folders():
            for parent, _, names in os.walk(folder):
                for name in names:
                    with suppress(OSError):
                        total += os.lstat(os.path.join(parent, name)).st_size
        return total / _MIB


def read_mib(pid: int, file: str, field: str) -> float:
    lines = _read(f"/proc/{pid}/{file}").splitlines()
    return sum(int(line.split()[1]) for line in lines if line.startswith(f"{field}:")) / 1024


def _read(path: str) -> str:
    """Returns an empty string if the process has exited."""
    try:
        with open(path) as file:
            return file.read()
    except OSError:
        return ""
