"""Waits that always end."""

import threading
import time
from concurrent.futures import Future, wait
from typing import Callable, Optional, TypeVar

T = TypeVar("T")


class Failure(Exception):
    """The cluster did something wrong, or did not do something in time."""


def in_background(call: Callable[[], T]) -> "Future[T]":
    """Uses a daemon thread, because a blocked librados call cannot be cancelled and must not delay the exit."""
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(call())
        except Exception as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future


def bounded(description: str, call: Callable[[], T], timeout: float = 120) -> T:
    future = in_background(call)
    if not wait([future], timeout).done:
        raise Failure(f"{description} did not return within {timeout:g} s")
    return future.result()


def poll(find: Callable[[], T], timeout: float, interval: float) -> T:
    """Returns the first true result, or the last one."""
    deadline = time.monotonic() + timeout
    while not (result := find()) and time.monotonic() < deadline:
        time.sleep(interval)
    return result


def wait_until_resolved(find_problem: Callable[[], Optional[str]], timeout: float = 300, interval: float = 0.5) -> None:
    deadline = time.monotonic() + timeout
    while problem := find_problem():
        if time.monotonic() > deadline:
            raise Failure(f"after {timeout:g} s, {problem}")
        time.sleep(interval)
