"""Runs Ceph's own checking client, ceph_test_rados, in short rounds."""

import subprocess

from .cluster import Cluster
from .waiting import Failure

PROGRAM = "ceph_test_rados"
# The strides must differ when rounded up to a stripe of 8 KiB, or the program divides by zero.
_LIMITS = "--max-seconds 30 --max-ops 100000 --objects 8 --max-in-flight 2 --size 49152 --min-stride-size 4096 --max-stride-size 16384"
_WEIGHTS = {"read": 100, "append": 50, "delete": 20, "snap_create": 5, "snap_remove": 5, "rollback": 10, "setattr": 10, "copy_from": 10}
# The program has no rate limit, and would use all CPUs.
_DELAY = "--ms_inject_delay_type osd --ms_inject_delay_probability 1 --ms_inject_delay_max 0.2 --admin_socket="


class ModelTest:
    def __init__(self, cluster: Cluster, pool: str, is_erasure_coded: bool) -> None:
        self.passed_rounds = 0
        self._cluster = cluster
        self._output = cluster.folder / f"{PROGRAM}.{pool}.out"
        self._command = [PROGRAM, "--pool", pool, *_LIMITS.split()]
        self._command += ["--ec-pool", "--no-omap"] if is_erasure_coded else ["--op", "write", "50"]
        for operation, weight in _WEIGHTS.items():
            self._command += ["--op", operation, str(weight)]
        self._start_round()

    def keep_running(self) -> None:
        if self._process.poll() is not None:
            self.finish()
            self._start_round()

    def finish(self) -> None:
        try:
            status = self._process.wait(300)
        except subprocess.TimeoutExpired as error:
            raise Failure(f"{PROGRAM} did not finish; see {self._output.name}") from error
        if status:
            lines = self._output.read_text(errors="replace").splitlines()
            raise Failure("\n".join([f"{PROGRAM} exited with {status}; see {self._output.name}", *lines[-20:]]))
        self.passed_rounds += 1

    def close(self) -> None:
        self._process.kill()
        self._process.wait()

    def _start_round(self) -> None:
        with open(self._output, "wb") as output:
            environment = {**self._cluster.environment, "CEPH_ARGS": _DELAY}
            self._process = subprocess.Popen(self._command, env=environment, cwd=self._cluster.folder, stdout=output, stderr=output)
        self._output.with_suffix(".pid").write_text(str(self._process.pid))
