"""Large transfers, and the memory that they need."""

import re
import time
from pathlib import Path

from ..lifecycle.runner import log
from ..waiting import Failure
from .content import BLOCK_BYTES
from .site import Site
from .transfers import Download, Transfer, Upload

_MAX_GROWTH_MIB = 32
_WARM_UP_BLOCKS = 16
_PAUSE_SECONDS = 3


class _Memory:
    """The growth of a process from now on. The kernel keeps the peak, so no short one is missed."""

    def __init__(self, site: Site, name: str) -> None:
        self.name = name
        self._process = Path(f"/proc/{site.pid(name)}")
        (self._process / "clear_refs").write_text("5")
        self._start = self._read_mib("VmRSS")

    def growth_mib(self) -> float:
        return self._read_mib("VmHWM") - self._start

    def _read_mib(self, field: str) -> float:
        return int(re.findall(rf"{field}:\s*(\d+) kB", (self._process / "status").read_text())[0]) / 1024


def _start(site: Site, module: str, kind: str, blocks: int) -> Transfer:
    return Upload(site, module, kind, blocks) if kind == "sized" else Download(site, module, kind, blocks)


def _transfer_with_pause(site: Site, module: str, kind: str, blocks: int) -> float:
    """Returns the seconds that it took without the pause."""
    started = time.monotonic()
    with _start(site, module, kind, blocks) as transfer:
        transfer.await_beginning()
        with transfer.paused():
            time.sleep(_PAUSE_SECONDS)
        transfer.require_success()
    return time.monotonic() - started - _PAUSE_SECONDS


def _resume_after_reload(site: Site, module: str, blocks: int) -> None:
    output = site.folder / "resumed"
    with Download(site, module, "file", blocks, "--limit-rate", "8M", output=output) as first:
        first.await_beginning()
        with first.paused():
            site.reload(module)
        if first.finish():
            raise Failure(f"a reload has not cut {first.name}")
    offset = output.stat().st_size
    with Download(site, module, "file", blocks, "--continue-at", "-", output=output) as second:
        second.require_success()
    output.unlink()
    log(f"{module}: resumed a download at byte {offset}, after '{first.error}'")


def run(site: Site, gib: float) -> list[str]:
    """Returns the processes that have grown too much, so that the other checks still run."""
    blocks = int(gib * (1 << 30)) // BLOCK_BYTES
    kinds = {"file": "download of a file", "generated": "generated download", "sized": "upload"}
    site.await_responses()
    for module in site.modules:
        for kind in kinds:
            with _start(site, module, kind, _WARM_UP_BLOCKS) as transfer:
                transfer.require_success()

    shared = [_Memory(site, "rest"), _Memory(site, site.host)]
    growth: dict[str, float] = {}
    for module in site.modules:
        watched = [_Memory(site, module), *shared]
        for kind, title in kinds.items():
            seconds = _transfer_with_pause(site, module, kind, blocks)
            growth.update({memory.name: memory.growth_mib() for memory in watched})
            log(f"{module}: {title} of {gib:g} GiB in {seconds:.1f} s; peak growth so far: "
                + ", ".join(f"{memory.name} {growth[memory.name]:.1f} MiB" for memory in watched))

    # These come last, because a reload has its own need for memory.
    for module in site.modules:
        _resume_after_reload(site, module, blocks)
    return [f"{name} has grown by {mib:.1f} MiB, which is more than {_MAX_GROWTH_MIB}" for name, mib in growth.items()
            if mib > _MAX_GROWTH_MIB]
