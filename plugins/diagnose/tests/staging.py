"""Stages incidents on real Ceph. The tests of a class share one cluster, which is restored after each of them.

MGRP names the executable. To test a new build of the module with an older mgrp, set DIAGNOSE to its output directory.
"""

import json
import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[3] / "tests/assets/ceph"))

from ceph_releases import RELEASES, require_release  # noqa: E402

ROOT = Path(__file__).resolve().parents[3]
SCRIPT = ROOT / "tests/assets/ceph/real-cluster.sh"
MGRP = os.environ.get("MGRP")
READER = ["--id", "reader", "-k", "reader.keyring"]
FLAGS = ["pause", "noup", "nodown", "noout", "noin", "nobackfill", "norebalance", "norecover", "noscrub", "nodeep-scrub", "nosnaptrim"]
RATIOS = {"full": 0.95, "backfillfull": 0.9, "nearfull": 0.85}

# An OSD in memory saves its data only in a slow shutdown. The other options shorten the waits.
CONFIGURATION = """
osd_fast_shutdown = false
osd_crush_chooseleaf_type = 1
osd_pool_default_pg_autoscale_mode = off
mon_allow_pool_delete = true
mon_warn_on_pool_no_app = false
mgr_stats_period = 1
mgr_tick_period = 1
osd_mon_report_interval = 1
paxos_propose_interval = 0.05
paxos_min_wait = 0.01
debug_rocksdb = 0
"""

full_tier = unittest.skipUnless(os.environ.get("MGRP_TESTS") == "full", "needs MGRP_TESTS=full")


def eventually(read, is_done=bool, timeout=120):
    deadline = time.monotonic() + timeout
    while not is_done(value := read()):
        if time.monotonic() > deadline:
            raise AssertionError(f"timed out with {json.dumps(value, indent=1, default=str)}")
        time.sleep(0.5)
    return value


def causes(report):
    """The ID and subject of each finding that blames something."""
    return [(finding["id"], finding["subject"]) for finding in report["findings"] if finding["harm"] != "none"]


def unexplained(report, words):
    """A single analysis also lists the health checks that only the others can explain."""
    others = {"pgs": ["SLOW_OPS"], "scrubs": ["PG_DEGRADED", "OSD_DOWN", "OSD_HOST_DOWN", "OSDMAP_FLAGS"]}
    return [symptom for symptom in report["unexplained"] if not any(symptom["id"] in others.get(word, []) for word in words)]


class Cluster:
    """One monitor, ceph-mgr and OSDs of the class hdd in the hosts h0, h1 and so on. Daemons are named as in `osd.1`."""

    def __init__(self, release):
        self.root = RELEASES[release]
        self.folder = Path(tempfile.mkdtemp(prefix="diagnose-", dir=self.root / "tmp"))
        self.environment = {**os.environ, "CEPH_CONF": "ceph.conf"}
        self.stopped = []
        self.modules = []
        if build := os.environ.get("DIAGNOSE"):
            self.modules = ["--module", shutil.copytree(build, self.folder / "plugins/diagnose")]

    def start(self, hosts, configuration, environment):
        """`hosts` has the host number of each OSD."""
        sections = "".join(f"[osd.{osd}]\ncrush_location = root=default host=h{host}\n" for osd, host in enumerate(hosts))
        lines = f"{CONFIGURATION}{configuration}\n{sections}"
        self.environment.update({"NO_MDS": "1", "MGR_MODULES": "crash", "GLOBAL_LINES": lines, **environment})
        self.osds = range(len(hosts))
        shutil.copy(SCRIPT, self.folder)
        # It ends the daemons if this process is killed.
        self.guard = subprocess.Popen([SCRIPT, "guard", self.folder, str(os.getpid())], start_new_session=True,
                                      stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.shell(f"./{SCRIPT.name} up . 42000 {len(hosts)}")
        eventually(lambda: self.json("osd stat")["num_up_osds"] == len(hosts))
        self.ceph("auth get-or-create client.reader mon 'allow r' mgr 'allow r' -o reader.keyring",
                  "osd crush rm-device-class all", "osd crush set-device-class hdd all", "osd getcrushmap -o crush.initial")
        # The manager lacks its always-on modules on purpose.
        self.ceph("health mute MGR_MODULE_ERROR --sticky", "health mute MGR_MODULE_DEPENDENCY --sticky")

    def remove(self):
        subprocess.run([SCRIPT, "down", self.folder])
        shutil.rmtree(self.folder)
        self.guard.terminate()
        self.guard.wait()

    def restore(self):
        """Removes all pools, flags and options, starts the stopped daemons, and restores the CRUSH map."""
        for daemon in sorted(self.stopped):
            self.start_daemon(daemon)
        osd_map = self.json("osd dump")
        for pool in osd_map["pools"]:
            name = shlex.quote(pool["pool_name"])
            self.ceph(f"osd pool rm {name} {name} --yes-i-really-really-mean-it")
        self.ceph(*(f"osd unset {flag}" for flag in FLAGS if flag in osd_map["flags"]))
        flagged = [f"osd.{osd['osd']}" for osd in osd_map["osds"] if set(osd["state"]) & set(FLAGS)]
        if flagged := [*flagged, *osd_map["crush_node_flags"], *osd_map["device_class_flags"]]:
            self.ceph(f"osd unset-group noup,nodown,noin,noout {' '.join(flagged)}")
        for row in self.json("config dump"):
            self.ceph(f"config rm {'/'.join(filter(None, (row['section'], row['mask'])))} {row['name']}")
        self.ceph(*(f"osd set-{level}-ratio {ratio}" for level, ratio in RATIOS.items() if round(osd_map[f"{level}_ratio"], 4) != ratio))
        self.ceph("osd setcrushmap -i crush.initial", *(f"osd reweight {osd['osd']} 1" for osd in osd_map["osds"] if osd["weight"] != 1))
        eventually(lambda: self.json("osd stat")["num_up_osds"] == len(self.osds))

    def ceph(self, *commands):
        """Runs commands as the administrator with `mgrp ceph`, which starts much faster than `ceph`. Returns the last output."""
        outputs = [self.mgrp("ceph", "-c", "ceph.conf", "-k", "keyring", *shlex.split(command)) for command in commands]
        return outputs[-1] if outputs else ""

    def json(self, command):
        return json.loads(self.ceph(f"{command} -f json"))

    def shell(self, script):
        """Runs a script with the programs of the cluster's release."""
        return self.execute(self.shell_command(script))

    def shell_command(self, script):
        chroot = [] if self.root == Path("/") else ["chroot", self.root]
        folder = "/" / self.folder.relative_to(self.root)
        return [*chroot, "bash", "-ec", f"cd {folder}; export CEPH_CONF={folder}/ceph.conf\n{script}"]

    def mgrp(self, *arguments):
        return self.execute([MGRP, *arguments])

    def execute(self, command):
        run = subprocess.run(command, cwd=self.folder, env=self.environment, capture_output=True, text=True, timeout=300)
        if run.returncode:
            raise AssertionError(f"{command} exited with {run.returncode}: {run.stderr}")
        return run.stdout

    def stop_daemon(self, *daemons):
        """An OSD keeps its data, and is marked down before this returns."""
        pids = [int((self.folder / f"{daemon}.pid").read_text()) for daemon in daemons]
        for daemon, pid in zip(daemons, pids):
            os.kill(pid, signal.SIGTERM if daemon.startswith("osd.") else signal.SIGKILL)
        eventually(lambda: not any(os.path.exists(f"/proc/{pid}/exe") for pid in pids))
        self.stopped += daemons

    def start_daemon(self, *daemons):
        for daemon in daemons:
            kind, name = daemon.split(".")
            self.shell(f"ceph-{kind} -i {name}" + ("" if kind == "mon" else f" -k {daemon}/keyring"))
            self.stopped.remove(daemon)

    def create_pool(self, name, pgs=8, size=3, rule="replicated_rule", objects=0, object_size=4096):
        """Returns when the pool is clean and has its objects."""
        self.ceph(f"osd pool create {name} {pgs} {pgs} replicated {rule} --size {size}")
        self.wait_until_clean()
        if objects:
            self.write(name, objects, object_size)

    def write(self, pool, objects, object_size=4096):
        self.shell(f"rados -p {pool} bench 100 write -b {object_size} -t 4 --max-objects {objects} --no-cleanup")

    def pgs(self):
        return self.json("pg ls").get("pg_stats", [])

    def wait_until_clean(self):
        osd_map = self.json("osd dump")
        expected = sum(pool["pg_num"] for pool in osd_map["pools"])
        eventually(lambda: [pg["state"] for pg in self.pgs()],
                   lambda states: len(states) == expected and all(state.startswith("active+clean") for state in states))

    def diagnose(self, *words, source=("-c", "ceph.conf", *READER)):
        """Runs the module with a read-only key, and returns its JSON."""
        return json.loads(self.mgrp("run", *self.modules, *source, "diagnose", *words, "-f", "json"))

    def diagnose_snapshot(self, *words):
        (self.folder / "snapshot").unlink(missing_ok=True)
        self.mgrp("snapshot", "-c", "ceph.conf", *READER, "-o", "snapshot")
        return self.diagnose(*words, source=("--from", "snapshot"))

    def diagnose_text(self, *words):
        return self.mgrp("run", *self.modules, "-c", "ceph.conf", *READER, "diagnose", *words)


@unittest.skipUnless(MGRP, "MGRP does not name the executable")
class IncidentTests(unittest.TestCase):
    """A subclass sets what it needs of these attributes. ENVIRONMENT is that of real-cluster.sh."""

    RELEASE = "16.2"
    HOSTS = [0, 0, 1, 1, 2, 2]
    CONFIGURATION = ""
    ENVIRONMENT = {}

    @classmethod
    def setUpClass(cls):
        require_release(cls.RELEASE)
        cls.cluster = Cluster(cls.RELEASE)
        cls.addClassCleanup(cls.cluster.remove)
        cls.cluster.start(cls.HOSTS, cls.CONFIGURATION, cls.ENVIRONMENT)
        cls.is_used = False

    def setUp(self):
        if self.is_used:
            self.cluster.restore()
        type(self).is_used = True

    def expect(self, *expected, words=(), with_fix=False):
        """Waits until the first causes are these pairs of ID and subject, with nothing unexplained. Returns the first finding.

        `with_fix` also waits for its fix. One that moves data is withheld until the PGs of a new pool have reported.
        """
        def is_expected(report):
            has_causes = causes(report)[:len(expected)] == list(expected)
            return has_causes and not unexplained(report, words) and (not with_fix or report["findings"][0]["fix"])

        report = eventually(lambda: self.cluster.diagnose(*words), is_expected)
        self.show(*words)
        return report["findings"][0]

    def show(self, *words):
        if os.environ.get("DIAGNOSE_PRINT"):
            print(f"\n{self.cluster.diagnose_text(*words)}", flush=True)

    def fix(self, finding):
        """Runs the finding's command with Ceph's own CLI."""
        self.assertIsNotNone(finding["fix"], finding)
        self.cluster.shell(finding["fix"])

    def preview_purge(self, osd):
        """The codes of the reasons that `preview` gives against purging an OSD."""
        command = [MGRP, "run", "-c", "ceph.conf", *READER, "preview", f"osd purge {osd} --force", "-f", "json"]
        run = subprocess.run(command, cwd=self.cluster.folder, env=self.cluster.environment, capture_output=True, text=True, timeout=300)
        self.assertTrue(run.stdout, run.stderr)
        return [reason["code"] for reason in json.loads(run.stdout)["reasons"]]

    def expect_no_fault(self, words=(), other_checks=()):
        """`other_checks` are the health checks that remain, and that this analysis must list as unexplained."""
        def is_expected(report):
            return not report["findings"] and [symptom["id"] for symptom in report["unexplained"]] == list(other_checks)

        eventually(lambda: self.cluster.diagnose(*words), is_expected)
