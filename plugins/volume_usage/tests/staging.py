"""A real Ceph cluster with volumes, and a sidecar or manager that runs the module.

The sidecar runs with the cluster's own /usr, so that the module uses the Python bindings of that release.
"""

import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "tests/assets/ceph"))

from ceph_releases import RELEASES, require_release  # noqa: E402

PLUGIN = Path(__file__).resolve().parents[1]
ROOT = PLUGIN.parents[1]
SCRIPT = ROOT / "tests/assets/ceph/real-cluster.sh"
MGRP = os.environ.get("MGRP")
CONFIGURATION = """
osd_pool_default_size = 1
osd_pool_default_pg_autoscale_mode = off
mon_warn_on_pool_no_redundancy = false
mon_allow_pool_delete = true
paxos_propose_interval = 0.05
paxos_min_wait = 0.01
mgr_stats_period = 1
mgr_tick_period = 1
rbd_default_clone_format = 2
bluestore_min_alloc_size = 4096
osd_snap_trim_sleep_hdd = 0
osd_mclock_skip_benchmark = true
osd_class_dir = /usr/lib/x86_64-linux-gnu/rados-classes
"""
KEYS = [
    "auth get-or-create client.mgrp-reader.volume_usage mon 'allow r' osd 'allow r class-read' mds 'allow r'",
    "auth get-or-create client.mgrp mgr 'allow r' -o sidecar.keyring "
    "mon 'allow r, allow command \"auth get\" with entity prefix client.mgrp-reader.'",
]

full_tier = unittest.skipUnless(MGRP and os.environ.get("MGRP_TESTS") == "full", "needs MGRP and MGRP_TESTS=full")


def eventually(read, is_done=bool, timeout=180):
    deadline = time.monotonic() + timeout
    while not is_done(value := read()):
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out with {str(value)[:3000]}")
        time.sleep(0.5)
    return value


class Cluster:
    def __init__(self, release):
        self.root = RELEASES[release]
        self.folder = Path(tempfile.mkdtemp(prefix="volumes-", dir=self.root / "tmp"))
        self.environment = {**os.environ, "PATH": "/usr/sbin:/usr/bin:/sbin:/bin"}
        self.hosts = []

    def start(self, osds=1, settings=""):
        """`settings` are environment variables of real-cluster.sh."""
        shutil.copy(SCRIPT, self.folder)
        for program in ("populate.py", "csi_sequence.py", "large_pool.py", "bluestore_sequence.py"):
            shutil.copy(Path(__file__).with_name(program), self.folder)
        self.guard = subprocess.Popen([SCRIPT, "guard", self.folder, str(os.getpid())], start_new_session=True,
                                      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.shell(f"{settings} GLOBAL_LINES={shlex.quote(CONFIGURATION)} ./{SCRIPT.name} up . 42000 {osds}")
        for command in KEYS:
            self.ceph(command)
        (self.folder / "sidecar.keyring").chmod(0o600)
        if "NO_MDS" not in settings:
            eventually(lambda: "up:active" in self.ceph("mds stat"))
        self.shell("timeout 120 bash -c 'until ceph fs volume ls &> /dev/null; do sleep 1; done'")

    def remove(self):
        for host in self.hosts:
            host.terminate()
            host.wait(60)
        subprocess.run([SCRIPT, "down", self.folder])
        shutil.rmtree(self.folder)
        self.guard.terminate()
        self.guard.wait()

    def start_sidecar(self):
        self.start_host("sidecar", "-c", "ceph.conf", "--dir", "sidecar", "--id", "mgrp", "-k", "sidecar.keyring")
        eventually(lambda: "READY" in (self.folder / "host0.out").read_text())
        self.sidecar("mgr module enable volume_usage")

    def start_host(self, *arguments):
        command = [MGRP, *arguments, "--plugin-path", PLUGIN]
        if self.root != Path("/"):
            # The .NET runtime may be below /usr too.
            (self.folder / "dotnet").mkdir(exist_ok=True)
            mounts = 'mount --bind "$1" dotnet; mount --bind "$2/usr" /usr; shift 2; '
            mounts += 'DOTNET_ROOT=$PWD/dotnet PATH=$PATH:$PWD/dotnet exec "$@"'
            command = ["unshare", "-m", "bash", "-ec", mounts, "-", Path(shutil.which("dotnet")).resolve().parent, self.root, *command]
        with open(self.folder / f"host{len(self.hosts)}.out", "w") as output:
            self.hosts.append(subprocess.Popen(
                command, cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output))

    def ceph(self, command):
        return self.execute([MGRP, "ceph", "-c", "ceph.conf", "-k", "keyring", *shlex.split(command)])

    def sidecar(self, command):
        return self.execute([MGRP, "ceph", "--dir", "sidecar", *shlex.split(command)])

    def usage(self, arguments=""):
        return json.loads(self.sidecar(f"volume usage {arguments} -f json"))

    def shell(self, script):
        """Runs a script with the programs of the cluster's release."""
        chroot = [] if self.root == Path("/") else ["chroot", self.root]
        folder = "/" / self.folder.relative_to(self.root)
        return self.execute([*chroot, "bash", "-ec", f"cd {folder}; export CEPH_CONF={folder}/ceph.conf\n{script}"])

    def execute(self, command):
        run = subprocess.run(command, cwd=self.folder, env=self.environment, capture_output=True, text=True, timeout=900)
        if run.returncode:
            raise AssertionError(f"{command} exited with {run.returncode}: {run.stderr}")
        return run.stdout


class ClusterTests(unittest.TestCase):
    """The tests of a subclass share a cluster of its RELEASE, which its `populate` fills."""

    OSDS = 1
    SETTINGS = ""

    @classmethod
    def setUpClass(cls):
        require_release(cls.RELEASE)
        cls.cluster = Cluster(cls.RELEASE)
        cls.addClassCleanup(cls.cluster.remove)
        cls.cluster.start(cls.OSDS, cls.SETTINGS)
        cls.populate()
        cls.cluster.start_sidecar()
