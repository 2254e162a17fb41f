"""Measures a refresh of a large pool next to `rbd du`: MGRP=/path/to/mgrp python3 measure.py [IMAGES [OBJECTS]]"""

import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from staging import Cluster

IMAGES = int(sys.argv[1]) if len(sys.argv) > 1 else 2000
OBJECTS = int(sys.argv[2]) if len(sys.argv) > 2 else 200_000
RBD_DU = """python3 -c 'import resource, subprocess
subprocess.run(["rbd", "du", "-p", "large"], check=True, capture_output=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1024, "MiB")'"""


def count_reads(cluster):
    """The OSD counts a request for a listing only in `op_before_dequeue_op_lat`, which also has the writes."""
    osd = json.loads(cluster.shell("ceph daemon ./osd.0.asok perf dump"))["osd"]
    return osd["op_before_dequeue_op_lat"]["avgcount"] - osd["op_w"]


@contextmanager
def measured(cluster, title):
    with ThreadPoolExecutor() as threads:
        before, started = count_reads(cluster), time.monotonic()
        client = threads.submit(cluster.shell, "python3 large_pool.py latency")
        try:
            yield
        finally:
            (cluster.folder / "stop").touch()
        seconds = time.monotonic() - started
        print(f"{title}: {seconds:.1f} s; client: {client.result().strip()}; {count_reads(cluster) - before} OSD reads")


def measure(cluster):
    cluster.shell(f"python3 large_pool.py create {IMAGES} {OBJECTS}")
    cluster.start_sidecar()
    cluster.sidecar("config set mgr mgr/volume_usage/interval 3600")
    rows = cluster.usage("--limit 0 --wait 600 --wait-for-listing")
    assert [row["used"] for row in rows] == [OBJECTS // IMAGES << 22] * IMAGES, rows[:3]

    with measured(cluster, "idle"):
        cluster.shell("sleep 15")
    with measured(cluster, "refresh"):
        cluster.sidecar("volume refresh")
        cluster.usage("--wait 600 --wait-for-listing")
    print("memory of the module:", json.loads(cluster.sidecar("module info volume_usage -f json"))["rss_bytes"] >> 20, "MiB")
    for command in ("volume usage", "volume usage --limit 0", "volume breakdown", "volume sources") * 3:
        started = time.monotonic()
        cluster.sidecar(command)
        print(f"{command}: {time.monotonic() - started:.2f} s, including the start of the CLI")
    with measured(cluster, "rbd du"):
        print("peak memory of rbd du:", cluster.shell(RBD_DU).strip())


if __name__ == "__main__":
    staged = Cluster("16.2")
    try:
        staged.start()
        measure(staged)
    finally:
        staged.remove()
