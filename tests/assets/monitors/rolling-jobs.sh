# shellcheck shell=bash
# The jobs of rolling.sh: one that the old release starts, one that fails, and a full queue.

# install_jobs OLD
install_jobs() {
  mkdir batch
  echo '{"name": "batch", "version": "1.0.0", "language": "python", "capabilities": {"store": ["*"]}}' > batch/plugin.json
  cat > batch/module.py << 'END'
from mgr_module import CLIWriteCommand, MgrModule
from mgrp import JobStep, job, start_job


class Module(MgrModule):
    @CLIWriteCommand("batch start")
    def start(self, keys: str):
        """Start a job for each key"""
        for key in keys.split(","):
            start_job("work", key=key, state=0)
        return 0, "", ""

    @job()
    def work(self, job):
        if job.key == "bad":
            self.set_store("attempts", self.get_store("attempts", "") + "x")
            return JobStep.failed("no such image")
        return JobStep.next(state=job.state + 1, message=f"count {job.state + 1}", after_s=86400)
END
  "$1" module pack batch --no-check
  ceph module install -i batch-1.0.0.mgrp
  ceph batch start early
  soon says 'work/early .* count 1' ceph module job ls batch
}

# has_jobs COUNT: that many have made a step and go on.
has_jobs() { [ "$(ceph module job ls batch | grep -c ' running .* count ')" = "$1" ]; }

# continues COUNT: the job of the old release makes its step with that number.
continues() {
  soon ceph module job resume batch work/early
  soon says "\"count $1\"" ceph module job show batch work/early
}

fill_queue() {
  local first
  continues 2
  ceph batch start bad
  soon says 'work/bad +failed' ceph module job ls batch
  for first in $(seq 1 37 999); do ceph batch start "$(seq -s , "$first" $((first + 36)))"; done
  patience=600 soon has_jobs 1000
}

# kept_queue COUNT: no job is lost, and the failed one has neither run again nor another status. A release may omit it from the list.
kept_queue() {
  soon has_jobs 1000
  continues "$1"
  ceph module job ls batch > jobs.txt
  fails grep -P 'work/bad +(?!failed| )' jobs.txt
  [ "$(ceph config-key get mgr/batch/attempts)" = x ]
}
