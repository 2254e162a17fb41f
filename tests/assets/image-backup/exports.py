"""exports.py MGRP CONF sidecar|manager: runs the example image_backup through faults, in a cluster of real-cluster.sh.

It needs the Python and the programs of the cluster's release. For `manager`, no other manager may be running.
"""

import http.client
import json
import os
import random
import shutil
import socket
import ssl
import subprocess
import sys
import tempfile
import time
from collections import namedtuple
from contextlib import suppress
from pathlib import Path

import rados
import rbd

MGRP, CONF, KIND = sys.argv[1:]
EXAMPLE = Path(__file__).resolve().parents[3] / "plugin-sdk/examples/image_backup"
ROUTES = "/api/v2/module/image_backup/routes"
IMAGES = [f"disk-{number}" for number in range(20)]
MIB = 1 << 20
SIDECAR_CAPS = ('allow r, allow command "auth get" with entity=client.mgrp-writer.image_backup, '
                'allow command "osd blocklist" with blocklistop=add')

Edge = namedtuple("Edge", "time client edge kind job offset")


def eventually(what, read):
    deadline = time.monotonic() + 180
    while not (value := read()):
        assert time.monotonic() < deadline, f"timed out: {what}"
        time.sleep(0.3)
    print(time.strftime("%T"), what, flush=True)
    return value


def run(*command):
    result = subprocess.run(command, capture_output=True, timeout=180)
    assert result.returncode == 0, f"{command}: {result.stderr.decode()}"
    return result.stdout


def rbd_export(image):
    return run("rbd", "-c", CONF, "export", f"red/{image}", "-")


class Cluster:
    def __init__(self):
        self.client = rados.Rados(conffile=CONF)
        self.client.connect()
        if not self.client.pool_exists("red"):
            self.populate()
        self.red, self.backups = self.client.open_ioctx("red"), self.client.open_ioctx("image_backups")

    def populate(self):
        for name in ("red", "blue", "image_backups", "other"):
            self.ask("osd pool create", pool=name, pg_num=2)
        self.create_key("client.mgrp-writer.image_backup", mon="profile rbd",
                        osd="profile rbd pool=image_backups, profile rbd pool=red, profile rbd pool=blue")
        with self.client.open_ioctx("red") as pool:
            for number, name in enumerate(IMAGES):
                # Some images have a hole and several objects. No size is a multiple of a block.
                size = (1 if number % 5 else 13) * MIB + 4099 * (number + 1)
                rbd.RBD().create(pool, name, size)
                with rbd.Image(pool, name) as image:
                    image.write(random.Random(number).randbytes(MIB), 0)
                    image.write(b"end", size - 3)

    def ask(self, prefix, **arguments):
        code, output, error = self.client.mon_command(json.dumps({"prefix": prefix, **arguments}), b"", timeout=60)
        assert code == 0, f"{prefix}: {error}"
        return output

    def create_key(self, entity, **caps):
        return self.ask("auth get-or-create", entity=entity, caps=[word for pair in caps.items() for word in pair])

    def managers(self):
        return json.loads(self.ask("mgr dump", format="json"))

    def snapshots(self, name):
        with rbd.Image(self.red, name, read_only=True) as image:
            return list(image.list_snaps())

    def images(self):
        return sorted(rbd.RBD().list(self.red))


class Hosts:
    """A sidecar, or two managers with separate directories."""

    def __init__(self, cluster):
        self.cluster, self.processes = cluster, {}
        self.keyrings = ["side.keyring"] if KIND == "sidecar" else ["y.keyring", "z.keyring"]

    def start(self):
        if KIND == "sidecar":
            self.save_key("side", self.cluster.create_key("client.side", mon=SIDECAR_CAPS, mgr="allow r"))
            self.start_sidecar()
            return
        for name in "yz":
            self.save_key(name, self.cluster.create_key(f"mgr.{name}", mon="allow profile mgr", osd="allow *", mds="allow *"))
            self.spawn(name, "mgr", "run", "--state", name)
            eventually(f"mgr.{name} is in the map", lambda: name in self.ready_managers())
        self.ceph("mgr module enable rest")

    def ready_managers(self):
        managers = self.cluster.managers()
        return [managers["active_name"], *(standby["name"] for standby in managers["standbys"])] if managers["available"] else []

    def save_key(self, name, key):
        Path(f"{name}.keyring").touch(0o600)
        Path(f"{name}.keyring").write_bytes(key)

    def spawn(self, name, *arguments):
        with open(f"{name}.out", "w") as output:
            self.processes[name] = subprocess.Popen(
                [MGRP, *arguments, "-c", CONF, "--id", name, "-k", os.path.abspath(f"{name}.keyring"), "--python", sys.executable],
                stdin=subprocess.DEVNULL, stdout=output, stderr=output)

    def start_sidecar(self):
        self.spawn("side", "sidecar", "--dir", "side")
        eventually("the sidecar is ready", lambda: "READY" in Path("side.out").read_text())

    def ceph(self, command):
        return run(MGRP, "ceph", *(["--dir", "side"] if KIND == "sidecar" else ["-c", CONF]), *command.split()).decode().strip()

    def replace(self):
        if KIND == "sidecar":
            self.processes["side"].kill()
            self.processes["side"].wait()
            self.start_sidecar()
        else:
            self.cluster.ask("mgr fail", who="y")
            eventually("mgr.z is active", lambda: self.ready_managers()[:1] == ["z"])

    def stop(self):
        for process in self.processes.values():
            process.terminate()
        for process in self.processes.values():
            with suppress(subprocess.TimeoutExpired):
                process.wait(60)
            process.kill()


class Team:
    def __init__(self, name, hosts, port):
        self.port = port
        self.authorization = {"Authorization": f"Bearer {name}:{hosts.ceph(f'auth_key_create {name} --module image_backup')}"}

    def send(self, method, path, body=None, headers=None):
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=120, context=ssl._create_unverified_context())
        connection.request(method, ROUTES + path, body, {**self.authorization, **(headers or {})})
        return connection

    def call(self, method, path, body=None, expected=200):
        response = self.send(method, path, body).getresponse()
        data = response.read()
        assert response.status == expected, f"{method} {path}: {response.status} {data[:500]}"
        return data

    def export(self, image):
        return json.loads(self.call("POST", "/backups", json.dumps({"image": image}), 202))["id"]

    def backups(self):
        return {backup["id"]: backup for backup in json.loads(self.call("GET", "/backups"))}

    def events(self, id):
        return (json.loads(line[5:]) for line in self.send("GET", f"/backups/{id}/events").getresponse() if line.startswith(b"data:"))

    def is_served(self):
        with suppress(OSError, http.client.HTTPException):
            return self.send("GET", "/backups").getresponse().status == 200


def trace():
    lines = [line.split() for log in Path().rglob("steps.log") for line in log.read_text().split("\n")[:-1]]
    return sorted(Edge(float(at), client, edge, kind, job, int(offset)) for at, client, edge, kind, job, offset in lines)


def open_copies(client):
    return sum(1 if each.edge == "begin" else -1 for each in trace() if each.client == client and each.kind == "copy")


def until_four_copy(earlier):
    """Returns the client of a run that has replaced the earlier ones."""
    return eventually("four exports are copying", lambda: next(
        (client for client in {each.client for each in trace()} - set(earlier) if open_copies(client) == 4), None))


def check_trace(clients, replaced_at):
    # A replaced manager's steps end only when they notice the blocklist.
    edges = [each for each in trace() if each.client != clients[-2] or each.time < replaced_at]
    last = {each.client: each for each in edges}
    running, most = set(), dict.fromkeys(last, 0)
    for each in edges:
        if each.edge == "begin":
            assert each.job not in [job for _, job in running], f"two steps of one job: {each}"
            running.add((each.client, each.job))
            most[each.client] = max(most[each.client], len(running))
        else:
            running.remove((each.client, each.job))
        if each is last[each.client]:  # A process that is killed cannot write the ends of its steps.
            running = {step for step in running if step[0] != each.client}
    assert most == dict.fromkeys(clients, 4), f"the most steps at once, by run: {most}"
    assert any(each.offset for each in edges if each.client == clients[-1]), "no export has continued from a stored offset"


def install(hosts):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    hosts.ceph(f"config set mgr mgr/rest/server_port {port} --force")  # A new manager may not know the option yet.
    os.mkdir("image_backup")
    shutil.copy(EXAMPLE / "plugin.json", "image_backup")
    shutil.copy(EXAMPLE / "module.py", "image_backup/example.py")
    shutil.copy(Path(__file__).with_name("probe.py"), "image_backup/module.py")
    run(MGRP, "module", "pack", "image_backup", "--no-check")
    hosts.ceph(f"module install -i {next(Path().glob('*.mgrp'))}")
    if KIND == "sidecar":
        hosts.ceph("module mode image_backup act")
    red, blue = Team("red", hosts, port), Team("blue", hosts, port)
    eventually("the routes are served", red.is_served)
    return red, blue


def export_through_faults(cluster, hosts, red):
    """Returns the ID of each image's backup."""
    hosts.ceph("config set mgr mgr/image_backup/max_rate 4096")  # Each export would take over four minutes.
    ids = {image: red.export(image) for image in IMAGES}
    cancelled = red.export(IMAGES[0])
    eventually("each export has its snapshot", lambda: all(backup["size"] for backup in red.backups().values()))
    with rbd.Image(cluster.red, IMAGES[1]) as image:
        image.write(os.urandom(4096), MIB // 2)
    hosts.ceph(f"module job cancel image_backup export/red:{cancelled}")

    clients = [until_four_copy([])]
    hosts.ceph("module reload image_backup")
    clients.append(until_four_copy(clients))

    upload = red.send("PUT", f"/images/killed?size={2 * MIB}", b"x" * MIB, {"Content-Length": str(2 * MIB)})
    eventually("an upload is in progress", lambda: cluster.images() != sorted(IMAGES))
    until_four_copy(clients[:-1])
    red.send("POST", "/probe/kill").getresponse()
    clients.append(until_four_copy(clients))
    assert open_copies(clients[-2]) > 0, "the kill has hit no step"
    upload.close()

    replaced_at = time.monotonic()
    hosts.replace()
    clients.append(until_four_copy(clients))
    blocklist = run("ceph", "-c", CONF, "osd", "blocklist", "ls").decode()
    assert all(f"/{client} " in blocklist for client in clients[1:3]), f"{clients[1:3]} are not fenced: {blocklist}"
    eventually("the routes are served again", red.is_served)
    backups = red.backups()
    assert not any(backups[id]["finished"] for id in ids.values()), backups
    red.call("GET", f"/backups/{ids[IMAGES[0]]}/data", expected=409)

    events = red.events(ids[IMAGES[0]])
    assert not next(events)["finished"]
    hosts.ceph("config set mgr mgr/image_backup/max_rate 1048576")
    *earlier, final = events
    assert any(0 < event["progress"] < 1 for event in earlier) and final["status"] == "done", (earlier, final)
    eventually("all exports have finished", lambda: all(backup["finished"] for backup in red.backups().values()))
    statuses = {id: backup["status"] for id, backup in red.backups().items()}
    assert statuses == {**dict.fromkeys(ids.values(), "done"), cancelled: "cancelled"}, statuses
    red.call("GET", f"/backups/{cancelled}/data", expected=409)
    check_trace(clients, replaced_at)
    return ids


def check_isolation(hosts, red, blue, id):
    for keyring in hosts.keyrings:
        assert red.call("POST", f"/probe/read?path={os.path.abspath(keyring)}") == b"denied"
    assert red.call("POST", "/probe/write?pool=other") == b"denied"
    assert red.call("POST", "/probe/write?pool=red") == b"allowed"
    assert blue.backups() == {}
    blue.call("GET", f"/backups/{id}/data", expected=404)
    blue.call("DELETE", f"/backups/{id}", expected=404)
    *_, final = blue.events(blue.export(IMAGES[0]))
    assert final["status"] == "failed" and f"blue/{IMAGES[0]}" in final["error"], final


def check_restore(cluster, red, data):
    red.call("PUT", f"/images/short?size={MIB}", b"x" * 1000, 400)
    red.call("PUT", "/images/long?size=999", b"x" * 1000, 400)
    red.call("PUT", f"/images/{IMAGES[0]}?size=1", b"x", 409)
    red.call("PUT", f"/images/restored?size={len(data)}", data, 204)
    eventually("only the complete upload is left", lambda: cluster.images() == sorted([*IMAGES, "restored"]))
    assert rbd_export("restored") == data
    rbd.RBD().remove(cluster.red, "restored")


def check_all(cluster, hosts):
    hosts.start()
    red, blue = install(hosts)
    expected = {image: rbd_export(image) for image in IMAGES}
    ids = export_through_faults(cluster, hosts, red)
    check_isolation(hosts, red, blue, ids[IMAGES[0]])
    for image, id in ids.items():
        assert red.call("GET", f"/backups/{id}/data") == expected[image], f"the backup of {image} differs from 'rbd export'"
        assert not cluster.snapshots(image), f"{image} still has a snapshot"
        red.call("DELETE", f"/backups/{id}", expected=204)
    check_restore(cluster, red, expected[IMAGES[0]])
    eventually("the pool for backups is empty", lambda: not rbd.RBD().list(cluster.backups))


def main():
    with tempfile.TemporaryDirectory(prefix="mgrp-") as folder:
        os.chdir(folder)
        cluster = Cluster()
        hosts = Hosts(cluster)
        try:
            check_all(cluster, hosts)
        except BaseException:
            for output in Path().glob("*.out"):
                print(f"--- {output}", *output.read_text().splitlines()[-60:], sep="\n")
            raise
        finally:
            hosts.stop()


if __name__ == "__main__":
    main()
