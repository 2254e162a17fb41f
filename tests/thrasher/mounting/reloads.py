"""Reloads and upgrades a mounted application, while clients that never retry send requests."""

from collections import Counter

from ..lifecycle.commands import TIMEOUT
from ..lifecycle.runner import log
from ..ports.client import Client
from ..waiting import Failure, poll
from .site import Applications

REQUESTS_PER_RELOAD = 250
_CLIENTS_OF_EACH_KIND = 6


def run(site: Applications, module: str, count: int) -> list[str]:
    url, headers = site.app_url(module), {**site.headers, "Content-Type": "application/x-www-form-urlencoded"}
    clients = [Client(url + path, headers, keeps_alive=True, body=body)
               for path, body in (("/ping", None), ("/fields", b"name=a&gib=5")) for _ in range(_CLIENTS_OF_EACH_KIND)]

    def count_requests() -> int:
        return sum(client.responses + sum(client.failures.values()) for client in clients)

    try:
        for done in range(1, count + 2):
            (site.upgrade if done == count // 2 + 1 else site.reload)(module)
            if not poll(lambda: count_requests() >= done * REQUESTS_PER_RELOAD, TIMEOUT, interval=0.1):
                raise Failure(f"the clients have sent only {count_requests()} requests during {done} reloads")
    finally:
        for client in clients:
            client.stop()
    failures: Counter[str] = sum((client.failures for client in clients), Counter())
    log(f"{module}: {count_requests()} requests during {count} reloads and an upgrade; "
        f"longest wait {max(client.longest_wait for client in clients):.1f} s, failures: {dict(failures) or 'none'}")
    return [f"{module}: {sum(failures.values())} requests have failed during reloads"] if failures else []
