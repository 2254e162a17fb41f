"""Writes to two images at a steady pace, 100 and 40 times a second, and keeps the file system mounted."""
import itertools
import time

import cephfs
import rados
import rbd

with rados.Rados(conffile='') as cluster, cluster.open_ioctx('rbd') as pool, cephfs.LibCephFS(rados_inst=cluster):
    with rbd.Image(pool, 'busy') as busy, rbd.Image(pool, 'calm') as calm:
        begun = time.monotonic()
        for step in itertools.count():
            time.sleep(max(0, begun + step / 100 - time.monotonic()))
            for image in (busy, calm) if step % 5 < 2 else (busy,):
                image.aio_write(b'x' * 4096, step % 64 * 65536, lambda _: None)
