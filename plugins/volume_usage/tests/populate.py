"""Runs with the Python of a Ceph release: creates volumes as ceph-csi does, and prints what Ceph's own tools report about them.

    populate.py create COUNT    COUNT images and COUNT subvolumes
    populate.py expect          [used, size, snapshots] by POOL/NAME, from `rbd du` and `fs subvolume info`
    populate.py delete COUNT    deletes the plain volumes among the first COUNT, from the last to the first
    populate.py write IMAGE     writes the first 8 MiB of an image
    populate.py call NAME PATH  calls mkdir or rmdir in the file system
"""

import json
import subprocess
import sys
import uuid

import cephfs
import rados
import rbd

MIB = 1024 * 1024
CSI = "csi.storage.k8s.io/"
cluster = rados.Rados(conffile="")
cluster.connect()


def send(call, prefix, **arguments):
    code, output, error = call(json.dumps({"prefix": prefix, "format": "json", **arguments}), b"")
    assert code == 0, (prefix, arguments, error)
    return output.decode().strip()


def subvolume(action, name, group="csi", **arguments):
    target = {"sub_name": name} if name else {}
    return send(cluster.mgr_command, f"fs subvolume {action}", vol_name="cephfs", **target, **({"group_name": group} if group else {}),
                **arguments)


def name_of(number):
    return f"csi-vol-{uuid.UUID(int=number)}"


def metadata_of(number):
    return {CSI + "pvc/namespace": f"team{number % 3}", CSI + "pvc/name": f"data-{number}", CSI + "pv/name": f"pvc-{number}"}


def write_journal(ioctx, number):
    with rados.WriteOpCtx() as write:
        ioctx.set_omap(write, ("csi.volname", "csi.volume.owner"), (f"pvc-{number}".encode(), b"journaled"))
        ioctx.operate_write_op(write, f"csi.volume.{uuid.UUID(int=number)}")


def create_image(ioctx, number):
    name, variant = name_of(number), number % 10
    features = rbd.RBD_FEATURE_LAYERING if variant == 9 else None
    rbd.RBD().create(ioctx, name, (16 + number % 50) * MIB + 512, features=features, old_format=False)
    with rbd.Image(ioctx, name) as image:
        for block in range(number % 4):
            image.write(b"x", block * 4 * MIB)
        if variant == 1:
            write_journal(ioctx, number)
        else:
            for key, value in metadata_of(number).items():
                image.metadata_set(key, value)
        if variant in (2, 3):
            image.create_snap("first")
            image.write(b"y", 0)
            image.resize(80 * MIB)
            image.create_snap("second")
            image.write(b"z", 70 * MIB)
    if variant == 3:
        rbd.RBD().clone(ioctx, name, "first", ioctx, f"clone-{number}")
        with rbd.Image(ioctx, f"clone-{number}") as clone:
            clone.write(b"c", 5 * MIB)
        with rbd.Image(ioctx, name) as image:
            image.remove_snap("first")


def create_subvolume(fs, journal, number):
    name, variant = name_of(number), number % 10
    group = None if variant == 5 else "csi"
    subvolume("create", name, group, **({} if variant == 4 else {"size": 1000 * (1 + number % 7)}))
    file = fs.open(subvolume("getpath", name, group) + "/file", "w", 0o600)
    fs.write(file, b"x" * (1 + number * 97 % 1000), 0)
    fs.close(file)
    if variant == 1:
        write_journal(journal, number)
    else:
        for key, value in metadata_of(number).items():
            subvolume("metadata set", name, group, key_name=key, value=value)
    if variant in (2, 3) and number < 100:
        subvolume("snapshot create", name, snap_name="first")
    if variant == 3 and number < 30:
        subvolume("snapshot clone", name, snap_name="first", target_sub_name=f"clone-{number}", target_group_name="csi")


def create(count):
    send(cluster.mon_command, "osd pool create", pool="rbd", pg_num=8)
    send(cluster.mgr_command, "fs subvolumegroup create", vol_name="cephfs", group_name="csi")
    fs = cephfs.LibCephFS(rados_inst=cluster)
    fs.mount()
    with cluster.open_ioctx("rbd") as ioctx, cluster.open_ioctx("fsmeta") as journal:
        journal.set_namespace("csi")
        rbd.RBD().pool_init(ioctx, False)
        rbd.RBD().namespace_create(ioctx, "tenant")
        for number in range(count):
            ioctx.set_namespace("tenant" if number % 4 == 3 else "")
            create_image(ioctx, number)
            create_subvolume(fs, journal, number)
        ioctx.set_namespace("")
        rbd.RBD().create(ioctx, '<b>"odd" ü\x1b[31m', MIB)
        rbd.RBD().create(ioctx, "discarded", 8 * MIB)
        with rbd.Image(ioctx, "discarded") as image:
            image.write(b"x", 0)
        rbd.RBD().trash_move(ioctx, "discarded")
    fs.shutdown()


def disk_usage(ioctx, spec, name):
    with rbd.Image(ioctx, name, read_only=True) as image:
        hidden = sum(snapshot["namespace"] == rbd.RBD_SNAP_NAMESPACE_TYPE_TRASH for snapshot in image.list_snaps())
    entries = json.loads(subprocess.check_output(["rbd", "du", "--format", "json", spec]))["images"]
    # `rbd du` omits hidden snapshots. Each of those that `create_image` leaves has one object that was overwritten later.
    used = sum(entry["used_size"] for entry in entries) + hidden * 4 * MIB
    return used, entries[-1]["provisioned_size"], len(entries) - 1


def expect():
    values = {}
    with cluster.open_ioctx("rbd") as ioctx:
        for prefix in ("", "tenant/"):
            ioctx.set_namespace(prefix[:-1])
            values.update({f"rbd/{prefix}{name}": disk_usage(ioctx, f"rbd/{prefix}{name}", name) for name in rbd.RBD().list(ioctx)})
    for group in (None, "csi"):
        for name in (entry["name"] for entry in json.loads(subvolume("ls", None, group))):
            info = json.loads(subvolume("info", name, group))
            quota = None if info["bytes_quota"] == "infinite" else info["bytes_quota"]
            snapshots = len(json.loads(subvolume("snapshot ls", name, group)))
            values["/".join(filter(None, ["cephfs", group, name]))] = (info["bytes_used"], quota, snapshots)
    print(json.dumps(values))


def delete(count):
    with cluster.open_ioctx("rbd") as ioctx:
        for number in reversed([number for number in range(count) if number % 10 in (0, 6, 8)]):
            rbd.RBD().remove(ioctx, name_of(number))
            subvolume("rm", name_of(number))


def write(name):
    with cluster.open_ioctx("rbd") as ioctx, rbd.Image(ioctx, name) as image:
        image.write(b"x" * 8 * MIB, 0)


def call(name, path):
    fs = cephfs.LibCephFS(rados_inst=cluster)
    fs.mount()
    getattr(fs, name)(path, *([0o755] if name == "mkdir" else []))
    fs.shutdown()


arguments = [int(argument) if argument.isdigit() else argument for argument in sys.argv[2:]]
{"create": create, "expect": expect, "delete": delete, "write": write, "call": call}[sys.argv[1]](*arguments)
