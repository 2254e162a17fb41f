"""Writes test objects, and then reads and rewrites them until its input ends. Prints its slowest operation in seconds.

busy_client.py POOL=OBJECTS...
"""

import random
import select
import sys
import time

import rados

OBJECT_BYTES = 256 << 10
PAUSE_S = 0.1


def content(pool, number):
    return random.Random(f"{pool}{number}").randbytes(OBJECT_BYTES)


def check(io, pool, number):
    if io.read(str(number), 2 * OBJECT_BYTES) != content(pool, number):
        sys.exit(f"object {number} of pool {pool} has changed")


def main():
    counts = dict(argument.split("=") for argument in sys.argv[1:])
    objects = [(pool, number) for pool, count in counts.items() for number in range(int(count))]
    with rados.Rados(conffile="") as cluster:
        pools = {pool: cluster.open_ioctx(pool) for pool in counts}
        for start in range(0, len(objects), 32):
            writes = [pools[pool].aio_write_full(str(number), content(pool, number)) for pool, number in objects[start:start + 32]]
            for write in writes:
                write.wait_for_complete()
        print("written", flush=True)

        slowest = 0.0
        while not select.select([sys.stdin], [], [], PAUSE_S)[0]:
            pool, number = random.choice(objects)
            started = time.monotonic()
            check(pools[pool], pool, number)
            pools[pool].write_full(str(number), content(pool, number))
            slowest = max(slowest, time.monotonic() - started)

        for pool, number in objects:
            check(pools[pool], pool, number)
        print(slowest)


main()
