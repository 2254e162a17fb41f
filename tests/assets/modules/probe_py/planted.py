"""Faults for `module profile` to find."""

import re
import threading
import time

kept: list[bytes] = []


def hot_function() -> None:
    total = 0
    for number in range(300_000):
        total ^= number


def spin() -> None:
    while True:
        hot_function()
        time.sleep(0.03)  # Waiting takes longer than computing, and must not count.


def leak() -> None:
    kept.append(bytes(20_000))
    bytes(200_000)


def blocked_handler(_value: str) -> None:
    threading.Event().wait()


def run(fault: str) -> None:
    if fault == "spin":
        spin()
    elif fault == "leak":
        leak()
    elif fault == "hold_gil":
        re.match("(a+)+$", "a" * 64 + "b")
    elif fault == "crowd":
        crowd()
    else:
        blocked_handler("planted-value")


def crowd() -> None:
    """Creates 60 MiB of objects in one native call during a memory profile."""
    import tracemalloc
    while not tracemalloc.is_tracing():
        time.sleep(0.01)
    vars(crowd)["kept"] = list(range(1_500_000))
    while tracemalloc.is_tracing():
        time.sleep(0.01)
