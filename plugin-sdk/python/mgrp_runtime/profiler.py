"""Collects the samples for `ceph module profile`. It is imported at the first request; see protocol/profiling.md."""

from __future__ import annotations

import errno
import threading
import time
from collections import Counter, defaultdict
from typing import Any, Iterator, NamedTuple

from .errors import HostError, describe
from .stacks import Frame, Stack, current_stacks, thread_clocks
from .wire import Connection, encode

_INTERVAL = 0.01
_LONG_CALL_MICROSECONDS = 100_000
_UNSAMPLED: Stack = (("(between samples)", "", 0),)


class Sample(NamedTuple):
    stack: Stack
    value: int = 1
    thread: str | None = None
    objects: int | None = None


class Profile:
    """One `profile` request."""

    def __init__(self, params: dict[str, Any], folder: str):
        self._params = params
        self._folder = folder
        self._deadline = time.monotonic() + params["duration_ms"] / 1000
        self._cancelled = False
        self._truncated = False
        self._note = ""

    def cancel(self) -> None:
        self._cancelled = True

    def respond(self, connection: Connection, number: int) -> None:
        """Blocks for the duration of the profile."""
        try:
            collect = {"stacks": self._stacks, "cpu": self._cpu, "memory": self._memory}[self._params["kind"]]
            result = encode(self._result(collect()))
            if len(result) > connection.message_bytes // 2:
                raise HostError("the profile is too large; use fewer seconds", errno.E2BIG)
        except Exception as error:
            connection.fail(number, str(error) or describe(error), data={"errno": -errno.ENOTSUP})
        else:
            connection.answer(number, result)

    def _ticks(self) -> Iterator[None]:
        while not (self._cancelled or self._truncated) and time.monotonic() < self._deadline:
            time.sleep(_INTERVAL)
            yield

    def _stacks(self) -> list[Sample]:
        names = {thread.ident: thread.name for thread in threading.enumerate()}
        stacks = current_stacks(self._params["max_depth"])
        return [Sample(stack, thread=names.get(ident, "native")) for ident, stack in stacks.items() if ident != threading.get_ident()]

    def _cpu(self) -> list[Sample]:
        totals: Counter[int] = Counter()
        weights: dict[int, Counter[Stack]] = defaultdict(Counter)
        long_calls: Counter[Stack] = Counter()
        known_frames: dict[Frame, Frame] = {}
        previous: dict[int, tuple[Stack, int]] = {}
        clocks = thread_clocks()
        for _ in self._ticks():
            earlier, clocks = clocks, thread_clocks()
            used = {key[0]: now - earlier.get(key, 0) for key, now in clocks.items() if now > earlier.get(key, 0)}
            stacks = current_stacks(self._params["max_depth"], used)

            # A native call that holds the GIL delays the sample. It releases the GIL as it returns, so its line is still on the stack.
            for ident in [ident for ident in stacks if used[ident] > _LONG_CALL_MICROSECONDS]:
                long_calls[stacks.pop(ident)] += used.pop(ident)
            totals.update(used)

            # A stack counts only if its thread ran both before and after the sample. Otherwise the time of a short task would go to the
            # line where the thread then waits.
            for ident in previous.keys() & used.keys():
                stack, weight = previous[ident]
                weights[ident][tuple(known_frames.setdefault(frame, frame) for frame in stack)] += weight
            previous = {ident: (stack, used[ident]) for ident, stack in stacks.items()}
            self._truncated = sum(map(len, weights.values())) >= self._params["max_samples"]

        samples = [Sample(stack, value) for stack, value in long_calls.items()]
        for ident, total in totals.items():
            sampled = weights[ident] or Counter([_UNSAMPLED])
            scale = total / sum(sampled.values())
            samples += [Sample(stack, round(weight * scale)) for stack, weight in sampled.items()]
        return samples

    def _memory(self) -> list[Sample]:
        from .memory_profile import MemoryProfile

        profile = MemoryProfile(self._folder, self._params["max_bytes"], self._stop_early)
        lines = ((statistic.traceback[0], statistic) for statistic in profile.collect(self._ticks(), lambda: not self._cancelled))
        return [Sample((("", line.filename, line.lineno),), statistic.size, objects=statistic.count) for line, statistic in lines]

    def _stop_early(self, note: str) -> None:
        self._truncated = True
        self._note = note or self._note

    def _result(self, samples: list[Sample]) -> dict[str, Any]:
        indexes: dict[Frame, int] = {}
        largest = sorted(samples, key=lambda sample: -sample.value)[:self._params["max_samples"]]
        rows = [dict(sample._asdict(), stack=[indexes.setdefault(frame, len(indexes)) for frame in sample.stack]) for sample in largest]
        frames = [{"name": name, "file": file, "line": line} for name, file, line in indexes]
        return {"frames": frames, "samples": rows, "truncated": self._truncated, "note": self._note}
