"""Works with a cluster until a file appears, then reads everything back.

    work.py CONF STOP SUBVOLUME     SUBVOLUME is the path of one in the file system

Images with snapshots and clones in a replicated and in an erasure-coded pool, files with snapshots, plain objects: whatever was
acknowledged must be there at the end, in the present and in each snapshot. Prints JSON: rounds by worker, and what was wrong.
"""
import hashlib
import json
import os
import random
import sys
import threading
import time
import traceback

import cephfs
import rados
import rbd

SIZE = 1 << 20
KEPT = 6  # snapshots and files that live at a time
PACE = 0.1  # seconds between two rounds of a worker, in which OSDs on the same processors can recover


def digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


class Images:
    """One image that is overwritten all the time, its snapshots, and a clone of each."""

    def __init__(self, cluster: rados.Rados, data_pool: str | None) -> None:
        self.pool = cluster.open_ioctx('rbd')
        self.name = f'image-{data_pool}'
        self.chance = random.Random(self.name)
        self.wrong: list[str] = []
        self.snapshots: dict[str, str] = {}
        self.last = 0
        features = rbd.RBD_FEATURE_LAYERING | (rbd.RBD_FEATURE_DATA_POOL if data_pool else 0)
        rbd.RBD().create(self.pool, self.name, SIZE, old_format=False, features=features, data_pool=data_pool)
        self.image = rbd.Image(self.pool, self.name)
        self.data = bytearray(SIZE)

    def write(self) -> None:
        length = self.chance.choice([1, 512, 4096, 5000, 70000])
        start = self.chance.randrange(SIZE - length)
        piece = self.chance.randbytes(length)
        self.image.write(piece, start)
        self.data[start:start + length] = piece

    def check(self, snapshot: str) -> None:
        with rbd.Image(self.pool, self.name, snapshot=snapshot, read_only=True) as old:
            if digest(old.read(0, SIZE)) != self.snapshots[snapshot]:
                self.wrong.append(f'{self.name}@{snapshot} is not what was written')

    def clone(self, snapshot: str, expected: bytearray) -> None:
        name = f'{self.name}-{snapshot}'
        self.image.protect_snap(snapshot)
        rbd.RBD().clone(self.pool, self.name, snapshot, self.pool, name, features=rbd.RBD_FEATURE_LAYERING)
        with rbd.Image(self.pool, name) as child:
            child.write(b'clone', 17)
            child.flatten()
            expected[17:22] = b'clone'
            if child.read(0, SIZE) != expected:
                self.wrong.append(f'{name} is not what was cloned')
        rbd.RBD().remove(self.pool, name)
        self.image.unprotect_snap(snapshot)

    def round(self) -> None:
        for _ in range(8):
            self.write()
        self.last += 1
        snapshot, then = f's{self.last}', self.data[:]
        self.image.create_snap(snapshot)
        self.snapshots[snapshot] = digest(then)
        self.write()
        self.clone(snapshot, then)
        if len(self.snapshots) > KEPT:
            oldest = next(iter(self.snapshots))
            self.check(oldest)
            self.image.remove_snap(oldest)
            del self.snapshots[oldest]

    def verify(self) -> None:
        if self.image.read(0, SIZE) != self.data:
            self.wrong.append(f'{self.name} is not what was written')
        for snapshot in self.snapshots:
            self.check(snapshot)
        self.image.close()


class Files:
    """Files that come and go in a subvolume, and snapshots of all of them."""

    def __init__(self, conf: str, folder: str) -> None:
        self.folder = folder
        self.chance = random.Random('files')
        self.wrong: list[str] = []
        self.files: dict[str, str] = {}
        self.snapshots: dict[str, dict[str, str]] = {}
        self.last = 0
        self.mount = cephfs.LibCephFS(conffile=conf)
        self.mount.mount(filesystem_name=b'cephfs')

    def check(self, folder: str, expected: dict[str, str]) -> None:
        for name, right in expected.items():
            file = self.mount.open(f'{folder}/{name}', os.O_RDONLY)
            if digest(self.mount.read(file, 0, SIZE)) != right:
                self.wrong.append(f'{folder}/{name} is not what was written')
            self.mount.close(file)

    def round(self) -> None:
        self.last += 1
        name, data = f'f{self.last}', self.chance.randbytes(self.chance.randrange(1, 100000))
        file = self.mount.open(f'{self.folder}/{name}', os.O_CREAT | os.O_WRONLY, 0o644)
        self.mount.write(file, data, 0)
        self.mount.fsync(file, 0)
        self.mount.close(file)
        self.files[name] = digest(data)
        if self.last % 4 == 0:
            # A subvolume's files lie in a folder of its own, and only the one above it has snapshots.
            above, name = self.folder.rsplit('/', 1)
            snapshot = f'{above}/.snap/s{self.last}'
            self.mount.mkdir(snapshot, 0o755)
            self.snapshots[f'{snapshot}/{name}'] = dict(self.files)
        if len(self.files) > KEPT:
            oldest = next(iter(self.files))
            self.mount.unlink(f'{self.folder}/{oldest}')
            del self.files[oldest]
        if len(self.snapshots) > KEPT:
            old = next(iter(self.snapshots))
            self.check(old, self.snapshots.pop(old))
            self.mount.rmdir(old.rsplit('/', 1)[0])

    def verify(self) -> None:
        self.check(self.folder, self.files)
        for snapshot, expected in self.snapshots.items():
            self.check(snapshot, expected)
        self.mount.shutdown()


class Objects:
    """Objects in a pool whose groups are merged meanwhile."""

    def __init__(self, cluster: rados.Rados) -> None:
        self.pool = cluster.open_ioctx('shrinking')
        self.chance = random.Random('objects')
        self.wrong: list[str] = []
        self.objects: dict[str, str] = {}

    def round(self) -> None:
        name, data = f'o{self.chance.randrange(500)}', self.chance.randbytes(self.chance.randrange(1, 20000))
        self.pool.write_full(name, data)
        self.objects[name] = digest(data)

    def verify(self) -> None:
        for name, right in self.objects.items():
            if digest(self.pool.read(name, SIZE)) != right:
                self.wrong.append(f'{name} is not what was written')


def main() -> None:
    conf, stop, subvolume = sys.argv[1:]
    cluster = rados.Rados(conffile=conf)
    cluster.connect()
    workers = {
        'images': Images(cluster, None),
        'images on erasure code': Images(cluster, 'ec'),
        'files': Files(conf, subvolume),
        'objects': Objects(cluster),
    }
    rounds = dict.fromkeys(workers, 0)
    wrong: list[str] = []

    def work(name: str) -> None:
        worker = workers[name]
        try:
            while not os.path.exists(stop):
                worker.round()
                rounds[name] += 1
                time.sleep(PACE)
            worker.verify()
        except Exception:  # the test shows it
            wrong.append(f'{name}: {traceback.format_exc()}')
        wrong.extend(worker.wrong)

    threads = [threading.Thread(target=work, args=[name]) for name in workers]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    print(json.dumps({'rounds': rounds, 'wrong': wrong}), flush=True)
    os._exit(0)  # what the libraries do when Python ends is not tested here


main()
