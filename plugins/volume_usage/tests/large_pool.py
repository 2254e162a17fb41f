"""Runs with the Python of a Ceph release, for measure.py.

    large_pool.py create IMAGES OBJECTS    images with only layering, which share the objects equally
    large_pool.py latency                  the latency of a client's writes until the file `stop` exists
"""

import json
import os
import sys
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import rados
import rbd

cluster = rados.Rados(conffile="")
cluster.connect()


def create_image(ioctx, number, objects):
    name = f"csi-vol-{uuid.UUID(int=number)}"
    rbd.RBD().create(ioctx, name, objects << 23, old_format=False, features=rbd.RBD_FEATURE_LAYERING)
    with rbd.Image(ioctx, name, read_only=True) as image:
        prefix = image.block_name_prefix()
    for write in [ioctx.aio_write_full(f"{prefix}.{index:016x}", b"x") for index in range(objects)]:
        write.wait_for_complete()


def create(images, objects):
    cluster.mon_command(json.dumps({"prefix": "osd pool create", "pool": "large", "pg_num": 16}), b"")
    with cluster.open_ioctx("large") as ioctx, ThreadPoolExecutor(8) as threads:
        ioctx.application_enable("rbd")
        list(threads.map(lambda number: create_image(ioctx, number, objects // images), range(images)))


def latency():
    times = []
    with cluster.open_ioctx("large") as ioctx:
        while not os.path.exists("stop"):
            started = time.monotonic()
            ioctx.write_full("probe", b"x" * 4096)
            times.append(1000 * (time.monotonic() - started))
            time.sleep(0.01)
    os.remove("stop")
    times.sort()
    print(f"median {times[len(times) // 2]:.2f} ms, p99 {times[len(times) * 99 // 100]:.2f} ms")


{"create": create, "latency": latency}[sys.argv[1]](*map(int, sys.argv[2:]))
