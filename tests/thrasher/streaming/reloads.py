"""Reloads modules that have open streams, while clients that never retry send ordinary requests."""

from collections import Counter
from contextlib import ExitStack
from functools import partial

from ..lifecycle.runner import log
from ..ports.client import Client
from ..waiting import Failure, in_background, poll
from .site import Site
from .transfers import TIMEOUT, Download, Events, Transfer, Upload

REQUESTS_PER_RELOAD = 200
_RATE = ("--limit-rate", "4M")
_LONG_BLOCKS = 4096


def _reload_with_streams(site: Site, modules: list[str], protocol: str) -> None:
    """The modules are reloaded at the same time, because each reload waits for its streams for seconds."""
    with ExitStack() as running:
        transfers: list[Transfer] = []
        for module in modules:
            transfers.append(running.enter_context(Download(site, module, "generated", _LONG_BLOCKS, protocol, *_RATE)))
            transfers.append(running.enter_context(Upload(site, module, "chunked", _LONG_BLOCKS, protocol, *_RATE)))
            transfers.append(running.enter_context(Events(site, module, protocol)))
        for transfer in transfers:
            transfer.await_beginning()
        for reload in [in_background(partial(site.reload, module)) for module in modules]:
            reload.result()
        for transfer in transfers:
            if transfer.finish():
                raise Failure(f"a reload has not cut {transfer.name}")
            if isinstance(transfer, Upload):
                transfer.check_module()


def run(site: Site, count: int) -> None:
    if not count:
        return
    site.await_responses()
    clients = [Client(site.url(module, path), site.headers, keeps_alive=True, body=body)
               for module in site.modules for path, body in (("hello", None), ("echo", b"data"))]

    def count_requests() -> int:
        return sum(client.responses + sum(client.failures.values()) for client in clients)

    done = 0
    while modules := site.modules[:count - done]:
        _reload_with_streams(site, modules, "--http1.1" if done // len(site.modules) % 2 else "--http2")
        done += len(modules)
        if not poll(lambda: count_requests() >= done * REQUESTS_PER_RELOAD, TIMEOUT, interval=0.1):
            raise Failure(f"the clients have sent only {count_requests()} requests during {done} reloads")

    for client in clients:
        client.stop()
    failures: Counter[str] = sum((client.failures for client in clients), Counter())
    log(f"{count_requests()} ordinary requests during {count} reloads with open streams; "
        f"longest wait {max(client.longest_wait for client in clients):.1f} s, failures: {dict(failures) or 'none'}")
    if failures:
        raise Failure(f"{sum(failures.values())} ordinary requests have failed")
