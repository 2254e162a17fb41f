"""Prints the size of a Python module's live objects at intervals."""
import gc
import os
import sys
import threading
import time


def live_bytes() -> int:
    """Python has no total. The collector lists only containers, so strings and numbers are found through them."""
    gc.collect()
    pending = gc.get_objects()
    seen = set()
    total = 0
    while pending:
        value = pending.pop()
        if id(value) not in seen:
            seen.add(id(value))
            total += sys.getsizeof(value, 0)
            pending.extend(gc.get_referents(value))
    return total


def start(name: str) -> None:
    def report() -> None:
        time.sleep(10)
        while True:
            os.write(2, f'live-heap {name} {os.getpid()} {int(time.time())} {live_bytes()}\n'.encode())
            time.sleep(30)

    threading.Thread(target=report, daemon=True).start()
