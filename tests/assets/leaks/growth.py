"""growth.py LOAD LOG...: fails if a live heap grew in the logs of probed managers, or if a process has too few samples to judge."""
import json
import re
import sys
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

MAX_GROWTH_BYTES = 1 << 20
# Caches fill and code is compiled during this share of the load.
WARM_UP = 0.25
# With failovers, a window must include half a minute in which each manager is a standby.
WINDOW = 0.3
SAMPLE = re.compile(r'(?:^|: stderr: )live-heap (\w+) (\d+) (\d+) (\d+)$', re.MULTILINE)


class Process(NamedTuple):
    log: str
    name: str
    pid: int


class Growth(NamedTuple):
    process: Process
    before: int
    after: int


Samples = dict[Process, list[tuple[int, int]]]


def read_samples(logs: list[str]) -> Samples:
    samples: Samples = defaultdict(list)
    for log in logs:
        for name, pid, time, size in SAMPLE.findall(Path(log).read_text(errors='replace')):
            samples[Process(Path(log).stem, name, int(pid))].append((int(time), int(size)))
    return samples


def growths(samples: Samples, start: float, end: float) -> Iterator[Growth]:
    """Compares the smallest heap of two windows, because a sample can include a request in progress."""
    early = start + (end - start) * WARM_UP
    window = (end - start) * WINDOW
    for process, sizes in samples.items():
        before = [size for time, size in sizes if early <= time <= early + window]
        after = [size for time, size in sizes if end - window <= time <= end]
        if before and after:
            yield Growth(process, min(before), min(after))


def main() -> None:
    load = json.loads(Path(sys.argv[1]).read_text())
    found = list(growths(read_samples(sys.argv[2:]), load['start'], load['end']))
    problems = []
    for (log, name, _), before, after in found:
        print(f'{log} {name:13} {before >> 10:7} KiB -> {after >> 10:7} KiB')
        if after - before > MAX_GROWTH_BYTES:
            problems.append(f'the live heap of {name} in {log} grew by {(after - before) >> 10} KiB')

    # A failover restarts the modules, but not the managers. A standby's modules have no load, so they prove nothing.
    expected = [(Path(log).stem, 'manager') for log in sys.argv[2:]]
    if load['failovers'] == 0:
        expected += [(f"mgr.{load['active']}", module) for module in load['modules']]
    judged = {(growth.process.log, growth.process.name) for growth in found}
    problems += [f'no process of {name} in {log} lived long enough' for log, name in expected if (log, name) not in judged]
    if problems:
        sys.exit('\n'.join(problems))


if __name__ == '__main__':
    main()
