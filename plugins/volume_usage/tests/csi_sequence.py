"""Runs with the Python of a Ceph release: makes a random sequence of the calls that ceph-csi makes, with fully written objects.

    csi_sequence.py SEED STEPS    prints the bytes that each image must hold, its claim, and the PersistentVolumes that remain
"""

import json
import random
import sys
import uuid

import rados
import rbd

ORDER = 18
OBJECT = 1 << ORDER
KEY = "csi.storage.k8s.io/"
PLAIN = rbd.RBD_FEATURE_LAYERING
HELPER = PLAIN | rbd.RBD_FEATURE_DEEP_FLATTEN
FAST = HELPER | rbd.RBD_FEATURE_EXCLUSIVE_LOCK | rbd.RBD_FEATURE_OBJECT_MAP | rbd.RBD_FEATURE_FAST_DIFF
POOL, DATA_POOL = "kube", "kube-data"

dice = random.Random(int(sys.argv[1]))
cluster = rados.Rados(conffile="")
cluster.connect()
images, volumes, snapshots = [], [], []


class Image:
    """Remembers each write, so that the expected bytes do not depend on how the module counts."""

    def __init__(self, name, ioctx, data_pool, features, owner, source=None):
        self.name, self.ioctx, self.data_pool, self.owner = name, ioctx, data_pool, owner
        self.objects, self.snapshots, self.inherited = {}, {}, set()
        if source:
            rbd.RBD().clone(ioctx, source.name, source.cloned, ioctx, name, features=features, order=ORDER, data_pool=data_pool)
            self.inherited = source.inherited | source.objects.keys()
        else:
            rbd.RBD().create(ioctx, name, 16 * OBJECT, order=ORDER, old_format=False, features=features, data_pool=data_pool)
        with rbd.Image(ioctx, name) as image:
            self.id = image.id()
            for key, _ in list(image.metadata_list()):
                image.metadata_remove(key)
        images.append(self)

    def open(self):
        return rbd.Image(self.ioctx, image_id=self.id)

    def snapshot(self, name):
        with self.open() as image:
            image.create_snap(name)
            self.snapshots[image.snap_get_id(name)] = dict(self.objects)
        self.cloned = name

    def hide_snapshot(self):
        with self.open() as image:
            image.remove_snap(self.cloned)

    def derive(self, name, features, owner):
        self.snapshot(name)
        child = Image(name, self.ioctx, self.data_pool, features, owner, self)
        self.hide_snapshot()
        return child

    def write(self):
        with self.open() as image:
            for index in dice.sample(range(image.size() // OBJECT), dice.randint(2, 10)):
                if index in self.inherited and index not in self.objects:
                    # librbd first copies the parent's object, for the snapshots that the clone already has.
                    copy = object()
                    for snapshot in self.snapshots.values():
                        snapshot[index] = copy
                image.write(uuid.uuid4().bytes * (OBJECT // 16), index * OBJECT)
                self.objects[index] = object()

    def delete(self):
        rbd.RBD().trash_move(self.ioctx, self.name)
        self.name += f"@trash-{self.id}"
        with self.open() as image:
            is_parent = bool(list(image.list_snaps()))
        if not is_parent:
            rbd.RBD().trash_remove(self.ioctx, self.id)

    def expected(self):
        try:
            with self.open() as image:
                kept = [self.snapshots[snapshot["id"]] for snapshot in image.list_snaps()]
        except rbd.ImageNotFound:
            return None
        writes = {write for state in [*kept, self.objects] for write in state.values()}
        return {"used": len(writes) * OBJECT, "in_snapshots": (len(writes) - len(self.objects)) * OBJECT,
                "all_snapshots": len(kept), "data_pool": self.data_pool or POOL, **self.owner}


def new_name(prefix):
    return f"{prefix}{uuid.UUID(int=dice.getrandbits(128))}"


def new_owner():
    number = len(images)
    return {"namespace": f"team{number % 3}", "claim": f"data-{number}" if number % 4 else None, "pv": f"pvc-{number}"}


def write_journal(image, kind, values):
    with rados.WriteOpCtx() as write:
        image.ioctx.set_omap(write, tuple(values), tuple(value.encode() for value in values.values()))
        image.ioctx.operate_write_op(write, f"csi.{kind}.{image.name[-36:]}")


def provision(image, temporary=None):
    owner = image.owner
    write_journal(image, "volume", {"csi.volname": owner["pv"], "csi.volume.owner": owner["namespace"]})
    if owner["claim"]:
        with image.open() as opened:
            for key, field in (("pvc/namespace", "namespace"), ("pvc/name", "claim"), ("pv/name", "pv")):
                opened.metadata_set(KEY + key, owner[field])
    image.temporary = temporary
    image.write()
    volumes.append(image)


def create(ioctx=None, data_pool=None, features=None):
    provision(Image(new_name("csi-vol-"), ioctx or dice.choice(contexts), data_pool, features or PLAIN, new_owner()))


def write():
    dice.choice(volumes).write()


def expand():
    with dice.choice(volumes).open() as image:
        image.resize(image.size() + 8 * OBJECT)


def take_snapshot():
    source = dice.choice(volumes)
    image = source.derive(new_name("csi-snap-"), dice.choice([HELPER, FAST]), source.owner)
    image.snapshot(image.name)
    write_journal(image, "snap", {"csi.source": source.name, "csi.volume.owner": source.owner["namespace"]})
    snapshots.append(image)
    source.write()


def restore():
    if snapshots:
        source = dice.choice(snapshots)
        provision(Image(new_name("csi-vol-"), source.ioctx, source.data_pool, dice.choice([PLAIN, FAST]), new_owner(), source))


def clone():
    name, owner = new_name("csi-vol-"), new_owner()
    temporary = dice.choice(volumes).derive(f"{name}-temp", HELPER, owner)
    provision(temporary.derive(name, dice.choice([PLAIN, FAST]), owner), temporary)


def delete_volume():
    if len(volumes) > 4:
        image = volumes.pop(dice.randrange(len(volumes)))
        image.delete()
        if image.temporary:
            image.temporary.delete()


def delete_snapshot():
    if len(snapshots) > 2:
        image = snapshots.pop(dice.randrange(len(snapshots)))
        image.hide_snapshot()
        image.delete()


for pool in (POOL, DATA_POOL):
    cluster.mon_command(json.dumps({"prefix": "osd pool create", "pool": pool, "pg_num": 4}), b"")
    with cluster.open_ioctx(pool) as context:
        context.application_enable("rbd")
contexts = [cluster.open_ioctx(POOL), cluster.open_ioctx(POOL)]
rbd.RBD().namespace_create(contexts[0], "tenant")
contexts[1].set_namespace("tenant")
for context in contexts:
    for data in (None, DATA_POOL):
        for feature_set in (PLAIN, FAST):
            create(context, data, feature_set)

OPERATIONS = [create, write, write, expand, take_snapshot, take_snapshot, take_snapshot, restore, clone, delete_volume, delete_snapshot]
for _ in range(int(sys.argv[2]) // len(OPERATIONS)):
    for operation in dice.sample(OPERATIONS, len(OPERATIONS)):
        operation()


def full_name(image):
    return "/".join(filter(None, [image.ioctx.get_namespace(), image.name]))


print(json.dumps({
    "images": {full_name(image): expected for image in images if (expected := image.expected())},
    "volumes": [full_name(image) for image in volumes],
}))
