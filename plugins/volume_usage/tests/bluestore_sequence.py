"""Runs with the Python of a Ceph release, for test_bluestore.py.

    bluestore_sequence.py create SEED STEPS    makes a random sequence of small writes, discards, snapshots, clones and rollbacks
    bluestore_sequence.py delete               deletes everything, and prints how much each deletion has freed for one replica
"""

import json
import random
import sys
import time

import rados
import rbd

KIB = 1024
ORDER = 19
OBJECT = 1 << ORDER
REPLICAS = PGS = 2
PLAIN = rbd.RBD_FEATURE_LAYERING
FAST = PLAIN | rbd.RBD_FEATURE_EXCLUSIVE_LOCK | rbd.RBD_FEATURE_OBJECT_MAP | rbd.RBD_FEATURE_FAST_DIFF
POOLS = ("mixed", "full", "compressed")

cluster = rados.Rados(conffile="")
cluster.connect()


def send(call, *target, **command):
    code, output, error = call(*target, json.dumps({"format": "json", **command}), b"")
    assert code == 0, (command, error)
    return json.loads(output or "null")


def wait_for(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.1)


def allocated(pool):
    """Waits until the deleted snapshots are trimmed, and until ceph-mgr has a newer report of each OSD."""
    number, epoch = cluster.pool_lookup(pool), send(cluster.mon_command, prefix="osd stat")["epoch"]

    def is_trimmed(pg):
        state = send(cluster.pg_command, pg, prefix="query", pgid=pg)
        return state["epoch"] >= epoch and state["snap_trimq"] == "[]" and state["state"] == "active+clean"

    def dump(part, key):
        document = send(cluster.mgr_command, prefix="pg dump", dumpcontents=[part])
        return document.get("pg_map", document)[key]

    wait_for(lambda: all(is_trimmed(f"{number}.{index}") for index in range(PGS)))
    reports = [send(cluster.osd_command, osd, prefix="flush_pg_stats") for osd in range(REPLICAS)]
    wait_for(lambda: sum(osd["seq"] >= reports[osd["osd"]] for osd in dump("osds", "osd_stats")) == REPLICAS)
    return next(each["store_stats"]["allocated"] for each in dump("pools", "pool_stats") if each["poolid"] == number) // REPLICAS


class Sequence:
    """Images are named in the order of their creation, so that a clone sorts after its parent."""

    def __init__(self, seed):
        self.dice = random.Random(seed)
        self.ioctx, self.pins = cluster.open_ioctx("mixed"), cluster.open_ioctx("pins")
        self.names = []
        self.count = 0

    def new_name(self, kind):
        self.count += 1
        return f"{self.count:04}-{kind}"

    def new_image(self, ioctx, kind, features, repeats=1):
        name = self.new_name(kind)
        size = self.dice.randint(4, 16) * OBJECT - self.dice.choice([0, 0, 128 * KIB])
        provisioned = size * self.dice.choice([1, 3])
        if kind == "untouched":
            # Its last object must be full too, unless the image ends in it.
            size = min(provisioned, -(-size // OBJECT) * OBJECT)
        rbd.RBD().create(ioctx, name, provisioned, order=ORDER, old_format=False, features=features)
        if kind != "thin":
            with rbd.Image(ioctx, name) as image:
                image.write(b"".join(self.dice.randbytes(4 * KIB // repeats) * repeats for _ in range(size // (4 * KIB))), 0)
        return name

    def open(self, name=None):
        return rbd.Image(self.ioctx, name or self.dice.choice(self.names))

    def extent(self, image, lengths):
        length = min(self.dice.choice(lengths), image.size())
        unit = min(length, OBJECT)
        return self.dice.randrange((image.size() - length) // unit + 1) * unit, length

    def create(self):
        self.names.append(self.new_image(self.ioctx, self.dice.choice(["thin", "filled", "filled"]), self.dice.choice([PLAIN, FAST])))

    def write(self, name=None):
        with self.open(name) as image:
            for _ in range(self.dice.randint(1, 8)):
                offset, length = self.extent(image, [4 * KIB, 4 * KIB, 64 * KIB, OBJECT])
                image.write(self.dice.randbytes(length), offset)

    def discard(self, name=None):
        with self.open(name) as image:
            for _ in range(self.dice.randint(1, 4)):
                image.discard(*self.extent(image, [64 * KIB, 256 * KIB, OBJECT, 4 * OBJECT]))

    def snapshot(self, name=None):
        name = name or self.dice.choice(self.names)
        with self.open(name) as image:
            image.create_snap(snapshot := self.new_name("snapshot"))
        return name, snapshot

    def clone(self):
        parent, snapshot = self.snapshot()
        name = self.new_name("clone")
        rbd.RBD().clone(self.ioctx, parent, snapshot, self.ioctx, name, features=self.dice.choice([PLAIN, FAST]), order=ORDER)
        # Ceph removes a hidden snapshot with its last clone. This clone keeps it, so that its bytes are measured with the parent's.
        rbd.RBD().clone(self.ioctx, parent, snapshot, self.pins, f"{parent}.{name}", features=PLAIN)
        if self.dice.random() < 0.5:
            with self.open(parent) as image:
                image.remove_snap(snapshot)
        self.names.append(name)
        self.dice.choice([self.write, self.discard])(name)

    def roll_back(self):
        name, older = self.snapshot()
        _, target = self.snapshot(name)
        self.write(name)
        for _ in range(self.dice.randint(0, 2)):
            self.snapshot(name)
        with self.open(name) as image:
            image.rollback_to_snap(target)
            if self.dice.random() < 0.5:
                image.remove_snap(target)
                image.remove_snap(older)

    def remove_snapshot(self):
        with self.open() as image:
            names = [each["name"] for each in image.list_snaps() if each["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_USER]
            if names:
                image.remove_snap(self.dice.choice(names))

    def hide_copy(self):
        """After this, the object maps are those of an image that has not changed since its only snapshot."""
        name = self.new_image(self.ioctx, "rolled-back", FAST)
        with self.open(name) as image:
            image.create_snap("first")
            image.create_snap("second")
            image.write(self.dice.randbytes(2 * OBJECT), 0)
            image.create_snap("third")
            image.rollback_to_snap("second")
            image.remove_snap("second")
            image.remove_snap("first")


def create(seed, steps):
    for pool in (*POOLS, "pins"):
        send(cluster.mon_command, prefix="osd pool create", pool=pool, pg_num=PGS, size=REPLICAS)
    for pool in POOLS:
        send(cluster.mon_command, prefix="osd pool application enable", pool=pool, app="rbd")
    send(cluster.mon_command, prefix="osd pool set", pool="compressed", var="compression_mode", val="force")
    cluster.wait_for_latest_osdmap()

    sequence = Sequence(seed)
    for features in (PLAIN, FAST):
        for pool, kind, repeats in (("mixed", "untouched", 1), ("full", "untouched", 1), ("compressed", "repetitive", 64)):
            with cluster.open_ioctx(pool) as ioctx:
                sequence.new_image(ioctx, kind, features, repeats)
        sequence.create()
        sequence.create()
    sequence.hide_copy()
    operations = [*[sequence.create, sequence.write, sequence.discard] * 3, sequence.snapshot, sequence.clone, sequence.roll_back,
                  sequence.remove_snapshot]
    for _ in range(steps // len(operations)):
        for operation in sequence.dice.sample(operations, len(operations)):
            operation()
    print(json.dumps({pool: allocated(pool) for pool in POOLS}))


def empty_pool(pool, ioctx, pins):
    left = allocated(pool)
    for name in sorted(rbd.RBD().list(ioctx), reverse=True):
        before = left
        clones = [pin for pin in rbd.RBD().list(pins) if pin.startswith(f"{name}.")]
        with rbd.Image(ioctx, name) as image:
            states = 1 + len(list(image.list_snaps()))
        for pin in clones:
            rbd.RBD().remove(pins, pin)
        with rbd.Image(ioctx, name) as image:
            for snapshot in list(image.list_snaps()):
                image.remove_snap(snapshot["name"])
        in_snapshots = before - allocated(pool) if states > 1 else 0
        rbd.RBD().remove(ioctx, name)
        left = allocated(pool)
        yield name, {"used": before - left, "in_snapshots": in_snapshots, "states": states, "had_clones": bool(clones)}
    assert left <= 8 * KIB, f"{pool} still allocates {left} bytes"


def delete():
    with cluster.open_ioctx("pins") as pins:
        print(json.dumps({pool: dict(empty_pool(pool, cluster.open_ioctx(pool), pins)) for pool in POOLS}))


{"create": create, "delete": delete}[sys.argv[1]](*map(int, sys.argv[2:]))
