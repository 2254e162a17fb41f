"""On real Ceph, with a read-only key: every printed command runs in a shell and clears its finding."""

import json
import os
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from support import MGRP, ROOT, eventually, full_tier, ids
from test_checks import CASES

from checkup.checks.pools import WAIT_FOR_RECOVERY

SCRIPT = ROOT / "tests/assets/ceph/real-cluster.sh"
READER = ["--id", "reader", "-k", "reader.keyring"]
DAMAGE = """
ceph auth get-or-create client.reader mon 'allow r' mgr 'allow r' -o reader.keyring
ceph osd crush rm-device-class all
ceph osd crush set-device-class hdd all
for osd in 0 1 2 3; do ceph osd crush set osd.$osd 0.001 root=default host=h$osd; done
ceph osd crush rule create-replicated disks default host hdd
ceph osd pool create "it's mine" 12 12 replicated disks
rados -p "it's mine" put object ceph.conf
ceph osd pool set "it's mine" nodeep-scrub true
ceph osd pool create plain 1
ceph osd erasure-code-profile set loose k=2 m=2 crush-failure-domain=osd
ceph osd pool create coded 2 2 erasure loose
ceph osd pool set coded min_size 2
ceph osd crush reweight osd.1 0.0013
ceph osd reweight 2 0.9
ceph osd crush weight-set create-compat
ceph osd crush tunables hammer
ceph osd set-require-min-compat-client jewel
ceph osd set-full-ratio 0.96
ceph osd set noscrub
ceph osd set-group noout h1 osd.2
ceph config set osd osd_deep_scrub_interval 2419200
ceph config set osd osd_memory_target 8T
ceph config set mgr mgr/balancer/active false --force
"""


@full_tier
class CephTests(unittest.TestCase):
    def test_16_2(self):
        self.start(Path("/"), "pacific")
        self.check_outage()
        self.check_fixes()

    def test_20_2(self):
        self.start(Path(os.environ.get("MGRP_CEPH_ROOTS", "/tmp"), "ceph20"), "tentacle")
        self.stop_monitor()
        self.start_insecure_monitor()
        self.check_fixes()

    def start(self, root, release):
        if not (root / "usr/bin/ceph-osd").exists():
            self.skipTest(f"Ceph is not installed in {root}")
        self.root = root
        self.folder = Path(tempfile.mkdtemp(prefix="checkup-", dir=root / "tmp"))
        self.addCleanup(shutil.rmtree, self.folder)
        self.addCleanup(subprocess.run, [SCRIPT, "down", self.folder])
        self.environment = {
            **os.environ, "CEPH_CONF": "ceph.conf", "NO_MDS": "1", "MGR_MODULES": "balancer",
            "GLOBAL_LINES": f"mon_debug_no_require_{release} = true\nosd_pool_default_pg_autoscale_mode = off",
        }
        shutil.copy(SCRIPT, self.folder)
        self.shell(f"./{SCRIPT.name} up . 42000 4")
        eventually(lambda: "4 up" in self.shell("ceph osd stat"))
        self.shell(DAMAGE)
        eventually(lambda: self.shell("ceph pg stat"), lambda text: "unknown" not in text and "peering" not in text)

        # Only ceph.conf forbids the insecure reclaim.
        live = self.checkup()
        self.assertNotIn("INSECURE_GLOBAL_ID", ids(live["findings"] + live["skipped"]))
        self.shell("ceph report > report.json")
        self.mgrp("snapshot", *READER, "-o", "saved")
        for file in ("report.json", "saved"):
            saved = json.loads(self.mgrp("run", "--from", file, "checkup", "-f", "json"))
            self.assertIn("EC_MIN_SIZE", ids(saved["findings"]))
            self.assertLessEqual(ids(live["findings"]), ids(saved["findings"] + saved["skipped"]))

    def check_fixes(self):
        fixed = set()
        # One fix can reveal another finding: the balancer's deviation matters only while it is on.
        while fixes := self.next_fixes():
            # The balancer's deviation must be seen before the PGs are split, and two fixes for one pool's rule replace each other.
            early = [finding for finding in fixes if finding["id"] not in ("PG_TOO_FEW", "RULE_OVERLAP")]
            for finding in early or fixes:
                self.assertNotIn((finding["id"], finding["subject"]), fixed)
                self.shell(finding["fix"])
                fixed.add((finding["id"], finding["subject"]))
        # PG_TOO_LARGE needs more data than these OSDs get. It prints the same command as PG_TOO_FEW.
        self.assertEqual({case.expected.split()[0] for case in CASES if case.fix} - {"PG_TOO_LARGE"}, {check_id for check_id, _ in fixed})

    def next_fixes(self):
        """Waits if the only fixes left are withheld until a pool has recovered."""
        def is_ready(findings):
            return any(finding["fix"] for finding in findings) or all(finding["advice"] != WAIT_FOR_RECOVERY for finding in findings)

        return [finding for finding in eventually(lambda: self.checkup()["findings"], is_ready) if finding["fix"]]

    def check_outage(self):
        self.shell("ceph auth get-or-create mgr.y mon 'allow profile mgr' -o y.keyring")
        manager = self.spawn("mgr", "run", "--id", "y", "-k", "y.keyring")
        sidecar = self.spawn("sidecar", "--dir", "side", *READER)
        eventually(lambda: json.loads(self.shell("ceph mgr stat"))["num_standby"])
        self.shell("ceph mgr fail x")
        self.shell("ceph mgr module enable checkup --force")  # The standby is ceph-mgr, which lacks it.
        eventually(lambda: "EC_MIN_SIZE" in self.shell("ceph checkup || true"))
        self.assertNotIn("EC_MIN_SIZE", self.shell("ceph checkup --mute EC_MIN_SIZE:coded"))
        eventually(lambda: "READY" in (self.folder / "sidecar.out").read_text())
        to_sidecar, to_manager = ["ceph", "--dir", "side"], ["ceph", "--admin-daemon", "mgr.y.asok"]
        self.mgrp(*to_sidecar, "mgr", "module", "enable", "checkup")
        self.mgrp(*to_sidecar, "config", "set", "mgr", "mgr/checkup/health_check", "true")

        def ask(host, *words):
            return json.loads(self.mgrp(*host, "checkup", *words, "-f", "json"))

        before = [ask(host, "summary")[0] for host in (to_sidecar, to_manager)]
        self.stop_monitor()
        for host, known in zip((to_sidecar, to_manager), before):
            self.assertEqual([], ask(host)["findings"])
            summary = ask(host, "summary")[0]
            self.assertEqual((0, known["critical"], known["checked"]), (summary["passed"], summary["critical"], summary["checked"]))
        self.assertIn("CHECKUP_FINDINGS", self.mgrp(*to_sidecar, "health"))
        self.start_insecure_monitor()
        for host in (to_sidecar, to_manager):
            eventually(lambda: "EC_MIN_SIZE" in ids(ask(host)["findings"]))

        for process in (sidecar, manager):
            process.terminate()
            process.wait()
        self.shell("ceph mgr module disable checkup; ceph mgr fail y")
        eventually(lambda: "mode" in self.shell("ceph balancer status || true"))

    def stop_monitor(self):
        pid = int((self.folder / "mon.a.pid").read_text())
        os.kill(pid, signal.SIGKILL)
        eventually(lambda: not os.path.exists(f"/proc/{pid}/exe"))

    def start_insecure_monitor(self):
        self.shell("sed -i /auth_allow_insecure/d ceph.conf; ceph-mon -i a")

    def checkup(self):
        """Waits for the statistics."""
        return eventually(
            lambda: json.loads(self.mgrp("run", *READER, "checkup", "-f", "json")),
            lambda report: ids(report["skipped"]) <= {"BAD_RELEASE", "LOSS_INACTIVE", "SECURITY_ADVISORY"})

    def shell(self, script):
        chroot = [] if self.root == Path("/") else ["chroot", self.root]
        folder = "/" / self.folder.relative_to(self.root)
        return self.execute([*chroot, "bash", "-ec", f"cd {folder}; export CEPH_CONF={folder}/ceph.conf\n{script}"])

    def mgrp(self, *arguments):
        return self.execute([MGRP, *arguments])

    def execute(self, command):
        run = subprocess.run(command, cwd=self.folder, env=self.environment, capture_output=True, text=True, timeout=300)
        self.assertEqual(0, run.returncode, f"{command}: {run.stderr}")
        return run.stdout

    def spawn(self, *arguments):
        with open(self.folder / f"{arguments[0]}.out", "w") as log:
            process = subprocess.Popen([MGRP, *arguments], cwd=self.folder, env=self.environment, stdout=log, stderr=log)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        return process
