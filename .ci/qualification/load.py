"""Measures whether the machine can take another step. Some steps mostly wait, and others use every CPU."""
import time
from collections import deque
from pathlib import Path
from statistics import mean
from typing import Iterable

# The kernel's load average lags by a minute, which is longer than many steps take.
WINDOW_SECONDS = 15
FREE_MEMORY_KIB = 4 << 20


def read_number(path: str, label: str) -> int:
    words = Path(path).read_text(encoding='ascii').split()
    return int(words[words.index(label) + 1])


class LoadLimit:
    def __init__(self, limit: float) -> None:
        self.limit = limit
        self.samples: deque[tuple[float, int]] = deque()

    def sample(self) -> None:
        now = time.monotonic()
        other_threads = read_number('/proc/stat', 'procs_running') - 1
        self.samples.append((now, other_threads))
        while self.samples[0][0] < now - WINDOW_SECONDS:
            self.samples.popleft()

    def allows_another(self, ages: Iterable[float]) -> bool:
        """`ages` are the seconds since each running step started. The samples do not show a new step yet."""
        new_steps = sum(age < WINDOW_SECONDS for age in ages)
        load = mean(count for _, count in self.samples) + new_steps
        return load < self.limit and read_number('/proc/meminfo', 'MemAvailable:') > FREE_MEMORY_KIB
