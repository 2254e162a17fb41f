"""Kills a process during transfers. Many transfers share one kill, because a restart takes seconds."""

import itertools
import random
import time
from collections import Counter
from contextlib import ExitStack

from ..lifecycle import processes
from ..lifecycle.runner import log
from .site import Site
from .transfers import Download, Transfer, Upload

_VICTIMS = ("module", "rest", "host", "client")
_RATE = ("--limit-rate", "4M")
_LONG_BLOCKS = 4096

# In HTTP/1.0, which nginx uses by default, a body without a length ends with its connection.
_PROTOCOLS = (["--http2"], ["--http1.1"], ["--http1.0", "--no-alpn"])


def _start(site: Site, module: str, kind: str, chance: random.Random) -> Transfer:
    # A short transfer is near its end when the kill comes.
    blocks = _LONG_BLOCKS if chance.random() < 0.75 else chance.randint(4, 40)
    protocol = chance.choice(_PROTOCOLS[:2] if kind == "chunked" else _PROTOCOLS)
    return (Download if kind in ("file", "generated") else Upload)(site, module, kind, blocks, *protocol, *_RATE)


def _kill(site: Site, victim: str, transfers: list[Transfer]) -> None:
    if victim == "client":
        for transfer in transfers:
            transfer.kill()
    elif victim == "host":
        site.hosts.daemons.kill(site.host)
        site.hosts.start(site.host)
    else:
        for pid in [site.pid(name) for name in (site.modules if victim == "module" else [victim])]:
            processes.kill(pid)


def run(site: Site, wanted: int, chance: random.Random) -> None:
    cut: Counter[str] = Counter()
    completed = 0
    uploads: list[Upload] = []
    victims = itertools.cycle(_VICTIMS)
    while sum(cut.values()) < wanted:
        victim = next(victims)

        # A client that is killed during a download leaves nobody who could take it for complete.
        kinds = ["sized", "chunked"] * 2 if victim == "client" else ["file", "generated", "sized", "chunked"]
        site.await_responses()
        with ExitStack() as running:
            transfers = [running.enter_context(_start(site, module, kind, chance)) for module in site.modules for kind in kinds]
            for transfer in transfers:
                transfer.await_beginning()
            time.sleep(chance.uniform(0, 1))
            _kill(site, victim, transfers)
            results = [transfer.finish() for transfer in transfers]
        cut[victim] += results.count(False)
        completed += results.count(True)
        uploads += [transfer for transfer in transfers if isinstance(transfer, Upload)]
        log(f"a kill of the {victim} has cut {results.count(False)} of {len(results)} transfers")

    if wanted:
        # A handler that is still running could yet store its upload.
        site.await_responses()
        for module in site.modules:
            site.reload(module)
        for upload in uploads:
            upload.check_module()
        log(f"kills have cut {sum(cut.values())} transfers ({dict(cut)}), and none counts as complete; {completed} others were complete")
